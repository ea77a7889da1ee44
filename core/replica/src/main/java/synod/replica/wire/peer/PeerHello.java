package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.LevelRange;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Quorums;

/**
 * The first bytes that each server sends on a connection between two servers.
 *
 * <pre>
 *  0       8        10        12      14            22     24   26      27       155       159           167      175
 *  +-------+--------+---------+-------+-------------+------+----+-------+--------+---------+-------------+--------+
 *  | magic | lowest | highest | level | ensemble id | from | to | count | voters | quorums | incarnation | linked |
 *  +-------+--------+---------+-------+-------------+------+----+-------+--------+---------+-------------+--------+
 *
 *  175     191     207
 *  +-------+-------+
 *  | start | known |
 *  +-------+-------+
 * </pre>
 *
 * <p>With up to 60 voters, the last 8 bytes of the voters have the {@link Place}: listener:4 name:4, whose lowest bit is the
 * doubt. Earlier releases
 * send zeros there, and ignore them.
 *
 * <p>Only servers without an ensemble compare their voters. Any other sends the count 0, and its {@link Standing} in their place:
 * holds data:1 has quorum:1 name:4 has found receiver:1 cluster served list:4 previewed:8, then zeros. Releases before 0.3.0 ignore these bytes, and always send their voters.
 *
 * <p>Every release understands the first 14 bytes. The rest may depend on the feature level.
 *
 * @param supported the feature levels that the sender's release supports; {@code lowest} and {@code highest} above
 * @param level the feature level of the sender's state; 0 if it has none yet
 * @param ensembleId the ensemble of the sender; 0 if it does not know its ensemble yet
 * @param from the sender
 * @param to the intended receiver
 * @param voters the servers whose votes the sender counts, in ascending order; encoded as 64 numbers of two bytes, with
 *     zeros after the last voter
 * @param quorums the {@link #checksum} of the sender's quorums
 * @param incarnation a random number of the sender's process, not 0
 * @param linked the incarnation of the process with the receiver's number from which the sender gets messages; 0 for none
 * @param start the present start of the sender
 * @param known the last start of the receiver that the sender knows
 * @param place the evidence of the addresses
 * @param standing the cluster of the sender
 */
