package synod.service.locks.master;

import java.util.LinkedHashMap;
import java.util.Map;
import synod.kernel.LongMap;
import synod.service.locks.state.CellDelay;
import synod.service.locks.state.LockCommand;

/**
 * Measures the silence of sessions and the age of delays on every server, so that a new master need not start them again. Its time counts
 * only while a leader works, and each result is a lower bound. After a restart, all measurements begin again.
 *
 * <p>From feature level 3 on, a master writes {@link LockCommand.Renew} to the log before it grants a session its first lease. So a session
 * without this command has got no lease since the start of the leadership.
 */
final class CellClock {
    /** The maximum time that one tick adds. In a longer gap this server may not have run. */
    private static final long MAX_STEP_NANOS = 1_000_000_000L;

    /** The first step after an event began before it. So may the second, because a batch reads its time before its inputs. */
    private static final long MARGIN_NANOS = 2 * MAX_STEP_NANOS;

    private static final class Leadership {
        /** True if the log shows all sessions to which its master grants leases. */
        final boolean isRecorded;

        long endedAt = Long.MAX_VALUE;

        Leadership(boolean isRecorded) {
            this.isRecorded = isRecorded;
        }
    }

    private final Map<LockCommand.EndDelay, Long> delaysSince = new LinkedHashMap<>();

    /** The last leadership in which each session may have got a lease. For the other sessions it is {@link #unrecorded}. */
    private final LongMap<Leadership> renewedIn = new LongMap<>();

    private Leadership present = new Leadership(false);
    private Leadership unrecorded = present;
    private long time;
    private long tickedAt = Long.MAX_VALUE;
    private long cellDelay;
    private long cellDelaySince;

    void onTick(long now, boolean isLeaderWorking, CellDelay delay) {
        if (isLeaderWorking && now > tickedAt) {
            time += Math.min(now - tickedAt, MAX_STEP_NANOS);
        }
        tickedAt = now;
        if (delay.number() != cellDelay) {
            cellDelay = delay.number();
            cellDelaySince = time;
            // A delay of the cell can end the delays of locks without a command.
            delaysSince.clear();
        }
    }

    /** @param isRecorded true if the feature level obliges the new master to record its grants */
    void onLeadership(boolean isRecorded) {
        present.endedAt = time;
        present = new Leadership(isRecorded);
        unrecorded = isRecorded ? unrecorded : present;
    }

    /** Notes that the present master may grant leases to a session. */
    void onRenewed(long session) {
        renewedIn.put(session, present);
    }

    void onSessionEnded(long session) {
        renewedIn.remove(session);
    }

    /** Returns true if the present master must write to the log before it grants a lease to a session. */
    boolean needsRenewal(long session) {
        return present.isRecorded && renewedIn.find(session) != present;
    }

    /** Returns the time in which no master has granted a lease to a session. */
    long silentNanos(long session) {
        Leadership renewed = renewedIn.find(session);
        return since(Math.max(unrecorded.endedAt, renewed == null ? 0 : renewed.endedAt));
    }

    /** Notes the start of the lock delay that this command ends. */
    void onDelay(LockCommand.EndDelay end) {
        delaysSince.put(end, time);
    }

    void onDelayEnded(LockCommand.EndDelay end) {
        delaysSince.remove(end);
    }

    /** Returns the age of the lock delay that this command ends. */
    long ageNanos(LockCommand.EndDelay end) {
        return since(delaysSince.getOrDefault(end, time));
    }

    long ageNanos(CellDelay delay) {
        return delay.number() == cellDelay ? since(cellDelaySince) : 0;
    }

    private long since(long start) {
        return start >= time ? 0 : Math.max(0, time - start - MARGIN_NANOS);
    }
}
