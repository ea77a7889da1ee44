package synod.replica.wire.peer;

import java.util.ArrayList;
import java.util.List;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.MalformedBytesException;
import synod.multipaxos.Entry;
import synod.multipaxos.Message;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.Value;
import synod.paxos.Ballot;

/** Binary format of the messages of {@code synod.multipaxos}. The codes are part of the protocol between servers. */
final class PaxosCodec {
    private static final int PRE_VOTE = 1;
    private static final int PRE_VOTE_REPLY = 2;
    private static final int PREPARE = 3;
    private static final int PROMISE = 4;
    private static final int ACCEPT = 5;
    private static final int ACCEPTED = 6;
    private static final int REFUSED = 7;
    private static final int HEARTBEAT = 8;
    private static final int HEARTBEAT_ACK = 9;
    private static final int CHOSEN = 10;
    private static final int TIMEOUT_NOW = 11;
    private static final int LEARN_REQUEST = 12;
    private static final int LEARNED = 13;
    private static final int BOOTSTRAP_REQUEST = 14;
    private static final int BOOTSTRAP_REPLY = 15;
    private static final int BOOTSTRAP_DONE = 16;
    private static final int IDENTITY_REQUEST = 17;
    private static final int IDENTITY_REPLY = 18;
    private static final int NEW_GENERATION = 19;
    private static final int GENERATION_REPLY = 20;
    private static final int MEMBERSHIP_STORED = 21;

    /** Since feature level 3. */
    private static final int HEARTBEAT_WITH_LEASE = 22;

    /** Since feature level 4, as are the next two. */
    private static final int WRITTEN = 23;

    private static final int EARLY_VOTES_STORED = 24;
    private static final int PROMISE_IN_DOUBT = 25;

    /** Since feature level 5. */
    private static final int LINEAGE_REPORT = 26;

    /** Only for peers that support feature level 6. One byte says whether the sender is in doubt, and a promise follows. */
    private static final int PROMISE_OF_OLD_COPY = 27;

    /** Since feature level 6. */
    private static final int HEARTBEAT_WITH_GRACE = 28;

    /** Since feature level 7, as are the next two. */
    private static final int LEADER_VOTE = 29;

    private static final int WITHDRAW = 30;
    private static final int WITHDRAWN = 31;

    /** Minimum size of an entry: slot, ballot, and the kind of the value. */
    private static final int SMALLEST_ENTRY = 8 + 9 + 1;

    private PaxosCodec() {}

    /** Writes the kind of the message and its fields. */
    static void encode(Message message, ByteWriter out) {
        switch (message) {
            case Message.Accept accept -> write(accept, out);
            case Message.Accepted accepted -> write(ACCEPTED, accepted, out);
            case Message.Written written -> write(WRITTEN, written.vote(), out);
            case Message.LeaderVote vote -> write(vote, out);
            case Message.Withdraw withdraw -> write(withdraw, out);
            case Message.Withdrawn answer -> write(answer, out);
            case Message.Chosen chosen -> write(chosen, out);
            case Message.Heartbeat heartbeat -> write(heartbeat, out);
            case Message.HeartbeatAck ack -> write(ack, out);
            case Message.EarlyVotesStored stored -> {
                out.writeByte(EARLY_VOTES_STORED);
                out.writeLong(stored.upTo());
            }
            case Message.LineageReport report -> {
                out.writeByte(LINEAGE_REPORT);
                LineageCodec.encode(report, out);
            }
            case Message.LearnRequest request -> write(request, out);
            case Message.Learned learned -> write(learned, out);
            case Message.PreVote preVote -> write(preVote, out);
            case Message.PreVoteReply reply -> write(reply, out);
            case Message.Prepare prepare -> write(prepare, out);
            case Message.Promise promise -> write(promise, out);
            case Message.Refused refused -> write(refused, out);
            case Message.TimeoutNow timeout -> write(timeout, out);
            case Message.BootstrapRequest request -> write(request, out);
            case Message.BootstrapReply reply -> write(reply, out);
            case Message.BootstrapDone done -> write(done, out);
            case Message.IdentityRequest request -> write(request, out);
            case Message.IdentityReply reply -> write(reply, out);
            case Message.NewGeneration announced -> write(announced, out);
            case Message.GenerationReply reply -> write(reply, out);
            case Message.MembershipStored stored -> {
                out.writeByte(MEMBERSHIP_STORED);
                out.writeLong(stored.slot());
            }
        }
    }

