package synod.service.zookeeper.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import synod.kernel.LongMap;

/**
 * Sessions that only one server knows. They are not in the log and not on disk, and they end when the server stops.
 * They have the same timers as the sessions of the log. Their ids never equal ids of the log's sessions.
 *
 * <p>A local session can be upgraded to a session of the log. During the upgrade it does not count as a local session
 * and does not expire.
 *
 * <p>The write of a local session enters the log without a session. So a disconnected server may still deliver such a write after the
 * client has learnt elsewhere that its session is over. For sessions of the log, the attachment prevents this.
 */
public final class LocalSessions {
    /** Receives sessions that have expired. */
    @FunctionalInterface
    public interface Expired {
        /** @param silentMillis time since the last sign of the session, by the clock of the timers; a lower bound */
        void onExpired(long id, int timeoutMillis, long silentMillis);
    }

    /**
     * The high byte of every id. Sessions of the log have another one, and so have the marks for containers and TTL
     * znodes.
     */
    private static final long HIGH_BYTE = 0x02L;

    private static final int HIGH_SHIFT = 56;
    private static final int SERVER_SHIFT = 48;
    private static final int SECONDS_SHIFT = 16;
    private static final long BELOW_SERVER = (1L << SERVER_SHIFT) - 1;

    private record Session(int timeoutMillis, PasswordHash hash) {}

    private final SessionTimers timers;
    private final LongMap<Session> sessions = new LongMap<>();
    private final LongMap<Integer> leaving = new LongMap<>();
    private final List<Long> temporary = new ArrayList<>();
    private final LongSupplier ids;

    /**
     * Creates an empty table with stopped timers. The first id depends on the start time in seconds and on the coin.
     * Ids therefore differ from those of other servers. They also differ from those of earlier runs, unless the clock
     * was set back by exactly the time between two starts.
     *
     * @param server the server's number, 0 to 65535
     * @param wallMillis milliseconds since 1970
     * @param coin random bits
     * @param intervalNanos deadlines are rounded up to multiples of this
     */
    public LocalSessions(int server, long wallMillis, long coin, long intervalNanos) {
        this(new Counter(server, wallMillis, coin)::next, intervalNanos);
    }

    /**
     * Creates an empty table whose ids have another form.
     *
     * @param ids returns an id that no other session has or will get
     */
    public LocalSessions(LongSupplier ids, long intervalNanos) {
        this.timers = new SessionTimers(intervalNanos, intervalNanos);
        this.ids = ids;
    }

    private static final class Counter {
        private final long prefix;
        private long lastNumber;

        Counter(int server, long wallMillis, long coin) {
            this.prefix = HIGH_BYTE << HIGH_SHIFT | (server & 0xffL) << SERVER_SHIFT;
            // The id has one byte for the server. The rest of a higher number moves the start of the count far away.
            long seconds = wallMillis / 1000 ^ (long) (server >>> 8) << 24;
            this.lastNumber = (seconds << SECONDS_SHIFT | (coin & 0xffff)) & BELOW_SERVER;
        }

        long next() {
            lastNumber = (lastNumber + 1) & BELOW_SERVER;
            return prefix | lastNumber;
        }
    }

    /** Returns true if a local session can have this id with Multi-Paxos. */
    public static boolean isLocalId(long id) {
        return id >>> HIGH_SHIFT == HIGH_BYTE;
    }

    /** Returns the id of a local session that has the lower 56 of these bits. */
    static long idOf(long bits) {
        return HIGH_BYTE << HIGH_SHIFT | (bits & ((1L << HIGH_SHIFT) - 1));
    }

    /**
     * Creates a session and returns its id.
     *
     * @param isTemporary true if {@link #endTemporary} ends the session
     */
    public long create(int timeoutMillis, boolean isTemporary, long now, PasswordHash hash) {
        long id = ids.getAsLong();
        sessions.put(id, new Session(timeoutMillis, hash));
        timers.add(id, timeoutMillis, now);
        if (isTemporary) {
            temporary.add(id);
        }
        return id;
    }

    /** Returns true if the session exists here and is not being upgraded. */
    public boolean contains(long id) {
        return sessions.find(id) != null;
    }

    /** Returns the hash of a session's password; none if the password follows from the id, or if {@link #contains} is false. */
    public PasswordHash hash(long id) {
        Session session = sessions.find(id);
        return session == null ? PasswordHash.NONE : session.hash;
    }

    /** Changes the password of a session that exists here. */
    public void changePassword(long id, PasswordHash hash) {
        sessions.put(id, new Session(Objects.requireNonNull(sessions.find(id)).timeoutMillis, hash));
    }

    /** Changes the timeout of a session, if it exists here, and restarts the timeout. */
    public void attach(long id, int timeoutMillis, long now) {
        sessions.put(id, new Session(timeoutMillis, hash(id)));
        timers.add(id, timeoutMillis, now);
    }

    /** Restarts the timeout of a session, if it exists here. */
    public void touch(long id, long now) {
        timers.touch(id, now);
    }

    /** Ends a session. Returns false if it did not exist here. */
    public boolean close(long id) {
        timers.remove(id);
        return sessions.remove(id) != null;
    }

    /** Starts the upgrade of a session to a session of the log. Returns its timeout in milliseconds. */
    public int beginUpgrade(long id) {
        Session session = sessions.remove(id);
        if (session == null) {
            throw new IllegalArgumentException(
                    "session " + Long.toHexString(id) + " is not a local session of this server");
        }
        timers.remove(id);
        leaving.put(id, session.timeoutMillis);
        return session.timeoutMillis;
    }

    /** Returns true if the session is being upgraded. */
    public boolean isLeaving(long id) {
        return leaving.find(id) != null;
    }

    /** Ends an upgrade that {@link #beginUpgrade} started, whether it succeeded or not. */
    public void endUpgrade(long id) {
        leaving.remove(id);
    }

    /** Ends all temporary sessions. */
    public void endTemporary() {
        temporary.forEach(this::close);
        temporary.clear();
    }

    /** Ends all sessions. */
    public void endAll() {
        timers.eachByDeadline((id, leftNanos) -> temporary.add(id));
        endTemporary();
    }

    /** Forgets all upgrades, because their results will not arrive. */
    public void abandonUpgrades() {
        leaving.clear();
    }

    /** Returns the number of local sessions. */
    public int size() {
        return sessions.size();
    }

    /** Starts or stops the timers. */
    public void run(boolean runs, long now) {
        if (runs) {
            timers.resume(now);
        } else {
            timers.pause(now);
        }
    }

    /** Ends every session that has expired, and reports it. */
    public void expire(long now, Expired expired) {
        timers.expire(now, (id, silentMillis) -> {
            Session session = sessions.remove(id);
            expired.onExpired(id, session == null ? 0 : session.timeoutMillis, silentMillis);
        });
    }

    /** Visits every session with its remaining time, ordered by deadline. */
    public void eachByDeadline(SessionTimers.Visitor visitor) {
        timers.eachByDeadline(visitor);
    }

    /** Returns the time of the next call of {@link #expire} that may have work; {@link Long#MAX_VALUE} for none. */
    public long deadline() {
        return timers.deadline();
    }
}
