package synod.replica.identity;

import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.HostPort;
import synod.kernel.LevelRange;
import synod.kernel.LogLine;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.multipaxos.LineageNote;
import synod.multipaxos.Notice;
import synod.replica.ReplicaNote;
import synod.replica.ReplicaSettings;
import synod.replica.Services;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.links.LinkEvents;
import synod.replica.identity.links.LinkHost;
import synod.replica.identity.links.LinkOwner;
import synod.replica.identity.links.LinkTable;
import synod.replica.identity.links.Scheduler;
import synod.replica.identity.links.StartHistory;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;

/**
 * The identity of a running member with Multi-Paxos. It stands between the links and the node: it answers the questions of handshakes, keeps
 * clients away while the cluster is in question, and tells the {@link Supervisor} when the data must go. A healthy server needs no timer for that.
 */
public final class ServerIdentity implements LinkOwner, StartHistory.Owner {
    private static final int REVIEW_MILLIS = 200;

    /** The event loop of the node, which gets the events of admitted links. */
    public interface Host extends LinkEvents {
        /** Returns the node for reading; null while it reloads its data. */
        @Nullable
        PaxosReplica replica();

        /** Gives an input to the node, if there is one. */
        void input(String kind, Consumer<PaxosReplica> input);

        /** Returns the use of the node's applied state. */
        Services.Use use();
    }

    private final NodeId self;
    private final Host host;
    private final Scheduler loop;
    private final Supervisor supervisor;
    private final StartHistory starts;
    private final ForeignClusters foreign;
    private final OtherTimelines timelines;
    private final LinkTable links;
    private final QuorumLoss loss;
    private final StateLog log;

    private IdentityState state;
    private PeerHello.Standing standing = new PeerHello.Standing(ClusterId.UNKNOWN, true, false);
    private boolean isReviewPlanned;
    private boolean wasSnapshotAbandoned;

    /** Records a start, and waits for the disk. The links have a scheduler of their own, because their lines go to another log. */
    public ServerIdentity(
            ReplicaSettings settings,
            Function<StartHistory.Owner, StartHistory> history,
            LinkHost network,
            Scheduler linkLoop,
            Host host,
            Scheduler loop,
            Supervisor supervisor) {
        this.self = settings.self();
        this.host = host;
        this.loop = loop;
        this.supervisor = supervisor;
        ServerList file = MemberLines.fileOf(settings.members());
        this.foreign = new ForeignClusters(self, file);
        this.timelines = new OtherTimelines(self, file);
        this.state = IdentityState.after(supervisor.stopMark());
        this.starts = history.apply(this);
        this.links = new LinkTable(
                new LinkTable.Setup(self, MemberLines.addressesIn(file), settings.membership(), starts),
                this,
                network,
                linkLoop);
        this.loss = new QuorumLoss(links, settings.zookeeper().maxSessionTimeoutMillis());
        this.log = new StateLog(loop);
    }

    public LinkTable links() {
        return links;
    }

    // ---- the state

    public IdentityStatus status() {
        Diagnosis facts = diagnose();
        return facts == null ? IdentityStatus.LOADING : facts.status();
    }

    /** Returns the cluster of the data. An empty server learns it only with its first snapshot or slot. */
    public ClusterId cluster() {
        PaxosReplica node = host.replica();
        return node == null || node.appliedSlot() == 0 ? ClusterId.UNKNOWN : node.cluster();
    }

    /** Returns the voters in the file that belong to other clusters, also if this server serves despite them. */
    public List<NodeId> foreignVoters() {
        return foreign.voters();
    }

    private @Nullable PaxosReplica loadedNode() {
        PaxosReplica node = host.replica();
        return node == null || state == IdentityState.STOPPING || node.log().isPartlyLoaded() ? null : node;
    }

    private @Nullable Diagnosis diagnose() {
        PaxosReplica node = loadedNode();
        return node == null ? null : new Diagnosis(loop.now(), self, state, node, links, foreign, timelines, loss);
    }

    /** Returns what {@link #recover} would do; null while the server loads its data. */
    public @Nullable RecoveryPreview previewRecovery() {
        Diagnosis facts = diagnose();
        return facts == null ? null : RecoveryPreview.of(facts);
    }

    /** See {@link Supervisor#failedRecovery}. */
    public @Nullable String failedRecovery() {
        return supervisor.failedRecovery();
    }

