package synod.commit.twophase;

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
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.twophase.Message.Acknowledged;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.CommitOnePhase;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Message.NoIdea;
import synod.commit.twophase.Message.Prepare;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Message.Request;
import synod.commit.twophase.Message.Voted;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * A process of two-phase commit. It coordinates the transactions of which it is the origin, and participates in those that
 * it has joined. This class passes each event to the right role.
 */
public final class TwoPhase implements CommitProcess<Message, Record> {
    private final NodeId self;
    private final Coordinator coordinator;
    private final Participant participant;
    private long delivered;

    private TwoPhase(NodeId self, long incarnation, TwoPhaseSettings settings) {
        this.self = self;
        this.coordinator = new Coordinator(incarnation, settings);
        this.participant = new Participant(self, settings);
    }

    /**
     * Restores a process from its journal.
     *
     * @param incarnation number of this incarnation; greater than at each earlier start, 1 or more
     * @param journal all durable records, oldest first; empty for a new process
     * @param now monotonic nanoseconds of its clock
     */
    public static TwoPhase restore(
            NodeId self, long incarnation, TwoPhaseSettings settings, List<Record> journal, long now) {
        TwoPhase restored = new TwoPhase(self, incarnation, settings);
        for (Record record : journal) {
            switch (record) {
                case Record.Members members -> restored.coordinator.restore(members, now);
                case Record.Decision decision -> restored.coordinator.restore(decision, now);
                case Record.Ended ended -> restored.coordinator.restore(ended);
                case Record.Prepared prepared -> restored.participant.restore(prepared, now);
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
            case Event.Tick<?> _ -> {
                coordinator.onTick(now, out);
                participant.onTick(now, out);
            }
            case Begin<Message> begin -> {
                if (begin.transaction().origin().equals(self)) {
                    coordinator.onBegin(now, begin, out);
                } else {
                    participant.onBegin(now, begin, out);
                }
            }
            case Joined<Message> joined -> participant.onJoined(now, joined.transaction(), out);
            case Event.Voted<Message> voted -> participant.onVote(now, voted.transaction(), voted.vote(), out);
            case Abandon<Message> abandon -> participant.onAbandon(abandon.transaction(), out);
            case Event.Opened<?> _, Event.Joining<?> _ ->
                throw new IllegalArgumentException("two-phase commit has no registrar: " + event);
            case Event.Suspected<?> _, Event.Trusted<?> _ -> {
                // Two-phase commit uses no failure detector.
            }
        }
        delivered = out.delivered();
    }

    private void onMessage(long now, NodeId from, Message message, CountedEffects<Message, Record> out) {
        boolean isOrigin = message.transaction().origin().equals(self);
        if (!isOrigin && isForCoordinator(message)) {
            out.note(new Ignored(message.transaction(), message, Reason.NOT_A_MEMBER));
            return;
        }
        switch (message) {
            case Prepare prepare -> participant.onPrepare(now, from, prepare, out);
            case CommitOnePhase commitOnePhase -> participant.onCommitOnePhase(now, from, commitOnePhase, out);
            case Decided decided -> onDecided(from, decided, isOrigin, out);
            case Presumed presumed -> participant.onPresumed(presumed, out);
            case NoIdea noIdea -> participant.onNoIdea(from, noIdea, out);
            case Ask ask -> {
                if (isOrigin) {
                    coordinator.onAsk(from, ask, out);
                } else {
                    participant.onAsk(from, ask, out);
                }
            }
            case Request request -> coordinator.onRequest(now, from, request, out);
            case Voted voted -> coordinator.onVoted(now, from, voted, out);
            case Acknowledged acknowledged -> coordinator.onAcknowledged(from, acknowledged, out);
        }
    }

    private static boolean isForCoordinator(Message message) {
        return switch (message) {
            case Request _, Voted _, Acknowledged _ -> true;
            case Prepare _, CommitOnePhase _, Decided _, Presumed _, Ask _, NoIdea _ -> false;
        };
    }

    /** Handles an outcome from the coordinator, from a participant that was asked, or from the only participant. */
    private void onDecided(NodeId from, Decided decided, boolean isOrigin, CountedEffects<Message, Record> out) {
        TransactionId id = decided.transaction();
        if (isOrigin && (coordinator.isOnePhase(id) || !participant.parts().knows(id))) {
            coordinator.onDecided(from, decided, out);
        } else {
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
