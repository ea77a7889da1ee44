package synod.transactions.protocol;

import static synod.transactions.record.SharedFields.readBallot;
import static synod.transactions.record.SharedFields.readBoolean;
import static synod.transactions.record.SharedFields.readEnum;
import static synod.transactions.record.SharedFields.readList;
import static synod.transactions.record.SharedFields.readNode;
import static synod.transactions.record.SharedFields.readNodes;
import static synod.transactions.record.SharedFields.writeBallot;
import static synod.transactions.record.SharedFields.writeEnum;
import static synod.transactions.record.SharedFields.writeList;
import static synod.transactions.record.SharedFields.writeNode;
import static synod.transactions.record.SharedFields.writeNodes;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitProcess;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.paxos.Message;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Acknowledged;
import synod.commit.paxos.Message.Ask;
import synod.commit.paxos.Message.Counted;
import synod.commit.paxos.Message.Decided;
import synod.commit.paxos.Message.Declined;
import synod.commit.paxos.Message.Forget;
import synod.commit.paxos.Message.Held;
import synod.commit.paxos.Message.Join;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Message.Promise;
import synod.commit.paxos.Message.Refused;
import synod.commit.paxos.Message.Request;
import synod.commit.paxos.PaxosCommit;
import synod.commit.paxos.PaxosCommitSettings;
import synod.commit.paxos.Record;
import synod.commit.paxos.Record.Concluded;
import synod.commit.paxos.Record.Forgotten;
import synod.commit.paxos.Record.Instances;
import synod.commit.paxos.Record.Prepared;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.paxos.Ballot;
import synod.paxos.Durable.AcceptorState;
import synod.paxos.Proposal;

/** Paxos Commit with its formats. */
public final class PaxosCommitProtocol implements CommitProtocol<Message, Record> {
    private static final Outcome[] OUTCOMES = Outcome.values();

    /** The position of a constant is the first byte of a record. Append new ones. */
    private enum RecordCode {
        PREPARED,
        CONCLUDED,
        INSTANCES,
        FORGOTTEN
    }

    /** The position of a constant is the first byte of a message. Append new ones. */
    private enum MessageCode {
        REQUEST,
        PREPARE,
        DECLINED,
        LEAD,
        PROMISE,
        REFUSED,
        ACCEPT,
        ACCEPTED,
        DECIDED,
        ACKNOWLEDGED,
        ASK,
        FORGET,
        JOIN,
        COUNTED
    }

    private final PaxosCommitSettings settings;

    /** Creates the protocol with settings that must be equal at all processes. */
    public PaxosCommitProtocol(PaxosCommitSettings settings) {
        this.settings = settings;
    }

    @Override
    public CommitProcess<Message, Record> restore(NodeId self, long incarnation, List<Record> journal, long now) {
        return PaxosCommit.restore(self, incarnation, settings, journal, now);
    }

    @Override
    public boolean allowsReadOnlyVotes() {
        return false;
    }

    @Override
    public TransactionId about(Message message) {
        return message.transaction();
    }

    @Override
    public TransactionId transaction(Record record) {
        return record.transaction();
    }

    @Override
    public @Nullable Outcome conclusion(Record record) {
        return switch (record) {
            case Concluded concluded -> concluded.outcome();
            case Prepared _, Instances _, Forgotten _ -> null;
        };
    }

    @Override
    public Bytes encodeMessage(Message message) {
        ByteWriter out = Envelope.begin(code(message), message.transaction());
        switch (message) {
            case Request request -> writeNodes(out, request.members());
            case Prepare prepare -> writeNodes(out, prepare.members());
            case Lead lead -> {
                writeNodes(out, lead.members());
                writeBallot(out, lead.ballot());
            }
            case Promise promise -> {
                writeBallot(out, promise.ballot());
                writeList(out, promise.accepted(), PaxosCommitProtocol::write);
            }
            case Refused refused -> {
                writeBallot(out, refused.ballot());
                writeBallot(out, refused.promised());
            }
            case Accept accept -> {
                writeNodes(out, accept.members());
                writeList(out, accept.proposals(), PaxosCommitProtocol::write);
            }
            case Accepted accepted -> {
                writeNodes(out, accepted.members());
                writeList(out, accepted.accepted(), PaxosCommitProtocol::write);
            }
            case Decided decided -> writeEnum(out, decided.outcome());
            case Acknowledged acknowledged -> writeEnum(out, acknowledged.outcome());
            case Ask ask -> writeNodes(out, ask.members());
            case Counted counted -> out.writeBoolean(counted.isIn());
            case Declined _, Forget _, Join _ -> {
                // No other fields.
            }
        }
        return out.toBytes();
    }