    /**
     * Begins a forced recovery.
     *
     * @param code that of the preview to which the admin has consented
     * @return the reason why nothing happens, or null
     */
    public @Nullable String recover(String code) {
        RecoveryPreview preview = previewRecovery();
        if (preview == null || preview.obstacle() != null) {
            return preview == null ? IdentityStatus.LOADING.reason() : preview.obstacle();
        } else if (!preview.isConfirmedBy(code)) {
            return "the code is wrong, or the copies have changed since the preview: run the command again";
        } else if (preview.waitMillis() > 0) {
            if (loss.onFenced(loop.now()) && test(node -> node.appliedSlot() > 0)) {
                // The recovery reads the files. They may have been damaged since the start, and the memory ends with
                // the node.
                host.input("snapshot wanted", PaxosReplica::onSnapshotWanted);
            }
            return preview.awaitsSnapshot()
                    ? "the server is saving a snapshot: try again in " + preview.waitMillis() + " ms"
                    : "clients may rely on their sessions for another " + preview.waitMillis() + " ms: try again then";
        } else if (wasSnapshotAbandoned) {
            // The next consent begins another one.
            loss.endConsent();
            return "the disk had no room for a snapshot of the data in memory. Free some space, keep this server running, and run the command again";
        }
        return stopFor(new StartStep.Recover(
                        preview.members(),
                        preview.keptSlot(),
                        preview.previewed(links),
                        code.equals(preview.code()),
                        "an admin has run synod recover"))
                ? null
                : "an embedded server cannot restart itself";
    }

    // ---- events of the node

    /** A node has loaded its data, and has no clients yet. */
    public void onInstalled(PaxosReplica node) {
        // A request of the last node has ended with it.
        links.expect(new TreeMap<>());
        if (starts.isOldCopy()) {
            host.input("old copy", installed -> installed.log().inform(new Notice.OldCopyRevealed()));
        }
        links.forEachLinked(this::onLinkUp);
        foreign.onInstalled(loop.now(), node);
        state = state.become(IdentityRules.decide(state, factsOf(node)).state());
        if (!state.admitsClients()) {
            host.input("hold", installed -> installed.hold(true));
        }
        foreign.seek(loop.now(), node, links);
        planReview();
    }

    /** Takes each note of the node. It does not call the node. */
    public void onNote(Note note) {
        if (note instanceof ReplicaNote.Serving) {
            // The quorum may be gone again before the next review.
            loss.onOwnQuorum();
        } else if (note instanceof SnapshotNote.SnapshotSaved || note instanceof SnapshotNote.SnapshotAbandoned) {
            wasSnapshotAbandoned = note instanceof SnapshotNote.SnapshotAbandoned;
        } else if (note instanceof ConsensusNote.LeaderChanged
                || note instanceof ConsensusNote.MembershipChanged
                || note instanceof LineageNote.Diverged
                || note instanceof ReplicaNote.NotServing) {
            planReview();
        }
    }

    /**
     * A node has ended with a {@link synod.replica.log.DivergedException}.
     *
     * @param identity null for a node without one, such as one with ZAB. Nothing else questions its data
     */
    public static void onOutvoted(@Nullable ServerIdentity identity, Supervisor supervisor, String reason) {
        IdentityState state = identity == null ? IdentityState.ACTIVE : identity.state;
        StartStep.Cause cause =
                IdentityRules.decide(state, IdentityFacts.OUTVOTED).quarantine();
        if (cause != null) {
            supervisor.stopFor(new StartStep.Quarantine(cause, reason));
        }
    }

    /** The node has ended for good, or has left its protocol. */
    public void stop() {
        state = state.become(IdentityState.STOPPING);
    }

    private void planReview() {
        if (!isReviewPlanned && state != IdentityState.STOPPING) {
            isReviewPlanned = true;
            loop.after(REVIEW_MILLIS, this::review);
        }
    }

    private void review() {
        isReviewPlanned = false;
        PaxosReplica node = loadedNode();
        if (node == null) {
            planReview();
            return;
        }
        foreign.seek(loop.now(), node, links);
        starts.review();
        loss.review(loop.now(), node);
        reviewOldCopy(node);
        foreign.review(loop.now(), node);
        foreign.reported().review(loop.now(), node, links);
        decide(node);
        if (state == IdentityState.STOPPING) {
            return;
        }
        if (state == IdentityState.FOREIGN) {
            foreign.reported().send(loop.now(), foreign.reached(node), links);
        }
        if (NewTimeline.awaitsVoters(node)) {
            host.input("promote voters", NewTimeline::promoteVoters);
        }
        Diagnosis diagnosis = new Diagnosis(loop.now(), self, state, node, links, foreign, timelines, loss);
        IdentityStatus status = diagnosis.status();
        log.report(diagnosis, status);
        boolean isHealthy = status.state() == State.VOTING || status.state() == State.OBSERVING;
        if (!isHealthy
                || starts.isOldCopy()
                || node.log().membershipSlot() != node.log().newestMembershipSlot()) {
            planReview();
        }
    }

