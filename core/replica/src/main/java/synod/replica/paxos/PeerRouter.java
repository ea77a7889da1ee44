package synod.replica.paxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.LevelRange;
import synod.kernel.NodeId;
import synod.multipaxos.AskerVote;
import synod.multipaxos.Event;
import synod.multipaxos.LogMatching;
import synod.multipaxos.Notice;
import synod.replica.ReplicaNote;
import synod.replica.ServerReports;
import synod.replica.ZooKeeperFront;
import synod.replica.catchup.CatchUpWatch;
import synod.replica.log.Confirmation;
import synod.replica.log.ReadBarriers;
import synod.replica.members.MemberChanges;
import synod.replica.migration.LogSwitcher;
import synod.replica.snapshot.SnapshotFetch;
import synod.replica.snapshot.SnapshotSchedule;
import synod.replica.wire.peer.PeerMessage;

/** Passes the messages of peers, and the changes of the links to them, to the parts of a replica that they concern. */
final class PeerRouter {
    private final Ports ports;
    private final PaxosLog log;
    private final BatchRouter batches;
    private final ReadBarriers barriers;
    private final LeaderContact contact;
    private final ZooKeeperFront front;
    private final SnapshotFetch fetch;
    private final SnapshotSchedule snapshots;
    private final MemberChanges members;
    private final ServerReports reports;
    private final Divergence divergence;
    private final SplitBrain split;
    private final SessionHandover handover;
    private final LevelSchedule levels;
    private final LogSwitcher switcher;
    private final SilentLinks silentLinks;
    private final CatchUpWatch catchUp;

    /** Changes whenever more of the log or of a snapshot has arrived. */
    private long received;

    private boolean isOvertaken;

    PeerRouter(ReplicaParts parts, SplitBrain split, long now) {
        this.split = split;
        this.silentLinks = new SilentLinks(now);
        this.ports = parts.ports();
        this.catchUp = new CatchUpWatch(ports::note);
        this.log = parts.log();
        this.batches = parts.batches();
        this.barriers = parts.barriers();
        this.contact = parts.contact();
        this.front = parts.front();
        this.fetch = parts.fetch();
        this.snapshots = parts.snapshots();
        this.members = parts.members();
        this.reports = parts.reports();
        this.divergence = parts.divergence();
        this.handover = parts.sessions();
        this.levels = parts.proposer().levels();
        this.switcher = parts.proposer().switcher();
        front.state().tree().work().onLongStep(this::showLife);
    }

    /** The leader of a quorum that has stopped in a split brain answers no barrier, so that members which cannot reach the other side stop too. */
    void setOvertaken(boolean isNowOvertaken) {
        isOvertaken = isNowOvertaken;
    }

    void onMessage(long now, NodeId from, PeerMessage message) {
        silentLinks.onHeard(now, from);
        if (!isOfThisHistory(now, from, message)) {
            if (message instanceof PeerMessage.Progress progress) {
                log.inform(new Notice.DivergedProgress(from, progress.isVoting()));
            }
            return;
        }
        switch (message) {
            case PeerMessage.Paxos paxos -> log.onMessage(now, from, paxos);
            case PeerMessage.Submit submit -> batches.onSubmit(from, submit.requestBatch());
            case PeerMessage.Barrier barrier -> onBarrier(from, barrier.token(), Confirmation.LEASE, null);
            case PeerMessage.QuorumBarrier barrier -> onQuorumBarrier(from, barrier);
            case PeerMessage.Renewal renewal -> onRenewal(from, renewal);
            case PeerMessage.BarrierReply reply -> barriers.onAnswered(reply.token(), reply.slot());
            case PeerMessage.Touches touches -> onTouches(now, from, touches.sessions());
            case PeerMessage.Progress progress -> {
                log.onProgress(now, from, progress);
                members.onProgress(now, from, progress);
            }
            case PeerMessage.SendAgain _ -> {
                if (from.equals(log.leader())) {
                    contact.onLeaderReachable(now);
                }
            }
            case PeerMessage.FinishUpgrade _ -> levels.request();
            case PeerMessage.SilentSessions silent -> handover.onOffered(silent);
            case PeerMessage.LeaderMissed _ -> contact.onLeaderMissed(now, from);
            case PeerMessage.ServerReport report -> reports.onReceived(now, from, report);
            case PeerMessage.SwitchReport report -> switcher.onReport(from, report);
            case PeerMessage.ChangeMembers change -> members.onQuestion(now, from, change);
            case PeerMessage.MembersAnswer answer -> members.onAnswer(now, answer);
            case PeerMessage.ListedServers listed -> members.onListed(from, listed);
            case PeerMessage.Transfer transfer -> members.priorities().transfer(now, transfer.to());
            case PeerMessage.Priority priority -> members.priorities().onMessage(now, from, priority.message());
            // ServerIdentity and the links take these before the node.
            case PeerMessage.CopyReport _, PeerMessage.ForeignVoter _, PeerMessage.Ports _ -> {}
            case PeerMessage.Overtaken report -> split.onReport(now, from, report);
            case PeerMessage.Limits limits -> front.admission().onLimits(from, limits);
            case PeerMessage.StateDigest digest -> divergence.onReported(from, digest);
            case PeerMessage.DigestRequest _ -> divergence.onRequest(from);
            case PeerMessage.DigestReply reply -> divergence.onReply(from, reply);
            case PeerMessage.SnapshotRequest request -> onSnapshotRequest(now, from, request);
            case PeerMessage.SnapshotChunk chunk -> fetch.onChunk(from, chunk, now);
        }
    }

