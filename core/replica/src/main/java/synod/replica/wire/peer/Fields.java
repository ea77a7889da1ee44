package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.multipaxos.NodeNumbers;
import synod.paxos.Ballot;

/** Encodes and decodes fields that several messages use. */
final class Fields {
    /** The maximum slot and round. The limit prevents overflows of sums. */
    private static final long LARGEST = 1L << 60;

    private Fields() {}

    static void writeNode(NodeId node, ByteWriter out) {
        NodeIdCodec.write(node, out);
    }

    static NodeId readNode(ByteReader in) throws MalformedBytesException {
        return NodeIdCodec.read(in);
    }

    static void writeNodes(List<NodeId> nodes, ByteWriter out) {
        out.writeByte(nodes.size());
        for (NodeId node : nodes) {
            writeNode(node, out);
        }
    }

    static List<NodeId> readNodes(ByteReader in) throws MalformedBytesException {
        int count = in.readByte();
        List<NodeId> nodes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            nodes.add(readNode(in));
        }
        return nodes;
    }

    /** Writes a ballot as {@code round:8 node}. {@link Ballot#ZERO} has a single zero byte instead of the node. */
    static void writeBallot(Ballot ballot, ByteWriter out) {
        out.writeLong(ballot.round());
        if (ballot.round() == 0) {
            out.writeByte(ballot.node());
        } else {
            writeNode(NodeId.of(ballot.node()), out);
        }
    }

    static Ballot readBallot(ByteReader in) throws MalformedBytesException {
        long round = in.readLong();
        return ballot(round, round == 0 ? in.readByte() : readNode(in).value());
    }

    static Ballot ballot(long round, int node) throws MalformedBytesException {
        if (round < 0 || round > LARGEST || node < 0 || node > NodeId.MAX_VALUE || (round == 0 && node != 0)) {
            throw new MalformedBytesException("not a ballot: " + round + "." + node);
        }
        return round == 0 ? Ballot.ZERO : new Ballot(round, node);
    }

    /** Reads a slot, 0 or higher. */
    static long readSlot(ByteReader in) throws MalformedBytesException {
        return slot(in.readLong());
    }

    static long slot(long slot) throws MalformedBytesException {
        if (slot < 0 || slot > LARGEST) {
            throw new MalformedBytesException("not a slot: " + slot);
        }
        return slot;
    }

    /** Reads a count or a time, 0 or higher. */
    static long readNatural(ByteReader in) throws MalformedBytesException {
        long number = in.readLong();
        if (number < 0) {
            throw new MalformedBytesException("a negative number: " + number);
        }
        return number;
    }

    static boolean readFlag(ByteReader in) throws MalformedBytesException {
        int flag = in.readByte();
        if (flag > 1) {
            throw new MalformedBytesException("invalid flag: " + flag);
        }
        return flag == 1;
    }

    static void writeNumbers(NodeNumbers numbers, ByteWriter out) {
        out.writeByte(numbers.size());
        for (int i = 0; i < numbers.size(); i++) {
            writeNode(numbers.nodeAt(i), out);
            out.writeLong(numbers.numberAt(i));
        }
    }

    static NodeNumbers readNumbers(ByteReader in) throws MalformedBytesException {
        int count = in.readByte();
        NodeNumbers numbers = NodeNumbers.NONE;
        int before = -1;
        for (int i = 0; i < count; i++) {
            NodeId node = readNode(in);
            long number = in.readLong();
            if (node.value() <= before || number == 0) {
                throw new MalformedBytesException("node numbers must ascend and must not be zero");
            }
            before = node.value();
            numbers = numbers.with(node, number);
        }
        return numbers;
    }
}
