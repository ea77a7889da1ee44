package synod.commit.paxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.Enlisted;
import synod.commit.CommitAction.PrepareResource;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.InDoubt;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitNote.StateChanged;
import synod.commit.CommitNote.UnexplainedCommit;
import synod.commit.CountedEffects;
import synod.commit.Event.Begin;
import synod.commit.LocalPart;
import synod.commit.LocalParts;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
import synod.commit.paxos.Message.Accept;
import synod.commit.paxos.Message.Accepted;
import synod.commit.paxos.Message.Acknowledged;
import synod.commit.paxos.Message.Ask;
import synod.commit.paxos.Message.Counted;
import synod.commit.paxos.Message.Decided;
import synod.commit.paxos.Message.Declined;
import synod.commit.paxos.Message.Held;
import synod.commit.paxos.Message.Join;
import synod.commit.paxos.Message.Prepare;
import synod.commit.paxos.Message.Request;
import synod.commit.paxos.Record.Concluded;
import synod.commit.paxos.Record.Prepared;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Participant of Paxos Commit. It proposes its yes vote directly to the acceptors, in ballot 0 of its own instance. Then it
 * waits for the outcome. After a timeout it asks the leader, and then the acceptors.
 */
final class Participant {
    private enum State {
        WORKING,
        PREPARING_RESOURCE,
        PREPARED,
        COMMITTED,
        ABORTED
    }

    private static final class Part extends LocalPart {
        State state;
        boolean reportsToApplication;

        @Nullable
        Tally tally;

        Part(TransactionId id, State state, long since, long deadline) {
            super(id, since, deadline);
            this.state = state;
        }

        @Override
        public boolean isWorking() {
            return state == State.WORKING;
        }

        @Override
        public boolean isBeforeVote() {
            return state == State.WORKING || state == State.PREPARING_RESOURCE;
        }

        @Override
        public boolean isInDoubt() {
            return state == State.PREPARED;
        }

        @Override
        public @Nullable Outcome outcome() {
            return state == State.COMMITTED ? Outcome.COMMITTED : state == State.ABORTED ? Outcome.ABORTED : null;
        }
    }

    private final NodeId self;
    private final PaxosCommitSettings settings;
    private final LocalParts<Part> parts;

    Participant(NodeId self, PaxosCommitSettings settings) {
        this.self = self;
        this.parts = new LocalParts<>(self);
        this.settings = settings;
    }

    LocalParts<?> parts() {
        return parts;
    }

    /** Restores a part that is in doubt. The first tick asks for the outcome. */
    void restore(Prepared prepared, long now) {
        Part part = new Part(prepared.transaction(), State.PREPARED, now, now);
        part.members = prepared.members();
        part.tally = new Tally(part.members, settings.quorum());
        parts.put(part);
    }

    void restore(Concluded concluded, long now) {
        State state = concluded.outcome() == Outcome.COMMITTED ? State.COMMITTED : State.ABORTED;
        parts.put(new Part(concluded.transaction(), state, now, Long.MAX_VALUE));
    }

    /** Returns records that restore the current state, for a checkpoint. */
    List<Record> retained() {
        List<Record> records = new ArrayList<>();
        for (Part part : parts.all()) {
            switch (part.state) {
                case PREPARED -> records.add(new Prepared(part.id, part.members));
                case COMMITTED -> records.add(new Concluded(part.id, Outcome.COMMITTED));
                case ABORTED -> records.add(new Concluded(part.id, Outcome.ABORTED));
                case WORKING, PREPARING_RESOURCE -> {}
            }
        }
        return records;
    }

    void onJoined(long now, TransactionId id, CountedEffects<Message, Record> out) {
        parts.onJoined(new Part(id, State.WORKING, now, now + settings.phaseTimeoutNanos()), out);
    }

    /** Joins an open transaction. Without an answer of the registrar the part aborts after the usual timeout. */
    void onJoining(long now, TransactionId id, CountedEffects<Message, Record> out) {
        boolean isNew = !parts.knows(id);
        onJoined(now, id, out);
        if (isNew) {
            // Safe before the disk: the request promises nothing.
            out.sendAhead(id.origin(), new Join(id));
        }
    }

    /** Handles the registrar's answer. */
    void onCounted(Counted counted, CountedEffects<Message, Record> out) {
        Part part = parts.get(counted.transaction());
        if (part == null || part.state != State.WORKING) {
            out.note(new Ignored(counted.transaction(), counted, Reason.TOO_LATE));
        } else if (counted.isIn()) {
            out.deliver(new Enlisted(part.id));
        } else {
            abortHere(part, out);
        }
    }

    /** Handles the application's request to commit. */
    void onBegin(long now, Begin<Message> begin, CountedEffects<Message, Record> out) {
        TransactionId id = begin.transaction();
        Part part = parts.get(id);
        if (part == null || part.state == State.ABORTED) {
            out.deliver(new Report(id, Result.ABORTED));
        } else if (part.state != State.WORKING) {
            out.note(new Ignored(id, begin, Reason.KNOWN));
        } else {
            part.reportsToApplication = true;
            part.members = begin.participants();
            prepareResource(now, part, out);
        }
    }

    void onPrepare(long now, NodeId from, Prepare prepare, CountedEffects<Message, Record> out) {
        TransactionId id = prepare.transaction();
        Part part = parts.get(id);
        if (part == null || part.state == State.ABORTED) {
            // Safe before the disk: this participant has proposed nothing, so a leader may abort its instance.
            out.sendAhead(from, new Declined(id));
            return;
        }
        switch (part.state) {
            case WORKING -> {
                part.members = prepare.members();
                prepareResource(now, part, out);
            }
            case PREPARED -> propose(part, settings.acceptors(), out);
            case PREPARING_RESOURCE, COMMITTED, ABORTED -> out.note(new Ignored(id, prepare, Reason.DUPLICATE));
        }
    }