    private static void write(Message.Accept accept, ByteWriter out) {
        out.writeByte(ACCEPT);
        Fields.writeBallot(accept.ballot(), out);
        out.writeLong(accept.firstSlot());
        out.writeInt(accept.values().size());
        for (int i = 0; i < accept.values().size(); i++) {
            ValueCodec.encode(accept.values().get(i), out);
        }
        out.writeLong(accept.chosenUpTo());
    }

    private static void write(int kind, Message.Accepted accepted, ByteWriter out) {
        out.writeByte(kind);
        Fields.writeBallot(accepted.ballot(), out);
        out.writeLong(accepted.firstSlot());
        out.writeLong(accepted.lastSlot());
        Fields.writeNumbers(accepted.generations(), out);
    }

    private static void write(Message.LeaderVote vote, ByteWriter out) {
        write(LEADER_VOTE, vote.vote(), out);
        out.writeLong(vote.withdrawals());
        out.writeLong(vote.startId());
    }

    private static void write(Message.Withdraw withdraw, ByteWriter out) {
        out.writeByte(WITHDRAW);
        Fields.writeBallot(withdraw.ballot(), out);
        out.writeLong(withdraw.number());
    }

    private static void write(Message.Withdrawn answer, ByteWriter out) {
        out.writeByte(WITHDRAWN);
        Fields.writeBallot(answer.ballot(), out);
        out.writeLong(answer.number());
        out.writeLong(answer.learntUpTo());
        out.writeLong(answer.startId());
        Fields.writeNumbers(answer.generations(), out);
    }

    private static void write(Message.Heartbeat heartbeat, ByteWriter out) {
        boolean hasGrace = heartbeat.graceNanos() != 0;
        boolean hasLease = hasGrace || heartbeat.leaseNanos() != Message.Heartbeat.FULL_LEASE;
        out.writeByte(hasGrace ? HEARTBEAT_WITH_GRACE : hasLease ? HEARTBEAT_WITH_LEASE : HEARTBEAT);
        Fields.writeBallot(heartbeat.ballot(), out);
        out.writeLong(heartbeat.round());
        out.writeLong(heartbeat.chosenUpTo());
        Fields.writeNodes(heartbeat.heard(), out);
        if (hasLease) {
            out.writeLong(heartbeat.leaseNanos());
        }
        if (hasGrace) {
            out.writeLong(heartbeat.graceNanos());
        }
    }

    private static void write(Message.HeartbeatAck ack, ByteWriter out) {
        out.writeByte(HEARTBEAT_ACK);
        Fields.writeBallot(ack.ballot(), out);
        out.writeLong(ack.round());
        out.writeLong(ack.chosenUpTo());
        Fields.writeNumbers(ack.generations(), out);
        out.writeLong(ack.diskId());
        out.writeLong(ack.membershipSlot());
    }

    private static void write(Message.Chosen chosen, ByteWriter out) {
        out.writeByte(CHOSEN);
        Fields.writeBallot(chosen.ballot(), out);
        out.writeLong(chosen.upTo());
    }

    private static void write(Message.LearnRequest request, ByteWriter out) {
        out.writeByte(LEARN_REQUEST);
        out.writeLong(request.firstSlot());
        out.writeLong(request.lastSlot());
    }

