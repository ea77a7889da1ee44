package synod.resilience;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Limits the calls of one command that are in progress at the same time. A call that finds no permit does not wait. */
final class CallPermits {
    /** Limit for the attempts that still run after they have lost their permit. Each of them blocks a thread. */
    static final int MAX_ABANDONED = 1_000;

    private final AtomicInteger taken = new AtomicInteger();
    private final int max;
    private final @Nullable AdaptiveLimit adaptive;
    private volatile boolean wasRefused;
    private volatile long refusedNanos;

    /** The oldest one is first. */
    private final Set<Hold> holds = new LinkedHashSet<>();

    private int abandoned;

    CallPermits(int max, @Nullable AdaptiveLimit adaptive) {
        this.max = max;
        this.adaptive = adaptive;
    }

    /** Takes a permit, unless the calls in progress use up the given share of all permits. */
    boolean tryTake(double share) {
        double allowed = Math.ceil(limit() * share);
        return taken.getAndUpdate(count -> count < allowed ? count + 1 : count) < allowed;
    }

    void giveBack() {
        taken.decrementAndGet();
    }

    /** A permit in the hands of an attempt. */
    final class Hold {
        private final long untilNanos;

        private Hold(long untilNanos) {
            this.untilNanos = untilNanos;
        }

        /** Reports that the code of the attempt has ended. Call it once. */
        void end() {
            synchronized (holds) {
                if (holds.remove(this)) {
                    giveBack();
                } else {
                    abandoned--;
                }
            }
        }
    }

    /** Hands a permit that was taken to an attempt. All attempts must get the same time. */
    Hold hold(long untilNanos) {
        Hold hold = new Hold(untilNanos);
        synchronized (holds) {
            holds.add(hold);
        }
        return hold;
    }

    /**
     * Takes the permits from attempts that are overdue. A read from a connection that died without notice may never return, and a
     * few of them would reject all calls to a service that is healthy again.
     */
    void abandonOverdue(long now) {
        synchronized (holds) {
            Iterator<Hold> oldest = holds.iterator();
            while (abandoned < MAX_ABANDONED && oldest.hasNext() && now - oldest.next().untilNanos >= 0) {
                oldest.remove();
                abandoned++;
                giveBack();
            }
        }
    }

    int running() {
        return taken.get();
    }

    double limit() {
        return adaptive == null ? max : Math.min(max, adaptive.limit());
    }

    /** Reports a finished attempt, before its permit is returned. */
    void record(long now, long nanos, CallOutcome outcome) {
        if (outcome == CallOutcome.REFUSED) {
            refusedNanos = now;
            wasRefused = true;
        }
        if (adaptive != null) {
            adaptive.record(now, nanos, outcome, running());
        }
    }

    /** Returns true if the service refused a call, or an adaptive limit fell, in the last 10 seconds. */
    boolean isServiceBusy(long now) {
        return (wasRefused && now - refusedNanos < AdaptiveLimit.CALM_AFTER)
                || (adaptive != null && adaptive.hasFallen(now));
    }
}
