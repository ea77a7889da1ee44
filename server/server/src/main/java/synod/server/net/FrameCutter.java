package synod.server.net;

import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;

/**
 * Splits a stream of bytes into frames. Each frame has a header: the length of the body in four bytes, and between
 * servers also its checksum in four bytes.
 *
 * <p>All frames that are complete in one read share one array, so their bytes are copied once. A frame that needs
 * several reads has its own array. The array grows with the received bytes to at most {@value #GROWTH} times their
 * number, so that a large length alone does not use memory.
 */
public final class FrameCutter {
    /** The first two bytes of a client's hello: the type of the record, and the major version. */
    private static final int TLS_HANDSHAKE = 0x1603;

    private static final int FIRST_BYTES = 4096;
    private static final int GROWTH = 4;

    /** Receives the frames in order. */
    public interface Sink {
        /**
         * Receives one frame.
         *
         * @param checksum the second number of the header; 0 if the header has only a length
         * @param body the frame without its header; the receiver owns the array
         * @return true to continue with the next frame, false to drop all further bytes
         */
        boolean onFrame(int checksum, Bytes body);
    }

    private final int headerBytes;
    private final int minBodyBytes;
    private int maxBodyBytes;
    private final byte[] header;
    private int headerFilled;
    private byte @Nullable [] partial;
    private int partialFilled;
    private int partialLength;
    private boolean isStopped;

    /**
     * @param headerBytes 4, or 8 with a checksum
     * @param minBodyBytes the minimum length of a body
     * @param maxBodyBytes the maximum length of a body
     */
    public FrameCutter(int headerBytes, int minBodyBytes, int maxBodyBytes) {
        if (headerBytes != 4 && headerBytes != 8) {
            throw new IllegalArgumentException("a header has 4 or 8 bytes, not " + headerBytes);
        }
        this.headerBytes = headerBytes;
        this.minBodyBytes = minBodyBytes;
        this.maxBodyBytes = maxBodyBytes;
        this.header = new byte[headerBytes];
    }

    /** Sets the maximum length of a body, for the frames that begin after this call. */
    public void setMaxBodyBytes(int maxBytes) {
        this.maxBodyBytes = maxBytes;
    }

    /**
     * Reads all readable bytes of {@code in}. The caller releases the buffer.
     *
     * @throws MalformedFrameException if a length is outside the limits; the rest of the stream cannot be read
     */
    public void accept(ByteBuf in, Sink sink) throws MalformedFrameException {
        while (in.isReadable() && !isStopped) {
            if (partial != null) {
                fillBody(in, sink);
            } else if (headerFilled > 0 || in.readableBytes() < headerBytes) {
                fillHeader(in, sink);
            } else {
                cutWhole(in, sink);
            }
        }
    }

    /** Returns true if no part of a frame is pending. Another cutter can then continue with the stream. */
    public boolean isBetweenFrames() {
        return partial == null && headerFilled == 0 && !isStopped;
    }

    /** Returns the length of the body that is incomplete; 0 if there is none. */
    public int pendingLength() {
        return partial == null ? 0 : partialLength;
    }

    /** Returns the number of bytes that have arrived of the incomplete body. */
    public int pendingBytes() {
        return partial == null ? 0 : partialFilled;
    }

    /** Gives back the room for bytes that have not arrived, because the stream will not be read for a while. */
    public void shrink() {
        if (partial != null && partial.length > partialFilled) {
            partial = Arrays.copyOf(partial, partialFilled);
        }
    }

    private void cutWhole(ByteBuf in, Sink sink) throws MalformedFrameException {
        int start = in.readerIndex();
        int limit = in.writerIndex();
        int end = start;
        while (end + headerBytes <= limit) {
            int length = in.getInt(end);
            if (end > start && !isAllowed(length)) {
                // Report the good frames first. The next round finds this length again and refuses it.
                break;
            }
            checked(length);
            // Compare as long: a length near the maximum int would overflow.
            if ((long) end + headerBytes + length > limit) {
                break;
            }
            end += headerBytes + length;
        }
        if (end == start) {
            fillHeader(in, sink);
            return;
        }
        byte[] chunk = new byte[end - start];
        in.readBytes(chunk);
        int at = 0;
        while (at < chunk.length && !isStopped) {
            int length = intAt(chunk, at);
            int checksum = headerBytes == 8 ? intAt(chunk, at + 4) : 0;
            emit(sink, checksum, Bytes.wrap(chunk, at + headerBytes, length));
            at += headerBytes + length;
        }
    }

    private void fillHeader(ByteBuf in, Sink sink) throws MalformedFrameException {
        int taken = Math.min(headerBytes - headerFilled, in.readableBytes());
        in.readBytes(header, headerFilled, taken);
        headerFilled += taken;
        if (headerFilled < headerBytes) {
            if (headerFilled >= 4) {
                checked(intAt(header, 0));
            }
            return;
        }
        headerFilled = 0;
        partialLength = checked(intAt(header, 0));
        partialFilled = 0;
        partial = new byte[roomFor(in.readableBytes())];
        fillBody(in, sink);
    }

    private void fillBody(ByteBuf in, Sink sink) {
        byte[] into = partial;
        if (into == null) {
            return;
        }
        int taken = Math.min(partialLength - partialFilled, in.readableBytes());
        if (partialFilled + taken > into.length) {
            into = Arrays.copyOf(into, roomFor(partialFilled + taken));
            partial = into;
        }
        in.readBytes(into, partialFilled, taken);
        partialFilled += taken;
        if (partialFilled == partialLength) {
            partial = null;
            emit(sink, headerBytes == 8 ? intAt(header, 4) : 0, Bytes.wrap(into, 0, partialLength));
        }
    }

    private int roomFor(int arrived) {
        return (int) Math.min(partialLength, Math.max(FIRST_BYTES, (long) GROWTH * arrived));
    }

    private void emit(Sink sink, int checksum, Bytes body) {
        if (!sink.onFrame(checksum, body)) {
            isStopped = true;
        }
    }

    private int checked(int length) throws MalformedFrameException {
        if (!isAllowed(length)) {
            if (length >>> Short.SIZE == TLS_HANDSHAKE) {
                throw new MalformedFrameException("it begins a TLS handshake, but this port has no TLS", false);
            }
            throw new MalformedFrameException(
                    "a frame of " + length + " bytes; " + minBodyBytes + " to " + maxBodyBytes + " are allowed",
                    length > maxBodyBytes);
        }
        return length;
    }

    private boolean isAllowed(int length) {
        return length >= minBodyBytes && length <= maxBodyBytes;
    }

    private static int intAt(byte[] array, int at) {
        return (array[at] & 0xff) << 24
                | (array[at + 1] & 0xff) << 16
                | (array[at + 2] & 0xff) << 8
                | (array[at + 3] & 0xff);
    }
}