    private static void write(Message.Learned learned, ByteWriter out) {
        out.writeByte(LEARNED);
        out.writeLong(learned.firstSlot());
        writeEntries(learned.entries(), out);
        out.writeLong(learned.firstKeptSlot());
        out.writeLong(learned.chosenUpTo());
    }

    private static void write(Message.PreVote preVote, ByteWriter out) {
        out.writeByte(PRE_VOTE);
        Fields.writeBallot(preVote.ballot(), out);
        out.writeLong(preVote.chosenUpTo());
    }

    private static void write(Message.PreVoteReply reply, ByteWriter out) {
        out.writeByte(PRE_VOTE_REPLY);
        Fields.writeBallot(reply.ballot(), out);
        out.writeLong(reply.waitNanos());
    }

    private static void write(Message.Prepare prepare, ByteWriter out) {
        out.writeByte(PREPARE);
        Fields.writeBallot(prepare.ballot(), out);
        out.writeLong(prepare.firstSlot());
        Fields.writeBallot(prepare.released(), out);
    }

    private static void write(Message.Promise promise, ByteWriter out) {
        if (promise.isOldCopy()) {
            out.writeByte(PROMISE_OF_OLD_COPY);
            out.writeBoolean(promise.isInDoubt());
        } else {
            out.writeByte(promise.isInDoubt() ? PROMISE_IN_DOUBT : PROMISE);
        }
        Fields.writeBallot(promise.ballot(), out);
        out.writeLong(promise.firstSlot());
        writeEntries(promise.entries(), out);
        out.writeLong(promise.nextSlot());
        out.writeLong(promise.chosenUpTo());
        Fields.writeNumbers(promise.generations(), out);
    }

    private static void write(Message.Refused refused, ByteWriter out) {
        out.writeByte(REFUSED);
        Fields.writeBallot(refused.ballot(), out);
        Fields.writeBallot(refused.higher(), out);
    }

    private static void write(Message.TimeoutNow timeout, ByteWriter out) {
        out.writeByte(TIMEOUT_NOW);
        Fields.writeBallot(timeout.ballot(), out);
        out.writeLong(timeout.chosenUpTo());
    }

    private static void write(Message.BootstrapRequest request, ByteWriter out) {
        out.writeByte(BOOTSTRAP_REQUEST);
        out.writeLong(request.diskId());
        out.writeLong(request.initialDigest());
    }

    private static void write(Message.BootstrapReply reply, ByteWriter out) {
        out.writeByte(BOOTSTRAP_REPLY);
        out.writeLong(reply.diskId());
        out.writeLong(reply.founderDiskId());
        out.writeBoolean(reply.isRefused());
    }

    private static void write(Message.BootstrapDone done, ByteWriter out) {
        out.writeByte(BOOTSTRAP_DONE);
        out.writeLong(done.founderDiskId());
        Fields.writeNumbers(done.diskIds(), out);
        out.writeLong(done.answeredDiskId());
    }

    private static void write(Message.IdentityRequest request, ByteWriter out) {
        out.writeByte(IDENTITY_REQUEST);
        out.writeLong(request.founderDiskId());
    }

    private static void write(Message.IdentityReply reply, ByteWriter out) {
        out.writeByte(IDENTITY_REPLY);
        Fields.writeNumbers(reply.diskIds(), out);
        Fields.writeNumbers(reply.generations(), out);
        ValueCodec.encodeChosen(reply.membership(), out);
    }

    private static void write(Message.NewGeneration announcement, ByteWriter out) {
        out.writeByte(NEW_GENERATION);
        out.writeLong(announcement.generation());
    }

    private static void write(Message.GenerationReply reply, ByteWriter out) {
        out.writeByte(GENERATION_REPLY);
        out.writeLong(reply.generation());
        Fields.writeBallot(reply.promised(), out);
        out.writeLong(reply.lastAccepted());
        out.writeLong(reply.chosenUpTo());
        Fields.writeNumbers(reply.generations(), out);
    }

