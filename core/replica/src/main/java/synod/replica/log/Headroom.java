package synod.replica.log;

import org.jspecify.annotations.Nullable;

/**
 * The free bytes before the requests of a batch that this server has sealed. They fit the headers of a command that has only this batch,
 * so the requests need no second copy. A command never changes, so only the first one gets them.
 */
public final class Headroom {
    private byte @Nullable [] array;

    /** @param array has the free bytes and then the requests; null if there are no free bytes */
    Headroom(byte @Nullable [] array) {
        this.array = array;
    }

    /** Returns the array for a command of this length: that of the requests if possible, or a new one. */
    public byte[] take(int commandBytes) {
        byte[] own = array;
        array = null;
        return own != null && own.length == commandBytes ? own : new byte[commandBytes];
    }
}
