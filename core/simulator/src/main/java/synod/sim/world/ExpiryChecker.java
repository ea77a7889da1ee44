package synod.sim.world;

import java.util.HashMap;
import java.util.Map;
import synod.service.zookeeper.ClientNote;
import synod.sim.host.ViolationException;

/** Checks the ends of sessions that do not wait for the timers of a new leader. Their clients must really have been away. */
final class ExpiryChecker {
    private static final long MILLISECOND = 1_000_000L;

    private final World world;
    private final Map<Long, Long> answeredAt = new HashMap<>();

    /** The timeout of each session whose server has submitted its end, in milliseconds. */
    private final Map<Long, Integer> abandoned = new HashMap<>();

    ExpiryChecker(World world) {
        this.world = world;
    }

    void onAnswered(long session) {
        answeredAt.put(session, world.now());
    }

    /** A server has submitted the end of a session. */
    void onSilent(ClientNote.SessionSilent note) {
        if (note.silentMillis() >= 2L * note.timeoutMillis()) {
            abandoned.put(note.session(), note.timeoutMillis());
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
        if (last != null && world.now() - last < timeoutMillis * MILLISECOND) {
            throw new ViolationException("session " + Long.toHexString(session) + " ends "
                    + (world.now() - last) / MILLISECOND + " ms after the last answer to its client");
        }
        return true;
    }
}
