package synod.replica.identity;

import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.identity.IdentityFacts.Rival;
import synod.replica.identity.links.LinkOwner;
import synod.replica.identity.links.LinkTable;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;

/**
 * Keeps several clusters from serving under the same server lines. A voter in the file of this server is <i>foreign</i> if it answers at its
 * address with another ensemble. So only the own file can stop a server, and the lines of a copy cannot.
 * {@code docs/internals/decisions/0079-a-policy-lets-service-precede-membership.md} has the reasons.
 */
final class ForeignClusters {
    private static final long SECOND = 1_000_000_000L;

    /** A foreign server that starts yields at once, if it can. A server that has clients leaves it this time. */
    static final long GRACE_NANOS = 3 * SECOND;

    /** A start waits at most this time for the answers of the voters. */
    private static final long ANSWER_NANOS = 5 * SECOND;

    /** @param servedList the last list under which the ensemble of the answer has served. An election there does not end a conflict */
    private record Seen(LinkOwner.Answer answer, long firstAt, long lastAt, int servedList) {
        Seen next(long now, LinkOwner.Answer later) {
            int said = later.hello().standing().servedList();
            boolean isPause =
                    said == 0 && later.hello().ensembleId() == answer.hello().ensembleId();
            return new Seen(later, firstAt, now, isPause ? servedList : said);
        }

        NodeId from() {
            return answer.hello().from();
        }

        boolean isLasting() {
            return lastAt - firstAt >= GRACE_NANOS;
        }

        boolean hasGivenWay() {
            return answer.hello().standing().servedList() == PeerHello.Standing.OUTNUMBERED;
        }

        boolean isOutrankedBy(PaxosReplica node) {
            return node.log().cluster().outranks(answer.hello().ensembleId());
        }

        /** Returns true if the node has a recovered timeline, and an earlier or a sibling timeline has a quorum too. */
        boolean servesBeside(PaxosReplica node) {
            ClusterId own = node.log().cluster();
            return own.isRecovered()
                    && keepsServing()
                    && !answer.outranks(node.ensembleId())
                    && answer.hello().standing().cluster().id() == own.id();
        }

        /** A quorum that has removed the recovered server does not believe it, so only the new timeline can end the split. */
        boolean keepsServing() {
            return isLasting()
                    && answer.isIntended()
                    && answer.hello().standing().hasQuorum();
        }
    }

    private final NodeId self;
    private final ServerList file;

    /** An answer stays when its server stops or is cut off, because that server may still have clients. */
    private final SortedMap<NodeId, Seen> answers = new TreeMap<>();

    private final RemovedVoters removed;
    private final ReportedVoters reported;
    private final SortedSet<NodeId> unasked;
    private List<NodeId> foreign = List.of();
    private long startedAt;
    private boolean isStarting = true;
    private boolean hasRunAlone;
    private Rival rival = Rival.NONE;

    /** True if the members were no quorum of a current file at the start. */
    private boolean wasOutnumbered;

    ForeignClusters(NodeId self, ServerList file) {
        this.self = self;
        this.file = file;
        this.removed = new RemovedVoters(self, file);
        this.reported = new ReportedVoters(self, file);
        this.unasked = new TreeSet<>(file.voters());
        unasked.remove(self);
    }

    static String cause(Collection<NodeId> servers) {
        return "the server lines name voters of another ensemble: " + IdentityStatus.servers(servers);
    }

    /** Returns the foreign voters at the last review. */
    List<NodeId> voters() {
        return Stream.of(foreign, removed.foreign(), reported.foreign())
                .flatMap(List::stream)
                .distinct()
                .sorted()
                .toList();
    }

    RemovedVoters removed() {
        return removed;
    }

    ReportedVoters reported() {
        return reported;
    }

    /** Returns the foreign voters that this server has reached itself, and that have had the time to yield. */
    List<PeerMessage.ForeignVoter> reached(PaxosReplica node) {
        return Stream.concat(
                        ofForeign()
                                .filter(seen -> rival == Rival.LASTING)
                                .map(seen -> new PeerMessage.ForeignVoter(
                                        seen.from(), removed.isThisList(seen.servedList, seen.from(), node))),
                        removed.foreign().stream().map(voter -> new PeerMessage.ForeignVoter(voter, true)))
                .toList();
    }