    private static MessageCode code(Message message) {
        return switch (message) {
            case Request _ -> MessageCode.REQUEST;
            case Prepare _ -> MessageCode.PREPARE;
            case Declined _ -> MessageCode.DECLINED;
            case Lead _ -> MessageCode.LEAD;
            case Promise _ -> MessageCode.PROMISE;
            case Refused _ -> MessageCode.REFUSED;
            case Accept _ -> MessageCode.ACCEPT;
            case Accepted _ -> MessageCode.ACCEPTED;
            case Decided _ -> MessageCode.DECIDED;
            case Acknowledged _ -> MessageCode.ACKNOWLEDGED;
            case Ask _ -> MessageCode.ASK;
            case Forget _ -> MessageCode.FORGET;
            case Join _ -> MessageCode.JOIN;
            case Counted _ -> MessageCode.COUNTED;
        };
    }

    @Override
    public Message decodeMessage(Bytes bytes) throws MalformedBytesException {
        return Envelope.read(bytes, MessageCode.values(), (kind, id, in) -> switch (kind) {
            case REQUEST -> new Request(id, readNodes(in));
            case PREPARE -> new Prepare(id, readNodes(in));
            case DECLINED -> new Declined(id);
            case LEAD -> new Lead(id, readNodes(in), readBallot(in));
            case PROMISE -> new Promise(id, readBallot(in), readList(in, PaxosCommitProtocol::readHeld));
            case REFUSED -> new Refused(id, readBallot(in), readBallot(in));
            case ACCEPT -> new Accept(id, readNodes(in), readList(in, PaxosCommitProtocol::readHeld));
            case ACCEPTED -> new Accepted(id, readNodes(in), readList(in, PaxosCommitProtocol::readHeld));
            case DECIDED -> new Decided(id, readEnum(in, OUTCOMES));
            case ACKNOWLEDGED -> new Acknowledged(id, readEnum(in, OUTCOMES));
            case ASK -> new Ask(id, readNodes(in));
            case FORGET -> new Forget(id);
            case JOIN -> new Join(id);
            case COUNTED -> new Counted(id, readBoolean(in));
        });
    }

    @Override
    public Bytes encodeRecord(Record record) {
        ByteWriter out = Envelope.begin(code(record), record.transaction());
        switch (record) {
            case Prepared prepared -> writeNodes(out, prepared.members());
            case Concluded concluded -> writeEnum(out, concluded.outcome());
            case Instances instances -> {
                writeNodes(out, instances.members());
                writeList(out, instances.states(), PaxosCommitProtocol::write);
            }
            case Forgotten _ -> {
                // No other fields.
            }
        }
        return out.toBytes();
    }

    private static RecordCode code(Record record) {
        return switch (record) {
            case Prepared _ -> RecordCode.PREPARED;
            case Concluded _ -> RecordCode.CONCLUDED;
            case Instances _ -> RecordCode.INSTANCES;
            case Forgotten _ -> RecordCode.FORGOTTEN;
        };
    }

    @Override
    public Record decodeRecord(Bytes bytes) throws MalformedBytesException {
        return Envelope.read(bytes, RecordCode.values(), (kind, id, in) -> switch (kind) {
            case PREPARED -> new Prepared(id, readNodes(in));
            case CONCLUDED -> new Concluded(id, readEnum(in, OUTCOMES));
            case INSTANCES -> new Instances(id, readNodes(in), readList(in, PaxosCommitProtocol::readState));
            case FORGOTTEN -> new Forgotten(id);
        });
    }

    private static void write(ByteWriter out, Held held) {
        writeNode(out, held.member());
        writeBallot(out, held.ballot());
        out.writeBoolean(held.isPrepared());
    }

    private static Held readHeld(ByteReader in) throws MalformedBytesException {
        return new Held(readNode(in), readBallot(in), readBoolean(in));
    }

    private static void write(ByteWriter out, AcceptorState state) {
        writeBallot(out, state.promised());
        Proposal accepted = state.accepted();
        out.writeBoolean(accepted != null);
        if (accepted != null) {
            writeBallot(out, accepted.ballot());
            out.writeSized(accepted.value());
        }
    }

    private static AcceptorState readState(ByteReader in) throws MalformedBytesException {
        Ballot promised = readBallot(in);
        return new AcceptorState(promised, readBoolean(in) ? new Proposal(readBallot(in), in.readSized()) : null);
    }
}
