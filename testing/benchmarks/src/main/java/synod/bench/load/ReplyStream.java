package synod.bench.load;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ReadableByteChannel;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.wire.zookeeper.ConnectReply;
import synod.wire.zookeeper.ReplyDecoder;

/** Splits the bytes of a connection into replies. Creates no object per reply. */
public final class ReplyStream {
    /** The bytes between its position and its limit have arrived and are not read yet. */
    private final ByteBuffer in;

    private final ReplyDecoder reply = new ReplyDecoder();
    private int length;

    /** @param capacity bytes of the longest reply, or more to read several replies at once */
    public ReplyStream(int capacity) {
        in = ByteBuffer.allocate(capacity).limit(0);
    }

    /** Forgets all bytes, for a new connection. */
    public void clear() {
        in.clear().limit(0);
    }

    /**
     * Reads the bytes that have arrived.
     *
     * @throws EOFException if the server has closed the connection
     */
    public void fill(ReadableByteChannel channel) throws IOException {
        in.compact();
        int count = channel.read(in);
        in.flip();
        if (count < 0) {
            throw new EOFException("the server closed the connection");
        }
    }

    /** Returns the next reply or event, or null if it has not arrived completely. The next call reuses the object. */
    public @Nullable ReplyDecoder next() throws IOException {
        if (!isComplete()) {
            return null;
        }
        int start = startFrame();
        try {
            reply.wrap(in.array(), start, length);
            return reply;
        } catch (MalformedBytesException e) {
            throw new IOException("cannot read a reply: " + e.getMessage(), e);
        }
    }

    /** Returns the reply to a connect request, or null if it has not arrived completely. */
    public @Nullable ConnectReply nextConnect() throws IOException {
        if (!isComplete()) {
            return null;
        }
        int start = startFrame();
        try {
            return ConnectReply.decode(Bytes.copyOf(in.array(), start, length));
        } catch (MalformedBytesException e) {
            throw new IOException("cannot read the reply to a connect request: " + e.getMessage(), e);
        }
    }

    /** Returns the number of bytes of the last reply, without its length field. */
    public int length() {
        return length;
    }

    private boolean isComplete() throws IOException {
        if (in.remaining() < Integer.BYTES) {
            return false;
        }
        int next = in.getInt(in.position());
        if (next < 0 || next > in.capacity() - Integer.BYTES) {
            throw new IOException("unexpected reply of " + next + " bytes");
        }
        return in.remaining() - Integer.BYTES >= next;
    }

    private int startFrame() {
        length = in.getInt();
        int start = in.position();
        in.position(start + length);
        return start;
    }
}
