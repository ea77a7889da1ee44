package synod.replica.identity;

import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.multipaxos.VoterList;
import synod.replica.Status;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.links.LinkTable;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerMessage;

/** Explains to an operator why a running server does or does not serve, with a remedy. It decides nothing. */
record Diagnosis(
        long now,
        NodeId self,
        IdentityState state,
        PaxosReplica node,
        LinkTable links,
        ForeignClusters foreign,
        OtherTimelines timelines,
        QuorumLoss loss) {
    /** A shorter time without a quorum is a failover. */
    static final long LASTING_NANOS = 5_000_000_000L;

    /** A start of all servers or an election on slow disks makes no visible progress for a while, but not for this long. */
    private static final long STALLED_NANOS = 120_000_000_000L;

    IdentityStatus status() {
        return withoutHaste(diagnose());
    }

    /** A forced recovery can lose data, so it is advised only after minutes without progress. */
    private IdentityStatus withoutHaste(IdentityStatus found) {
        if (loss.stalledNanos(now) >= STALLED_NANOS) {
            return found;
        }
        Remedy remedy = switch (found.remedy()) {
            case START_OR_RECOVER -> Remedy.START_VOTERS;
            case INVESTIGATE -> Remedy.CHECK_VOTERS;
            case RECOVER -> found.state() == State.STUCK ? Remedy.FIND_DATA : Remedy.CHECK_VOTERS;
            default -> found.remedy();
        };
        return new IdentityStatus(found.state(), found.reason(), remedy);
    }

    private IdentityStatus diagnose() {
        IdentityStatus found = withCause(classify());
        boolean awaitsBootstrap = found.remedy() == Remedy.START_VOTERS || found.remedy() == Remedy.COMPARE_SEEDS;
        if (awaitsBootstrap
                && node.ensembleId() == 0
                && !node.members().settings().mayBootstrap()) {
            return new IdentityStatus(
                    found.state(),
                    found.reason() + ". After its quarantine, it only joins an existing cluster",
                    Remedy.FIND_CLUSTER);
        }
        return found;
    }

    private IdentityStatus withCause(IdentityStatus found) {
        if (found.remedy() == Remedy.INVESTIGATE) {
            return explained(found);
        }
        boolean mayBeMisplaced = found.remedy() == Remedy.CORRECT_LINES
                || (found.remedy() == Remedy.START_VOTERS && listsNoMissingVoter());
        return mayBeMisplaced ? ofMisplacedData(found) : found;
    }

    /** Looks for the reason why connected voters do not work together. */
    private IdentityStatus explained(IdentityStatus found) {
        List<NodeId> muted =
                node.membership().all().stream().filter(links::isMuted).toList();
        if (!muted.isEmpty()) {
            return ofWrongLines(
                    found, "the certificates or principals of these name no host of its server lines", muted);
        }
        if (!withOtherLines().isEmpty()) {
            return ofWrongLines(found, "these have other server lines", withOtherLines());
        }
        boolean isLasting = loss.lostNanos(now) >= LASTING_NANOS;
        if (isLasting && loss.hasOtherQuorum(now)) {
            return new IdentityStatus(
                    found.state(),
                    found.reason() + ", and the others have a quorum",
                    node.ensembleId() == 0 ? Remedy.ADD_MEMBER : remedyBesideQuorum());
        }
        if (isRecovering()) {
            return new IdentityStatus(found.state(), "a recovery is under way", Remedy.AWAIT_COPIES);
        }
        if (node.ensembleId() != 0) {
            return found;
        }
        return isLasting && !silent().isEmpty()
                ? ofWrongLines(
                        found,
                        "these send nothing, and may refuse the certificate or principal of this server",
                        silent())
                : new IdentityStatus(found.state(), found.reason(), Remedy.COMPARE_SEEDS);
    }

    private Remedy remedyBesideQuorum() {
        return loss.lostNanos(now) < LinkTable.EXCLUDED_NANOS ? Remedy.CHECK_LINKS : Remedy.REJOIN;
    }

    /** Returns true if a new timeline only waits for connected voters to copy its data. */
    boolean isRecovering() {
        return NewTimeline.awaitsVoters(node)
                && node.status().leader() != null
                && ServerList.of(node.membership())
                        .membership()
                        .isQuorum(voter -> voter.equals(self)
                                || (links.isHeard(voter)
                                        && !node.divergedPeers().contains(voter)));
    }

    private static IdentityStatus ofWrongLines(IdentityStatus found, String cause, List<NodeId> servers) {
        return new IdentityStatus(
                found.state(),
                found.reason() + ", but " + cause + ": " + IdentityStatus.servers(servers),
                Remedy.CORRECT_LINES);
    }

    private boolean listsNoMissingVoter() {
        return missing().stream()
                .noneMatch(MemberLines.fileOf(node.members().settings()).voters()::contains);
    }

    /** Corrects a status if the members have this server at another address than its file. */
    private IdentityStatus ofMisplacedData(IdentityStatus found) {
        ServerLine member = node.lineOf(self);
        ServerLine own = MemberLines.fileOf(node.members().settings()).find(self);
        if (member == null || own == null || own.mayBeAt(member.electionAddress())) {
            return found;
        }
        return new IdentityStatus(
                found.state(),
                "this data is that of the server at " + member.peerAddress() + ", and " + found.reason(),
                Remedy.REJOIN);
    }

    private List<NodeId> silent() {
        return node.linkedLevels().keySet().stream()
                .filter(peer -> !links.isHeard(peer))
                .toList();
    }

    private List<NodeId> withOtherLines() {
        MemberChanges members = node.members();
        return node.linkedLevels().keySet().stream()
                .filter(peer -> members.listedBy(peer) != null
                        && !Objects.equals(members.listedBy(peer), members.listedBy(self)))
                .toList();
    }

    private IdentityStatus classify() {
        boolean hasQuorum = QuorumLoss.hasQuorum(now, node);
        IdentityStatus ofTimelines = ofTimelines(hasQuorum);
        if (ofTimelines != null) {
            return ofTimelines;
        }
        if (state == IdentityState.FOREIGN
                || (!hasQuorum && foreign.isLasting() && loss.lostNanos(now) >= LASTING_NANOS)) {
            return new IdentityStatus(State.FOREIGN, ForeignClusters.cause(foreign.voters()), Remedy.CHOOSE_CLUSTER);
        }
        Status status = node.status();
        boolean hasPrevailed = hasQuorum && node.mayStopOtherQuorum() && !node.isOvertaken();
        // No quorum can add a server that has diverged from it.
        if (!status.serving()
                && (hasPrevailed || !node.knowsOtherQuorum())
                && (node.members().isRemoved() || node.members().isUnlisted())) {
            return new IdentityStatus(
                    State.NON_MEMBER, "this server was removed, or has not been added yet", Remedy.ADD_MEMBER);
        }
        if (!status.serving() && !hasPrevailed && !node.divergedPeers().isEmpty()) {
            return diverged(hasQuorum);
        }
        // A server that fetches a snapshot sees no new slot chosen, but a leader without a quorum would have stepped
        // down.
        boolean isCopying = !status.serving() && node.isBehind() && node.log().hearsLeader(now);
        if (hasQuorum || isCopying) {
            return awaitsLevel(status) ? ofOldLevel() : working(status);
        }
        if (NewTimeline.awaitsVoters(node) && status.leader() != null) {
            return ofNewTimeline();
        }
        if (node.ensembleId() == 0) {
            return ofMissing(
                    State.BOOTSTRAPPING, "this server has no cluster yet. ", missing(), links, Remedy.START_VOTERS);
        }
        return withoutQuorum();
    }

    private @Nullable IdentityStatus ofTimelines(boolean hasQuorum) {
        if (state == IdentityState.SUPERSEDED) {
            return new IdentityStatus(
                    State.FOREIGN,
                    "a later timeline, from synod recover quorum, has had a working quorum. This server keeps its data, and neither serves nor votes",
                    Remedy.JOIN_TIMELINE);
        }
        if (state == IdentityState.SUSPENDED) {
            return new IdentityStatus(
                    State.FOREIGN,
                    "the timeline that a recovery on this server was to replace has had a working quorum, so that recovery is suspended",
                    Remedy.RENEW_CONSENT);
        }
        List<NodeId> later = timelines.later(now, node);
        // A failover beside a rehearsed server ends by itself.
        boolean isLasting = state == IdentityState.FOREIGN || loss.lostNanos(now) >= LASTING_NANOS;
        return hasQuorum || later.isEmpty() || !isLasting || loss.hasOtherQuorum(now)
                ? null
                : new IdentityStatus(
                        State.FOREIGN,
                        "neither the timeline of this server nor the later one of " + IdentityStatus.servers(later)
                                + " has a quorum. This process was not in the preview of that recovery, so it keeps its data",
                        Remedy.CHOOSE_TIMELINE);
    }

    private boolean awaitsLevel(Status status) {
        int level = node.featureLevel();
        return !status.serving()
                && !node.isBehind()
                && level != FeatureLevel.NONE
                && level < FeatureLevel.LOWEST_SERVED;
    }

    private IdentityStatus ofOldLevel() {
        return new IdentityStatus(
                State.CATCHING_UP,
                "the data has feature level " + node.featureLevel() + ", and this server takes clients only from level "
                        + FeatureLevel.LOWEST_SERVED,
                Remedy.FINISH_UPGRADE);
    }

    /** Returns the status of a server that follows a leader, or leads. */
    static IdentityStatus working(Status status) {
        boolean isObserver = status.role() == Status.Role.OBSERVER;
        if (status.report().hasOwnObstacle()) {
            return new IdentityStatus(State.CATCHING_UP, status.report().reason(), Remedy.NONE);
        }
        if (!status.serving() || !(status.voting() || isObserver)) {
            return new IdentityStatus(
                    State.CATCHING_UP, "this server copies the data, or waits for its vote", Remedy.NONE);
        }
        return new IdentityStatus(
                isObserver ? State.OBSERVING : State.VOTING, "this server serves clients", Remedy.NONE);
    }

    private IdentityStatus ofNewTimeline() {
        String cause = "the new timeline waits for a quorum of its voters. ";
        if (!missing().isEmpty() && listsNoMissingVoter()) {
            return ofMisplacedData(new IdentityStatus(
                    State.BOOTSTRAPPING,
                    cause + "The server lines of this server lack them: " + IdentityStatus.servers(missing()),
                    Remedy.RECOVER));
        }
        List<NodeId> unyielding = foreign.unyielding(node);
        return unyielding.isEmpty()
                ? ofMissing(State.BOOTSTRAPPING, cause, missing(), links, Remedy.START_VOTERS)
                : new IdentityStatus(
                        State.BOOTSTRAPPING,
                        cause + "These keep the old timeline: " + IdentityStatus.servers(unyielding),
                        Remedy.CHOOSE_CLUSTER);
    }

    private IdentityStatus diverged(boolean hasQuorum) {
        String cause =
                "the history of this server has diverged from that of " + IdentityStatus.servers(node.divergedPeers());
        if (hasQuorum ? node.knowsOtherQuorum() : node.mayStopOtherQuorum()) {
            // The other side may have stopped too, so the advice must not empty both.
            return new IdentityStatus(
                    State.DIVERGED, cause + ", and the two sides have different members", Remedy.CHOOSE_SIDE);
        }
        if (hasQuorum || node.knowsOtherQuorum() || loss.hasOtherQuorum(now)) {
            return new IdentityStatus(State.DIVERGED, cause, Remedy.REJOIN);
        }
        return missing().isEmpty()
                ? new IdentityStatus(State.DIVERGED, cause, Remedy.RECOVER)
                : ofMissing(State.DIVERGED, cause + ". ", missing(), links, Remedy.START_OR_RECOVER);
    }

    private IdentityStatus withoutQuorum() {
        if (loss.hasOtherQuorum(now) && !missing().isEmpty()) {
            String cause = "the other servers have a quorum without this one. ";
            return new IdentityStatus(
                    State.NO_QUORUM,
                    ofMissing(State.NO_QUORUM, cause, missing(), links, Remedy.NONE)
                            .reason(),
                    remedyBesideQuorum());
        }
        List<NodeId> emptied = node.membership().voters().stream()
                .map(Member::id)
                .filter(this::hasLostItsVote)
                .toList();
        if (loss.lostNanos(now) >= LASTING_NANOS
                && !loss.hasOtherQuorum(now)
                && isHopeless(emptied)
                && !mayElectOldCopies(emptied)) {
            return new IdentityStatus(
                    State.STUCK,
                    "too many voters have lost their data, so waiting cannot restore the quorum: "
                            + IdentityStatus.servers(emptied),
                    Remedy.RECOVER);
        }
        if (node.log().isInDoubt()) {
            String cause =
                    "a power loss may have destroyed the last writes of this server, so an election needs all voters, or one without that loss. ";
            return emptied.isEmpty() || !missing().isEmpty()
                    ? ofMissing(State.IN_DOUBT, cause, missing(), links, Remedy.START_OR_RECOVER)
                    : new IdentityStatus(
                            State.IN_DOUBT,
                            cause + "These have lost their data: " + IdentityStatus.servers(emptied),
                            Remedy.RECOVER);
        }
        IdentityStatus found = ofMissing(
                State.NO_QUORUM, "this server has no working leader. ", missing(), links, Remedy.START_OR_RECOVER);
        // No edit brings back voters that the operator has taken out of the file.
        return found.remedy() == Remedy.CORRECT_LINES && listsNoMissingVoter()
                ? ofMisplacedData(new IdentityStatus(found.state(), found.reason(), Remedy.START_OR_RECOVER))
                : found;
    }

    private PeerMessage.@Nullable CopyReport copyOf(NodeId voter) {
        return voter.equals(self) ? QuorumLoss.reportOf(now, node) : loss.of(now, voter);
    }

    private boolean hasLostItsVote(NodeId voter) {
        PeerMessage.CopyReport report = copyOf(voter);
        return report != null && !report.isVoting();
    }

    /** Voters that have data and no vote may be old copies. These continue when the missing voters start, or when their election ends. */
    private boolean mayElectOldCopies(List<NodeId> withoutVote) {
        // The report of an emptied voter that has copied the data looks the same, so only an old copy itself can be
        // sure.
        long electionNanos = node.log().status().isOldCopy() ? STALLED_NANOS : LASTING_NANOS;
        return withoutVote.stream().map(this::copyOf).allMatch(copy -> copy != null && OldCopyRules.hasData(copy))
                && (!missing().isEmpty() || loss.stalledNanos(now) < electionNanos);
    }

    /** Returns true if all other voters together can neither elect a leader nor give one of these its vote back. */
    private boolean isHopeless(List<NodeId> emptied) {
        Membership members = node.membership();
        Quorums quorums = members.quorums();
        long rest = quorums.allVoters()
                - emptied.stream()
                        .mapToLong(voter -> 1L << members.indexOf(voter))
                        .sum();
        return !members.isQuorum(voter -> !emptied.contains(voter))
                && (emptied.stream().noneMatch(voter -> quorums.isRecoveryQuorum(rest, members.indexOf(voter)))
                        || haveStalled(emptied));
    }

    private boolean haveStalled(List<NodeId> emptied) {
        return missing().isEmpty()
                && node.isVoting()
                && loss.stalledNanos(now) >= LASTING_NANOS
                && withOtherLines().isEmpty()
                && emptied.stream().allMatch(this::isBlocked);
    }

    /** Returns true if a voter cannot join, or has all chosen slots. It then waits for open ones, which need a quorum without it. */
    private boolean isBlocked(NodeId voter) {
        PeerMessage.CopyReport copy = loss.of(now, voter);
        return copy != null && (!copy.hasCluster() || copy.lastSlot() >= node.appliedSlot());
    }

    private List<NodeId> missing() {
        // The first members can lack addresses, and those of a new timeline still lack votes.
        SortedSet<NodeId> voters = new TreeSet<>(VoterList.of(node.membership()).voters());
        voters.addAll(ServerList.of(node.membership()).voters());
        return voters.stream()
                .filter(voter -> !voter.equals(self) && !links.isConnected(voter))
                .toList();
    }

    /**
     * Returns the status of a server that waits for voters.
     *
     * @param cause a whole sentence, and a space
     */
    static IdentityStatus ofMissing(State state, String cause, List<NodeId> missing, LinkTable links, Remedy ifDown) {
        for (NodeId voter : missing) {
            String refusal = links.refusalOf(voter);
            if (refusal != null) {
                return new IdentityStatus(
                        state,
                        cause + "The process at the address of server " + voter.value() + " " + refusal,
                        links.hasOldRelease(voter) ? Remedy.UPGRADE_PEERS : Remedy.CORRECT_LINES);
            }
        }
        return missing.isEmpty()
                ? new IdentityStatus(state, cause + "All voters are connected", Remedy.INVESTIGATE)
                : new IdentityStatus(state, cause + "Not connected: " + IdentityStatus.servers(missing), ifDown);
    }
}
