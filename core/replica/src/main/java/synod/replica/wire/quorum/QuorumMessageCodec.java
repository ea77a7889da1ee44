package synod.replica.wire.quorum;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.zab.Message;
import synod.zab.Transaction;
import synod.zab.ZabMembers;
import synod.zab.Zxid;

/** Converts the messages of a connection between learner and leader to packets, and back. */
public final class QuorumMessageCodec {
    private static final int PROPOSAL = 2;
    private static final int ACK = 3;
    private static final int COMMIT = 4;
    private static final int PING = 5;
    private static final int INFORM = 8;
    private static final int COMMIT_AND_ACTIVATE = 9;
    private static final int NEW_LEADER = 10;
    private static final int FOLLOWER_INFO = 11;
    private static final int UP_TO_DATE = 12;
    private static final int DIFF = 13;
    private static final int TRUNC = 14;
    private static final int SNAP = 15;
    private static final int OBSERVER_INFO = 16;
    private static final int LEADER_INFO = 17;
    private static final int ACK_EPOCH = 18;
    private static final int INFORM_AND_ACTIVATE = 19;

    private static final int PROTOCOL_VERSION = 0x10000;
    private static final int VERSION_OFFSET = Long.BYTES + Integer.BYTES;
    private static final int TAG_OFFSET = VERSION_OFFSET + Long.BYTES;

    private final long self;
    private final Supplier<@Nullable ServerTag> tag;

    /**
     * Creates a codec for the messages of one server.
     *
     * @param self number of the server
     * @param tag supplies its tag, or null for none
     */
    public QuorumMessageCodec(long self, Supplier<@Nullable ServerTag> tag) {
        this.self = self;
        this.tag = tag;
    }

    /**
     * Converts a message.
     *
     * @param isLeader true if this server is the leader of the connection
     * @throws IllegalArgumentException for a notification, which belongs to an election, and for the end of a connection
     */
    public QuorumPacket encode(Message message, boolean isLeader) {
        return switch (message) {
            case Message.Proposal proposal -> transaction(PROPOSAL, proposal.transaction());
            case Message.Ack ack -> new QuorumPacket(ACK, ack.zxid(), null);
            case Message.Commit commit -> {
                NodeId next = commit.nextLeader();
                yield next == null
                        ? new QuorumPacket(COMMIT, commit.zxid(), null)
                        : new QuorumPacket(COMMIT_AND_ACTIVATE, commit.zxid(), withLeader(next, Bytes.EMPTY));
            }
            case Message.Inform inform -> {
                Transaction change = inform.transaction();
                NodeId next = inform.nextLeader();
                yield next == null
                        ? transaction(INFORM, change)
                        : new QuorumPacket(INFORM_AND_ACTIVATE, change.zxid(), withLeader(next, change.data()));
            }
            // Apache's leader cannot read an answer without data. The data is a list of sessions, which may be empty.
            case Message.Ping ping -> new QuorumPacket(PING, ping.zxid(), isLeader ? null : Bytes.EMPTY);
            case Message.LearnerInfo info -> {
                int type = info.isObserver() ? OBSERVER_INFO : FOLLOWER_INFO;
                yield new QuorumPacket(type, Zxid.of(info.acceptedEpoch(), 0), learnerInfo(info.membersVersion()));
            }
            case Message.LeaderInfo info ->
                new QuorumPacket(LEADER_INFO, Zxid.of(info.epoch(), 0), number(PROTOCOL_VERSION));
            case Message.EpochAck ack -> new QuorumPacket(ACK_EPOCH, ack.zxid(), number((int) ack.currentEpoch()));
            case Message.Diff diff -> new QuorumPacket(DIFF, diff.zxid(), null);
            case Message.Trunc trunc -> new QuorumPacket(TRUNC, trunc.zxid(), null);
            case Message.Snap snap -> new QuorumPacket(SNAP, snap.zxid(), null);
            case Message.NewLeader end -> {
                ZabMembers members = end.members();
                yield new QuorumPacket(
                        NEW_LEADER, Zxid.of(end.epoch(), 0), members == null ? null : MembersText.encode(members));
            }
            case Message.UpToDate _ -> new QuorumPacket(UP_TO_DATE, -1, null);
            case Message.Notification _, Message.Closed _ ->
                throw new IllegalArgumentException(message + " has no packet");
        };
    }