public record PeerHello(
        LevelRange supported,
        int level,
        long ensembleId,
        NodeId from,
        NodeId to,
        List<NodeId> voters,
        int quorums,
        long incarnation,
        long linked,
        Start start,
        Start known,
        Place place,
        Standing standing) {
    /**
     * The facts by which servers of different ensembles decide who continues.
     *
     * @param holdsData false if the sender has neither znodes of clients nor data of another service
     * @param hasQuorum true if the sender is part of a working quorum
     * @param name as in {@link Place}, but for the line that the members have for the sender
     * @param hasFoundReceiver true if the receiver is a member for the sender, at the right address
     * @param servedList a checksum of the member list in the sender's file; 0 if the sender serves no clients, and {@link #OUTNUMBERED} if it has stopped for another timeline, or would stop for a foreign voter
     * @param previewed the incarnation that the receiver had in the preview of the recovery that began the sender's timeline; otherwise
     *     {@link #NOT_PREVIEWED}. Release 0.3.0 sends 0
     */
    public record Standing(
            ClusterId cluster,
            boolean holdsData,
            boolean hasQuorum,
            int name,
            boolean hasFoundReceiver,
            int servedList,
            long previewed) {
        /** No list has this checksum, because all are odd. Unlike 0, it replaces the one that a peer remembers. */
        public static final int OUTNUMBERED = 2;

        /** No process has this incarnation, because all are odd. */
        public static final long NOT_PREVIEWED = 2;

        /** The standing of an earlier release. */
        public static final Standing UNKNOWN = new Standing(ClusterId.UNKNOWN, true, false);

        public Standing(ClusterId cluster, boolean holdsData, boolean hasQuorum) {
            this(cluster, holdsData, hasQuorum, 0, false, 0, NOT_PREVIEWED);
        }

        private void write(ByteWriter out) {
            int end = out.length() + STANDING_BYTES;
            out.writeBoolean(holdsData);
            out.writeBoolean(hasQuorum);
            out.writeInt(name);
            out.writeBoolean(hasFoundReceiver);
            cluster.write(out);
            out.writeInt(servedList);
            out.writeLong(previewed);
            while (out.length() < end) {
                out.writeByte(0);
            }
        }

        private static Standing read(ByteReader whole) throws MalformedBytesException {
            ByteReader in = new ByteReader(whole.readBytes(STANDING_BYTES));
            boolean holdsData = in.readBoolean();
            boolean hasQuorum = in.readBoolean();
            int name = in.readInt();
            boolean hasFoundReceiver = in.readBoolean();
            return new Standing(
                    ClusterId.read(in), holdsData, hasQuorum, name, hasFoundReceiver, in.readInt(), in.readLong());
        }
    }

    /**
     * The evidence about the addresses of the two servers.
     *
     * @param listener a checksum of the address on which the sender listens; 0 if it is unknown
     * @param name an even checksum of the host name and the port in the sender's own line; 0 if it is unknown
     * @param doubtsReceiver true if the sender closes the connection, because it has not found the receiver at its address
     */
    public record Place(int listener, int name, boolean doubtsReceiver) {
        /** The place in the hello of an earlier release. */
        public static final Place UNKNOWN = new Place(0, 0, false);

        private static Place read(ByteReader in) throws MalformedBytesException {
            int listener = in.readInt();
            int rest = in.readInt();
            return new Place(listener, rest & ~1, (rest & 1) != 0);
        }
    }

    private static final int VOTERS_BEFORE_PLACE = Quorums.MAX_VOTERS - Long.BYTES / Short.BYTES;
    private static final int STANDING_BYTES = VOTERS_BEFORE_PLACE * Short.BYTES;

    /**
     * One start of a server.
     *
     * @param folder a random number of its data folder
     * @param number grows with each start on this folder
     */
    public record Start(long folder, long number) {
        /** No start is known. */
        public static final Start NONE = new Start(0, 0);
    }

    /** The length of a hello in bytes. */
    public static final int LENGTH = 207;

    /** The number of bytes that {@link #checkMagic} reads. */
    public static final int MAGIC_LENGTH = 8;

    /** The text "SYNODPEE". It distinguishes servers from clients that connect to the wrong port. */
    private static final long MAGIC = 0x53594e4f44504545L;

    /** The first four bytes of a connection of Multi-Paxos. A server with ZAB listens at the same port. */
    public static final int FIRST_WORD = (int) (MAGIC >>> Integer.SIZE);

    /** Copies the list. */
    public PeerHello {
        voters = standing.equals(Standing.UNKNOWN) ? List.copyOf(voters) : List.of();
    }

    /** Creates a hello without a standing. */
    public PeerHello(
            LevelRange supported,
            int level,
            long ensembleId,
            NodeId from,
            NodeId to,
            List<NodeId> voters,
            int quorums,
            long incarnation,
            long linked,
            Start start,
            Start known,
            Place place) {
        this(
                supported,
                level,
                ensembleId,
                from,
                to,
                voters,
                quorums,
                incarnation,
                linked,
                start,
                known,
                place,
                Standing.UNKNOWN);
    }

    /** Returns a checksum of the quorums, to compare them between servers. */
    public static int checksum(Quorums quorums) {
        ByteWriter out = new ByteWriter(64);
        ValueCodec.encode(quorums, out);
        CRC32C checksum = new CRC32C();
        checksum.update(out.array(), 0, out.length());
        return (int) checksum.getValue();
    }

    /** Appends the {@link #LENGTH} bytes of this hello. */
    public void encode(ByteWriter out) {
        out.writeLong(MAGIC);
        writeShort(supported.lowest(), out);
        writeShort(supported.highest(), out);
        writeShort(level, out);
        out.writeLong(ensembleId);
        writeShort(from.value(), out);
        writeShort(to.value(), out);
        out.writeByte(voters.size());
        boolean hasPlace = voters.size() <= VOTERS_BEFORE_PLACE;
        if (ensembleId != 0 && voters.isEmpty()) {
            standing.write(out);
        } else {
            for (int i = 0; i < (hasPlace ? VOTERS_BEFORE_PLACE : Quorums.MAX_VOTERS); i++) {
                writeShort(i < voters.size() ? voters.get(i).value() : 0, out);
            }
        }
        if (hasPlace) {
            out.writeInt(place.listener());
            out.writeInt(place.name() | (place.doubtsReceiver() ? 1 : 0));
        }
        out.writeInt(quorums);
        out.writeLong(incarnation);
        out.writeLong(linked);
        for (Start each : List.of(start, known)) {
            out.writeLong(each.folder());
            out.writeLong(each.number());
        }
    }

    /**
     * Reads the first bytes of a hello. A client that connects to the wrong port is refused at once, because it may never
     * send a complete hello.
     *
     * @throws MalformedBytesException if the sender is not a Synod server
     */
    public static void checkMagic(ByteReader in) throws MalformedBytesException {
        if (in.readLong() != MAGIC) {
            throw new MalformedBytesException(
                    "this is not a server of Synod: the connection does not begin with its mark");
        }
    }

    /**
     * Reads a hello. A release without a common feature level is not refused here: the caller reports it to the operator.
     *
     * @throws MalformedBytesException if the bytes are not a hello
     */
    public static PeerHello decode(ByteReader in) throws MalformedBytesException {
        checkMagic(in);
        int lowest = readShort(in);
        int highest = readShort(in);
        if (lowest < 1 || highest < lowest) {
            throw new MalformedBytesException("impossible feature levels: " + lowest + " to " + highest);
        }
        int level = readShort(in);
        long ensembleId = in.readLong();
        NodeId from = NodeId.of(readShort(in));
        NodeId to = NodeId.of(readShort(in));
        int count = in.readByte();
        List<NodeId> voters = new ArrayList<>();
        boolean hasPlace = count <= VOTERS_BEFORE_PLACE;
        boolean hasStanding = ensembleId != 0 && count == 0;
        Standing standing = hasStanding ? Standing.read(in) : Standing.UNKNOWN;
        for (int i = 0; !hasStanding && i < (hasPlace ? VOTERS_BEFORE_PLACE : Quorums.MAX_VOTERS); i++) {
            NodeId voter = NodeId.of(readShort(in));
            if (i < count) {
                voters.add(voter);
            }
        }
        Place place = hasPlace ? Place.read(in) : Place.UNKNOWN;
        return new PeerHello(
                new LevelRange(lowest, highest),
                level,
                ensembleId,
                from,
                to,
                voters,
                in.readInt(),
                in.readLong(),
                in.readLong(),
                new Start(in.readLong(), in.readLong()),
                new Start(in.readLong(), in.readLong()),
                place,
                standing);
    }

    private static void writeShort(int value, ByteWriter out) {
        out.writeByte(value >>> Byte.SIZE);
        out.writeByte(value & 0xff);
    }

    private static int readShort(ByteReader in) throws MalformedBytesException {
        return in.readByte() << Byte.SIZE | in.readByte();
    }
}
