package synod.replica.zab;

import synod.service.zookeeper.session.Sessions;
import synod.tree.Lifetime;

/** Gives ids to new sessions as ZooKeeper does: the number of the server, the time of its start, and a counter. */
final class SessionIds {
    private static final int SERVER_SHIFT = 56;
    private static final int TIME_SHIFT = 24;
    private static final int SERVER_BITS = 8;

    private long last;

    /** @param wallMillis milliseconds since 1970, at the start of this server */
    SessionIds(int server, long wallMillis) {
        last = wallMillis << TIME_SHIFT >>> SERVER_BITS | (long) server << SERVER_SHIFT;
        // Znodes cannot name the sessions of a few hours in 2039, so those get other ids.
        last = Lifetime.inZooKeeper(last);
    }

    /** Returns an id that no session has. */
    long next(Sessions sessions) {
        do {
            last++;
        } while (last == 0 || last == Long.MIN_VALUE || sessions.contains(last));
        return last;
    }
}