    private void reviewOldCopy(PaxosReplica node) {
        if (node.log().status().isOldCopy()) {
            boolean isAllowed = OldCopyRules.allowsElection(loop.now(), self, node, loss);
            host.input("old copy", same -> same.log().inform(new Notice.OldCopyElection(isAllowed)));
        } else if (starts.isOldCopy() && !node.log().isOldCopyOnDisk()) {
            starts.onRecovered();
        }
    }

    /** Enters the next state, and takes the step that it needs. */
    private void decide(PaxosReplica node) {
        IdentityRules.Decision decision = IdentityRules.decide(state, factsOf(node));
        StartStep.Cause cause = decision.quarantine();
        long now = loop.now();
        if (cause == StartStep.Cause.OUTRANKED) {
            stopFor(timelines.quarantine(now, node));
        } else if (cause != null && stopFor(foreign.yieldFor(cause))) {
            foreign.answers().forEach(answer -> supervisor.replacedLogs().onYield(node.ensembleId(), answer));
        } else {
            enter(decision.state());
        }
        if (state.isRecorded() && supervisor.stopMark() == null) {
            stopFor(timelines.stopFor(state, now, node));
        }
    }

    private IdentityFacts factsOf(PaxosReplica node) {
        long now = loop.now();
        // A server that is behind does not know yet what its ensemble holds.
        boolean mayHoldData = node.isBehind() || node.log().cluster().isRecovered();
        return new IdentityFacts(
                QuorumLoss.quorumOf(now, node),
                timelines.laterTimeline(now, node),
                timelines.hasConsent(now, node, loss.previewers()),
                !timelines.stillWorking(now, node).isEmpty(),
                foreign.rival(),
                mayHoldData ? Services.Use.HOLDS_DATA : host.use(),
                foreign.isOutnumbered(node),
                foreign.awaitsAnswers(),
                foreign.hasRunAlone(),
                false);
    }

    private void enter(IdentityState next) {
        boolean hadClients = state.admitsClients();
        state = state.become(next);
        foreign.onState(state);
        if (state.admitsClients() != hadClients) {
            host.input("hold", node -> node.hold(hadClients));
        }
    }

    private boolean stopFor(StartStep step) {
        if (state != IdentityState.STOPPING && supervisor.stopFor(step)) {
            enter(IdentityState.STOPPING);
        }
        return state == IdentityState.STOPPING;
    }

    // ---- events of the links

    @Override
    public void onAnswer(Answer answer) {
        PeerHello said = answer.hello();
        long own = ensembleId();
        supervisor.replacedLogs().onAnswer(answer);
        timelines.onAnswer(loop.now(), answer);
        if (own == 0) {
            host.input("answered", node -> node.onAnswered(said.from()));
        }
        // The members can still name a machine of another cluster that the operator has taken out of the file.
        boolean isRelated = foreign.isListed(said.from())
                || said.standing().cluster().id() == cluster().id();
        if (said.standing().hasQuorum() && (said.ensembleId() == own || (answer.isIntended() && isRelated))) {
            loss.onOtherQuorum(loop.now());
        }
        if (said.standing().hasQuorum() && said.ensembleId() == own) {
            loss.onOwnQuorum();
        }
        if (!links.isConnected(said.from())) {
            // Otherwise this is the late answer of an earlier process, and no further one would correct it.
            foreign.onAnswer(loop.now(), answer);
        }
        planReview();
    }

    @Override
    public void onRemovedAnswer(NodeId dialled, PeerHello hello) {
        PaxosReplica node = host.replica();
        if (node != null) {
            foreign.removed().onAnswer(loop.now(), dialled, hello, node);
            planReview();
        }
    }

    @Override
    public void onDialFailed(NodeId peer) {
        foreign.onDialFailed(peer);
    }

    @Override
    public void onLinkUp(NodeId peer, LevelRange supported) {
        foreign.onLinkUp(peer, ensembleId());
        PaxosReplica node = host.replica();
        if (node != null) {
            loss.onLinkUp(loop.now(), peer, node);
        }
        host.onLinkUp(peer, supported);
        planReview();
    }

    @Override
    public void onLinkDown(NodeId peer) {
        loss.onLinkDown(loop.now(), peer);
        host.onLinkDown(peer);
        planReview();
    }