    /** The core judges its own messages. Those that can replace the state need a proven match, and all others no known divergence. */
    private boolean isOfThisHistory(long now, NodeId from, PeerMessage message) {
        LogMatching matching = log.matching();
        if (message instanceof PeerMessage.SnapshotChunk
                || message instanceof PeerMessage.StateDigest
                || message instanceof PeerMessage.DigestReply) {
            return matching.isMatched(from);
        }
        return message instanceof PeerMessage.Paxos || !matching.isDiverged(now, from);
    }

    private void onSnapshotRequest(long now, NodeId from, PeerMessage.SnapshotRequest request) {
        if (!log.membership().contains(from)) {
            return;
        }
        if (request.slot() != 0 && request.offset() == 0) {
            // The peer has dropped its pieces, as it does after a damaged one.
            snapshots.onSuspected(request.slot());
        }
        if (divergence.isTrusted()) {
            log.source().onSnapshotRead(now, from);
            ports.readSnapshotChunk(from, request.slot(), request.offset(), request.max());
        }
    }

    /**
     * Shows the peers that this server runs, during a step that cannot be divided, such as the end of a session with many ephemerals.
     * The core may be in the middle of a step too, so it cannot send a heartbeat. The sign is an empty list of sessions.
     */
    private void showLife() {
        levels.linked().keySet().forEach(peer -> ports.send(peer, new PeerMessage.Touches(new long[0])));
        ports.flushPeers();
    }

    private void onTouches(long now, NodeId from, long[] sessions) {
        if (sessions.length == 0) {
            if (from.equals(log.leader())) {
                front.clients().leases().onExpiryPaused(0);
            }
            log.step(now, new Event.Receiving(from));
        } else {
            handover.onTouched(sessions);
            front.clients().onTouchedWithoutLease(sessions);
        }
    }

    private void onQuorumBarrier(NodeId from, PeerMessage.QuorumBarrier barrier) {
        handover.onTouched(barrier.touches().sessions());
        front.clients().onTouched(barrier.touches().sessions());
        Confirmation confirmation = barrier.mayWait() ? Confirmation.NEXT_ROUND : Confirmation.QUORUM;
        onBarrier(from, barrier.token(), confirmation, barrier.vote());
    }

    private void onRenewal(NodeId from, PeerMessage.Renewal renewal) {
        if (front.clients().renewUnlessEnding(renewal.session(), renewal.attachment())) {
            onBarrier(from, renewal.token(), Confirmation.QUORUM, null);
        }
    }

    private void onBarrier(NodeId from, long token, Confirmation confirmation, @Nullable AskerVote vote) {
        if (!isOvertaken) {
            barriers.onAsked(from, token, confirmation, vote);
        }
    }

    /** A part of a long message has arrived. */
    void onBytes(long now, NodeId from) {
        front.clients().leases().onProgress();
        silentLinks.onHeard(now, from);
        log.step(now, new Event.Receiving(from));
    }

    void onTick(long now) {
        if (received != log.chosenUpTo() + fetch.arrivedBytes()) {
            received = log.chosenUpTo() + fetch.arrivedBytes();
            front.clients().leases().onProgress();
        }
        catchUp.check(
                now,
                new CatchUpWatch.Progress(
                        log.chosenUpTo(), log.awaitedSlots(), fetch.arrivedBytes(), fetch.missingBytes()),
                log.isDiskSlow() || fetch.waitsForDisk());
        boolean isFollower = log.liveness(now).isInTouch() && !log.isLeading();
        for (ReplicaNote.SilentLink link : silentLinks.onTick(now, isFollower, log.isLeading())) {
            // A server that is no member has no reason to send anything.
            if (log.membership().contains(link.peer()) && !members.isRemoved()) {
                ports.note(link);
                ports.relink(link.peer());
            }
        }
    }

    void onLinkUp(long now, NodeId peer, LevelRange supported) {
        silentLinks.onLinkUp(now, peer);
        levels.onLinkUp(peer, supported);
        members.onLinkUp(peer);
        log.step(now, new Event.LinkUp(peer));
        if (peer.equals(log.leader())) {
            contact.onLeaderReachable(now);
        }
    }

    void onAnswered(long now, NodeId peer) {
        if (log.ensembleId() == 0 && !levels.linked().containsKey(peer)) {
            // A founding waits for each voter that has had a link, however briefly.
            log.step(now, new Event.LinkUp(peer));
            log.step(now, new Event.LinkDown(peer));
        }
    }

    void onLinkDown(long now, NodeId peer) {
        silentLinks.onLinkDown(peer);
        levels.onLinkDown(peer);
        members.onLinkDown(peer);
        switcher.onLinkDown(peer);
        fetch.onLinkDown(peer);
        contact.onLinkDown(peer);
        log.step(now, new Event.LinkDown(peer));
    }

    /** Answers a request for a piece of a snapshot, which the disk has read now. */
    void onSnapshotChunkRead(NodeId forPeer, long slot, long offset, long total, Bytes bytes) {
        boolean isGone = bytes.length() == 0;
        if (isGone && offset < total) {
            // The file is unreadable, or shorter than it was written.
            snapshots.onSuspected(slot);
        }
        ports.send(forPeer, new PeerMessage.SnapshotChunk(slot, isGone ? 0 : offset, isGone ? 0 : total, bytes));
    }
}