    /**
     * Reads the fields of a message.
     *
     * @throws MalformedBytesException if the bytes are not a message of this kind
     */
    static Message decode(int kind, ByteReader in) throws MalformedBytesException {
        return switch (kind) {
            case PRE_VOTE -> new Message.PreVote(Fields.readBallot(in), Fields.readSlot(in));
            case PRE_VOTE_REPLY -> new Message.PreVoteReply(Fields.readBallot(in), Fields.readNatural(in));
            case PREPARE -> new Message.Prepare(Fields.readBallot(in), Fields.readSlot(in), Fields.readBallot(in));
            case PROMISE, PROMISE_IN_DOUBT -> decodePromise(in, kind == PROMISE_IN_DOUBT);
            case PROMISE_OF_OLD_COPY -> decodePromise(in, in.readBoolean()).ofOldCopy();
            case WRITTEN -> new Message.Written(decodeAccepted(in));
            case EARLY_VOTES_STORED -> new Message.EarlyVotesStored(Fields.readSlot(in));
            case ACCEPT -> decodeAccept(in);
            case ACCEPTED -> decodeAccepted(in);
            case LEADER_VOTE -> new Message.LeaderVote(decodeAccepted(in), Fields.readNatural(in), in.readLong());
            case WITHDRAW -> new Message.Withdraw(Fields.readBallot(in), Fields.readNatural(in));
            case WITHDRAWN ->
                new Message.Withdrawn(
                        Fields.readBallot(in),
                        Fields.readNatural(in),
                        Fields.readSlot(in),
                        in.readLong(),
                        Fields.readNumbers(in));
            case REFUSED -> new Message.Refused(Fields.readBallot(in), Fields.readBallot(in));
            case HEARTBEAT -> decodeHeartbeat(in, false, false);
            case HEARTBEAT_WITH_LEASE -> decodeHeartbeat(in, true, false);
            case HEARTBEAT_WITH_GRACE -> decodeHeartbeat(in, true, true);
            case HEARTBEAT_ACK ->
                new Message.HeartbeatAck(
                        Fields.readBallot(in),
                        Fields.readNatural(in),
                        Fields.readSlot(in),
                        Fields.readNumbers(in),
                        in.readLong(),
                        Fields.readSlot(in));
            case CHOSEN -> new Message.Chosen(Fields.readBallot(in), Fields.readSlot(in));
            case TIMEOUT_NOW -> new Message.TimeoutNow(Fields.readBallot(in), Fields.readSlot(in));
            case LEARN_REQUEST -> new Message.LearnRequest(Fields.readSlot(in), Fields.readSlot(in));
            case LEARNED -> decodeLearned(in);
            case LINEAGE_REPORT -> LineageCodec.decodeReport(in);
            default -> decodeIdentityMessage(kind, in);
        };
    }

    private static Message decodeIdentityMessage(int kind, ByteReader in) throws MalformedBytesException {
        return switch (kind) {
            case BOOTSTRAP_REQUEST -> new Message.BootstrapRequest(in.readLong(), in.readLong());
            case BOOTSTRAP_REPLY -> new Message.BootstrapReply(in.readLong(), in.readLong(), Fields.readFlag(in));
            case BOOTSTRAP_DONE -> new Message.BootstrapDone(in.readLong(), Fields.readNumbers(in), in.readLong());
            case IDENTITY_REQUEST -> new Message.IdentityRequest(in.readLong());
            case IDENTITY_REPLY ->
                new Message.IdentityReply(Fields.readNumbers(in), Fields.readNumbers(in), ValueCodec.decodeChosen(in));
            case MEMBERSHIP_STORED -> new Message.MembershipStored(Fields.readSlot(in));
            case NEW_GENERATION -> new Message.NewGeneration(Fields.readNatural(in));
            case GENERATION_REPLY ->
                new Message.GenerationReply(
                        Fields.readNatural(in),
                        Fields.readBallot(in),
                        Fields.readSlot(in),
                        Fields.readSlot(in),
                        Fields.readNumbers(in));
            default -> throw new MalformedBytesException("unknown kind of message: " + kind);
        };
    }

