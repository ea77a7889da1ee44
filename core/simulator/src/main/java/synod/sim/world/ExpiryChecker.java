package synod.sim.world;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote;
import synod.replica.paxos.PaxosReplica;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/** Compares each expiry with the last byte that a server has sent to the client, in every world and at the first moment possible. */
final class ExpiryChecker {
    private static final long MILLISECOND = 1_000_000L;

    /** The last bytes to a client, and the timeout that it was granted. */
    private record Answer(long at, int timeoutMillis) {}

    private final World world;
    private final Map<Long, Answer> answers = new HashMap<>();

    /** The sessions whose own server has submitted their end. */
    private final Set<Long> abandoned = new HashSet<>();

    private final Map<Long, Integer> timeoutMillis = new HashMap<>();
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

    /** Returns the time after its election in which a leader must not end a session: the timeout, or a quarter of it after a hand-over. */
    int graceMillis(NodeId leader, long session) {
        return timeoutMillis.getOrDefault(session, 0) / (successors.contains(leader) ? 4 : 1);
    }

    void onAnswered(SimServer server, long session, int grantedMillis) {
        PaxosReplica replica = server.replica();
        // A mirror and a fenced source serve the sessions of the writable site without keeping them.
        if (replica == null || !replica.front().state().shipping().isFrozen()) {
            answers.put(session, new Answer(world.now(), grantedMillis));
        }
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
        Answer last = answers.get(session);
        // The server of a session knows its last answer. So it must wait for the whole timeout.
        boolean isByOwnServer = !silentAtLeader.contains(session) && abandoned.contains(session);
        if (last != null) {
            world.judge(Check.EXPIRY_AFTER_SILENCE);
            if (world.now() - last.at < last.timeoutMillis * MILLISECOND * (isByOwnServer ? 3 : 2) / 3) {
                throw new ViolationException("session " + Long.toHexString(session) + " ends "
                        + (world.now() - last.at) / MILLISECOND + " ms after the last answer to its client");
            }
        }
        if (abandoned.contains(session)) {
            world.count("abandoned session ended");
        }
        return abandoned.contains(session);
    }
}
