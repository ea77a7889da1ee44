package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Record;
import synod.multipaxos.ReplicaIdentity;
import synod.multipaxos.Value;
import synod.paxos.Ballot;

/**
 * Encodes and decodes the durable records of the log. The journal stores the kind, the slot and the ballot as the
 * identity of a record. The identity is known even if the body is damaged.
 */
public final class RecordCodec {
    /** The number for {@link Record.Promised}. It has only a ballot and no body. */
    public static final int PROMISED = 1;

    /** The number for {@link Record.Accepted}. It has a slot and a ballot, and the body is the value. */
    public static final int ACCEPTED = 2;

    /** The number for {@link Record.ChosenUpTo}. It has a slot. The body is {@code above}; earlier releases may leave it empty. */
    public static final int CHOSEN_UP_TO = 3;

    /** The number for {@link Record.Identified}. It has only a body. */
    public static final int IDENTIFIED = 4;

    /** The number for {@link Record.EarlyVotes}. It has a slot, and the body is the boot. Needs feature level 4. */
    public static final int EARLY_VOTES = 5;

    /** The number for {@link Record.Adopted}. It has only a body. Needs feature level 5. */
    public static final int ADOPTED = 6;

    private RecordCodec() {}

    /** Returns the number for the kind of a record. */
    public static int kind(Record entry) {
        return switch (entry) {
            case Record.Accepted _ -> ACCEPTED;
            case Record.ChosenUpTo _ -> CHOSEN_UP_TO;
            case Record.Promised _ -> PROMISED;
            case Record.Identified _ -> IDENTIFIED;
            case Record.EarlyVotes _ -> EARLY_VOTES;
            case Record.Adopted _ -> ADOPTED;
        };
    }

    /** Returns the slot of a record; 0 if it has none. */
    public static long slot(Record entry) {
        return switch (entry) {
            case Record.Accepted accepted -> accepted.slot();
            case Record.ChosenUpTo chosen -> chosen.slot();
            case Record.EarlyVotes early -> early.upTo();
            case Record.Promised _, Record.Identified _, Record.Adopted _ -> 0;
        };
    }

    /** Returns the ballot of a record; {@link Ballot#ZERO} if it has none. */
    public static Ballot ballot(Record entry) {
        return switch (entry) {
            case Record.Accepted accepted -> accepted.ballot();
            case Record.ChosenUpTo _, Record.Identified _, Record.EarlyVotes _, Record.Adopted _ -> Ballot.ZERO;
            case Record.Promised promise -> promise.ballot();
        };
    }

    /** Returns the encoded body of a record. */
    public static Bytes body(Record entry) {
        return switch (entry) {
            case Record.Accepted accepted -> ValueCodec.encode(accepted.value());
            // Earlier releases ignore this body, so they still read the journal.
            case Record.ChosenUpTo chosen -> encodeNumber(chosen.above());
            case Record.Identified identified -> encode(identified.identity());
            case Record.EarlyVotes early -> encodeNumber(early.boot());
            case Record.Adopted adopted -> LineageCodec.encode(adopted);
            case Record.Promised _ -> Bytes.EMPTY;
        };
    }

    private static Bytes encodeNumber(long number) {
        ByteWriter out = new ByteWriter(Long.BYTES);
        out.writeLong(number);
        return out.toBytes();
    }

    private static Bytes encode(ReplicaIdentity identity) {
        ByteWriter out = new ByteWriter(64);
        out.writeLong(identity.diskId());
        out.writeInt(identity.founderDiskIds().size());
        for (long pledge : identity.founderDiskIds()) {
            out.writeLong(pledge);
        }
        Fields.writeNumbers(identity.diskIds(), out);
        Quorums quorums = identity.quorums();
        ValueCodec.encodeChosen(identity.membership(), out);
        out.writeBoolean(quorums != null);
        if (quorums != null) {
            ValueCodec.encode(quorums, out);
        }
        Fields.writeNumbers(identity.generations(), out);
        out.writeBoolean(identity.isVoting());
        NodeId standIn = identity.standIn();
        if (standIn != null) {
            // Earlier releases cannot read this. They know no stand-ins either.
            NodeIdCodec.write(standIn, out);
        }
        return out.toBytes();
    }

    /**
     * Decodes a record from its parts.
     *
     * @throws MalformedBytesException if the parts are not a valid record
     */
    public static Record decode(int kind, long slot, long round, int node, Bytes body) throws MalformedBytesException {
        return switch (kind) {
            case PROMISED -> new Record.Promised(Fields.ballot(round, node));
            case ACCEPTED ->
                new Record.Accepted(Fields.ballot(round, node), Fields.slot(slot), ValueCodec.decode(body));
            case CHOSEN_UP_TO ->
                new Record.ChosenUpTo(
                        Fields.slot(slot), body.length() == 0 ? 0 : Fields.slot(new ByteReader(body).readLong()));
            case IDENTIFIED -> new Record.Identified(decodeIdentity(body));
            case EARLY_VOTES -> new Record.EarlyVotes(Fields.slot(slot), new ByteReader(body).readLong());
            case ADOPTED -> LineageCodec.decodeAdopted(body);
            default -> throw new MalformedBytesException("unknown kind of record: " + kind);
        };
    }

    /**
     * Returns the record for a damaged body. An accepted slot becomes a record with the value {@link Value.Damaged}.
     * For any other kind the content is lost, and the replica must recover from a lost disk.
     *
     * @throws MalformedBytesException if the record is not {@link #ACCEPTED}, or its identity is invalid
     */
    public static Record.Accepted decodeDamaged(int kind, long slot, long round, int node)
            throws MalformedBytesException {
        if (kind != ACCEPTED) {
            throw new MalformedBytesException("damaged body of a record of kind " + kind);
        }
        return new Record.Accepted(Fields.ballot(round, node), Fields.slot(slot), Value.DAMAGED);
    }

    private static ReplicaIdentity decodeIdentity(Bytes body) throws MalformedBytesException {
        ByteReader in = new ByteReader(body);
        long diskId = in.readLong();
        int count = in.readCount(Long.BYTES);
        List<Long> founderDiskIds = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            founderDiskIds.add(in.readLong());
        }
        NodeNumbers diskIds = Fields.readNumbers(in);
        ChosenMembership membership = ValueCodec.decodeChosen(in);
        Quorums quorums = Fields.readFlag(in) ? decodeQuorums(diskIds.size(), in) : null;
        NodeNumbers generations = Fields.readNumbers(in);
        boolean isVoting = Fields.readFlag(in);
        NodeId standIn = diskIds.isEmpty() && count > 0 && in.remaining() > 0 ? NodeIdCodec.read(in) : null;
        in.end();
        try {
            return new ReplicaIdentity(
                    diskId, founderDiskIds, diskIds, quorums, membership, generations, isVoting, standIn);
        } catch (IllegalArgumentException contradiction) {
            throw new MalformedBytesException("invalid identity: " + contradiction.getMessage());
        }
    }

    private static Quorums decodeQuorums(int voters, ByteReader in) throws MalformedBytesException {
        try {
            return ValueCodec.decodeQuorums(voters, in);
        } catch (IllegalArgumentException contradiction) {
            throw new MalformedBytesException(
                    "not the quorums of " + voters + " voters: " + contradiction.getMessage());
        }
    }
}
