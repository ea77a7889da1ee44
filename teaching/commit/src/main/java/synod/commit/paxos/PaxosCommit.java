package synod.commit.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction;
import synod.commit.CommitAction.Closed;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitProcess;
import synod.commit.CountedEffects;
import synod.commit.Event;
import synod.commit.Event.Abandon;
import synod.commit.Event.Begin;
import synod.commit.Event.Joined;
import synod.commit.Event.Joining;
import synod.commit.Event.Opened;
import synod.commit.Event.Received;
import synod.commit.Event.Tick;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Acknowledged;
import synod.commit.paxos.Message.Ask;
import synod.commit.paxos.Message.Counted;
import synod.commit.paxos.Message.Decided;
import synod.commit.paxos.Message.Forget;
import synod.commit.paxos.Message.Lead;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Message.Promise;
import synod.commit.paxos.Message.Refused;
import synod.commit.paxos.Message.Request;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * A process of Paxos Commit. It participates in the transactions that it has joined. It is an acceptor if the settings list
 * it. It leads the transactions of which it is the origin, and others after a timeout. This class passes each event to the
 * right role.
 */
public final class PaxosCommit implements CommitProcess<Message, Record> {
    private final NodeId self;
    private final PaxosCommitSettings settings;
    private final boolean isAcceptor;
    private final Participant participant;
    private final Acceptor acceptor;
    private final Leader leader;
    private final Registrar registrar = new Registrar();
    private long delivered;

    private PaxosCommit(NodeId self, long incarnation, PaxosCommitSettings settings) {
        this.self = self;
        this.settings = settings;
        this.isAcceptor = settings.acceptors().contains(self);
        this.participant = new Participant(self, settings);
        this.acceptor = new Acceptor(self, settings);
        this.leader = new Leader(self, incarnation, settings);
    }

    /**
     * Restores a process from its journal.
     *
     * @param incarnation number of this incarnation; greater than at each earlier start, 1 to 2^24 - 1
     * @param journal all durable records, oldest first; empty for a new process
     * @param now monotonic nanoseconds of its clock
     */
    public static PaxosCommit restore(
            NodeId self, long incarnation, PaxosCommitSettings settings, List<Record> journal, long now) {
        PaxosCommit restored = new PaxosCommit(self, incarnation, settings);
        for (Record record : journal) {
            switch (record) {
                case Record.Prepared prepared -> restored.participant.restore(prepared, now);
                case Record.Concluded concluded -> restored.participant.restore(concluded, now);
                case Record.Instances instances -> restored.acceptor.restore(instances, now);
                case Record.Forgotten forgotten -> restored.acceptor.restore(forgotten);
            }
        }
        return restored;
    }

    @Override
    public void step(long now, Event<Message> event, Effects<Message, Record, CommitAction> effects) {
        CountedEffects<Message, Record> out = new CountedEffects<>(effects, delivered);
        switch (event) {
            case Received<Message> received -> onMessage(now, received.from(), received.message(), out);
            case Tick<Message> tick -> onTick(now, tick.coin(), out);
            case Begin<Message> begin -> {
                if (begin.transaction().origin().equals(self)) {
                    onBegin(now, begin, out);
                } else {
                    participant.onBegin(now, begin, out);
                }
            }
            case Opened<Message>(TransactionId opened) -> {
                requireOwn(opened);
                registrar.open(opened);
            }
            case Joined<Message> joined -> participant.onJoined(now, joined.transaction(), out);
            case Joining<Message> joining -> participant.onJoining(now, joining.transaction(), out);
            case Event.Voted<Message> voted -> participant.onVote(now, voted.transaction(), voted.vote(), out);
            case Abandon<Message> abandon -> {
                TransactionId abandoned = abandon.transaction();
                registrar.close(abandoned);
                participant.onAbandon(abandoned, out);
            }
            case Event.Suspected<?> _, Event.Trusted<?> _ -> {
                // Paxos Commit uses no failure detector.
            }
        }
        delivered = out.delivered();
    }

    private void requireOwn(TransactionId id) {
        if (!id.origin().equals(self)) {
            throw new IllegalArgumentException(id + " must be opened at its origin, not at " + self);
        }
    }

    /** Begins with the given participants, or with those that have joined. */
    private void onBegin(long now, Begin<Message> begin, CountedEffects<Message, Record> out) {
        TransactionId id = begin.transaction();
        if (!begin.participants().isEmpty()) {
            leader.onBegin(now, begin, out);
            return;
        }
        List<NodeId> members = registrar.close(id);
        if (members == null) {
            // A repeated request, or one of an earlier incarnation, which may have committed the transaction.
            out.note(new Ignored(id, begin, Reason.UNKNOWN));
            return;
        }
        out.deliver(new Closed(id, members));
        if (members.isEmpty()) {
            out.deliver(new Report(id, Result.COMMITTED));
        } else {
            leader.onBegin(now, new Begin<>(id, members), out);
        }
    }

