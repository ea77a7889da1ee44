package synod.service.zookeeper.clients;

import java.util.List;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.replica.log.ClientPort;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.keeper.KeeperZnodes;
import synod.tree.ErrorCode;
import synod.tree.Reply;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.KeeperFlag;
import synod.wire.zookeeper.OpCode;
import synod.wire.zookeeper.RequestDecoder;
import synod.wire.zookeeper.RequestHeader;

/** Decodes the requests of clients that have a session. */
final class RequestReader {
    private static final ClientRequest UNREADABLE =
            new ClientRequest.Refused(Reply.Failed.of(ErrorCode.MARSHALLING_ERROR));
    private static final ClientRequest BAD_ARGUMENTS =
            new ClientRequest.Refused(Reply.Failed.of(ErrorCode.BAD_ARGUMENTS));
    private static final Reply THROTTLED = Reply.Failed.of(ErrorCode.THROTTLED_OP);
    private static final ClientRequest NOT_READ_ONLY =
            new ClientRequest.Refused(Reply.Failed.of(ErrorCode.NOT_READ_ONLY));

    private final RequestDecoder decoder;
    private final ClientPort ports;

    private final KeeperZnodes keeper;
    private final int maxRequestBytes;

    RequestReader(ServerContext server) {
        this.keeper = server.keeper;
        this.decoder = new RequestDecoder(server.settings.rules().extendedTypes());
        this.ports = server.held;
        this.maxRequestBytes = server.settings.protocol().maxRequestBytes();
    }

    /**
     * Returns the request. These become a refusal: a request that is too long or cannot be decoded; a late request, except for pings,
     * the end of a session and authentication; and a request that needs other servers while this one can only read.
     *
     * @param tooLate true if the request has waited longer than the configured limit
     * @throws MalformedBytesException if credentials cannot be decoded, which ends the connection
     */
    ClientRequest read(ClientState connection, RequestHeader header, Bytes frame, boolean tooLate)
            throws MalformedBytesException {
        int type = header.type();
        if (tooLate && !isExempt(type)) {
            // Without flow control, the cause is ZooKeeper's throttled_op_wait_time.
            return new ClientRequest.Refused(
                    connection.retry == null ? THROTTLED : connection.codes.atOwnLimit(THROTTLED));
        }
        if (frame.length() > maxRequestBytes && type != OpCode.MULTI_READ) {
            // The port takes longer frames from clients of Keeper, for the sake of their multi reads.
            ports.note(new ClientNote.LimitReached(ClientLimit.REQUEST_LENGTH, connection.address(), maxRequestBytes));
            return BAD_ARGUMENTS;
        }
        if (connection.isReadOnly && needsOthers(type, connection)) {
            return NOT_READ_ONLY;
        }
        try {
            ClientRequest request =
                    decoder.decode(type, RequestHeader.body(frame), keeper.hasWrites(), connection.isKeeperClient);
            if (KeeperFlag.isDiscovery(frame)) {
                connection.isKeeperClient = true;
                connection.codes = connection.codes.ofKeeperClient();
            } else if (type == OpCode.WHO_AM_I && connection.codes == KnownCodes.UNCERTAIN) {
                connection.codes = KnownCodes.ALL;
            } else if (type == OpCode.MULTI_READ && request instanceof ClientRequest.Refused) {
                ports.note(
                        new ClientNote.LimitReached(ClientLimit.PARTS, connection.address(), RequestDecoder.MAX_READS));
            }
            return request instanceof ClientRequest.Write write && keeper.couldDiverge(write.request())
                    ? BAD_ARGUMENTS
                    : request;
        } catch (MalformedBytesException e) {
            if (type == OpCode.AUTH || type == OpCode.SASL) {
                throw e;
            }
            ports.note(new ClientNote.ClientMalformed(connection.id, String.valueOf(e.getMessage())));
            return UNREADABLE;
        }
    }

    private static boolean isExempt(int type) {
        return type == OpCode.PING || type == OpCode.CLOSE_SESSION || type == OpCode.AUTH || type == OpCode.SASL;
    }

    private static boolean needsOthers(int type, ClientState connection) {
        return OpCode.isWrite(type)
                || type == OpCode.SYNC
                || type == OpCode.RECONFIG
                || type == OpCode.SERVICE_CALL
                || (type == OpCode.CHECK && !connection.isKeeperClient)
                || type == OpCode.DELETE_CONTAINER
                || (type == OpCode.CLOSE_SESSION && !connection.isLocal);
    }

    /** Returns true if the write creates an ephemeral znode. */
    static boolean makesEphemeral(ClientRequest.Write write) {
        Request request = write.request();
        List<Request> parts = request instanceof Request.Multi multi ? multi.parts() : List.of(request);
        for (Request part : parts) {
            Request plain = part instanceof Request.CreateIfMissing optional ? optional.create() : part;
            if (plain instanceof Request.Create create && create.mode().isEphemeral()) {
                return true;
            }
        }
        return false;
    }
}
