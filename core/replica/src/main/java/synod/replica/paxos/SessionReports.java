package synod.replica.paxos;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.ReplicaNote;
import synod.replica.log.LogApplier;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.PeerPort;
import synod.replica.log.ReadBarriers;
import synod.replica.wire.peer.PeerMessage;
import synod.service.zookeeper.clients.SessionReport;
import synod.service.zookeeper.clients.ZooKeeperClients;

/** Brings the reports about sessions to the leader. Each one is a read barrier that carries the sessions, and that is asked only once. */
final class SessionReports {
    /** After a pause of this server, the answer to an outdated report may still be unread. */
    private static final long PATIENCE_NANOS = 1_000_000_000L;

    /** A broken link can start an election, so short session timeouts must not end it sooner than silence does. */
    private static final long MIN_AGE_NANOS = SilentLinks.SILENT_NANOS - PATIENCE_NANOS;

    private static final class Sent {
        final SessionReport report;

        /** The transmissions of batches before this report. */
        final long transmitted;

        /** This server has not caught up before it has applied this many of its own requests. */
        final long requests;

        long token;
        long slot = Long.MAX_VALUE;

        Sent(SessionReport report, long transmitted, long requests) {
            this.report = report;
            this.transmitted = transmitted;
            this.requests = requests;
        }
    }

    private final NodeId self;
    private final PeerPort peers;
    private final Consumer<Note> notes;
    private final PaxosLog log;
    private final LogApplier applier;
    private final ReadBarriers barriers;
    private final ZooKeeperClients clients;
    private final LeaderAbsence absence;
    private final OutgoingBatches outgoing;
    private final BacklogPacer pacer;
    private final ArrayDeque<Sent> sent = new ArrayDeque<>();

    /** The reports with sessions that may still be in the queue of the link to {@link #receiver}, oldest first. */
    private final ArrayDeque<Sent> inTransit = new ArrayDeque<>();

    private @Nullable NodeId receiver;
    private @Nullable NodeId reachedLeader;
    private long relinksAt = Long.MAX_VALUE;

    /** A leader that is heard before this time ends a failover, because a quorum has just missed the last one. */
    private long failoverUntil = Long.MIN_VALUE;

    SessionReports(
            NodeId self,
            PeerPort peers,
            Consumer<Note> notes,
            PaxosLog log,
            LogApplier applier,
            ReadBarriers barriers,
            ZooKeeperClients clients,
            LeaderAbsence absence,
            OutgoingBatches outgoing,
            BacklogPacer pacer) {
        this.outgoing = outgoing;
        this.pacer = pacer;
        this.absence = absence;
        this.self = self;
        this.peers = peers;
        this.notes = notes;
        this.log = log;
        this.applier = applier;
        this.barriers = barriers;
        this.clients = clients;
    }

    void send(SessionReport report) {
        sendRefused(report.refusedSessions());
        long[] sessions = report.sessions();
        clients.onTouched(sessions);
        // A connect request would wait behind the backlog, so that counts as lag even if the report overtakes it.
        long requests = pacer.hasBacklog() ? outgoing.appliedRequests() + outgoing.pendingRequests() : 0;
        Sent next = new Sent(report, pacer.transmitted(), requests);
        sent.addLast(next);
        NodeId leader = log.leader();
        if (sessions.length > 0 && leader != null && !leader.equals(self)) {
            if (!leader.equals(receiver)) {
                inTransit.clear();
                receiver = leader;
            }
            inTransit.addLast(next);
        }
        next.token = barriers.askOnce(sessions, report.mayWait(), slot -> onAnswer(next, slot));
    }

    private void sendRefused(long[] sessions) {
        NodeId leader = log.leader();
        if (sessions.length > 0 && self.equals(leader)) {
            clients.onTouchedWithoutLease(sessions);
        } else if (sessions.length > 0 && leader != null) {
            peers.send(leader, new PeerMessage.Touches(sessions));
        }
    }

    private void onAnswer(Sent answered, long slot) {
        if (answered.slot == Long.MAX_VALUE) {
            // A second answer, with a lower slot, says nothing about the link.
            pacer.onReportAnswered(answered.transmitted, answered.report.ageNanos());
        }
        // A link keeps the order.
        while (!inTransit.isEmpty() && inTransit.getFirst().token <= answered.token) {
            inTransit.removeFirst();
        }
        if (slot >= 0) {
            answered.slot = slot;
            answered.report.onConfirmed();
        } else if (log.leader() != null) {
            // The leader is elected, but its first slot is not chosen yet.
            clients.leases().onExpiryPaused(log.status().roundNanos());
        }
    }

    void onLeaderReachable(long now) {
        if (!Objects.equals(log.leader(), reachedLeader)) {
            reachedLeader = log.leader();
            pacer.onLeaderChanged();
        }
        if (now < failoverUntil && log.liveness(now).isInTouch()) {
            failoverUntil = Long.MIN_VALUE;
            // The new leader restarts all session timers. It needs one round for its first slot, and one to confirm a
            // report.
            clients.leases().onExpiryPaused(2 * log.status().roundNanos());
        }
        clients.leases().onLeaderReachable();
    }

    void onLeaderMissed(long now, NodeId peer) {
        absence.onMissed(now, peer);
    }

    void onLinkDown(NodeId peer) {
        if (peer.equals(receiver)) {
            onTransitLost();
        }
    }

    private void onTransitLost() {
        inTransit.forEach(lost -> pacer.onReportLost(lost.report.ageNanos()));
        inTransit.clear();
    }

    /** A congested link delivers old reports one by one, and each restarts the timers of dead clients. Only a new link discards them. */
    private void discardOutdated(long now) {
        NodeId leader = log.leader();
        if (inTransit.stream().noneMatch(each -> each.report.isOutdated(MIN_AGE_NANOS))) {
            relinksAt = Long.MAX_VALUE;
            return;
        }
        relinksAt = Math.min(relinksAt, now + PATIENCE_NANOS);
        if (now >= relinksAt && leader != null) {
            onTransitLost();
            if (leader.equals(receiver)) {
                notes.accept(new ReplicaNote.CongestedLink(leader));
                peers.relink(leader);
            }
        }
    }

    void onTick(long now) {
        discardOutdated(now);
        boolean isMissed = absence.check(now);
        if (isMissed) {
            failoverUntil = now + 2 * log.status().roundNanos();
        }
        if (isMissed
                || log.liveness(now).isElecting()
                || (self.equals(log.leader())
                        && !log.isLeading()
                        && log.liveness(now).isInTouch())) {
            clients.leases().onExpiryPaused(log.status().roundNanos());
        }
    }

    /** Reports the progress of the applied state. */
    void release() {
        if (sent.isEmpty()) {
            return;
        }
        Sent newest = null;
        for (Sent each : sent) {
            boolean isApplied = each.slot <= applier.appliedSlot() && each.requests <= outgoing.appliedRequests();
            newest = isApplied ? each : newest;
        }
        if (newest != null) {
            newest.report.onCaughtUp();
        }
        while (!sent.isEmpty() && !sent.getFirst().report.isOpen()) {
            barriers.forget(sent.removeFirst().token);
        }
    }
}
