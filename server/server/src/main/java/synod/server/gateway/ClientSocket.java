package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Socket of one client. It reports events to its connection with {@link ClientConnection#onBytes},
 * {@link ClientConnection#onSent}, {@link ClientConnection#onWritable}, {@link ClientConnection#onFailure} and finally, once,
 * {@link ClientConnection#onClosed}. It never calls {@code onClosed} during a call from the connection. For the event
 * loop only.
 */
interface ClientSocket {
    /** The time to send the last bytes before a socket is closed anyway. */
    int CLOSE_MILLIS = 5_000;

    /** Returns true until either side closes the socket. */
    boolean isOpen();

    /** Returns a direct buffer for {@link #write}. */
    ByteBuf buffer(int capacity);

    /** Adds the buffer to the next flush and takes ownership of it. */
    void write(ByteBuf bytes);

    /** Sends the written buffers, as fast as the client reads them. */
    void flush();

    /** Flushes, then closes the socket after all bytes are sent or after {@link #CLOSE_MILLIS}. */
    void closeAfterWriting();

    /** Closes the socket at once and drops unsent bytes. */
    void close();

    /** Returns true if the connection uses TLS. */
    boolean isSecure();

    /** Returns the address and port at which the client has arrived; null without a network. */
    @Nullable
    InetSocketAddress localAddress();

    /** Stops or resumes reading. A new socket is read. */
    void setReading(boolean on);

    /** Returns true if fewer bytes than the limit wait to be sent. */
    boolean isWritable();
}
