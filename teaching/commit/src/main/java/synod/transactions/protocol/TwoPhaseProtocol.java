package synod.transactions.protocol;

import static synod.transactions.record.SharedFields.readBoolean;
import static synod.transactions.record.SharedFields.readEnum;
import static synod.transactions.record.SharedFields.readNodes;
import static synod.transactions.record.SharedFields.writeEnum;
import static synod.transactions.record.SharedFields.writeNodes;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitProcess;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.twophase.Message;
import synod.commit.twophase.Message.Acknowledged;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.CommitOnePhase;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Message.NoIdea;
import synod.commit.twophase.Message.Prepare;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Message.Request;
import synod.commit.twophase.Message.Voted;
import synod.commit.twophase.Record;
import synod.commit.twophase.Record.Concluded;
import synod.commit.twophase.Record.Decision;
import synod.commit.twophase.Record.Ended;
import synod.commit.twophase.Record.Members;
import synod.commit.twophase.Record.Prepared;
import synod.commit.twophase.TwoPhase;
import synod.commit.twophase.TwoPhaseSettings;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/** Two-phase commit with its formats. */
public final class TwoPhaseProtocol implements CommitProtocol<Message, Record> {
    private static final Outcome[] OUTCOMES = Outcome.values();
    private static final Vote[] VOTES = Vote.values();

    /** The position of a constant is the first byte of a record. Append new ones. */
    private enum RecordCode {
        MEMBERS,
        DECISION,
        ENDED,
        PREPARED,
        CONCLUDED
    }

    /** The position of a constant is the first byte of a message. Append new ones. */
    private enum MessageCode {
        REQUEST,
        PREPARE,
        COMMIT_ONE_PHASE,
        VOTED,
        DECIDED,
        PRESUMED,
        ACKNOWLEDGED,
        ASK,
        NO_IDEA
    }

    private final TwoPhaseSettings settings;

    /** Creates the protocol with settings that must be equal at all processes. */
    public TwoPhaseProtocol(TwoPhaseSettings settings) {
        this.settings = settings;
    }

    @Override
    public CommitProcess<Message, Record> restore(NodeId self, long incarnation, List<Record> journal, long now) {
        return TwoPhase.restore(self, incarnation, settings, journal, now);
    }

    @Override
    public boolean allowsReadOnlyVotes() {
        return true;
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
            case Members _, Decision _, Ended _, Prepared _ -> null;
        };
    }

    @Override
    public Bytes encodeMessage(Message message) {
        ByteWriter out = Envelope.begin(code(message), message.transaction());
        switch (message) {
            case Request request -> {
                writeNodes(out, request.members());
                out.writeBoolean(request.hasVoted());
            }
            case Prepare prepare -> writeNodes(out, prepare.members());
            case Voted voted -> writeEnum(out, voted.vote());
            case Decided decided -> writeEnum(out, decided.outcome());
            case Presumed presumed -> writeEnum(out, presumed.outcome());
            case NoIdea noIdea -> out.writeBoolean(noIdea.isPrepared());
            case CommitOnePhase _, Acknowledged _, Ask _ -> {
                // No other fields.
            }
        }
        return out.toBytes();
    }

    private static MessageCode code(Message message) {
        return switch (message) {
            case Request _ -> MessageCode.REQUEST;
            case Prepare _ -> MessageCode.PREPARE;
            case CommitOnePhase _ -> MessageCode.COMMIT_ONE_PHASE;
            case Voted _ -> MessageCode.VOTED;
            case Decided _ -> MessageCode.DECIDED;
            case Presumed _ -> MessageCode.PRESUMED;
            case Acknowledged _ -> MessageCode.ACKNOWLEDGED;
            case Ask _ -> MessageCode.ASK;
            case NoIdea _ -> MessageCode.NO_IDEA;
        };
    }

    @Override
    public Message decodeMessage(Bytes bytes) throws MalformedBytesException {
        return Envelope.read(bytes, MessageCode.values(), (kind, id, in) -> switch (kind) {
            case REQUEST -> new Request(id, readNodes(in), readBoolean(in));
            case PREPARE -> new Prepare(id, readNodes(in));
            case COMMIT_ONE_PHASE -> new CommitOnePhase(id);
            case VOTED -> new Voted(id, readEnum(in, VOTES));
            case DECIDED -> new Decided(id, readEnum(in, OUTCOMES));
            case PRESUMED -> new Presumed(id, readEnum(in, OUTCOMES));
            case ACKNOWLEDGED -> new Acknowledged(id);
            case ASK -> new Ask(id);
            case NO_IDEA -> new NoIdea(id, readBoolean(in));
        });
    }

    @Override
    public Bytes encodeRecord(Record record) {
        ByteWriter out = Envelope.begin(code(record), record.transaction());
        switch (record) {
            case Members members -> writeNodes(out, members.members());
            case Decision decision -> {
                writeEnum(out, decision.outcome());
                writeNodes(out, decision.tell());
            }
            case Prepared prepared -> writeNodes(out, prepared.members());
            case Concluded concluded -> writeEnum(out, concluded.outcome());
            case Ended _ -> {
                // No other fields.
            }
        }
        return out.toBytes();
    }

    private static RecordCode code(Record record) {
        return switch (record) {
            case Members _ -> RecordCode.MEMBERS;
            case Decision _ -> RecordCode.DECISION;
            case Ended _ -> RecordCode.ENDED;
            case Prepared _ -> RecordCode.PREPARED;
            case Concluded _ -> RecordCode.CONCLUDED;
        };
    }

    @Override
    public Record decodeRecord(Bytes bytes) throws MalformedBytesException {
        return Envelope.read(bytes, RecordCode.values(), (kind, id, in) -> switch (kind) {
            case MEMBERS -> new Members(id, readNodes(in));
            case DECISION -> new Decision(id, readEnum(in, OUTCOMES), readNodes(in));
            case ENDED -> new Ended(id);
            case PREPARED -> new Prepared(id, readNodes(in));
            case CONCLUDED -> new Concluded(id, readEnum(in, OUTCOMES));
        });
    }
}
