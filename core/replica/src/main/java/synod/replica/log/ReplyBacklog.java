package synod.replica.log;

import org.jspecify.annotations.Nullable;

/** The bytes that were written to the connections of clients, and that the network has not taken yet. */
public interface ReplyBacklog {
    /** The backlog of connections that take all bytes at once. */
    ReplyBacklog NONE = new ReplyBacklog() {
        @Override
        public long bytes() {
            return 0;
        }

        @Override
        public long bytes(long connection) {
            return 0;
        }

        @Override
        public long sentBytes(long connection) {
            return 0;
        }

        @Override
        public boolean isWritable(long connection) {
            return true;
        }
    };

    /** Returns the bytes of all connections, including those that are being closed. */
    long bytes();

    /** Returns the bytes of one connection; 0 if it is closed. */
    long bytes(long connection);

    /** Returns the bytes that the network has taken from a connection since it was opened. */
    long sentBytes(long connection);

    /** Returns false while a connection has enough bytes to send. The end of this state arrives as an input of its own. */
    boolean isWritable(long connection);

    /**
     * Stores bytes that must not leave yet, outside the heap. They count as backlog until {@link #unpark} or the end of the connection.
     *
     * @param write an argument for {@link ClientPort#reply}
     * @return false if this port has no such memory
     */
    default boolean park(long connection, byte[] write) {
        return false;
    }

    /** Takes the oldest parked bytes of a connection, which are one or more whole writes. Returns null if there are none. */
    default byte @Nullable [] unpark(long connection) {
        return null;
    }
}
