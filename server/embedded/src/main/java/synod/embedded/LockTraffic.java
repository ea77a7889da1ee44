package synod.embedded;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import synod.kernel.Bytes;
import synod.locks.v1.AcquireRequest;
import synod.locks.v1.DeleteRequest;
import synod.locks.v1.ReleaseRequest;
import synod.locks.v1.SetAccessRequest;
import synod.locks.v1.SetContentRequest;
import synod.locks.v1.StreamCall;
import synod.locks.v1.StreamResult;

/**
 * One connection to a lock port. On request, it ends in place of the reply to a successful change. It knows only the calls on the stream
 * {@code Calls}, which the Java client uses, because the method of any other call is in a compressed header.
 */
final class LockTraffic implements Relay.Traffic {
    /** The tag of a number in field 1. No other request begins with it. */
    private static final int STREAM_CALL = 0x08;

    private static final long NO_NODE = -1;

    private record Call(int stream, long number) {}

    private final ReplyLoss loss;
    private final RelayedServer server;

    /** The unanswered changes that may lose their reply, with the path that was wanted when the client sent them. */
    private final Map<Call, String> candidates = new ConcurrentHashMap<>();

    LockTraffic(ReplyLoss loss, RelayedServer server) {
        this.loss = loss;
        this.server = server;
    }

    @Override
    public void toServer(InputStream in, OutputStream out) throws IOException {
        out.write(in.readNBytes(GrpcFrames.PREFACE_BYTES));
        GrpcFrames.copy(in, out, (stream, message) -> {
            String wanted = loss.wanted();
            if (wanted != null && message.length > 0 && message[0] == STREAM_CALL) {
                note(stream, StreamCall.parseFrom(message), wanted);
            }
            return true;
        });
    }

    private void note(int stream, StreamCall call, String wanted) throws InvalidProtocolBufferException {
        long instance = changedNode(call.getMethod(), call.getRequest());
        Bytes path = instance == NO_NODE ? null : server.askAfterPause(node -> LockState.pathOf(node, instance));
        if (path != null && ReplyLoss.isAtOrBelow(path, wanted)) {
            candidates.put(new Call(stream, call.getNumber()), wanted);
        }
    }

    /** A create does not count, because the client sends it by itself before the call that the test means. */
    private static long changedNode(String method, ByteString request) throws InvalidProtocolBufferException {
        return switch (method) {
            case "Acquire" -> AcquireRequest.parseFrom(request).getNode();
            case "Release" -> ReleaseRequest.parseFrom(request).getNode();
            case "SetContent" -> SetContentRequest.parseFrom(request).getNode();
            case "SetAccess" -> SetAccessRequest.parseFrom(request).getNode();
            case "Delete" -> DeleteRequest.parseFrom(request).getNode();
            default -> NO_NODE;
        };
    }

    @Override
    public void fromServer(InputStream in, OutputStream out) throws IOException {
        GrpcFrames.copy(in, out, (stream, message) -> {
            if (candidates.keySet().stream().noneMatch(call -> call.stream() == stream)) {
                return true;
            }
            StreamResult result = StreamResult.parseFrom(message);
            String path = candidates.remove(new Call(stream, result.getNumber()));
            return path == null || result.getCode() != 0 || !loss.take(path);
        });
    }
}
