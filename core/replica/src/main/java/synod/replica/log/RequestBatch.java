package synod.replica.log;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.wire.peer.NodeIdCodec;

/**
 * A number of requests from clients of one server, with their place in the stream of that server.
 *
 * <pre>
 * origin  counter:4  coin:8  sequence:8  count:4  length:4  requests:length
 * </pre>
 *
 * @param origin the server whose clients asked
 * @param incarnation the run of that server
 * @param sequence the place in the stream of that incarnation, from 1
 * @param count the number of requests
 * @param requests the requests, each in the layout of its service
 */
public record RequestBatch(NodeId origin, Incarnation incarnation, long sequence, int count, Bytes requests) {
    private static final int HEADER_BYTES = 4 + 8 + 8 + 4 + 4;

    /** Returns the length in a command, in bytes. */
    public int encodedLength() {
        return NodeIdCodec.length(origin) + HEADER_BYTES + requests.length();
    }

    public void encode(ByteWriter out) {
        NodeIdCodec.write(origin, out);
        out.writeInt(incarnation.counter());
        out.writeLong(incarnation.coin());
        out.writeLong(sequence);
        out.writeInt(count);
        out.writeSized(requests);
    }

    public Bytes encoded() {
        ByteWriter out = new ByteWriter(encodedLength());
        encode(out);
        return Bytes.wrap(out.array(), 0, out.length());
    }

    public static RequestBatch decode(ByteReader in) throws MalformedBytesException {
        NodeId origin = NodeIdCodec.read(in);
        Incarnation incarnation = new Incarnation(in.readInt(), in.readLong());
        long sequence = in.readLong();
        int count = in.readInt();
        Bytes requests = in.readSized();
        if (sequence < 1 || incarnation.counter() < 1 || count < 1 || count > requests.length()) {
            throw new MalformedBytesException("request batch " + sequence + " of incarnation " + incarnation.counter()
                    + " with " + count + " requests in " + requests.length() + " bytes");
        }
        return new RequestBatch(origin, incarnation, sequence, count, requests);
    }

    /** Returns the same requests with another number. */
    RequestBatch renumbered(Incarnation newIncarnation, long newSequence) {
        return new RequestBatch(origin, newIncarnation, newSequence, count, requests);
    }
}
