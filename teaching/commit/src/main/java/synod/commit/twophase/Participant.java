package synod.commit.twophase;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Conclude;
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
import synod.commit.twophase.Message.Acknowledged;
import synod.commit.twophase.Message.Ask;
import synod.commit.twophase.Message.CommitOnePhase;
import synod.commit.twophase.Message.Decided;
import synod.commit.twophase.Message.NoIdea;
import synod.commit.twophase.Message.Prepare;
import synod.commit.twophase.Message.Presumed;
import synod.commit.twophase.Message.Request;
import synod.commit.twophase.Message.Voted;
import synod.commit.twophase.Record.Concluded;
import synod.commit.twophase.Record.Prepared;
import synod.kernel.NodeId;

/**
 * Participant of two-phase commit. Its states are <i>working</i>, <i>prepared</i>, and then <i>committed</i> or
 * <i>aborted</i>. Between its yes vote and the outcome it is in doubt, and asks other processes.
 */
final class Participant {
    private enum State {
        WORKING,
        /** The resource writes its undo and redo data. */
        PREPARING_RESOURCE,
        PREPARED,
        READ_ONLY,
        COMMITTED,
        ABORTED
    }

    /** Use of the resource's answer. */
    private enum Purpose {
        VOTE,
        /** The application asked this process to commit: the request to the coordinator includes the vote. */
        REQUEST,
        /** This is the only participant: it decides. */
        ONE_PHASE
    }

    private static final class Part extends LocalPart {
        State state;
        Purpose purpose = Purpose.VOTE;
        boolean reportsToApplication;
        /** Other participants that are prepared and do not know the outcome. */
        final TreeSet<NodeId> preparedPeers = new TreeSet<>();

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
    private final TwoPhaseSettings settings;
    private final Presumption presumption;
    private final LocalParts<Part> parts;

    Participant(NodeId self, TwoPhaseSettings settings) {
        this.self = self;
        this.parts = new LocalParts<>(self);
        this.settings = settings;
        this.presumption = settings.presumption();
    }

    LocalParts<?> parts() {
        return parts;
    }

