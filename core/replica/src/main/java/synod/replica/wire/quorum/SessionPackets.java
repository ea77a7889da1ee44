package synod.replica.wire.quorum;

import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/** Packets about sessions and reads between a learner and its leader, which the core of ZAB does not know. */
public final class SessionPackets {
    /**
     * Asks the leader whether a session exists, and attaches it to the sender (REVALIDATE). The reply has the same type.
     */
    public static final int REVALIDATE = 6;

    /** Answers the oldest open request of the type sync. */
    public static final int SYNC = 7;

    /** Type of a ping. The reply to it lists the sessions whose clients were heard. */
    public static final int PING = 5;

    /**
     * Tells a learner that a session has connected to another server. Its field for a zxid has the session. Only Synod knows this type, and
     * releases that lack it ignore it.
     */
    public static final int MOVED = 0x534d;

    /**
     * No session has this id. A question about it follows each report, because a ping gets no answer. Each leader answers it after it has
     * taken the report, and one of Synod first asks a quorum.
     */
    public static final long RECEIPT = -1;

    /** Answer to {@link #REVALIDATE}. */
    public record Validity(long session, boolean isValid) {}

    /** Session whose client was heard, or that a client brings to another server. */
    public record Touch(long session, int timeoutMillis) {}

    private SessionPackets() {}

    /** Returns true for the packets of a leader that the core of ZAB does not get. */
    public static boolean isForService(QuorumPacket packet) {
        return packet.type() == SYNC || packet.type() == REVALIDATE || packet.type() == MOVED;
    }

    /** Returns the question whether a session exists. */
    public static QuorumPacket revalidate(long session, int timeoutMillis) {
        ByteWriter out = new ByteWriter(Long.BYTES + Integer.BYTES);
        out.writeLong(session);
        out.writeInt(timeoutMillis);
        return new QuorumPacket(REVALIDATE, -1, out.toBytes());
    }

    /** Returns the answer to {@link #revalidate}. */
    public static QuorumPacket validity(Validity answer) {
        ByteWriter out = new ByteWriter(Long.BYTES + 1);
        out.writeLong(answer.session());
        out.writeBoolean(answer.isValid());
        return new QuorumPacket(REVALIDATE, -1, out.toBytes());
    }

    /** Reads the answer to {@link #revalidate}. */
    public static Validity readValidity(QuorumPacket packet) throws MalformedBytesException {
        ByteReader in = new ByteReader(dataOf(packet));
        return new Validity(in.readLong(), in.readBoolean());
    }

    /** Reads one session and its timeout, as in a question whether a session exists. */
    public static Touch readTouch(ByteReader in) throws MalformedBytesException {
        return new Touch(in.readLong(), in.readInt());
    }

    /**
     * Returns the data of a packet.
     *
     * @throws MalformedBytesException if it has none
     */
    public static Bytes dataOf(QuorumPacket packet) throws MalformedBytesException {
        Bytes data = packet.data();
        if (data == null) {
            throw new MalformedBytesException("a packet of type " + packet.type() + " has no data");
        }
        return data;
    }
}
