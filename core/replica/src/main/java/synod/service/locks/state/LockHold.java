package synod.service.locks.state;

/**
 * A handle that holds a lock or waits for it.
 *
 * @param session the session of the client
 * @param handle the number of the handle, unique within the session
 * @param mode the mode in which the handle holds or wants the lock
 * @param delayMillis the lock delay: how long the lock stays closed if the session expires
 * @param isDelayed true if the session has expired and the lock delay is not over
 * @param hasFence true if the holder needs a fence, see {@link LockFences}
 * @param sinceMillis the time at which this state began, in milliseconds since 1970, for operators
 */
public record LockHold(
        long session, long handle, Mode mode, int delayMillis, boolean isDelayed, boolean hasFence, long sinceMillis) {
    /** The longest lock delay. */
    public static final int MAX_DELAY_MILLIS = 60_000;

    /** The mode of a lock. */
    public enum Mode {
        /** Any number of holders. */
        SHARED,
        /** One holder. */
        EXCLUSIVE
    }

    /** Returns true if this is the entry of a handle. */
    boolean isOf(long otherSession, long otherHandle) {
        return session == otherSession && handle == otherHandle;
    }

    LockHold delayed(long timeMillis) {
        return new LockHold(session, handle, mode, delayMillis, true, hasFence, timeMillis);
    }

    LockHold granted(long timeMillis) {
        return new LockHold(session, handle, mode, delayMillis, false, hasFence, timeMillis);
    }
}
