package synod.service.zookeeper.session;

import java.util.function.IntPredicate;

/**
 * Ends the sessions of dead clients while leaders keep changing. After a failure, a leader must give each session a whole timeout, because it
 * does not know when the client got its last answer. The server of the present attachment knows that, so it measures the silence too.
 *
 * <p>Its time counts only while it follows a leader that chooses slots, because only then could the client have attached elsewhere. It
 * waits twice the timeout and a tick, so that a leader that stays is always first, also one that stretches its timers under overload.
 */
public final class AbandonedSessions {
    private static final long MILLISECOND = 1_000_000L;

    private final Sessions sessions;
    private final SessionTimers timers;
    private final int tickMillis;

    AbandonedSessions(Sessions sessions, long intervalNanos, long tickNanos) {
        this.sessions = sessions;
        this.timers = new SessionTimers(intervalNanos, tickNanos);
        this.tickMillis = (int) Math.max(1, tickNanos / MILLISECOND);
    }

    /** Notes that this server has heard a client on the connection with this attachment. */
    public void onHeard(long session, long attachment, long now) {
        if (sessions.contains(session) && sessions.attachment(session) == attachment) {
            long millis = 2L * sessions.timeoutMillis(session) + tickMillis;
            timers.add(session, (int) Math.min(Integer.MAX_VALUE, millis), now);
        }
    }

    /** Returns true if this server has heard a session on its present attachment, as far as it knows. */
    public boolean isOwn(long session) {
        return timers.silentMillis(session) != Long.MAX_VALUE;
    }

    /** See {@link SessionExpiry#postpone}. */
    void postpone(long nanos, IntPredicate timeoutMillis) {
        timers.postpone(nanos, waitMillis -> timeoutMillis.test((waitMillis - tickMillis) / 2));
    }

    /** Forgets a session that has ended or has a new attachment. */
    void forget(long session) {
        timers.remove(session);
    }

    /** Forgets all sessions, because each gets a whole timeout again. */
    public void forgetAll() {
        timers.stop();
    }

    /**
     * Ends the sessions whose time is over. The reports of the touches cause enough ticks for that.
     *
     * @param repetition gets a session again that is still there, because a change of the leader makes the command void
     */
    public void onTick(
            long now, boolean isLeaderWorking, SessionExpiry.Expiry expiry, SessionExpiry.Expiry repetition) {
        if (!isLeaderWorking) {
            timers.pause(now);
            return;
        }
        timers.resume(now);
        timers.expire(now, (session, silentMillis) -> {
            boolean isFirst = silentMillis >= 2L * sessions.timeoutMillis(session) + tickMillis;
            (isFirst ? expiry : repetition).expire(session, sessions.attachment(session), silentMillis);
            timers.add(session, tickMillis, now);
        });
    }
}
