package synod.service.zookeeper.session;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.IntPredicate;

/**
 * Ends the sessions of dead clients while leaders keep changing. After a failure, a leader must give each session a whole timeout, because it
 * does not know when the client got its last answer. The server of the present attachment knows that, so it measures the silence too.
 *
 * <p>Its time counts only while it follows a leader that chooses slots, because only then could the client have attached elsewhere. It
 * waits twice the timeout and a tick, so that a leader that stays is always first, also one that stretches its timers under overload.
 *
 * <p>Halfway, it marks the session in the log, and then lets a whole timeout pass. Another server can therefore give a lease for a session
 * without the mark before it has attached that session (decision 0085).
 */
public final class AbandonedSessions {
    /** The commands for a session with its present attachment. */
    public interface Commands {
        /** See {@link Sessions#markSilent}. */
        void mark(long session);

        /** @param silentMillis the minimum time since the client was last heard */
        void expire(long session, long silentMillis);

        /** The session is still there, because a change of the leader makes the command void. */
        void expireAgain(long session);
    }

    private static final long MILLISECOND = 1_000_000L;

    private final Sessions sessions;
    private final SessionTimers timers;
    private final int tickMillis;

    /** The sessions whose mark is submitted, and whose client was not heard since. */
    private final Set<Long> marking = new LinkedHashSet<>();

    private boolean hasMarks;

    AbandonedSessions(Sessions sessions, long intervalNanos, long tickNanos) {
        this.sessions = sessions;
        this.timers = new SessionTimers(intervalNanos, tickNanos);
        this.tickMillis = (int) Math.max(1, tickNanos / MILLISECOND);
    }

    /** Notes that this server has heard a client on the connection with this attachment. */
    public void onHeard(long session, long attachment, long now) {
        if (sessions.contains(session) && sessions.attachment(session) == attachment) {
            if (!marking.isEmpty()) {
                marking.remove(session);
            }
            start(session, needsMark(session) ? sessions.timeoutMillis(session) : 0, now);
        }
    }

    /** The log has marked a session. The leases that other servers have got for it before end within a timeout and the grace. */
    public void onMarked(long session, long now) {
        if (isOwn(session)) {
            start(session, marking.remove(session) ? sessions.timeoutMillis(session) + tickMillis / 2 : 0, now);
        }
    }

    private boolean needsMark(long session) {
        return hasMarks && !sessions.isSilent(session);
    }

    private long waitMillis(long session) {
        return 2L * sessions.timeoutMillis(session) + tickMillis;
    }

    /** Starts the timer of a session, as if a part of its wait were over. */
    private void start(long session, long pastMillis, long now) {
        timers.add(session, (int) Math.min(Integer.MAX_VALUE, waitMillis(session)), now);
        if (pastMillis > 0) {
            timers.backdate(session, pastMillis);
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
        marking.remove(session);
    }

    /** Forgets all sessions, because each gets a whole timeout again. */
    public void forgetAll() {
        timers.stop();
        marking.clear();
    }

    /**
     * Marks or ends the sessions whose time is over. The reports of the touches cause enough ticks for that.
     *
     * @param hasMarksNow true if the feature level has the mark
     */
    public void onTick(long now, boolean isLeaderWorking, boolean hasMarksNow, Commands commands) {
        hasMarks = hasMarksNow;
        if (!isLeaderWorking) {
            timers.pause(now);
            return;
        }
        timers.resume(now);
        timers.expire(now, (session, silentMillis) -> {
            if (needsMark(session)) {
                marking.add(session);
                commands.mark(session);
                start(session, 0, now);
                return;
            }
            if (silentMillis >= waitMillis(session)) {
                commands.expire(session, silentMillis);
            } else {
                commands.expireAgain(session);
            }
            timers.add(session, tickMillis, now);
        });
    }
}
