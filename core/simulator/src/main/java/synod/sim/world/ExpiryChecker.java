package synod.sim.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/** Compares each expiry with the last byte that a server has sent to the client, in every world and at the first moment possible. */
final class ExpiryChecker {
    private static final long MILLISECOND = 1_000_000L;

    private final World world;
    private final Map<Long, Long> answeredAt = new HashMap<>();

    /** The sessions whose own server has submitted their end. */
    private final Set<Long> abandoned = new HashSet<>();

    private final Map<Long, Integer> timeoutMillis = new HashMap<>();
    private final Set<Long> silentAtLeader = new HashSet<>();
    private boolean hasEarlierRelease;
    private boolean isHandedOver;

    /** The servers whose last election followed a hand-over. */
    private final Set<NodeId> successors = new HashSet<>();

    ExpiryChecker(World world) {
        this.world = world;
    }

    /** An earlier release confirms a report that it may not have received. */
    void onStarted(SimServer server) {
        hasEarlierRelease |= !server.levels().supports(FeatureLevel.FOURTH);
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

    /** Returns the time after its election in which a leader must not end a session: the timeout, or a quarter of it after a hand-over. */
    int graceMillis(NodeId leader, long session) {
        return timeoutMillis.getOrDefault(session, 0) / (successors.contains(leader) ? 4 : 1);
    }

    void onAnswered(long session) {
        answeredAt.put(session, world.now());
    }

    /** A server has submitted the end of a session. */
    void onSilent(ClientNote.SessionSilent note) {
        timeoutMillis.put(note.session(), note.timeoutMillis());
        if (note.silentMillis() >= 2L * note.timeoutMillis()) {
            abandoned.add(note.session());
        } else {
            silentAtLeader.add(note.session());
        }
    }

    /** Returns true if the server of the session has ended it. Otherwise a leader has. */
    boolean onExpired(long session) {
        Long last = answeredAt.get(session);
        Integer millis = timeoutMillis.get(session);
        // The server of a session knows its last answer, with any release. So it must wait for the whole timeout.
        boolean isByOwnServer = !silentAtLeader.contains(session) && abandoned.contains(session);
        if (last != null && millis != null && (isByOwnServer || !hasEarlierRelease)) {
            world.judge(Check.EXPIRY_AFTER_SILENCE);
            if (world.now() - last < millis * MILLISECOND * (isByOwnServer ? 3 : 2) / 3) {
                throw new ViolationException("session " + Long.toHexString(session) + " ends "
                        + (world.now() - last) / MILLISECOND + " ms after the last answer to its client");
            }
        }
        if (abandoned.contains(session)) {
            world.count("abandoned session ended");
        }
        return abandoned.contains(session);
    }
}