    private void prepareResource(long now, Part part, CountedEffects<Message, Record> out) {
        part.state = State.PREPARING_RESOURCE;
        part.deadline = now + settings.phaseTimeoutNanos();
        out.deliver(new PrepareResource(part.id));
    }

    /** Handles the resource's answer. */
    void onVote(long now, TransactionId id, Vote vote, CountedEffects<Message, Record> out) {
        Part part = parts.get(id);
        if (part == null || part.state != State.PREPARING_RESOURCE) {
            out.note(new Ignored(id, vote, Reason.TOO_LATE));
            return;
        }
        if (vote == Vote.NO) {
            // P2: this participant has proposed nothing, so no other process may propose that it is prepared.
            out.sendAhead(id.origin(), new Declined(id));
            abortHere(part, out);
            return;
        }
        out.persist(new Prepared(id, part.members));
        become(part, State.PREPARED, out);
        part.tally = new Tally(part.members, settings.quorum());
        part.since = now;
        part.deadline = now + settings.resendNanos();
        propose(part, settings.first(), out);
        if (part.reportsToApplication && !settings.first().contains(id.origin())) {
            out.send(id.origin(), new Request(id, part.members));
        }
    }

    /** P1: the yes vote is a proposal in ballot 0 of its own instance. T1: it is sent after the record is durable. */
    private void propose(Part part, List<NodeId> acceptors, CountedEffects<Message, Record> out) {
        List<Held> own = List.of(new Held(self, ownBallot(self), true));
        for (NodeId acceptor : acceptors) {
            out.send(acceptor, new Accept(part.id, part.members, own));
        }
    }

    /** Returns ballot 0 of the instance of {@code member}. */
    static Ballot ownBallot(NodeId member) {
        return new Ballot(0, member.value());
    }

    void onAbandon(TransactionId id, CountedEffects<Message, Record> out) {
        parts.onAbandon(id, out, part -> abortHere(part, out));
    }

    private void abortHere(Part part, CountedEffects<Message, Record> out) {
        become(part, State.ABORTED, out);
        out.deliver(new Conclude(part.id, Outcome.ABORTED));
        if (part.reportsToApplication) {
            out.deliver(new Report(part.id, Result.ABORTED));
        }
    }

    /** Counts accepted values, if the acceptors notify the participants. */
    void onAccepted(NodeId acceptor, Accepted accepted, CountedEffects<Message, Record> out) {
        Part part = parts.get(accepted.transaction());
        if (part == null || part.state != State.PREPARED || part.tally == null) {
            return;
        }
        part.tally.count(acceptor, accepted.accepted());
        Outcome outcome = part.tally.outcome();
        if (outcome != null) {
            conclude(part, outcome, part.id.origin(), out);
        }
    }

    void onDecided(NodeId from, Decided decided, CountedEffects<Message, Record> out) {
        TransactionId id = decided.transaction();
        Outcome outcome = decided.outcome();
        Part part = parts.get(id);
        if (part == null) {
            if (outcome == Outcome.COMMITTED) {
                out.note(new UnexplainedCommit(id, from));
            } else {
                // Safe before the disk: this participant has no data of the transaction.
                out.sendAhead(from, new Acknowledged(id, outcome));
            }
            return;
        }
        parts.requirePossible(part, outcome, from);
        switch (part.state) {
            case WORKING, PREPARING_RESOURCE, PREPARED -> conclude(part, outcome, from, out);
            case COMMITTED, ABORTED -> out.send(from, new Acknowledged(id, outcome));
        }
    }

    private void conclude(Part part, Outcome outcome, NodeId from, CountedEffects<Message, Record> out) {
        out.persist(new Concluded(part.id, outcome));
        become(part, outcome == Outcome.COMMITTED ? State.COMMITTED : State.ABORTED, out);
        out.send(from, new Acknowledged(part.id, outcome));
        out.deliver(new Conclude(part.id, outcome));
        if (part.reportsToApplication) {
            out.deliver(new Report(part.id, outcome == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED));
        }
    }

    void onTick(long now, long coin, CountedEffects<Message, Record> out) {
        parts.onTick(now, part -> abortHere(part, out), part -> inquire(now, coin, part, out));
    }

    /** P6: asks the leader for the outcome, and then one acceptor after the other. Each of them can lead. */
    private void inquire(long now, long coin, Part part, CountedEffects<Message, Record> out) {
        List<NodeId> acceptors = settings.acceptors();
        NodeId asked = part.tries == 0 ? part.id.origin() : acceptors.get((part.tries - 1) % acceptors.size());
        out.note(new InDoubt(part.id, part.since, List.of(asked)));
        propose(part, acceptors, out);
        out.send(asked, new Ask(part.id, part.members));
        part.deadline = now + settings.pauseNanos(part.tries, coin);
        part.tries++;
    }

    private static void become(Part part, State state, CountedEffects<Message, Record> out) {
        part.state = state;
        if (state != State.PREPARED) {
            part.deadline = Long.MAX_VALUE;
            part.tally = null;
        }
        out.note(new StateChanged(part.id, state.name().toLowerCase(Locale.ROOT)));
    }

    /** Returns a line for each part. */
    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Part part : parts.all()) {
            lines.add(part.id + " participant: " + part.state.name().toLowerCase(Locale.ROOT)
                    + (part.tries > 0 ? ", asked " + part.tries + " times" : ""));
        }
        return lines;
    }
}