    private static Message.Promise decodePromise(ByteReader in, boolean isInDoubt) throws MalformedBytesException {
        Ballot ballot = Fields.readBallot(in);
        long from = Fields.readSlot(in);
        List<Entry> entries = readEntries(from, in);
        long next = Fields.readSlot(in);
        long chosenUpTo = Fields.readSlot(in);
        NodeNumbers generations = Fields.readNumbers(in);
        if (next != 0 && (next <= from || (!entries.isEmpty() && next <= last(entries)))) {
            throw new MalformedBytesException(
                    "the next page of a promise from slot " + from + " starts at slot " + next);
        }
        return new Message.Promise(ballot, from, entries, next, chosenUpTo, generations, isInDoubt);
    }

    private static Message decodeLearned(ByteReader in) throws MalformedBytesException {
        long from = Fields.readSlot(in);
        List<Entry> entries = readEntries(from, in);
        if (!entries.isEmpty() && last(entries) != from + entries.size() - 1) {
            throw new MalformedBytesException(
                    entries.size() + " slots from " + from + " on end at slot " + last(entries));
        }
        return new Message.Learned(from, entries, Fields.readSlot(in), Fields.readSlot(in));
    }

    private static Message decodeAccept(ByteReader in) throws MalformedBytesException {
        Ballot ballot = Fields.readBallot(in);
        long firstSlot = Fields.readSlot(in);
        int count = in.readCount(1);
        if (count == 0 || firstSlot == 0) {
            throw new MalformedBytesException(count + " values proposed from slot " + firstSlot);
        }
        List<Value> values = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            values.add(ValueCodec.decode(in));
        }
        return new Message.Accept(ballot, firstSlot, values, Fields.readSlot(in));
    }

    private static Message decodeHeartbeat(ByteReader in, boolean hasLease, boolean hasGrace)
            throws MalformedBytesException {
        return new Message.Heartbeat(
                Fields.readBallot(in),
                Fields.readNatural(in),
                Fields.readSlot(in),
                Fields.readNodes(in),
                hasLease ? Fields.readNatural(in) : Message.Heartbeat.FULL_LEASE,
                hasGrace ? Fields.readNatural(in) : 0);
    }

    private static Message.Accepted decodeAccepted(ByteReader in) throws MalformedBytesException {
        Ballot ballot = Fields.readBallot(in);
        long first = Fields.readSlot(in);
        long last = Fields.readSlot(in);
        if (first == 0 || last < first) {
            throw new MalformedBytesException("slots accepted from " + first + " to " + last);
        }
        return new Message.Accepted(ballot, first, last, Fields.readNumbers(in));
    }

    private static void writeEntries(List<Entry> entries, ByteWriter out) {
        out.writeInt(entries.size());
        for (Entry entry : entries) {
            out.writeLong(entry.slot());
            Fields.writeBallot(entry.ballot(), out);
            ValueCodec.encode(entry.value(), out);
        }
    }

    private static List<Entry> readEntries(long from, ByteReader in) throws MalformedBytesException {
        int count = in.readCount(SMALLEST_ENTRY);
        List<Entry> entries = new ArrayList<>(count);
        long before = from - 1;
        for (int i = 0; i < count; i++) {
            long slot = Fields.readSlot(in);
            if (slot <= before) {
                throw new MalformedBytesException("slots are not in ascending order: " + slot + " after " + before);
            }
            before = slot;
            Ballot ballot = Fields.readBallot(in);
            entries.add(new Entry(slot, ballot, ValueCodec.decode(in)));
        }
        return entries;
    }

    private static long last(List<Entry> entries) {
        return entries.get(entries.size() - 1).slot();
    }
}
