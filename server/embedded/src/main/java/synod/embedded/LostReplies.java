package synod.embedded;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Request;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestDecoder;
import synod.wire.zookeeper.RequestEncoder;

/**
 * The traffic of clients. On request, it ends a connection in place of the reply to a successful write. The server has sent that
 * reply, so the write is certain.
 */
final class LostReplies {
    /** No frame is this long, and each four-letter command looks like a longer one. */
    private static final int MAX_FRAME_BYTES = 1 << 29;

    /** The xid and the type. */
    private static final int REQUEST_HEADER_BYTES = 8;

    /** The xid, the zxid and the error. */
    private static final int REPLY_HEADER_BYTES = 16;

    private final ReplyLoss loss;

    LostReplies(ReplyLoss loss) {
        this.loss = loss;
    }

    /** Returns the traffic of a new connection. */
    Relay.Traffic connect() {
        return new Connection();
    }

    private static boolean writesTo(Request request, String top) {
        if (request instanceof Request.Multi multi) {
            return multi.parts().stream().anyMatch(part -> writesTo(part, top));
        }
        if (!OpCode.isWrite(RequestEncoder.typeOf(request))) {
            return false;
        }
        return ReplyLoss.isAtOrBelow(request.path(), top);
    }

    /** Copies frames until one is refused. The first one is the handshake, and has no header. */
    private static void copy(InputStream in, OutputStream out, Predicate<ByteBuffer> passes) throws IOException {
        for (boolean isFirst = true; true; isFirst = false) {
            byte[] prefix = in.readNBytes(Integer.BYTES);
            int length =
                    prefix.length < Integer.BYTES ? -1 : ByteBuffer.wrap(prefix).getInt();
            if (length < 0 || length > MAX_FRAME_BYTES) {
                out.write(prefix);
                in.transferTo(out);
                return;
            }
            byte[] body = in.readNBytes(length);
            if (!isFirst && !passes.test(ByteBuffer.wrap(body))) {
                return;
            }
            out.write(ByteBuffer.allocate(prefix.length + body.length)
                    .put(prefix)
                    .put(body)
                    .array());
        }
    }

    /** @param path the path that was wanted when the client sent the write */
    private record Candidate(String path, boolean isMulti) {}

    private final class Connection implements Relay.Traffic {
        /** The unanswered writes that may lose their reply, by xid. */
        private final Map<Integer, Candidate> candidates = new ConcurrentHashMap<>();

        @Override
        public void toServer(InputStream in, OutputStream out) throws IOException {
            copy(in, out, request -> {
                String path = loss.wanted();
                if (path != null && isWriteTo(request, path)) {
                    boolean isMulti = request.getInt(Integer.BYTES) == OpCode.MULTI;
                    candidates.put(request.getInt(0), new Candidate(path, isMulti));
                }
                return true;
            });
        }

        private static boolean isWriteTo(ByteBuffer request, String path) {
            int length = request.limit() - REQUEST_HEADER_BYTES;
            if (length < 0 || !OpCode.isWrite(request.getInt(Integer.BYTES))) {
                return false;
            }
            try {
                Bytes body = Bytes.wrap(request.array(), request.arrayOffset() + REQUEST_HEADER_BYTES, length);
                return writesTo(RequestDecoder.write(request.getInt(Integer.BYTES), body), path);
            } catch (MalformedBytesException e) {
                // The server refuses this request.
                return false;
            }
        }

        @Override
        public void fromServer(InputStream in, OutputStream out) throws IOException {
            copy(in, out, reply -> {
                Candidate write = reply.limit() < REPLY_HEADER_BYTES ? null : candidates.remove(reply.getInt(0));
                return write == null || !isSuccess(reply, write) || !loss.take(write.path());
            });
        }

        /** The header of a failed multi has no error, but all its results are errors. */
        private static boolean isSuccess(ByteBuffer reply, Candidate write) {
            return reply.getInt(REPLY_HEADER_BYTES - Integer.BYTES) == 0
                    && (!write.isMulti() || reply.getInt(REPLY_HEADER_BYTES) != OpCode.ERROR);
        }
    }
}
