package synod.service.locks.master;

import java.util.function.LongSupplier;
import synod.service.locks.state.CellDelay;
import synod.service.locks.state.LockCommand;
import synod.service.locks.state.LockHandover;

/** The duties of a master whose cell may have a predecessor: it notices restored data, and measures the {@link CellDelay}. */
final class Succession {
    private final LockHandover handover;

    /** The id of this ensemble; 0 before it is formed. */
    private final LongSupplier ensemble;

    private boolean isAdopting;

    /** The number of the delay that the present master measures. */
    private long measured;

    private long dueNanos = Long.MAX_VALUE;

    Succession(LockHandover handover, LongSupplier ensemble) {
        this.handover = handover;
        this.ensemble = ensemble;
    }

    /** Returns true if another ensemble has written the state. Its sessions must get no further lease. */
    boolean isForeign() {
        return handover.ensemble() != 0 && isUnrecorded();
    }

    private boolean isUnrecorded() {
        long id = ensemble.getAsLong();
        return id != 0 && id != handover.ensemble();
    }

    /** Returns true if the cell needs a master although it has no clients. */
    boolean hasDuties() {
        return handover.delay().isRunning() || isForeign();
    }

    /** A master begins. */
    void onMaster() {
        isAdopting = false;
        measured = 0;
        dueNanos = Long.MAX_VALUE;
    }

    void onTick(long now, CellClock clock, LockMaster.Actions actions) {
        if (!isAdopting && isUnrecorded()) {
            isAdopting = true;
            actions.submit(new LockCommand.Adopt(ensemble.getAsLong()));
        }
        CellDelay delay = handover.delay();
        if (delay.isRunning() && delay.number() != measured) {
            measured = delay.number();
            dueNanos = now + LockMaster.withDrift(delay.millis()) - clock.ageNanos(delay);
            actions.note(new CellDelayNote(delay.millis()));
        }
        if (now >= dueNanos) {
            dueNanos = Long.MAX_VALUE;
            actions.submit(new LockCommand.EndCellDelay(measured));
            actions.note(new CellDelayNote(0));
        }
    }
}
