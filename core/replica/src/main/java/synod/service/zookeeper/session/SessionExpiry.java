package synod.service.zookeeper.session;

import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;

/**
 * Ends silent sessions, on the leader. Time counts only while a quorum answers the leader. Only then can every client
 * that reaches a majority also be heard by the leader.
 *
 * <p>Each session gets the grace of {@link LeaseTimes} beyond its timeout, and the leases of the other servers count on that.
 */
public final class SessionExpiry {
    /** Ends a session by a command. */
    @FunctionalInterface
    public interface Expiry {
        /**
         * @param attachment the present one; a later attachment makes the command void
         * @param silentMillis the minimum time since the client was last heard
         */
        void expire(long session, long attachment, long silentMillis);
    }

    /** The deadlines are multiples of this part of a tick. */
    private static final int PARTS_OF_TICK = 16;

    private final Sessions sessions;
    private final SessionTimers timers;
    private final AbandonedSessions abandoned;

    /** The sessions whose expiry this leader has submitted for their present attachment. */
    private final SortedSet<Long> ending = new TreeSet<>();

    private boolean leading;

    /** The clock of the timers is {@code baseTime + (now - baseNow) / slowness}. */
    private long baseTime;

    private long baseNow;
    private int slowness = 1;

    private long leadingSinceNanos;

    public SessionExpiry(Sessions sessions, long tickNanos) {
        long partNanos = Math.max(1, tickNanos / PARTS_OF_TICK);
        this.sessions = sessions;
        this.timers = new SessionTimers(partNanos, tickNanos, new LeaseTimes(tickNanos).graceNanos());
        this.abandoned = new AbandonedSessions(sessions, partNanos, tickNanos);
    }

    /** Returns the timers that every server has for its own sessions. */
    public AbandonedSessions abandoned() {
        return abandoned;
    }

    /** Lets the timers run at half speed, or at full speed again. */
    public void stretch(boolean isStretched, long now) {
        baseTime = time(now);
        baseNow = now;
        slowness = isStretched ? 2 : 1;
    }

    private long time(long now) {
        return baseTime + (now - baseNow) / slowness;
    }

    public void onElected(long now) {
        leading = true;
        leadingSinceNanos = now;
        timers.start(sessions, time(now));
    }

    /** Visits the sessions that this leader has not heard for half their timeout. A living client is heard after a third. */
    public void eachSilent(Expiry visitor) {
        if (leading) {
            for (long session : sessions.ids()) {
                long silentMillis = Math.min(timers.silentMillis(session), sessions.timeoutMillis(session));
                if (2 * silentMillis >= sessions.timeoutMillis(session)) {
                    visitor.expire(session, sessions.attachment(session), silentMillis);
                }
            }
        }
    }

    /**
     * Continues the timer of the last leader, right after the election. The session keeps a quarter of its timeout, in which the servers
     * report the clients that they have heard during the election.
     */
    public void continueSilence(long session, long attachment, long silentMillis) {
        if (leading && sessions.contains(session) && sessions.attachment(session) == attachment) {
            timers.backdate(session, Math.min(silentMillis, sessions.timeoutMillis(session) / 4 * 3L));
        }
    }

    /** This time does not count for the sessions whose timeouts pass a test. */
    public void postpone(long nanos, IntPredicate timeoutMillis) {
        timers.postpone(nanos, timeoutMillis);
        abandoned.postpone(nanos, timeoutMillis);
    }

    public void onSteppedDown() {
        leading = false;
        ending.clear();
        timers.stop();
    }

    public void onActive(long session, int timeoutMillis, long now) {
        abandoned.forget(session);
        if (leading) {
            ending.remove(session);
            timers.add(session, timeoutMillis, time(now));
        }
    }

    public void onEnded(long session) {
        abandoned.forget(session);
        if (leading) {
            ending.remove(session);
            timers.remove(session);
        }
    }

    public void onTouched(long[] touched, long now) {
        if (leading) {
            for (long session : touched) {
                timers.touch(session, time(now));
            }
        }
    }

    /**
     * With ZAB, only the reports show the timeout that a client has got at its last connect.
     *
     * @return false if this leader has decided to end the session already
     */
    public boolean onTouched(long session, int timeoutMillis, long now) {
        boolean hasTimer = leading && timers.touch(session, time(now));
        if (hasTimer && timeoutMillis > 0) {
            timers.add(session, timeoutMillis, time(now));
        }
        return hasTimer || !sessions.contains(session);
    }

    /** Restarts the timer of a session. Returns false if this server does not lead, or if the session has another attachment, is revoked, or is about to expire. */
    public boolean renewUnlessEnding(long session, long attachment, long now) {
        return leading
                && sessions.attachment(session) == attachment
                && !ending.contains(session)
                && !sessions.isRevoked(session)
                && timers.touch(session, time(now));
    }

    /** Visits the sessions that have no timer, because this leader has submitted their expiry. */
    public void eachEnding(LongConsumer visitor) {
        ending.stream()
                .filter(session -> timers.silentMillis(session) == Long.MAX_VALUE)
                .forEach(visitor::accept);
    }

    public void onTick(long now, boolean isFollowed, Expiry expiry) {
        if (!leading) {
            return;
        }
        if (isFollowed) {
            timers.resume(time(now));
            timers.expire(time(now), (session, silent) -> {
                ending.add(session);
                expiry.expire(session, sessions.attachment(session), silent);
            });
        } else {
            timers.pause(time(now));
        }
    }

    /** Returns the time at which this server began to lead; 0 if it does not lead. */
    public long leadingSinceNanos() {
        return leading ? leadingSinceNanos : 0;
    }

    /** Visits every session with the time that is left to it. Returns false if another server leads. */
    public boolean eachDeadline(SessionTimers.Visitor visitor) {
        if (leading) {
            timers.eachByDeadline(visitor);
        }
        return leading;
    }

    public long deadline() {
        long due = leading ? timers.deadline() : Long.MAX_VALUE;
        return due == Long.MAX_VALUE ? due : baseNow + (due - baseTime) * slowness;
    }
}
