package synod.sim.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.ViolationException;

/** Checks the ends of sessions that do not wait for the timers of a new leader. Their clients must really have been away. */
final class ExpiryChecker {
    private static final long MILLISECOND = 1_000_000L;

    private static final int SHORTEST_TIMEOUT_MILLIS = 2_000;

    private final World world;
    private final Map<Long, Long> answeredAt = new HashMap<>();

    /** The timeout of each session whose server has submitted its end, in milliseconds. */
    private final Map<Long, Integer> abandoned = new HashMap<>();

    /** The sessions whose end a leader has submitted. A server that is cut off can have answered their clients later than it knows. */
    private final Set<Long> silentAtLeader = new HashSet<>();

    private boolean isHandedOver;

    /** The servers whose last election followed a hand-over. */
    private final Set<NodeId> successors = new HashSet<>();

    ExpiryChecker(World world) {
        this.world = world;
    }

    void onSteppedDown(ConsensusNote.SteppedDown note) {
        isHandedOver |= note.reason() == ConsensusNote.StepDownReason.TRANSFERRED;
    }

    void onElected(NodeId leader) {
        successors.remove(leader);
        if (isHandedOver) {
            successors.add(leader);
        }
        isHandedOver = false;
    }

    /** Returns the time after its election in which a leader ends no session: the shortest timeout, or a quarter of it after a hand-over. */
    int graceMillis(NodeId leader) {
        return successors.contains(leader) ? SHORTEST_TIMEOUT_MILLIS / 4 : SHORTEST_TIMEOUT_MILLIS;
    }

    void onAnswered(long session) {
        answeredAt.put(session, world.now());
    }

    /** A server has submitted the end of a session. */
    void onSilent(ClientNote.SessionSilent note) {
        if (note.silentMillis() >= 2L * note.timeoutMillis()) {
            abandoned.put(note.session(), note.timeoutMillis());
        } else {
            silentAtLeader.add(note.session());
        }
    }

    /** Returns true if the server of the session has ended it. Otherwise a leader has. */
    boolean onExpired(long session) {
        Integer timeoutMillis = abandoned.get(session);
        if (timeoutMillis == null) {
            return false;
        }
        world.count("abandoned session ended");
        Long last = answeredAt.get(session);
        if (last != null && !silentAtLeader.contains(session) && world.now() - last < timeoutMillis * MILLISECOND) {
            throw new ViolationException("session " + Long.toHexString(session) + " ends "
                    + (world.now() - last) / MILLISECOND + " ms after the last answer to its client");
        }
        return true;
    }
}
