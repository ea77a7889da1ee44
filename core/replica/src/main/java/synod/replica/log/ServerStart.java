package synod.replica.log;

import java.nio.ByteBuffer;
import synod.kernel.Bytes;
import synod.kernel.NodeId;

/**
 * The inputs of one start of a server.
 *
 * @param self this server
 * @param now monotonic nanoseconds
 * @param wallMillis milliseconds since 1970 on this server's clock
 * @param coin 64 random bits, drawn for this start alone
 * @param key secret random bytes for the passwords of new sessions, drawn for this start alone
 */
public record ServerStart(NodeId self, long now, long wallMillis, long coin, Bytes key) {
    /** Creates a start whose key follows from the coin, and is no secret: for simulations, and for ZAB, which uses no key. */
    public ServerStart(NodeId self, long now, long wallMillis, long coin) {
        this(
                self,
                now,
                wallMillis,
                coin,
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(coin).array()));
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return "start of " + self;
    }
}