    private void onTick(long now, long coin, CountedEffects<Message, Record> out) {
        leader.onTick(now, coin, out);
        participant.onTick(now, coin, out);
        for (Acceptor.Overdue overdue : acceptor.overdue(now, coin)) {
            leader.lead(now, overdue.id(), overdue.members(), out);
        }
    }

    private void onMessage(long now, NodeId from, Message message, CountedEffects<Message, Record> out) {
        TransactionId id = message.transaction();
        switch (message) {
            case Message.Join _ -> {
                // If a member joins again, it has lost the first answer.
                boolean isIn = registrar.join(id, from) || leader.hasMember(id, from);
                // Safe before the disk: the list of participants is not durable.
                out.sendAhead(from, new Counted(id, isIn));
            }
            case Counted counted -> participant.onCounted(counted, out);
            case Prepare prepare -> participant.onPrepare(now, from, prepare, out);
            case Decided decided -> participant.onDecided(from, decided, out);
            case Accepted accepted -> onAccepted(now, from, accepted, out);
            case Request request -> onRequest(now, from, request, out);
            case Message.Declined _ -> leader.onDeclined(now, from, id, out);
            case Promise promise -> leader.onPromise(from, promise, out);
            case Refused refused -> leader.onRefused(now, refused, out);
            case Acknowledged acknowledged -> leader.onAcknowledged(now, from, acknowledged, out);
            case Ask ask -> onAsk(now, from, ask, out);
            case Forget forget -> {
                if (isAcceptor) {
                    acceptor.onForget(forget, out);
                }
                leader.onForget(id);
            }
            case Lead lead -> {
                if (isAcceptor) {
                    acceptor.onLead(now, from, lead, out);
                } else {
                    out.note(new Ignored(id, message, Reason.NOT_A_MEMBER));
                }
            }
            case Accept accept -> {
                if (isAcceptor) {
                    acceptor.onAccept(now, from, accept, out);
                    beginUnasked(now, from, accept, out);
                } else {
                    out.note(new Ignored(id, message, Reason.NOT_A_MEMBER));
                }
            }
        }
    }

    /** If the leader is an acceptor too, the first participant's proposal is also its request to begin. */
    private void beginUnasked(long now, NodeId from, Accept accept, CountedEffects<Message, Record> out) {
        TransactionId id = accept.transaction();
        if (id.origin().equals(self)
                && settings.first().contains(self)
                && accept.proposals().get(0).ballot().round() == 0
                && !acceptor.hasForgotten(id)) {
            leader.onRequest(now, from, id, accept.members(), out);
        }
    }

    private void onRequest(long now, NodeId from, Request request, CountedEffects<Message, Record> out) {
        if (acceptor.hasForgotten(request.transaction())) {
            out.note(new Ignored(request.transaction(), request, Reason.TOO_LATE));
        } else {
            leader.onRequest(now, from, request.transaction(), request.members(), out);
        }
    }

    private void onAccepted(long now, NodeId from, Accepted accepted, CountedEffects<Message, Record> out) {
        participant.onAccepted(from, accepted, out);
        if (!settings.notifiesMembers() || leader.isLeading(accepted.transaction())) {
            leader.onAccepted(now, from, accepted, out);
        }
    }

    private void onAsk(long now, NodeId from, Ask ask, CountedEffects<Message, Record> out) {
        if (acceptor.hasForgotten(ask.transaction())) {
            out.note(new Ignored(ask.transaction(), ask, Reason.TOO_LATE));
        } else {
            leader.onAsk(now, from, ask, out);
        }
    }

    @Override
    public long deadline() {
        return Math.min(leader.deadline(), Math.min(participant.parts().deadline(), acceptor.deadline()));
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
        TransactionId oldest = participant.parts().oldestOpen(origin);
        if (origin.equals(self)) {
            oldest = TransactionId.older(oldest, TransactionId.older(leader.oldestUndecided(self), registrar.oldest()));
        }
        return oldest;
    }

    @Override
    public void forgetBelow(TransactionId mark) {
        participant.parts().forgetBelow(mark);
        acceptor.forgetBelow(mark);
        leader.forgetBelow(mark);
    }

    @Override
    public List<Record> retained() {
        List<Record> records = new ArrayList<>(participant.retained());
        records.addAll(acceptor.retained());
        return records;
    }

    @Override
    public List<String> view() {
        List<String> lines = new ArrayList<>(registrar.view());
        lines.addAll(leader.view());
        lines.addAll(participant.view());
        lines.addAll(acceptor.view());
        return lines;
    }
}
