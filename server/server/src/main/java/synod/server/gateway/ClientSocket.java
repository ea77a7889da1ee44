package synod.server.gateway;

import io.netty.buffer.ByteBuf;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * Socket of one client. It reports events to its connection with {@link ClientConnection#onBytes},
 * {@link ClientConnection#onSent}, {@link ClientConnection#onDraining}, {@link ClientConnection#onFailure} and finally, once,
 * {@link ClientConnection#onClosed}. It never calls {@code onClosed} during a call from the connection. For the event
 * loop only.
 */
interface ClientSocket {
    /** The time to send the last bytes before a socket is closed anyway. */
    int CLOSE_MILLIS = 5_000;

    /** The limit for the bytes that the kernel has taken and not sent. Nothing can recall them when their lease ends. */
    int KERNEL_UNSENT_BYTES = 32 << 10;

    /** The send buffer where that limit cannot be set. It also holds the bytes in flight, so a smaller one would slow long links. */
    int KERNEL_BUFFER_BYTES = 128 << 10;

    /** Returns true until either side closes the socket. */
    boolean isOpen();

    /** Returns a direct buffer for {@link #write}. */
    ByteBuf buffer(int capacity);

    /** Adds the buffer to the next flush and takes ownership of it. */
    void write(ByteBuf bytes);

    /** Sends as much of the written buffers as the kernel takes now. The rest needs another flush. */
    void flush();

    /** Flushes, then closes the socket after all bytes are sent or after {@link #CLOSE_MILLIS}. */
    void closeAfterWriting();

    /** Closes the socket at once and drops unsent bytes. */
    void close();

    /** Like {@link #close}, but the kernel drops its bytes too, and the client learns of the end before it has read everything. */
    void reset();

    /** Returns true if the connection uses TLS. */
    boolean isSecure();

    /** Returns the address and port at which the client has arrived; null without a network. */
    @Nullable
    InetSocketAddress localAddress();

    /** Stops or resumes reading. A new socket is read. */
    void setReading(boolean on);

    /** Returns true if the last flush has left bytes behind. */
    boolean isFull();

    /** Sets the limit of {@link #KERNEL_UNSENT_BYTES}, or lifts it if that is possible. */
    void limitKernelBytes(boolean isLimited);
}
