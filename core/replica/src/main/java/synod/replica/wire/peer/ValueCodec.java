package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.FlexibleQuorums;
import synod.kernel.HierarchicalQuorums;
import synod.kernel.MajorityQuorums;
import synod.kernel.MalformedBytesException;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.kernel.WeightedQuorums;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Value;

/**
 * Encodes and decodes values of the log: one byte for the kind, then the fields. Messages and the journal use the same
 * encoding.
 */
public final class ValueCodec {
    private static final int NO_OP = 0;
    private static final int LEAD = 1;
    private static final int CONFIGURE = 2;
    private static final int COMMAND = 3;
    private static final int DAMAGED = 4;

    /** Since feature level 5. */
    private static final int SUPERSEDED = 5;

    private static final int MAJORITY = 0;
    private static final int WEIGHTED = 1;
    private static final int HIERARCHICAL = 2;
    private static final int FLEXIBLE = 3;

    private ValueCodec() {}

    /** The number of bytes before the command in an encoded command. */
    public static final int COMMAND_HEADER_BYTES = 1 + Integer.BYTES;

    /**
     * Encodes a value as a separate byte string for the journal. Does not copy a command that already follows its
     * header in memory, as in a message or after {@link #beginCommand}.
     */
    public static Bytes encode(Value value) {
        if (value instanceof Value.Command command && isBehindHeader(command.bytes())) {
            Bytes bytes = command.bytes();
            return Bytes.wrap(
                    bytes.array(), bytes.offset() - COMMAND_HEADER_BYTES, COMMAND_HEADER_BYTES + bytes.length());
        }
        ByteWriter out = new ByteWriter(value.weight());
        encode(value, out);
        return out.toBytes();
    }

    private static boolean isBehindHeader(Bytes command) {
        int begin = command.offset() - COMMAND_HEADER_BYTES;
        if (begin < 0 || command.array()[begin] != COMMAND) {
            return false;
        }
        int length = 0;
        for (int at = begin + 1; at < command.offset(); at++) {
            length = length << Byte.SIZE | (command.array()[at] & 0xff);
        }
        return length == command.length();
    }

    /** Begins a command in an empty writer, so that encoding it needs no copy. {@link #endCommand} ends it. */
    public static void beginCommand(ByteWriter out) {
        out.writeByte(COMMAND);
        out.reserveInt();
    }

    /** Returns the bytes written since {@link #beginCommand}. The writer must not be used afterwards. */
    public static Bytes endCommand(ByteWriter out) {
        int length = out.length() - COMMAND_HEADER_BYTES;
        out.setInt(1, length);
        return Bytes.wrap(out.array(), COMMAND_HEADER_BYTES, length);
    }

    /** Appends a value. */
    public static void encode(Value value, ByteWriter out) {
        switch (value) {
            case Value.Command command -> {
                out.writeByte(COMMAND);
                out.writeSized(command.bytes());
            }
            case Value.NoOp _ -> out.writeByte(NO_OP);
            case Value.Lead lead -> {
                out.writeByte(LEAD);
                Fields.writeBallot(lead.ballot(), out);
            }
            case Value.Configure configure -> {
                out.writeByte(CONFIGURE);
                out.writeLong(configure.replacedSlot());
                encode(configure.membership(), out);
                Fields.writeNumbers(configure.diskIds(), out);
                Fields.writeNumbers(configure.generations(), out);
            }
            case Value.Damaged _ -> out.writeByte(DAMAGED);
            case Value.Superseded _ -> out.writeByte(SUPERSEDED);
        }
    }

    /**
     * Decodes a byte string that contains exactly one value.
     *
     * @throws MalformedBytesException if it does not
     */
    public static Value decode(Bytes bytes) throws MalformedBytesException {
        ByteReader in = new ByteReader(bytes);
        Value value = decode(in);
        in.end();
        return value;
    }

    /**
     * Decodes the next value. A command is a slice of the input.
     *
     * @throws MalformedBytesException if the input does not continue with a value
     */
    public static Value decode(ByteReader in) throws MalformedBytesException {
        int kind = in.readByte();
        return switch (kind) {
            case NO_OP -> Value.NO_OP;
            case LEAD -> new Value.Lead(Fields.readBallot(in));
            case CONFIGURE ->
                new Value.Configure(
                        Fields.readSlot(in), decodeConfiguration(in), Fields.readNumbers(in), Fields.readNumbers(in));
            case COMMAND -> new Value.Command(in.readSized());
            case DAMAGED -> Value.DAMAGED;
            case SUPERSEDED -> Value.SUPERSEDED;
            default -> throw new MalformedBytesException("unknown kind of value: " + kind);
        };
    }

