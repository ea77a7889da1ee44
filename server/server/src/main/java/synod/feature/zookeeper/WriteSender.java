package synod.feature.zookeeper;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Objects;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.server.api.ApiCall;
import synod.server.api.ApiException;
import synod.server.api.JsonObject;
import synod.server.gateway.ClientGateway;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;
import synod.wire.zookeeper.RequestEncoder;

/**
 * Sends the writes of a caller as a client would, in a session of their own. So the same permissions, quotas and limits apply, and
 * the audit log lists them. For the event loop only.
 */
final class WriteSender {
    /** Builds the answer after all writes have succeeded. */
    interface Success {
        /** @param last the last reply, after its header */
        JsonObject answer(ReplyDecoder last) throws MalformedBytesException;
    }

    private final ClientGateway gateway;
    private final int maxFrameBytes;

    WriteSender(ClientGateway gateway, int maxFrameBytes) {
        this.gateway = gateway;
        this.maxFrameBytes = maxFrameBytes;
    }

    void send(ApiCall call, List<Request> requests, Success success) {
        ByteWriter frames = new ByteWriter(256);
        for (int i = 0; i < requests.size(); i++) {
            int start = frames.length();
            RequestEncoder.encode(frames, i + 1, new ClientRequest.Write(requests.get(i)));
            if (frames.length() - start - Integer.BYTES > maxFrameBytes) {
                throw new ApiException(
                        ApiException.TOO_LARGE,
                        "too_large",
                        "the write is longer than " + maxFrameBytes + " bytes, see jute.maxbuffer");
            }
        }
        gateway.sendLocally(
                address(call),
                call.caller().identities(),
                frames.toBytes(),
                replies -> ApiCall.attempt(call.then(), () -> call.answer(answer(call, requests, replies, success))));
    }

    private static InetAddress address(ApiCall call) {
        try {
            // The address is a literal, so this asks no name server.
            return InetAddress.getByName(call.request().address());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("the connection has no IP address", e);
        }
    }

    /** @param replies the first one grants the session */
    private static JsonObject answer(ApiCall call, List<Request> requests, List<Bytes> replies, Success success) {
        if (replies.isEmpty()) {
            throw ApiException.unavailable(
                    "nothing was written: this server has no leader, is a read-only mirror, or has too many connections");
        }
        try {
            ReplyDecoder reply = new ReplyDecoder();
            for (int i = 0; i < requests.size(); i++) {
                if (i + 1 == replies.size()) {
                    throw new ApiException(
                            ApiException.UNAVAILABLE,
                            "outcome_unknown",
                            "the write was not confirmed and may still happen: read the znode before you repeat it");
                }
                reply.wrap(replies.get(i + 1));
                check(reply.error(), requests.get(i), call);
                if (requests.get(i) instanceof Request.Multi multi) {
                    List<ReplyDecoder.PartResult> results = reply.readMulti();
                    for (int part = 0; part < results.size(); part++) {
                        check(results.get(part).error(), multi.parts().get(part), call);
                    }
                }
            }
            return success.answer(reply);
        } catch (MalformedBytesException e) {
            throw new IllegalStateException("this server cannot read its own reply", e);
        }
    }

    private static void check(int error, Request request, ApiCall call) {
        if (error == 0) {
            return;
        }
        Bytes path = request instanceof Request.Multi ? call.path() : request.path();
        throw ApiException.of(Objects.requireNonNullElse(ErrorCode.of(error), ErrorCode.SYSTEM_ERROR), path);
    }
}