    /**
     * A report counts only where a contact would. The sender may trust its file because it was edited, while this server knows that
     * the addresses of removed voters can have other owners.
     */
    void onReport(long now, NodeId from, PeerMessage.ForeignVoter report, PaxosReplica node) {
        if (isFileCurrent(node) || (report.hasSameList() && node.lineOf(report.voter()) == null)) {
            reported.onReport(now, from, report.voter(), node);
        }
    }

    /** Returns the last answers of the foreign voters to which this server can yield. */
    Stream<LinkOwner.Answer> answers() {
        return ofForeign().map(Seen::answer);
    }

    boolean isListed(NodeId server) {
        return file.find(server) != null;
    }

    Rival rival() {
        if (removed.foreign().isEmpty() && reported.foreign().isEmpty()) {
            return rival;
        }
        return rival == Rival.NONE ? Rival.REMOVED : Rival.LASTING;
    }

    boolean awaitsAnswers() {
        return isStarting;
    }

    boolean hasRunAlone() {
        return hasRunAlone;
    }

    void onAnswer(long now, LinkOwner.Answer answer) {
        NodeId peer = answer.hello().from();
        unasked.remove(peer);
        Seen last = answers.remove(peer);
        if (file.voters().contains(peer) && answer.hello().ensembleId() != 0) {
            // A server that has not started yet can name a new ensemble in each answer.
            answers.put(peer, (last == null ? new Seen(answer, now, now, 0) : last).next(now, answer));
        }
    }

    void onDialFailed(NodeId peer) {
        unasked.remove(peer);
    }

    /** An answer with the own ensemble stays, because that peer may have refused the link on its side. */
    void onLinkUp(NodeId peer, long ownEnsembleId) {
        unasked.remove(peer);
        answers.values()
                .removeIf(
                        seen -> seen.from().equals(peer) && seen.answer.hello().ensembleId() != ownEnsembleId);
    }

    void onMessage(NodeId peer) {
        answers.remove(peer);
    }

    /** A node has loaded its data, and has no clients yet. */
    void onInstalled(long now, PaxosReplica node) {
        startedAt = now;
        isStarting &= isOutnumbered(node);
        wasOutnumbered |= isStarting;
    }

    /** Compares the answers with the node. */
    void review(long now, PaxosReplica node) {
        long own = node.ensembleId();
        // A one-server rehearsal has the file of production, whose servers rely on it to stop.
        boolean isStray = isOutnumbered(node) && !NewTimeline.awaitsVoters(node);
        foreign = answers.values().stream()
                .filter(seen -> own != 0 && (seen.answer.hello().ensembleId() != own || isOtherCopy(seen, node)))
                .filter(seen -> !seen.isOutrankedBy(node) || seen.keepsServing() || (isStray && !seen.hasGivenWay()))
                .map(Seen::from)
                .filter(peer -> node.membership().contains(peer) || isFileCurrent(node))
                .toList();
        boolean hasRival = !foreign.isEmpty()
                && (isOutnumbered(node)
                        || mayHaveRealData(node)
                        || ofForeign().anyMatch(seen -> seen.servesBeside(node)));
        rival = !hasRival ? Rival.NONE : isLasting() ? Rival.LASTING : Rival.NEW;
        hasRunAlone = isStarting && wasAlone(node);
        isStarting &= !unasked.isEmpty() && now - startedAt < ANSWER_NANOS;
    }

    void onState(IdentityState state) {
        wasOutnumbered &= state == IdentityState.STARTING || state == IdentityState.FOREIGN;
    }

    /**
     * A copy of a cluster keeps its id, and the start histories keep the two from connecting and matching their logs. Returns true if a
     * voter of the file serves without this server's side, which is no quorum of that file.
     */
    private boolean isOtherCopy(Seen seen, PaxosReplica node) {
        return seen.isLasting()
                && removed.isThisList(seen.servedList, seen.from(), node)
                && node.lineOf(seen.from()) == null
                && node.members().isMember()
                && isOutnumbered(node);
    }

    /** Returns the step by which this server makes room for the voters in its file. */
    StartStep.Quarantine yieldFor(StartStep.Cause cause) {
        String found =
                rival == Rival.NONE ? "this server has run alone, and its lines name other voters now" : cause(foreign);
        return new StartStep.Quarantine(
                cause,
                found
                        + (cause == StartStep.Cause.UNWRITTEN
                                ? ". No client has written to the ensemble of this server, so it yields"
                                : ". The tree of this server is empty, so it yields"));
    }