    /**
     * Converts a packet. Returns null for types that are not messages of the core.
     *
     * @param connection number of the connection
     * @throws MalformedBytesException if the data does not fit the type
     */
    public static @Nullable Message decode(QuorumPacket packet, long connection) throws MalformedBytesException {
        long zxid = packet.zxid();
        long epoch = Zxid.epoch(zxid);
        return switch (packet.type()) {
            case FOLLOWER_INFO, OBSERVER_INFO ->
                new Message.LearnerInfo(
                        connection, checked(epoch), packet.type() == OBSERVER_INFO, membersVersionOf(packet));
            case LEADER_INFO -> {
                if (numberOf(packet) < PROTOCOL_VERSION) {
                    throw new MalformedBytesException("the leader uses the protocol of ZooKeeper 3.3");
                }
                yield new Message.LeaderInfo(connection, checked(epoch));
            }
            case ACK_EPOCH -> new Message.EpochAck(connection, numberOf(packet), zxid);
            case DIFF -> new Message.Diff(connection, zxid);
            case TRUNC -> new Message.Trunc(connection, zxid);
            case SNAP -> new Message.Snap(connection, zxid);
            case PROPOSAL -> new Message.Proposal(connection, ZabTransactions.of(zxid, dataOf(packet)));
            case INFORM -> new Message.Inform(connection, ZabTransactions.of(zxid, dataOf(packet)));
            // The new members follow from the transaction. This packet adds the next leader.
            case INFORM_AND_ACTIVATE -> {
                ByteReader in = new ByteReader(dataOf(packet));
                NodeId next = readServer(in);
                yield new Message.Inform(connection, ZabTransactions.of(zxid, in.readBytes(in.remaining())), next);
            }
            case COMMIT -> new Message.Commit(connection, zxid);
            case COMMIT_AND_ACTIVATE ->
                new Message.Commit(connection, zxid, readServer(new ByteReader(dataOf(packet))));
            case NEW_LEADER -> {
                Bytes text = packet.data();
                yield new Message.NewLeader(
                        connection, epoch, text == null || text.length() <= 1 ? null : MembersText.decode(text));
            }
            case UP_TO_DATE -> new Message.UpToDate(connection);
            case ACK -> new Message.Ack(connection, zxid);
            case PING -> new Message.Ping(connection, zxid);
            default -> null;
        };
    }

    /**
     * Returns the sender of the first packet of a learner.
     *
     * @throws MalformedBytesException if it is another packet
     */
    public static NodeId senderOf(QuorumPacket first) throws MalformedBytesException {
        if (first.type() != FOLLOWER_INFO && first.type() != OBSERVER_INFO) {
            throw new MalformedBytesException("a connection begins with a packet of type " + first.type());
        }
        return readServer(new ByteReader(dataOf(first)));
    }

    /** Returns the tag in the first packet of a learner; null for a server of Apache ZooKeeper. */
    public static @Nullable ServerTag tagOf(QuorumPacket first) throws MalformedBytesException {
        ByteReader in = new ByteReader(dataOf(first));
        in.skip(Math.min(TAG_OFFSET, in.remaining()));
        return ServerTag.read(in);
    }

    private static long membersVersionOf(QuorumPacket first) throws MalformedBytesException {
        Bytes data = dataOf(first);
        return data.length() < TAG_OFFSET ? 0 : new ByteReader(data.slice(VERSION_OFFSET, Long.BYTES)).readLong();
    }

    /** Checks that another epoch can follow. A server of Apache ZooKeeper without data has the epoch -1. */
    private static long checked(long epoch) throws MalformedBytesException {
        if (epoch < -1 || epoch == Integer.MAX_VALUE) {
            throw new MalformedBytesException("a server has the epoch " + epoch);
        }
        return epoch;
    }

    private static NodeId readServer(ByteReader in) throws MalformedBytesException {
        long number = in.readLong();
        if (number < 0 || number > NodeId.MAX_VALUE) {
            throw new MalformedBytesException("a server has the number " + number);
        }
        return NodeId.of((int) number);
    }

    private static Bytes withLeader(NodeId leader, Bytes rest) {
        ByteWriter out = new ByteWriter(Long.BYTES + rest.length());
        out.writeLong(leader.value());
        out.write(rest);
        return out.toBytes();
    }

    private Bytes learnerInfo(long membersVersion) {
        ByteWriter out = new ByteWriter(2 * Long.BYTES + Integer.BYTES);
        out.writeLong(self);
        out.writeInt(PROTOCOL_VERSION);
        out.writeLong(membersVersion);
        ServerTag own = tag.get();
        if (own != null) {
            own.write(out);
        }
        return out.toBytes();
    }

    private static QuorumPacket transaction(int type, Transaction transaction) {
        return new QuorumPacket(type, transaction.zxid(), transaction.data());
    }

    private static Bytes number(int value) {
        ByteWriter out = new ByteWriter(Integer.BYTES);
        out.writeInt(value);
        return out.toBytes();
    }

    private static int numberOf(QuorumPacket packet) throws MalformedBytesException {
        return new ByteReader(dataOf(packet)).readInt();
    }

    private static Bytes dataOf(QuorumPacket packet) throws MalformedBytesException {
        Bytes data = packet.data();
        if (data == null) {
            throw new MalformedBytesException("a packet of type " + packet.type() + " has no data");
        }
        return data;
    }
}
