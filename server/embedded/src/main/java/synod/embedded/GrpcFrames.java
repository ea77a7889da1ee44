package synod.embedded;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Copies one direction of an HTTP/2 connection (RFC 9113), and finds the messages of gRPC in it. */
final class GrpcFrames {
    /** A client sends this many bytes before its first frame. */
    static final int PREFACE_BYTES = 24;

    /** The length with three bytes, the type, the flags and the stream. */
    private static final int HEADER_BYTES = 9;

    private static final int DATA = 0;
    private static final int RST_STREAM = 3;
    private static final int PADDED = 0x8;

    /** A flag for compression, and the length. */
    private static final int PREFIX_BYTES = 5;

    /** Looks at each message before the frame with its last byte passes. */
    interface Filter {
        /** Returns false to end the connection. */
        boolean passes(int stream, byte[] message) throws IOException;
    }

    private final Filter filter;

    /** The message of each stream whose end has not arrived yet. */
    private final Map<Integer, Message> begun = new HashMap<>();

    private GrpcFrames(Filter filter) {
        this.filter = filter;
    }

    /** Copies frames until the input ends, or the filter refuses a message. */
    static void copy(InputStream in, OutputStream out, Filter filter) throws IOException {
        GrpcFrames frames = new GrpcFrames(filter);
        for (byte[] header = in.readNBytes(HEADER_BYTES);
                header.length == HEADER_BYTES;
                header = in.readNBytes(HEADER_BYTES)) {
            int length = ByteBuffer.wrap(header).getInt() >>> Byte.SIZE;
            byte[] payload = in.readNBytes(length);
            if (payload.length < length || !frames.passes(ByteBuffer.wrap(header), ByteBuffer.wrap(payload))) {
                return;
            }
            out.write(ByteBuffer.allocate(HEADER_BYTES + length)
                    .put(header)
                    .put(payload)
                    .array());
        }
    }

    private boolean passes(ByteBuffer header, ByteBuffer payload) throws IOException {
        int type = header.get(3);
        int stream = header.getInt(5);
        if (type == RST_STREAM) {
            begun.remove(stream);
        }
        if (type != DATA || !payload.hasRemaining()) {
            return true;
        }
        if ((header.get(4) & PADDED) != 0) {
            int padding = Byte.toUnsignedInt(payload.get());
            payload.limit(Math.max(1, payload.limit() - padding));
        }
        while (payload.hasRemaining()) {
            Message message = begun.computeIfAbsent(stream, _ -> new Message());
            if (message.completeFrom(payload)) {
                begun.remove(stream);
                if (!filter.passes(stream, message.body.toByteArray())) {
                    return false;
                }
            }
        }
        return true;
    }

    private static final class Message {
        private final ByteBuffer prefix = ByteBuffer.allocate(PREFIX_BYTES);
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();

        /** Takes the bytes that belong to this message. Returns true if it has all. */
        boolean completeFrom(ByteBuffer data) {
            while (prefix.hasRemaining() && data.hasRemaining()) {
                prefix.put(data.get());
            }
            if (prefix.hasRemaining()) {
                return false;
            }
            long missing = Integer.toUnsignedLong(prefix.getInt(1)) - body.size();
            int count = (int) Math.min(missing, data.remaining());
            body.write(data.array(), data.arrayOffset() + data.position(), count);
            data.position(data.position() + count);
            return count == missing;
        }
    }
}