    /** Returns true if a foreign voter has had the time to yield. */
    boolean isLasting() {
        return ofForeign().anyMatch(Seen::isLasting);
    }

    /** Returns the voters that keep a timeline which that of the node has replaced. They were not in the preview of its recovery. */
    List<NodeId> unyielding(PaxosReplica node) {
        return answers.values().stream()
                .filter(seen -> seen.isLasting() && seen.isOutrankedBy(node))
                .map(Seen::from)
                .toList();
    }

    private Stream<Seen> ofForeign() {
        return answers.values().stream().filter(seen -> foreign.contains(seen.from()));
    }

    /**
     * Returns true if this ensemble was bootstrapped without a foreign voter that has data which the clients may expect. That voter was out
     * of reach, or it serves under the same member list.
     */
    private boolean mayHaveRealData(PaxosReplica node) {
        boolean mayHaveMissedVoters =
                node.members().settings().isLenient() && node.members().newestVersion() == 0;
        return ofForeign()
                .filter(seen ->
                        !seen.answer.hasMet() && seen.answer.hello().standing().holdsData())
                .anyMatch(seen -> (mayHaveMissedVoters && wasAbsent(node, seen.from()))
                        || (!node.membership().contains(seen.from())
                                && removed.isThisList(seen.servedList, seen.from(), node)));
    }

    /** Returns the value for {@link PeerHello.Standing#servedList}. An outnumbered server stops on contact, so the others need not. */
    int servedList(PaxosReplica node) {
        if (isOutnumbered(node)) {
            return PeerHello.Standing.OUTNUMBERED;
        }
        return node.isServing() ? removed.ownChecksum() : 0;
    }

    /** Below level 5, the bootstrap may have been that of a release that does not record the absent voters. */
    private static boolean wasAbsent(PaxosReplica node, NodeId peer) {
        boolean isRecorded = node.featureLevel() >= FeatureLevel.FIFTH || node.featureLevel() == FeatureLevel.NONE;
        return node.membership().indexOf(peer) >= 0
                && (!isRecorded || node.log().identity().hasNeverJoined(peer));
    }

    /** Returns true if the voters of the own ensemble are no quorum of the file. ZooKeeper would not let them serve alone either. */
    boolean isOutnumbered(PaxosReplica node) {
        Membership members = node.membership();
        return isFileCurrent(node)
                && !file.membership().isQuorum(voter -> members.indexOf(voter) >= 0 && !foreign.contains(voter));
    }

    /** Lets the links dial the servers of the file that are no members. Observers matter only as a part of a second side. */
    void seek(long now, PaxosReplica node, LinkTable links) {
        SortedMap<NodeId, HostPort> others = new TreeMap<>();
        boolean isCurrent = isFileCurrent(node);
        boolean mayBeSplit = removed.areRelevant(now, node, links);
        if (isCurrent || mayBeSplit) {
            ServerList members = ServerList.of(node.membership());
            file.servers().stream()
                    .filter(line -> (mayBeSplit || !line.isObserver())
                            && !line.id().equals(self)
                            && members.find(line.id()) == null)
                    .forEach(line -> others.put(line.id(), line.peerAddress()));
        }
        links.seek(others, !isCurrent);
        removed.retain(
                now,
                others.keySet().stream()
                        .filter(peer -> !isCurrent && !links.isConnected(peer))
                        .toList());
    }

    /** Returns false if commands have overtaken the file. Its addresses may have other owners by now. */
    private boolean isFileCurrent(PaxosReplica node) {
        MemberChanges members = node.members();
        return node.ensembleId() != 0
                && !file.voters().isEmpty()
                && (members.isFileNew()
                        || members.newestVersion() == 0
                        // At a start, the applied members are still those of the snapshot.
                        || (node.lineOf(self) == null && !members.isMember())
                        // A change that was open at the start can be older than the file.
                        || wasOutnumbered);
    }

    /**
     * Returns true for a server that was an ensemble of one, and has no session. Its new voters may have done the same, and may
     * be out of reach. A standalone server is left to grow, if its members follow the files.
     */
    private boolean wasAlone(PaxosReplica node) {
        MemberChanges members = node.members();
        return members.isAlone()
                && members.isMember()
                && members.newestVersion() == 0
                && (node.lineOf(self) != null || !members.settings().followsFiles())
                && node.status().sessions() == 0;
    }
}
