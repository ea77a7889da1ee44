package synod.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The requests, replies and beliefs of clients, and the faults that the test has caused meanwhile. All times are nanoseconds since the
 * start of the test, on one clock. Safe for use by several threads.
 *
 * <p>A <em>counter</em> is a znode with one writer, which stores rising numbers in it, one request at a time. It begins with 0.
 */
public final class ClientHistory {
    /** A time after all others. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * A time in which servers had faults.
     *
     * @param disturbsQuorum true unless one leader and a quorum kept working: for each fault of the leader but short pauses
     * @param pauseNanos the longest time for which one of the servers stood still
     */
    public record Fault(Set<Integer> servers, long from, long to, boolean disturbsQuorum, long pauseNanos) {}

    /**
     * An answered read of a counter.
     *
     * @param isSynced true if it followed a sync. Then {@code askedAt} is the time of the sync
     * @param isOwn true if the writer has read, with no open write, in the session of its last write or after a sync
     */
    public record Read(long value, boolean isSynced, boolean isOwn, long askedAt, long answeredAt) {}

    record Write(long value, long askedAt, long answeredAt) {}

    record Counter(List<Write> writes, List<Read> reads) {}

    record Hold(String holder, long from, long to) {}

    /** @param isLost false if the client has ended the connection for a reason of its own */
    record Connection(int server, long from, long to, boolean isLost) {}

    static final class Session {
        final List<Connection> connections = new ArrayList<>();
        long timeoutNanos;
        long diedAt = NEVER;
        boolean mayBeSilent;
        boolean noticesSilence = true;
        boolean pingsPunctually = true;
        long aliveAt;
        long endedAt = NEVER;

        /** The first time at which an admin asked for its end, and the time at which the admin saw the confirmation. */
        long revokingAt = NEVER;

        long revokedAt = NEVER;

        /** Until this time, the servers could not tell a late connect request of this session from a new one. */
        long unorderedUntil = Long.MIN_VALUE;
    }

    final Map<Long, Session> sessions = new TreeMap<>();
    final Map<String, Counter> counters = new TreeMap<>();
    final Map<String, List<Hold>> locks = new TreeMap<>();
    final List<Fault> faults = new ArrayList<>();

    /** A client believes from now on that it is connected. */
    public synchronized void connected(long session, int server, long timeoutNanos, long at) {
        endConnection(session, at, false);
        session(session).timeoutNanos = timeoutNanos;
        session(session).connections.add(new Connection(server, at, NEVER, false));
    }

    /** A session has connected with ZAB, or as a local one. There, an attempt that it has given up can close its connection. */
    public synchronized void connectedUnordered(long session, long at) {
        session(session).unorderedUntil = at;
    }

    /** A client has noticed that its connection is closed, or has given up a silent one. */
    public synchronized void disconnected(long session, long at) {
        endConnection(session, at, true);
    }

    /** A client has ended its connection for a reason of its own, such as the end of the test. */
    public synchronized void left(long session, long at) {
        endConnection(session, at, false);
    }

    /**
     * Describes a library that differs from Java's.
     *
     * @param noticesSilence true if it gives up a silent server within two thirds of the timeout
     * @param pingsPunctually true if it pings within a third of the timeout
     */
    public synchronized void library(long session, boolean noticesSilence, boolean pingsPunctually) {
        session(session).noticesSilence = noticesSilence;
        session(session).pingsPunctually = pingsPunctually;
    }

    /**
     * A client sends nothing from now on. Its server may not notice that.
     *
     * @param mayBeSilent true if the server cannot expect pings: a request is open, or watch events may be postponing them
     */
    public synchronized void died(long session, boolean mayBeSilent, long at) {
        endConnection(session, at, false);
        session(session).diedAt = at;
        session(session).mayBeSilent = mayBeSilent;
    }

    /** An admin asks for the end of a session. The request may be lost. */
    public synchronized void revoking(long session, long at) {
        session(session).revokingAt = Math.min(session(session).revokingAt, at);
    }

    /** A server has confirmed the request of an admin to end a session. */
    public synchronized void revoked(long session, long at) {
        session(session).revokedAt = Math.min(session(session).revokedAt, at);
    }

    /** A rival has failed to take the ephemeral znode or the lock of a session, with a request that it sent at this time. */
    public synchronized void seenAlive(long session, long askedAt) {
        session(session).aliveAt = Math.max(session(session).aliveAt, askedAt);
    }

    /** A rival or the owner has learnt that a session has expired. */
    public synchronized void seenEnded(long session, long answeredAt) {
        session(session).endedAt = Math.min(session(session).endedAt, answeredAt);
    }

    /** The library of a client has let it believe for this time that it holds a lock. */
    public synchronized void held(String lock, String holder, long from, long to) {
        locks.computeIfAbsent(lock, name -> new ArrayList<>()).add(new Hold(holder, from, to));
    }

    /** @param answeredAt the time of the acknowledgement; {@link #NEVER} if there was none */
    public synchronized void wrote(String counter, long value, long askedAt, long answeredAt) {
        counter(counter).writes().add(new Write(value, askedAt, answeredAt));
    }

    public synchronized void read(String counter, Read read) {
        counter(counter).reads().add(read);
    }

    public synchronized void fault(Fault fault) {
        faults.add(fault);
    }

    private void endConnection(long session, long at, boolean isLost) {
        List<Connection> all = session(session).connections;
        if (!all.isEmpty() && all.get(all.size() - 1).to() == NEVER) {
            Connection last = all.remove(all.size() - 1);
            all.add(new Connection(last.server(), last.from(), at, isLost));
        }
    }

    private Session session(long id) {
        return sessions.computeIfAbsent(id, key -> new Session());
    }

    private Counter counter(String name) {
        return counters.computeIfAbsent(name, key -> new Counter(new ArrayList<>(), new ArrayList<>()));
    }
}