    @Override
    public void onPeerBytes(NodeId from) {
        host.onPeerBytes(from);
    }

    @Override
    public void onPeerMessage(NodeId from, PeerMessage message) {
        foreign.onMessage(from);
        if (!(message instanceof PeerMessage.CopyReport || message instanceof PeerMessage.ForeignVoter)) {
            host.onPeerMessage(from, message);
            return;
        }
        PaxosReplica node = host.replica();
        if (node != null && message instanceof PeerMessage.CopyReport report) {
            loss.onReport(loop.now(), from, report, node);
        } else if (node != null && message instanceof PeerMessage.ForeignVoter report) {
            foreign.onReport(loop.now(), from, report, node);
            planReview();
        }
    }

    @Override
    public void onOldCopy(String cause, boolean isMarked) {
        host.input("old copy", node -> node.log().inform(new Notice.OldCopyRevealed()));
        if (isMarked) {
            loop.log(LogLine.warn(
                    "{}. It keeps its data, and has no vote until it has caught up with the other voters", cause));
            planReview();
        } else {
            // Without the mark on the disk, the next start would vote with the copy again.
            stopFor(new StartStep.Refuse(
                    cause
                            + ", and it cannot record that. Its data is unchanged. Make the directory writable, and start it again",
                    null));
        }
    }

    @Override
    public boolean isExcluded() {
        return test(node -> OldCopyRules.isExcluded(loop.now(), node, links, loss));
    }

    // ---- questions of the links

    private boolean test(Predicate<PaxosReplica> condition) {
        PaxosReplica node = host.replica();
        return node != null && condition.test(node);
    }

    @Override
    public long ensembleId() {
        PaxosReplica node = host.replica();
        return node == null ? 0 : node.ensembleId();
    }

    @Override
    public int featureLevel() {
        PaxosReplica node = host.replica();
        return node == null ? FeatureLevel.NONE : node.featureLevel();
    }

    @Override
    public PeerHello.Standing standing() {
        PaxosReplica node = host.replica();
        if (node != null) {
            boolean hasQuorum = !state.isRecorded() && QuorumLoss.hasQuorum(loop.now(), node);
            boolean hasUnapplied =
                    node.log().isPartlyLoaded() || (!hasQuorum && node.log().intactUpTo() > node.appliedSlot());
            ClusterId own = node.log().cluster();
            standing = new PeerHello.Standing(
                    // A suspended timeline names no earlier one, because servers of 0.3.0 would give up their data for
                    // it.
                    state == IdentityState.SUSPENDED ? new ClusterId(own.id(), own.timeline(), List.of()) : own,
                    hasUnapplied || host.use() == Services.Use.HOLDS_DATA,
                    hasQuorum,
                    0,
                    false,
                    state.isRecorded() ? PeerHello.Standing.OUTNUMBERED : foreign.servedList(node),
                    PeerHello.Standing.NOT_PREVIEWED);
        }
        return standing;
    }

    @Override
    public long previewed(NodeId peer) {
        return supervisor.previewed(peer);
    }

    @Override
    public boolean admitsPeers() {
        return !state.isRecorded();
    }

    @Override
    public @Nullable HostPort memberAddress() {
        PaxosReplica node = host.replica();
        ServerLine line = node == null ? null : node.lineOf(self);
        return line == null ? null : line.peerAddress();
    }

    @Override
    public boolean isReplaced(long ensembleId) {
        return ensembleId != ensembleId() && test(node -> node.log().cluster().outranks(ensembleId));
    }

    @Override
    public @Nullable HostPort successorOf(PeerHello said) {
        return said.ensembleId() == ensembleId()
                ? null
                : supervisor.replacedLogs().successorOf(said);
    }

    @Override
    public boolean isMatched() {
        return test(node -> node.status().serving());
    }

    @Override
    public boolean isStranded(NodeId server) {
        return test(node -> node.log().isStranded(loop.now(), server));
    }

    @Override
    public boolean isJoining(NodeId server) {
        return test(node -> node.membership().contains(server)
                && node.lineOf(server) == null
                && (admitsNonMembers() || node.members().openChange(loop.now()) != null));
    }

    @Override
    public boolean isLeftover(NodeId server) {
        return test(node -> node.members().isLeftover(loop.now(), server));
    }

    @Override
    public boolean votes() {
        return test(PaxosReplica::isVoting);
    }

    @Override
    public boolean admitsNonMembers() {
        return test(node -> node.members().settings().isLenient());
    }
}
