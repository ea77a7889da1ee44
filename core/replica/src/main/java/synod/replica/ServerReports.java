package synod.replica;

import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.wire.peer.PeerMessage;
import synod.service.zookeeper.clients.ZooKeeperClients;

/**
 * The reports of all servers about their disks. A leader whose disk is almost full, or much slower than those of the other
 * voters, gives leadership to one of them. If the voters with enough free space are no quorum, the clients cannot make the
 * data grow.
 *
 * <p>A leader that is as slow as the others keeps leading: a change would help nobody.
 */
public final class ServerReports {
    private static final long SECOND = 1_000_000_000L;

    /** A report without a newer one does not count after this time. */
    private static final long VALID_NANOS = 5 * SECOND;

    /** The minimum time between two changes of the leader. */
    private static final long INTERVAL_NANOS = 60 * SECOND;

    /** A server that gave leadership away does not get it back from another leader for this time. */
    private static final long SICK_NANOS = 600 * SECOND;

    /** An fsync is slow if it takes longer than this, and this many times as long as on another voter. */
    private static final int SLOW_MICROS = 100_000;

    private static final int SLOW_FACTOR = 5;

    /** The disk must be slow in this many reports, one after the other. */
    private static final int SLOW_REPORTS = 3;

    /** The clocks of two servers may differ by this much. */
    private static final long CLOCK_ERROR_MILLIS = 300_000;

    /** The last report of a server, and its last two measured fsyncs. A report of an idle second has none. */
    private record Received(PeerMessage.ServerReport report, long atNanos, long lastMicros, long earlierMicros) {}

    private final NodeId self;
    private final PeerPort peers;
    private final Consumer<Note> notes;
    private final OrderedLog log;
    private final ZooKeeperClients clients;
    private final TreeMap<NodeId, Received> received = new TreeMap<>();
    private int slowReports;
    private long movedAtNanos = Long.MIN_VALUE / 2;
    private long lastBackupMillis;

    public ServerReports(NodeId self, PeerPort peers, Consumer<Note> notes, OrderedLog log, ZooKeeperClients clients) {
        this.self = self;
        this.peers = peers;
        this.notes = notes;
        this.log = log;
        this.clients = clients;
    }

    /** A peer has sent its report. */
    public void onReceived(long now, NodeId from, PeerMessage.ServerReport report) {
        Received before = received.getOrDefault(from, new Received(report, now, 0, 0));
        received.put(
                from,
                report.fsyncMicros() == 0
                        ? new Received(report, now, before.lastMicros, before.earlierMicros)
                        : new Received(report, now, report.fsyncMicros(), before.lastMicros));
    }

    /** Returns true if a voter would not keep the leadership because of its disk, or has lately given it away for that reason. */
    public boolean hasBadDisk(long now, NodeId voter) {
        Received last = received.get(voter);
        if (last == null || report(voter, now) == null) {
            return false;
        }
        long micros = Math.min(last.lastMicros, last.earlierMicros);
        return last.report.isShort()
                || last.report.isSick()
                || received.entrySet().stream()
                        .filter(other ->
                                log.membership().indexOf(other.getKey()) >= 0 && report(other.getKey(), now) != null)
                        .anyMatch(other -> isSlow(micros, other.getValue().lastMicros));
    }

    private static boolean isSlow(long micros, long otherMicros) {
        return micros > SLOW_MICROS && micros / SLOW_FACTOR > otherMicros;
    }

    /**
     * Takes the report of this server, and passes it on. To be called every second.
     *
     * @param now monotonic nanoseconds
     * @param isShort true if the disk of this server is almost full
     * @param fsyncMicros the present duration of an fsync
     * @param backupMillis the time of the last backup that this server made, in milliseconds since 1970; 0 for none
     * @param wallMillis the present time, in milliseconds since 1970
     */
    public void onOwn(long now, boolean isShort, long fsyncMicros, long backupMillis, long wallMillis) {
        lastBackupMillis = Math.max(believed(lastBackupMillis, wallMillis), believed(backupMillis, wallMillis));
        for (Received other : received.values()) {
            lastBackupMillis = Math.max(lastBackupMillis, believed(other.report.backupMillis(), wallMillis));
        }
        boolean isSick = now - movedAtNanos < SICK_NANOS;
        PeerMessage.ServerReport own = new PeerMessage.ServerReport(isShort, isSick, fsyncMicros, lastBackupMillis);
        onReceived(now, self, own);
        Membership members = log.membership();
        for (Member voter : members.voters()) {
            send(voter.id(), own);
        }
        members.observers().forEach(observer -> send(observer, own));
        clients.refuseGrowth(!hasQuorumWithSpace(members, now, isShort));
        moveLeadership(members, now, own);
    }

    /** Returns the time of a backup, or 0 if it is in the future. Such a time comes from a wrong clock, and would stop the schedule. */
    public static long believed(long backupMillis, long wallMillis) {
        return backupMillis - wallMillis > CLOCK_ERROR_MILLIS ? 0 : backupMillis;
    }

    private void send(NodeId to, PeerMessage.ServerReport own) {
        if (!to.equals(self)) {
            peers.send(to, own);
        }
    }

    private boolean hasQuorumWithSpace(Membership members, long now, boolean isShort) {
        long withSpace = members.quorums().allVoters();
        for (int i = 0; i < members.voters().size(); i++) {
            NodeId voter = members.voters().get(i).id();
            PeerMessage.ServerReport report = report(voter, now);
            if (voter.equals(self) ? isShort : report != null && report.isShort()) {
                withSpace &= ~(1L << i);
            }
        }
        return members.quorums().isAcceptQuorum(withSpace);
    }

    private void moveLeadership(Membership members, long now, PeerMessage.ServerReport own) {
        NodeId best = null;
        long bestMicros = Long.MAX_VALUE;
        for (Member voter : members.voters()) {
            PeerMessage.ServerReport report = voter.id().equals(self) ? null : report(voter.id(), now);
            if (report != null && !report.isShort() && !report.isSick() && report.fsyncMicros() < bestMicros) {
                best = voter.id();
                bestMicros = report.fsyncMicros();
            }
        }
        slowReports = isSlow(own.fsyncMicros(), bestMicros) ? slowReports + 1 : 0;
        boolean isNeeded = own.isShort() || slowReports >= SLOW_REPORTS;
        if (best != null && isNeeded && log.isLeading() && now - movedAtNanos >= INTERVAL_NANOS) {
            movedAtNanos = now;
            notes.accept(new ReplicaNote.LeaderHasBadDisk(best, own.isShort(), own.fsyncMicros(), bestMicros));
            log.transfer(now, best);
        }
    }

    private PeerMessage.@Nullable ServerReport report(NodeId peer, long now) {
        Received last = received.get(peer);
        return last == null || now - last.atNanos > VALID_NANOS ? null : last.report;
    }

    /** Returns the time of the last backup of the ensemble that this server knows; 0 for none. */
    public long lastBackupMillis() {
        return lastBackupMillis;
    }
}