    /** Restores a part that is in doubt. The first tick asks for the outcome. */
    void restore(Prepared prepared, long now) {
        Part part = new Part(prepared.transaction(), State.PREPARED, now, now);
        part.members = prepared.members();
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
                case WORKING, PREPARING_RESOURCE, READ_ONLY -> {}
            }
        }
        return records;
    }

    void onJoined(long now, TransactionId id, CountedEffects<Message, Record> out) {
        parts.onJoined(new Part(id, State.WORKING, now, now + settings.phaseTimeoutNanos()), out);
    }

    /** Handles the application's request to commit. This participant votes first, and then asks the coordinator to begin. */
    void onBegin(long now, Begin<Message> begin, CountedEffects<Message, Record> out) {
        TransactionId id = begin.transaction();
        Part part = parts.get(id);
        if (part == null || part.state == State.ABORTED) {
            out.deliver(new Report(id, Result.ABORTED));
            return;
        }
        if (part.state != State.WORKING || part.reportsToApplication) {
            out.note(new Ignored(id, begin, Reason.KNOWN));
            return;
        }
        part.reportsToApplication = true;
        part.members = begin.participants();
        if (presumption == Presumption.COMMIT) {
            // Vote later: the coordinator must first write the members, or it could presume a commit. Safe before the
            // disk:
            // the request promises nothing.
            out.sendAhead(id.origin(), new Request(id, part.members, false));
            part.deadline = now + settings.phaseTimeoutNanos();
        } else {
            part.purpose = Purpose.REQUEST;
            prepareResource(now, part, out);
        }
    }

    void onPrepare(long now, NodeId from, Prepare prepare, CountedEffects<Message, Record> out) {
        TransactionId id = prepare.transaction();
        Part part = parts.get(id);
        if (part == null) {
            // The work is unknown here. Safe before the disk: a no vote promises nothing.
            out.sendAhead(from, new Voted(id, Vote.NO));
            return;
        }
        switch (part.state) {
            case WORKING -> {
                part.members = prepare.members();
                prepareResource(now, part, out);
            }
            case PREPARING_RESOURCE -> out.note(new Ignored(id, prepare, Reason.DUPLICATE));
            case PREPARED -> out.send(from, new Voted(id, Vote.YES));
            case READ_ONLY -> out.sendAhead(from, new Voted(id, Vote.READ_ONLY));
            case ABORTED -> out.sendAhead(from, new Voted(id, Vote.NO));
            case COMMITTED -> out.note(new Ignored(id, prepare, Reason.TOO_LATE));
        }
    }

    void onCommitOnePhase(long now, NodeId from, CommitOnePhase alone, CountedEffects<Message, Record> out) {
        TransactionId id = alone.transaction();
        Part part = parts.get(id);
        if (part == null) {
            out.sendAhead(from, new Decided(id, Outcome.ABORTED));
            return;
        }
        switch (part.state) {
            case WORKING -> {
                part.purpose = Purpose.ONE_PHASE;
                part.members = List.of(self);
                prepareResource(now, part, out);
            }
            case COMMITTED -> out.send(from, new Decided(id, Outcome.COMMITTED));
            case ABORTED -> out.send(from, new Decided(id, Outcome.ABORTED));
            case PREPARING_RESOURCE, PREPARED, READ_ONLY -> out.note(new Ignored(id, alone, Reason.DUPLICATE));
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
        if (part.purpose == Purpose.ONE_PHASE) {
            commitInOnePhase(part, vote, out);
            return;
        }
        switch (vote) {
            case YES -> prepared(now, part, out);
            case NO -> {
                become(part, State.ABORTED, out);
                // Safe before the disk: a missing vote has the same result.
                out.sendAhead(id.origin(), new Voted(id, Vote.NO));
                abortHere(part, out);
            }
            case READ_ONLY -> {
                become(part, State.READ_ONLY, out);
                if (part.purpose == Purpose.REQUEST) {
                    out.sendAhead(id.origin(), new Request(id, part.members, false));
                } else {
                    // Safe before the disk: there are no changes, so the vote promises nothing.
                    out.sendAhead(id.origin(), new Voted(id, Vote.READ_ONLY));
                }
            }
        }
    }

    /** T1: the resource's undo and redo data and then this record are durable before the yes vote is sent. */
    private void prepared(long now, Part part, CountedEffects<Message, Record> out) {
        out.persist(new Prepared(part.id, part.members));
        become(part, State.PREPARED, out);
        part.since = now;
        part.deadline = now + settings.resendNanos();
        if (part.purpose == Purpose.REQUEST) {
            out.send(part.id.origin(), new Request(part.id, part.members, true));
        } else {
            out.send(part.id.origin(), new Voted(part.id, Vote.YES));
        }
    }

    private void commitInOnePhase(Part part, Vote vote, CountedEffects<Message, Record> out) {
        if (vote == Vote.NO) {
            become(part, State.ABORTED, out);
            out.deliver(new Conclude(part.id, Outcome.ABORTED));
            out.sendAhead(part.id.origin(), new Decided(part.id, Outcome.ABORTED));
            return;
        }
        out.persist(new Concluded(part.id, Outcome.COMMITTED));
        become(part, State.COMMITTED, out);
        out.send(part.id.origin(), new Decided(part.id, Outcome.COMMITTED));
        out.deliver(new Conclude(part.id, Outcome.COMMITTED));
    }

    void onAbandon(TransactionId id, CountedEffects<Message, Record> out) {
        parts.onAbandon(id, out, part -> abortAlone(part, out));
    }

    void onDecided(NodeId from, Decided decided, CountedEffects<Message, Record> out) {
        TransactionId id = decided.transaction();
        Outcome outcome = decided.outcome();
        Part part = parts.get(id);
        if (part == null) {
            if (outcome == Outcome.COMMITTED) {
                out.note(new UnexplainedCommit(id, from));
            } else if (presumption.acknowledges(outcome)) {
                out.sendAhead(id.origin(), new Acknowledged(id));
            }
            return;
        }
        parts.requirePossible(part, outcome, from);
        switch (part.state) {
            case WORKING, PREPARING_RESOURCE, PREPARED -> {
                become(part, outcome == Outcome.COMMITTED ? State.COMMITTED : State.ABORTED, out);
                concluded(part, outcome, out);
            }
            case READ_ONLY, COMMITTED, ABORTED -> acknowledge(id, outcome, out);
        }
    }

    /** Handles the answer of a coordinator without a record. It counts only if this participant is in doubt. */
    void onPresumed(Presumed presumed, CountedEffects<Message, Record> out) {
        Part part = parts.get(presumed.transaction());
        if (part == null || part.state != State.PREPARED) {
            out.note(new Ignored(presumed.transaction(), presumed, Reason.TOO_LATE));
            return;
        }
        become(part, presumed.outcome() == Outcome.COMMITTED ? State.COMMITTED : State.ABORTED, out);
        concluded(part, presumed.outcome(), out);
    }

    /**
     * T5: an outcome is durable before it is acknowledged. A presumed outcome needs no acknowledgement. Its record is for
     * other participants that ask; if a crash loses it, the coordinator gives the same answer again.
     */
    private void concluded(Part part, Outcome outcome, CountedEffects<Message, Record> out) {
        if (presumption.acknowledges(outcome)) {
            out.persist(new Concluded(part.id, outcome));
            acknowledge(part.id, outcome, out);
            out.deliver(new Conclude(part.id, outcome));
        } else {
            out.deliver(new Conclude(part.id, outcome));
            out.persist(new Concluded(part.id, outcome));
        }
        if (part.reportsToApplication) {
            out.deliver(new Report(part.id, outcome == Outcome.COMMITTED ? Result.COMMITTED : Result.ABORTED));
        }
    }

    private void acknowledge(TransactionId id, Outcome outcome, CountedEffects<Message, Record> out) {
        if (presumption.acknowledges(outcome)) {
            out.send(id.origin(), new Acknowledged(id));
        }
    }

    private void abortAlone(Part part, CountedEffects<Message, Record> out) {
        become(part, State.ABORTED, out);
        abortHere(part, out);
    }

    /** Aborts the part before its vote. */
    private void abortHere(Part part, CountedEffects<Message, Record> out) {
        out.deliver(new Conclude(part.id, Outcome.ABORTED));
        if (part.reportsToApplication) {
            out.deliver(new Report(part.id, Result.ABORTED));
        }
    }

    /** Answers a participant in doubt. If this one has not voted, it aborts for good, and so the other one can abort too. */
    void onAsk(NodeId from, Ask ask, CountedEffects<Message, Record> out) {
        TransactionId id = ask.transaction();
        Part part = parts.get(id);
        if (part == null || part.state == State.READ_ONLY) {
            // Safe before the disk: this promises nothing.
            out.sendAhead(from, new NoIdea(id, false));
            return;
        }
        switch (part.state) {
            case WORKING, PREPARING_RESOURCE -> {
                abortAlone(part, out);
                // After a crash it could receive the same work again, and must not vote yes.
                out.persist(new Concluded(id, Outcome.ABORTED));
                out.send(from, new Decided(id, Outcome.ABORTED));
            }
            case COMMITTED -> out.send(from, new Decided(id, Outcome.COMMITTED));
            case ABORTED -> out.send(from, new Decided(id, Outcome.ABORTED));
            // Safe before the disk: this promises nothing new.
            case PREPARED, READ_ONLY -> out.sendAhead(from, new NoIdea(id, true));
        }
    }

    void onNoIdea(NodeId from, NoIdea noIdea, CountedEffects<Message, Record> out) {
        Part part = parts.get(noIdea.transaction());
        if (part == null || part.state != State.PREPARED) {
            out.note(new Ignored(noIdea.transaction(), noIdea, Reason.TOO_LATE));
        } else if (noIdea.isPrepared()) {
            part.preparedPeers.add(from);
        }
    }

    void onTick(long now, CountedEffects<Message, Record> out) {
        parts.onTick(now, part -> abortAlone(part, out), part -> inquire(now, part, out));
    }

    /** Asks the coordinator for the outcome, and from the second time on also the other participants. */
    private void inquire(long now, Part part, CountedEffects<Message, Record> out) {
        List<NodeId> asked = new ArrayList<>();
        asked.add(part.id.origin());
        if (part.tries > 0) {
            for (NodeId member : part.members) {
                if (!member.equals(self) && !asked.contains(member)) {
                    asked.add(member);
                }
            }
        }
        out.note(new InDoubt(part.id, part.since, asked));
        for (NodeId other : asked) {
            // Safe before the disk: a question promises nothing.
            out.sendAhead(other, new Ask(part.id));
        }
        part.deadline = now + settings.pauseNanos(part.tries);
        part.tries++;
    }

    private static void become(Part part, State state, CountedEffects<Message, Record> out) {
        part.state = state;
        if (state != State.PREPARED) {
            part.deadline = Long.MAX_VALUE;
        }
        out.note(new StateChanged(part.id, name(state)));
    }

    private static String name(State state) {
        return state.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns a line for each part. */
    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Part part : parts.all()) {
            StringBuilder line = new StringBuilder(part.id + " participant: " + name(part.state));
            if (part.state == State.PREPARED && part.tries > 0) {
                line.append(", in doubt, asked ").append(part.tries).append(" times");
                if (!part.preparedPeers.isEmpty()) {
                    line.append(", also in doubt: ").append(part.preparedPeers);
                }
            }
            lines.add(line.toString());
        }
        return lines;
    }
}
