package synod.commit.threephase;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitProcess;
import synod.commit.CountedEffects;
import synod.commit.Event;
import synod.commit.Event.Abandon;
import synod.commit.Event.Begin;
import synod.commit.Event.Joined;
import synod.commit.Event.Received;
import synod.commit.Event.Suspected;
import synod.commit.Event.Tick;
import synod.commit.Event.Trusted;
import synod.commit.Outcome;
import synod.commit.TransactionId;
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
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * A process of three-phase commit. It coordinates the transactions of which it is the origin, and participates in those
 * that it has joined. This class passes each event to the right role.
 */
public final class ThreePhase implements CommitProcess<Message, Record> {
    private final NodeId self;
    private final Coordinator coordinator;
    private final Participant participant;
    private long delivered;

    private ThreePhase(NodeId self, long incarnation, ThreePhaseSettings settings) {
        this.self = self;
        this.coordinator = new Coordinator(incarnation, settings);
        this.participant = new Participant(self, incarnation, settings);
    }

    /**
     * Restores a process from its journal.
     *
     * @param incarnation number of this incarnation; greater than at each earlier start, 1 to 2^24 - 1
     * @param journal all durable records, oldest first; empty for a new process
     * @param now monotonic nanoseconds of its clock
     */
    public static ThreePhase restore(
            NodeId self, long incarnation, ThreePhaseSettings settings, List<Record> journal, long now) {
        ThreePhase restored = new ThreePhase(self, incarnation, settings);
        for (Record record : journal) {
            switch (record) {
                case Record.Asked asked -> restored.coordinator.restore(asked, now);
                case Record.AllYes allYes -> restored.coordinator.restore(allYes, now);
                case Record.Decision decision -> restored.coordinator.restore(decision);
                case Record.Part part -> restored.participant.restore(part, now);
                case Record.Concluded concluded -> restored.participant.restore(concluded, now);
            }
        }
        return restored;
    }

    @Override
    public void step(long now, Event<Message> event, Effects<Message, Record, CommitAction> effects) {
        CountedEffects<Message, Record> out = new CountedEffects<>(effects, delivered);
        switch (event) {
            case Received<Message> received -> onMessage(now, received.from(), received.message(), out);
            case Tick<Message> tick -> {
                coordinator.onTick(now, out);
                participant.onTick(now, tick.coin(), out);
            }
            case Begin<Message> begin -> {
                if (begin.transaction().origin().equals(self)) {
                    coordinator.onBegin(now, begin, out);
                } else {
                    participant.onBegin(begin, out);
                }
            }
            case Joined<Message> joined -> participant.onJoined(now, joined.transaction(), out);
            case Event.Voted<Message> voted -> participant.onVote(now, voted.transaction(), voted.vote(), out);
            case Abandon<Message> abandon -> participant.onAbandon(abandon.transaction(), out);
            case Suspected<Message> suspected -> {
                NodeId process = suspected.process();
                coordinator.onSuspected(process, out);
                participant.onSuspected(process, out);
            }
            case Trusted<Message> trusted -> {
                NodeId process = trusted.process();
                coordinator.onTrusted(process);
                participant.onTrusted(process);
            }
            case Event.Opened<?> _, Event.Joining<?> _ ->
                throw new IllegalArgumentException("three-phase commit has no registrar: " + event);
        }
        delivered = out.delivered();
    }

    private void onMessage(long now, NodeId from, Message message, CountedEffects<Message, Record> out) {
        TransactionId id = message.transaction();
        boolean isOrigin = id.origin().equals(self);
        switch (message) {
            case Prepare prepare -> participant.onPrepare(now, from, prepare, out);
            case PreCommit preCommit -> participant.onPreCommit(now, from, preCommit, out);
            case PreAbort preAbort -> participant.onPreAbort(now, from, preAbort, out);
            case Decided decided -> onDecided(from, decided, isOrigin, out);
            case Inquire inquire -> participant.onInquire(now, from, inquire, out);
            case Standing standing -> participant.onStanding(from, standing, out);
            case Refused refused -> participant.onRefused(refused, out);
            case Acknowledged acknowledged -> {
                if (acknowledged.election().equals(Coordinator.first(id)) && isOrigin) {
                    coordinator.onAcknowledged(from, acknowledged, out);
                } else {
                    participant.onAcknowledged(from, acknowledged, out);
                }
            }
            case Ask ask -> {
                if (isOrigin) {
                    coordinator.onAsk(from, ask, out);
                }
                if (!isOrigin || participant.parts().knows(id)) {
                    participant.onAsk(from, ask, out);
                }
            }
            case Voted voted -> {
                if (isOrigin) {
                    coordinator.onVoted(now, from, voted, out);
                } else {
                    out.note(new Ignored(id, message, Reason.NOT_A_MEMBER));
                }
            }
        }
    }

    /** Passes an outcome to both roles, because a process can have both. */
    private void onDecided(NodeId from, Decided decided, boolean isOrigin, CountedEffects<Message, Record> out) {
        TransactionId id = decided.transaction();
        if (isOrigin && coordinator.knows(id)) {
            coordinator.onDecided(from, decided, out);
        }
        if (!isOrigin || participant.parts().knows(id)) {
            participant.onDecided(from, decided, out);
        }
    }

    @Override
    public long deadline() {
        return Math.min(coordinator.deadline(), participant.parts().deadline());
    }

    @Override
    public List<TransactionId> inDoubt() {
        return participant.parts().inDoubt();
    }

    @Override
    public Map<TransactionId, Outcome> concluded() {
        return participant.parts().concluded();
    }

    @Override
    public @Nullable TransactionId oldestOpen(NodeId origin) {
        TransactionId led = origin.equals(self) ? coordinator.oldestOpen() : null;
        return TransactionId.older(led, participant.parts().oldestOpen(origin));
    }

    @Override
    public void forgetBelow(TransactionId mark) {
        participant.parts().forgetBelow(mark);
        coordinator.forgetBelow(mark);
    }

    @Override
    public List<Record> retained() {
        List<Record> records = new ArrayList<>(coordinator.retained());
        records.addAll(participant.retained());
        return records;
    }

    @Override
    public List<String> view() {
        List<String> lines = new ArrayList<>(coordinator.view());
        lines.addAll(participant.view());
        return lines;
    }
}
