package synod.replica.wire.quorum;

import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.Identity;

/**
 * Request that a learner sends to its leader (REQUEST). There is no reply: the leader orders a transaction with the same
 * session and the same number.
 *
 * <pre>
 * long session | int cxid | int type | body
 * </pre>
 *
 * @param session session of the client
 * @param cxid number that the client gave to the request; 0 for the start of a session
 * @param type operation
 * @param body request of the client without its header
 * @param identities identities of the client, which the leader checks
 */
public record ForwardedRequest(long session, int cxid, int type, Bytes body, List<Identity> identities) {
    /** Type of the packet. */
    public static final int TYPE = 1;

    private static final int HEADER_BYTES = Long.BYTES + 2 * Integer.BYTES;

    /** Copies the list. */
    public ForwardedRequest {
        identities = List.copyOf(identities);
    }

    /** Returns the packet. */
    public QuorumPacket packet() {
        ByteWriter out = new ByteWriter(HEADER_BYTES + body.length());
        out.writeLong(session);
        out.writeInt(cxid);
        out.writeInt(type);
        out.write(body);
        return new QuorumPacket(TYPE, -1, Bytes.wrap(out.array(), 0, out.length()), identities);
    }

    /**
     * Reads a packet of this type.
     *
     * @throws MalformedBytesException if the packet has too few bytes
     */
    public static ForwardedRequest of(QuorumPacket packet) throws MalformedBytesException {
        Bytes data = packet.data();
        if (data == null) {
            throw new MalformedBytesException("a forwarded request has no data");
        }
        ByteReader in = new ByteReader(data);
        return new ForwardedRequest(
                in.readLong(), in.readInt(), in.readInt(), in.readBytes(in.remaining()), packet.identities());
    }
}
