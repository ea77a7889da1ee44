package synod.server;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.feature.locks.LockKeys;
import synod.feature.members.MemberKeys;
import synod.kernel.Health;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Status;
import synod.server.config.ServerConfiguration;
import synod.server.loop.NodeLifecycle;
import synod.server.loop.NodeView;
import synod.server.net.Sockets;

/**
 * Steps of a voter between the signal to stop and its end. It serves until the other voters can continue without it,
 * hands leadership over, and disconnects its clients one after the other.
 *
 * <p>Many set-ups stop the next server as soon as the previous one answers {@code ruok}, which is before that one has
 * caught up.
 */
final class PoliteStop {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long STEP_NANOS = 20_000_000L;

    /** With ZAB, the first steps only wait for the answers of the others. That needs no line in the log. */
    private static final int SILENT_STEPS = 5;

    /** The time for each client to leave, so that a server with few clients ends at once. */
    private static final long CLIENT_NANOS = 5_000_000L;

    /** A voter has caught up if it has all slots that are older than this. */
    private static final long MAX_LAG_NANOS = 2_000_000_000L;

    /** The time in which a voter that has just been started connects. */
    private static final long RETURN_NANOS = 2_000_000_000L;

    private final NodeLifecycle lifecycle;
    private final NodeView node;
    private final Sockets sockets;
    private final int patienceMillis;
    private final long drainNanos;

    /** True if there can be clients that the sessions of the ensemble do not show. */
    private final boolean hasOtherClients;

    PoliteStop(ServerConfiguration configuration, NodeLifecycle lifecycle, Sockets sockets) {
        this.lifecycle = lifecycle;
        this.node = lifecycle.view();
        this.sockets = sockets;
        this.patienceMillis = configuration.timing().stopPatienceMillis();
        this.drainNanos = configuration.get(MemberKeys.GROUP).drainNanos();
        this.hasOtherClients = configuration.sessions().local() || configuration.find(LockKeys.GROUP) != null;
    }

    /** Runs the steps. Not for the event loop. */
    void run() {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(patienceMillis);
        if (patienceMillis == 0 || !awaitOthers(deadline)) {
            return;
        }
        Status status =
                sockets.loop().submit(node::status).syncUninterruptibly().getNow();
        if (status != null && status.serving() && status.role() != Status.Role.STANDALONE) {
            lifecycle.handOver();
            drain(status.connections(), Math.min(drainNanos, deadline - System.nanoTime()));
        }
    }

    /** Returns false if the quorum still needs this server at the deadline. */
    private boolean awaitOthers(long deadline) {
        long begunAt = System.nanoTime();
        for (int step = 0; onLoop(() -> isNeeded() && isWorthWaiting(System.nanoTime() - begunAt)); step++) {
            if (step == SILENT_STEPS) {
                log.info(
                        "stopping when enough other voters have caught up, at the latest in {} ms (synod.stop.patienceMillis)",
                        TimeUnit.NANOSECONDS.toMillis(Math.max(0, deadline - System.nanoTime())));
            }
            if (System.nanoTime() - deadline >= 0) {
                log.warn(
                        "stopping although the other voters have no quorum: start the missing servers, or free their disks");
                return false;
            }
            LockSupport.parkNanos(STEP_NANOS);
        }
        return true;
    }

    private void drain(int clients, long maxNanos) {
        long nanos = Math.min(maxNanos, clients * CLIENT_NANOS);
        long end = System.nanoTime() + nanos;
        for (long left = nanos; left > 0; left = end - System.nanoTime()) {
            lifecycle.keepClients((int) (clients * (double) left / nanos));
            LockSupport.parkNanos(STEP_NANOS);
        }
    }

    private boolean onLoop(Callable<Boolean> question) {
        return sockets.loop().submit(question).syncUninterruptibly().getNow();
    }

    private boolean isNeeded() {
        Status status = node.status();
        // A voter without free space still writes for a while.
        boolean votes = status != null && status.voting() && node.health().own().state() != PeerState.UNABLE_TO_WRITE;
        return votes && isNeededBy(node.membership(), node.self(), node.askProgress());
    }

    /** Without clients, a missing voter costs nothing. But one that is catching up may lack data that only this server can give it. */
    private boolean isWorthWaiting(long waitedNanos) {
        Status status = node.status();
        Membership members = node.membership();
        long linked = 0;
        for (Member voter : members.voters()) {
            linked |= !voter.id().equals(node.self()) && node.isLinked(voter.id()) ? bit(members, voter.id()) : 0;
        }
        return hasOtherClients
                || (status != null && status.sessions() > 0)
                || isQuorum(members, linked)
                || waitedNanos < RETURN_NANOS;
    }

    /**
     * Returns true if the other voters have no quorum without this one, and waiting can help. It cannot help if there
     * is no quorum anyway, or if every quorum contains this voter.
     */
    static boolean isNeededBy(Membership members, NodeId self, List<Health.Peer> peers) {
        long own = bit(members, self);
        long connected = own;
        long caughtUp = 0;
        for (Health.Peer peer : peers) {
            connected |= peer.state() == PeerState.SILENT ? 0 : bit(members, peer.id());
            caughtUp |= peer.countsForQuorum() && peer.behindNanos() <= MAX_LAG_NANOS ? bit(members, peer.id()) : 0;
        }
        return own != 0
                && !isQuorum(members, caughtUp)
                && isQuorum(members, connected)
                && isQuorum(members, members.quorums().allVoters() & ~own);
    }

    private static long bit(Membership members, NodeId server) {
        int index = members.indexOf(server);
        return index < 0 ? 0 : 1L << index;
    }

    private static boolean isQuorum(Membership members, long voters) {
        return members.quorums().isAcceptQuorum(voters) && members.quorums().isPrepareQuorum(voters);
    }
}
