package synod.replica.log;

import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.wire.peer.NodeIdCodec;
import synod.replica.wire.peer.ValueCodec;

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
 * @param headroom is no part of the encoding
 */
public record RequestBatch(
        NodeId origin, Incarnation incarnation, long sequence, int count, Bytes requests, Headroom headroom) {
    /** The length of a command before its first batch. */
    private static final int COMMAND_BYTES = ValueCodec.COMMAND_HEADER_BYTES + 1 + Long.BYTES;

    private static final int HEADER_BYTES = 4 + 8 + 8 + 4 + 4;

    /**
     * The free bytes before the requests of a batch that this server has sealed. They fit the headers of a command that has only this batch,
     * so the requests need no second copy. A command never changes, so only the first one gets them.
     */
    public static final class Headroom {
        private byte @Nullable [] array;

        /** @param array has the free bytes and then the requests; null if there are no free bytes */
        private Headroom(byte @Nullable [] array) {
            this.array = array;
        }

        /** Returns the array for a command of this length: that of the requests if possible, or a new one. */
        public byte[] take(int commandBytes) {
            byte[] own = array;
            array = null;
            return own != null && own.length == commandBytes ? own : new byte[commandBytes];
        }
    }

    /** Creates a batch without headroom. */
    public RequestBatch(NodeId origin, Incarnation incarnation, long sequence, int count, Bytes requests) {
        this(origin, incarnation, sequence, count, requests, new Headroom(null));
    }

    /** Returns a batch with headroom, and with a copy of the requests. */
    public static RequestBatch copyOf(
            NodeId origin, Incarnation incarnation, long sequence, int count, ByteWriter requests) {
        int free = COMMAND_BYTES + NodeIdCodec.length(origin) + HEADER_BYTES;
        byte[] array = new byte[free + requests.length()];
        System.arraycopy(requests.array(), 0, array, free, requests.length());
        return new RequestBatch(
                origin, incarnation, sequence, count, Bytes.wrap(array, free, requests.length()), new Headroom(array));
    }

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
        out.writeInt(requests.length());
        if (out.array() == requests.array() && out.length() == requests.offset()) {
            out.skip(requests.length());
        } else {
            out.write(requests);
        }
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
        return new RequestBatch(origin, newIncarnation, newSequence, count, requests, headroom);
    }
}
