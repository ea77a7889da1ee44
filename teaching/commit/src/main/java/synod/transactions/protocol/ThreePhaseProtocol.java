package synod.transactions.protocol;

import static synod.transactions.record.SharedFields.readBallot;
import static synod.transactions.record.SharedFields.readBoolean;
import static synod.transactions.record.SharedFields.readEnum;
import static synod.transactions.record.SharedFields.readNodes;
import static synod.transactions.record.SharedFields.writeBallot;
import static synod.transactions.record.SharedFields.writeEnum;
import static synod.transactions.record.SharedFields.writeNodes;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitProcess;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.threephase.Message;
import synod.commit.threephase.Message.Acknowledged;
import synod.commit.threephase.Message.Ask;
import synod.commit.threephase.Message.Decided;
import synod.commit.threephase.Message.Inquire;
import synod.commit.threephase.Message.PreAbort;
import synod.commit.threephase.Message.PreCommit;
import synod.commit.threephase.Message.Prepare;
import synod.commit.threephase.Message.Refused;
import synod.commit.threephase.Message.Standing;
import synod.commit.threephase.Message.Voted;
import synod.commit.threephase.Phase;
import synod.commit.threephase.Record;
import synod.commit.threephase.Record.AllYes;
import synod.commit.threephase.Record.Asked;
import synod.commit.threephase.Record.Concluded;
import synod.commit.threephase.Record.Decision;
import synod.commit.threephase.Record.Part;
import synod.commit.threephase.ThreePhase;
import synod.commit.threephase.ThreePhaseSettings;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;

/** Three-phase commit in each of its variants, with its formats. */
public final class ThreePhaseProtocol implements CommitProtocol<Message, Record> {
    private static final Outcome[] OUTCOMES = Outcome.values();
    private static final Phase[] PHASES = Phase.values();
    private static final Vote[] VOTES = Vote.values();

    /** The position of a constant is the first byte of a record. Append new ones. */
    private enum RecordCode {
        ASKED,
        ALL_YES,
        DECISION,
        PART,
        CONCLUDED
    }

    /** The position of a constant is the first byte of a message. Append new ones. */
    private enum MessageCode {
        PREPARE,
        VOTED,
        PRE_COMMIT,
        PRE_ABORT,
        ACKNOWLEDGED,
        DECIDED,
        INQUIRE,
        STANDING,
        REFUSED,
        ASK
    }

    private final ThreePhaseSettings settings;

    /** Creates the protocol with settings that must be equal at all processes. */
    public ThreePhaseProtocol(ThreePhaseSettings settings) {
        this.settings = settings;
    }

    @Override
    public CommitProcess<Message, Record> restore(NodeId self, long incarnation, List<Record> journal, long now) {
        return ThreePhase.restore(self, incarnation, settings, journal, now);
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
            case Asked _, AllYes _, Decision _, Part _ -> null;
        };
    }

    @Override
    public Bytes encodeMessage(Message message) {
        ByteWriter out = Envelope.begin(code(message), message.transaction());
        switch (message) {
            case Prepare prepare -> writeNodes(out, prepare.members());
            case Voted voted -> writeEnum(out, voted.vote());
            case PreCommit preCommit -> writeBallot(out, preCommit.election());
            case PreAbort preAbort -> writeBallot(out, preAbort.election());
            case Acknowledged acknowledged -> {
                writeBallot(out, acknowledged.election());
                writeEnum(out, acknowledged.phase());
            }
            case Decided decided -> writeEnum(out, decided.outcome());
            case Inquire inquire -> {
                writeNodes(out, inquire.members());
                writeBallot(out, inquire.election());
            }
            case Standing standing -> {
                writeBallot(out, standing.election());
                writeEnum(out, standing.phase());
                writeBallot(out, standing.lastAttempt());
                out.writeBoolean(standing.isRecovering());
            }
            case Refused refused -> {
                writeBallot(out, refused.election());
                writeBallot(out, refused.lastElected());
            }
            case Ask _ -> {
                // No other fields.
            }
        }
        return out.toBytes();
    }

    private static MessageCode code(Message message) {
        return switch (message) {
            case Prepare _ -> MessageCode.PREPARE;
            case Voted _ -> MessageCode.VOTED;
            case PreCommit _ -> MessageCode.PRE_COMMIT;
            case PreAbort _ -> MessageCode.PRE_ABORT;
            case Acknowledged _ -> MessageCode.ACKNOWLEDGED;
            case Decided _ -> MessageCode.DECIDED;
            case Inquire _ -> MessageCode.INQUIRE;
            case Standing _ -> MessageCode.STANDING;
            case Refused _ -> MessageCode.REFUSED;
            case Ask _ -> MessageCode.ASK;
        };
    }

    @Override
    public Message decodeMessage(Bytes bytes) throws MalformedBytesException {
        return Envelope.read(bytes, MessageCode.values(), (kind, id, in) -> switch (kind) {
            case PREPARE -> new Prepare(id, readNodes(in));
            case VOTED -> new Voted(id, readEnum(in, VOTES));
            case PRE_COMMIT -> new PreCommit(id, readBallot(in));
            case PRE_ABORT -> new PreAbort(id, readBallot(in));
            case ACKNOWLEDGED -> new Acknowledged(id, readBallot(in), readEnum(in, PHASES));
            case DECIDED -> new Decided(id, readEnum(in, OUTCOMES));
            case INQUIRE -> new Inquire(id, readNodes(in), readBallot(in));
            case STANDING -> new Standing(id, readBallot(in), readEnum(in, PHASES), readBallot(in), readBoolean(in));
            case REFUSED -> new Refused(id, readBallot(in), readBallot(in));
            case ASK -> new Ask(id);
        });
    }

    @Override
    public Bytes encodeRecord(Record record) {
        ByteWriter out = Envelope.begin(code(record), record.transaction());
        switch (record) {
            case Asked asked -> writeNodes(out, asked.members());
            case AllYes allYes -> writeNodes(out, allYes.members());
            case Decision decision -> writeEnum(out, decision.outcome());
            case Part part -> {
                writeNodes(out, part.members());
                writeEnum(out, part.phase());
                writeBallot(out, part.lastElected());
                writeBallot(out, part.lastAttempt());
            }
            case Concluded concluded -> writeEnum(out, concluded.outcome());
        }
        return out.toBytes();
    }

    private static RecordCode code(Record record) {
        return switch (record) {
            case Asked _ -> RecordCode.ASKED;
            case AllYes _ -> RecordCode.ALL_YES;
            case Decision _ -> RecordCode.DECISION;
            case Part _ -> RecordCode.PART;
            case Concluded _ -> RecordCode.CONCLUDED;
        };
    }

    @Override
    public Record decodeRecord(Bytes bytes) throws MalformedBytesException {
        return Envelope.read(bytes, RecordCode.values(), (kind, id, in) -> switch (kind) {
            case ASKED -> new Asked(id, readNodes(in));
            case ALL_YES -> new AllYes(id, readNodes(in));
            case DECISION -> new Decision(id, readEnum(in, OUTCOMES));
            case PART -> new Part(id, readNodes(in), readEnum(in, PHASES), readBallot(in), readBallot(in));
            case CONCLUDED -> new Concluded(id, readEnum(in, OUTCOMES));
        });
    }
}
