package synod.service.locks.state;

import synod.kernel.Bytes;
import synod.kernel.DataRoom;

/** Shows the state of locks to the clients of another service, in the same log entry that changes the lock. */
public interface LockFences {
    /** Shows nothing. */
    LockFences NONE = new LockFences() {
        @Override
        public void onChange(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis) {}

        @Override
        public int version(Bytes lock) {
            return -1;
        }
    };

    /**
     * A lock has become exclusively held, or this has ended.
     *
     * @param isHeld true if the lock has a new exclusive holder, false if it has none
     * @param isWanted true if the new holder needs a fence
     */
    void onChange(Bytes lock, boolean isHeld, boolean isWanted, long timeMillis);

    /** Returns the version of the fence of a lock, which is odd while the lock is exclusively held; -1 if there is no fence. */
    int version(Bytes lock);

    /** The node of a lock was deleted. A later fence of this name must not repeat a version. */
    default void onDeleted(Bytes lock, long timeMillis) {}

    /**
     * Marks all fences as free, with versions above those that the origin of restored data can have used. Returns the new zxid.
     *
     * @param withZxid false if the zxid has leapt already
     */
    default long leap(long timeMillis, boolean withZxid) {
        return 0;
    }

    /** Returns the room that the locks share with the other services. */
    default DataRoom room() {
        return DataRoom.ANY;
    }

    /** Returns a number above all instances that an earlier ensemble can have used, if this one has taken its place; else 0. */
    default long instanceFloor() {
        return 0;
    }
}