    /** Appends a chosen membership, or a mark that there is none. */
    public static void encodeChosen(@Nullable ChosenMembership chosen, ByteWriter out) {
        out.writeBoolean(chosen != null);
        if (chosen != null) {
            out.writeLong(chosen.slot());
            Fields.writeBallot(chosen.ballot(), out);
            encode(chosen.membership(), out);
            Fields.writeNumbers(chosen.diskIds(), out);
            Fields.writeNumbers(chosen.generations(), out);
        }
    }

    /**
     * Reads what {@link #encodeChosen} has written.
     *
     * @throws MalformedBytesException if the bytes are something else
     */
    public static @Nullable ChosenMembership decodeChosen(ByteReader in) throws MalformedBytesException {
        return Fields.readFlag(in)
                ? new ChosenMembership(
                        Fields.readSlot(in),
                        Fields.readBallot(in),
                        decodeConfiguration(in),
                        Fields.readNumbers(in),
                        Fields.readNumbers(in))
                : null;
    }

    /** Appends a membership. */
    public static void encode(Membership configuration, ByteWriter out) {
        out.writeByte(configuration.voters().size());
        for (Member voter : configuration.voters()) {
            Fields.writeNode(voter.id(), out);
            out.writeInt(voter.priority());
        }
        out.writeByte(configuration.observers().size());
        for (NodeId observer : configuration.observers()) {
            Fields.writeNode(observer, out);
        }
        encode(configuration.quorums(), out);
        out.writeSized(configuration.addresses());
    }

    static void encode(Quorums quorums, ByteWriter out) {
        switch (quorums) {
            case MajorityQuorums _ -> out.writeByte(MAJORITY);
            case WeightedQuorums weighted -> {
                out.writeByte(WEIGHTED);
                writeInts(weighted.weights(), out);
            }
            case HierarchicalQuorums hierarchical -> {
                out.writeByte(HIERARCHICAL);
                writeInts(hierarchical.groups(), out);
                writeInts(hierarchical.weights(), out);
            }
            case FlexibleQuorums flexible -> {
                out.writeByte(FLEXIBLE);
                out.writeByte(flexible.prepareSize());
                out.writeByte(flexible.acceptSize());
            }
        }
    }

    /**
     * Reads a membership.
     *
     * @throws MalformedBytesException if the bytes are not a membership, or it contradicts itself
     */
    public static Membership decodeConfiguration(ByteReader in) throws MalformedBytesException {
        int voterCount = in.readByte();
        List<Member> voters = new ArrayList<>();
        for (int i = 0; i < voterCount; i++) {
            NodeId id = Fields.readNode(in);
            voters.add(new Member(id, in.readInt()));
        }
        int observerCount = in.readByte();
        List<NodeId> observers = new ArrayList<>();
        for (int i = 0; i < observerCount; i++) {
            observers.add(Fields.readNode(in));
        }
        try {
            Quorums quorums = decodeQuorums(voterCount, in);
            // A copy, because the membership lives longer than the message.
            return new Membership(voters, observers, quorums, in.readSized().compact());
        } catch (IllegalArgumentException contradiction) {
            throw new MalformedBytesException("invalid membership: " + contradiction.getMessage());
        }
    }

    /** Reads quorums. Throws an {@link IllegalArgumentException} if their numbers contradict each other. */
    static Quorums decodeQuorums(int voters, ByteReader in) throws MalformedBytesException {
        int kind = in.readByte();
        return switch (kind) {
            case MAJORITY -> new MajorityQuorums(voters);
            case WEIGHTED -> new WeightedQuorums(readInts(voters, in));
            case HIERARCHICAL -> new HierarchicalQuorums(readInts(voters, in), readInts(voters, in));
            case FLEXIBLE -> new FlexibleQuorums(voters, in.readByte(), in.readByte());
            default -> throw new MalformedBytesException("unknown kind of quorums: " + kind);
        };
    }

    private static void writeInts(List<Integer> numbers, ByteWriter out) {
        for (int number : numbers) {
            out.writeInt(number);
        }
    }

    private static List<Integer> readInts(int count, ByteReader in) throws MalformedBytesException {
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            numbers.add(in.readInt());
        }
        return numbers;
    }
}
