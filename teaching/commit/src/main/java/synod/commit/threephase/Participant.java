package synod.commit.threephase;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.commit.CommitAction.Conclude;
import synod.commit.CommitAction.PrepareResource;
import synod.commit.CommitAction.Report;
import synod.commit.CommitAction.Result;
import synod.commit.CommitNote.DecisionMade;
import synod.commit.CommitNote.Ignored;
import synod.commit.CommitNote.InDoubt;
import synod.commit.CommitNote.Reason;
import synod.commit.CommitNote.StateChanged;
import synod.commit.CountedEffects;
import synod.commit.Event.Begin;
import synod.commit.LocalPart;
import synod.commit.LocalParts;
import synod.commit.Outcome;
import synod.commit.TransactionId;
import synod.commit.Vote;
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
import synod.commit.threephase.Record.Concluded;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * Participant of three-phase commit. Its usual states are <i>working</i>, <i>uncertain</i>, <i>pre-committed</i> and
 * <i>committed</i>. If the coordinator fails, the {@link ThreePhaseVariant} defines its reaction. In most variants it can
 * lead the termination itself ({@link Termination}).
 */
final class Participant {
    private static final class Part extends LocalPart {
        Phase phase;
        Ballot lastElected;
        Ballot lastAttempt = Ballot.ZERO;
        boolean isPreparingResource;
        boolean isRecovering;
        /** The coordinator has crashed after its first phase, and now asks for the outcome like the participants. */
        boolean isLeaderless;

        @Nullable
        Termination termination;

        Part(TransactionId id, Phase phase, long since, long deadline) {
            super(id, since, deadline);
            this.phase = phase;
            this.lastElected = Coordinator.first(id);
        }

        boolean hasEnded() {
            return phase == Phase.COMMITTED || phase == Phase.ABORTED;
        }

        @Override
        public boolean isWorking() {
            return phase == Phase.WORKING;
        }

        @Override
        public boolean isBeforeVote() {
            return isWorking();
        }

        @Override
        public boolean isInDoubt() {
            return !isWorking() && !hasEnded();
        }

        @Override
        public @Nullable Outcome outcome() {
            return phase == Phase.COMMITTED ? Outcome.COMMITTED : phase == Phase.ABORTED ? Outcome.ABORTED : null;
        }
    }

    /** The lowest bits of an election's round are the incarnation of its leader. So no round is used twice. */
    private static final int INCARNATION_BITS = 24;

    private final NodeId self;
    private final long incarnation;
    private final ThreePhaseVariant variant;
    private final long phaseTimeoutNanos;
    private final LocalParts<Part> parts;
    private final TreeSet<NodeId> suspected = new TreeSet<>();

    Participant(NodeId self, long incarnation, ThreePhaseSettings settings) {
        if (incarnation < 1 || incarnation >= 1L << INCARNATION_BITS) {
            throw new IllegalArgumentException(
                    "an incarnation must be 1 to 2^" + INCARNATION_BITS + " - 1, not " + incarnation);
        }
        this.self = self;
        this.parts = new LocalParts<>(self);
        this.incarnation = incarnation;
        this.variant = settings.variant();
        this.phaseTimeoutNanos = settings.phaseTimeoutNanos();
    }

    LocalParts<?> parts() {
        return parts;
    }

    void restore(Record.Part written, long now) {
        Part part = new Part(written.transaction(), written.phase(), now, now);
        part.members = written.members();
        part.lastElected = written.lastElected();
        part.lastAttempt = written.lastAttempt();
        part.isRecovering = true;
        parts.put(part);
    }

    void restore(Concluded concluded, long now) {
        Phase phase = concluded.outcome() == Outcome.COMMITTED ? Phase.COMMITTED : Phase.ABORTED;
        parts.put(new Part(concluded.transaction(), phase, now, Long.MAX_VALUE));
    }

    List<Record> retained() {
        List<Record> records = new ArrayList<>();
        for (Part part : parts.all()) {
            switch (part.phase) {
                case WORKING -> {}
                case UNCERTAIN, PRE_COMMITTED, PRE_ABORTED -> records.add(written(part));
                case COMMITTED -> records.add(new Concluded(part.id, Outcome.COMMITTED));
                case ABORTED -> records.add(new Concluded(part.id, Outcome.ABORTED));
            }
        }
        return records;
    }

    private static Record.Part written(Part part) {
        return new Record.Part(part.id, part.members, part.phase, part.lastElected, part.lastAttempt);
    }

    void onJoined(long now, TransactionId id, CountedEffects<Message, Record> out) {
        parts.onJoined(new Part(id, Phase.WORKING, now, now + phaseTimeoutNanos), out);
    }

    /** Reports an abort, because an application must ask the coordinator to begin. */
    void onBegin(Begin<Message> begin, CountedEffects<Message, Record> out) {
        out.deliver(new Report(begin.transaction(), Result.ABORTED));
    }

    void onPrepare(long now, NodeId from, Prepare prepare, CountedEffects<Message, Record> out) {
        Part part = parts.get(prepare.transaction());
        if (part == null || part.phase == Phase.ABORTED) {
            // Safe before the disk: a no vote promises nothing.
            out.sendAhead(from, new Voted(prepare.transaction(), Vote.NO));
        } else if (part.phase == Phase.WORKING && !part.isPreparingResource) {
            part.members = prepare.members();
            part.isPreparingResource = true;
            part.deadline = now + phaseTimeoutNanos;
            out.deliver(new PrepareResource(part.id));
        } else if (part.phase == Phase.UNCERTAIN) {
            out.send(from, new Voted(part.id, Vote.YES));
        } else {
            out.note(new Ignored(part.id, prepare, Reason.DUPLICATE));
        }
    }

    /** Handles the resource's answer. */
    void onVote(long now, TransactionId id, Vote vote, CountedEffects<Message, Record> out) {
        Part part = parts.get(id);
        if (part == null || part.phase != Phase.WORKING || !part.isPreparingResource) {
            out.note(new Ignored(id, vote, Reason.TOO_LATE));
        } else if (vote == Vote.NO) {
            out.sendAhead(id.origin(), new Voted(id, Vote.NO));
            abortAlone(part, out);
        } else {
            part.phase = Phase.UNCERTAIN;
            part.since = now;
            become(now, part, out);
            out.send(id.origin(), new Voted(id, Vote.YES));
        }
    }

    void onAbandon(TransactionId id, CountedEffects<Message, Record> out) {
        parts.onAbandon(id, out, part -> abortAlone(part, out));
    }

    private void abortAlone(Part part, CountedEffects<Message, Record> out) {
        part.phase = Phase.ABORTED;
        part.deadline = Long.MAX_VALUE;
        out.note(new StateChanged(part.id, "aborted"));
        out.deliver(new Conclude(part.id, Outcome.ABORTED));
    }

    /** Writes the new phase and restarts the timeout. */
    private void become(long now, Part part, CountedEffects<Message, Record> out) {
        out.persist(written(part));
        part.deadline = now + phaseTimeoutNanos;
        out.note(new StateChanged(part.id, name(part.phase)));
    }

    void onPreCommit(long now, NodeId from, PreCommit preCommit, CountedEffects<Message, Record> out) {
        move(now, from, preCommit.transaction(), preCommit.election(), Phase.PRE_COMMITTED, out);
    }

    void onPreAbort(long now, NodeId from, PreAbort preAbort, CountedEffects<Message, Record> out) {
        move(now, from, preAbort.transaction(), preAbort.election(), Phase.PRE_ABORTED, out);
    }

    private void move(
            long now,
            NodeId from,
            TransactionId id,
            Ballot election,
            Phase phase,
            CountedEffects<Message, Record> out) {
        Part part = parts.get(id);
        if (part == null || part.phase == Phase.WORKING) {
            out.note(new Ignored(id, phase, Reason.UNKNOWN));
            return;
        }
        if (part.hasEnded()) {
            tellOutcome(part, from, out);
            return;
        }
        if (variant == ThreePhaseVariant.SKEEN && suspected.contains(from)) {
            // The sender has crashed since, and another process may already have asked for the phase.
            out.note(new Ignored(id, phase, Reason.TOO_LATE));
            return;
        }
        if (variant == ThreePhaseVariant.E3PC) {
            if (election.isBelow(part.lastElected)) {
                out.send(from, new Refused(id, election, part.lastElected));
                return;
            }
            part.lastElected = election;
            part.lastAttempt = election;
            part.phase = phase;
            become(now, part, out);
        } else if (part.phase == Phase.UNCERTAIN) {
            part.phase = phase;
            part.lastAttempt = election;
            become(now, part, out);
        }
        // In the other variants a participant joins only one direction. The sender sees the phase in the answer.
        out.send(from, new Acknowledged(id, election, part.phase));
    }

    void onDecided(NodeId from, Decided decided, CountedEffects<Message, Record> out) {
        TransactionId id = decided.transaction();
        Outcome outcome = decided.outcome();
        Part part = parts.get(id);
        if (part == null) {
            out.note(new Ignored(id, decided, Reason.UNKNOWN));
        } else if (!part.hasEnded()) {
            parts.requirePossible(part, outcome, from);
            conclude(part, outcome, out);
        } else if (variant.needsQuorum()) {
            // The other variants can split an outcome, which is what they demonstrate.
            parts.requirePossible(part, outcome, from);
        }
    }

    private void conclude(Part part, Outcome outcome, CountedEffects<Message, Record> out) {
        part.phase = outcome == Outcome.COMMITTED ? Phase.COMMITTED : Phase.ABORTED;
        part.deadline = Long.MAX_VALUE;
        part.termination = null;
        part.isRecovering = false;
        out.persist(new Concluded(part.id, outcome));
        out.note(new StateChanged(part.id, name(part.phase)));
        out.deliver(new Conclude(part.id, outcome));
    }

    private static void tellOutcome(Part part, NodeId to, CountedEffects<Message, Record> out) {
        out.send(to, new Decided(part.id, part.phase == Phase.COMMITTED ? Outcome.COMMITTED : Outcome.ABORTED));
    }

    void onAsk(NodeId from, Ask ask, CountedEffects<Message, Record> out) {
        Part part = parts.get(ask.transaction());
        if (part != null && part.hasEnded()) {
            if (part.phase == Phase.ABORTED) {
                // An abort before the vote has no record yet. Without one, this participant could vote yes after a
                // restart.
                out.persist(new Concluded(part.id, Outcome.ABORTED));
            }
            tellOutcome(part, from, out);
        } else {
            if (part != null && from.equals(part.id.origin())) {
                part.isLeaderless = true;
            }
            out.note(new Ignored(ask.transaction(), ask, Reason.UNDECIDED));
        }
    }

    // ---- termination without the coordinator

    void onTick(long now, long coin, CountedEffects<Message, Record> out) {
        parts.onTick(now, part -> abortAlone(part, out), part -> silence(now, coin, part, out));
    }

    private void silence(long now, long coin, Part part, CountedEffects<Message, Record> out) {
        part.deadline = now + phaseTimeoutNanos;
        part.tries++;
        switch (variant) {
            case TEXTBOOK -> {
                if (part.isRecovering) {
                    askEveryone(part, out);
                } else {
                    conclude(part, part.phase == Phase.PRE_COMMITTED ? Outcome.COMMITTED : Outcome.ABORTED, out);
                }
            }
            case SKEEN -> {
                // A process that does not take part in the termination may know the outcome.
                askEveryone(part, out);
                if (mayLead(part)) {
                    lead(part, out);
                }
            }
            case QUORUM, E3PC -> {
                part.deadline += Long.remainderUnsigned(coin, phaseTimeoutNanos);
                Termination running = part.termination;
                if (running != null && running.isCollecting()) {
                    step(part, running.onSilence(), out);
                }
                if (!part.hasEnded() && (running == null || !running.isAttempting() || part.tries % 3 == 0)) {
                    lead(part, out);
                }
            }
        }
    }

    private void askEveryone(Part part, CountedEffects<Message, Record> out) {
        List<NodeId> others = new ArrayList<>(part.members);
        others.remove(self);
        others.add(part.id.origin());
        out.note(new InDoubt(part.id, part.since, others));
        for (NodeId other : others) {
            // A question promises nothing.
            out.sendAhead(other, new Ask(part.id));
        }
    }

    /**
     * Returns true if this participant may lead the termination of Skeen's variant. The first running member leads. If it
     * cannot, because it has restarted since its vote, the next one leads later. Several leaders see the same states.
     */
    private boolean mayLead(Part part) {
        if (!suspected.contains(part.id.origin()) && !part.isLeaderless && !part.isRecovering) {
            return false;
        }
        int before = 0;
        for (NodeId member : part.members) {
            if (member.equals(self)) {
                break;
            }
            if (!suspected.contains(member)) {
                before++;
            }
        }
        return part.tries > 2 * before;
    }

    private void lead(Part part, CountedEffects<Message, Record> out) {
        long beyond = part.lastElected.round() >>> INCARNATION_BITS;
        if (part.termination != null) {
            beyond = Math.max(beyond, part.termination.highestSeen() >>> INCARNATION_BITS);
        }
        Ballot election = new Ballot((beyond + 1) << INCARNATION_BITS | incarnation, self.value());
        part.termination = new Termination(variant, election, part.members, part.isRecovering);
        out.note(new InDoubt(part.id, part.since, part.members));
        for (NodeId member : part.members) {
            if (variant != ThreePhaseVariant.SKEEN || !suspected.contains(member)) {
                // Safe before the disk: no other incarnation uses this election.
                out.sendAhead(member, new Inquire(part.id, part.members, election));
            }
        }
    }

    void onInquire(long now, NodeId from, Inquire inquire, CountedEffects<Message, Record> out) {
        TransactionId id = inquire.transaction();
        Part part = parts.get(id);
        if (part == null) {
            part = new Part(id, Phase.ABORTED, now, Long.MAX_VALUE);
            parts.put(part);
        } else if (part.phase == Phase.WORKING) {
            abortAlone(part, out);
        }
        if (part.phase == Phase.ABORTED) {
            // It has not voted, and must not vote yes after a restart.
            out.persist(new Concluded(id, Outcome.ABORTED));
        } else if (variant == ThreePhaseVariant.E3PC && !part.hasEnded()) {
            if (inquire.election().isBelow(part.lastElected)) {
                out.send(from, new Refused(id, inquire.election(), part.lastElected));
                return;
            }
            part.lastElected = inquire.election();
            out.persist(written(part));
        }
        out.send(from, new Standing(id, inquire.election(), part.phase, part.lastAttempt, part.isRecovering));
    }

    void onStanding(NodeId from, Standing standing, CountedEffects<Message, Record> out) {
        Part part = parts.get(standing.transaction());
        Termination running = part == null ? null : part.termination;
        if (part == null || running == null || !running.isOf(standing.election())) {
            out.note(new Ignored(standing.transaction(), standing, Reason.TOO_LATE));
        } else {
            step(part, running.onStanding(from, standing, suspected), out);
        }
    }

    void onAcknowledged(NodeId from, Acknowledged acknowledged, CountedEffects<Message, Record> out) {
        Part part = parts.get(acknowledged.transaction());
        Termination running = part == null ? null : part.termination;
        if (part == null || running == null || !running.isOf(acknowledged.election())) {
            out.note(new Ignored(acknowledged.transaction(), acknowledged, Reason.TOO_LATE));
        } else {
            step(part, running.onAcknowledged(from, acknowledged.phase(), suspected), out);
        }
    }

    void onRefused(Refused refused, CountedEffects<Message, Record> out) {
        Part part = parts.get(refused.transaction());
        Termination running = part == null ? null : part.termination;
        if (running != null) {
            running.onRefused(refused.lastElected());
        } else {
            out.note(new Ignored(refused.transaction(), refused, Reason.TOO_LATE));
        }
    }

    void onSuspected(NodeId process, CountedEffects<Message, Record> out) {
        suspected.add(process);
        for (Part part : parts.all()) {
            Termination running = part.termination;
            if (variant == ThreePhaseVariant.SKEEN && running != null) {
                step(part, running.onSuspected(suspected), out);
            }
        }
    }

    void onTrusted(NodeId process) {
        suspected.remove(process);
    }

    /** Performs the next step of the termination. */
    private void step(Part part, Termination.Step step, CountedEffects<Message, Record> out) {
        Ballot election = step.election();
        switch (step.kind()) {
            case WAIT -> {}
            case COMMIT -> decide(part, Outcome.COMMITTED, step.why(), out);
            case ABORT -> decide(part, Outcome.ABORTED, step.why(), out);
            case TRY_TO_COMMIT -> {
                for (NodeId member : step.whom()) {
                    // Safe before the disk: the phases of a quorum justify this attempt, and they are durable there.
                    out.sendAhead(member, new PreCommit(part.id, election));
                }
            }
            case TRY_TO_ABORT -> {
                for (NodeId member : step.whom()) {
                    // Safe before the disk, as above.
                    out.sendAhead(member, new PreAbort(part.id, election));
                }
            }
        }
    }

    private void decide(Part part, Outcome outcome, String why, CountedEffects<Message, Record> out) {
        out.note(new DecisionMade(part.id, outcome, why));
        List<NodeId> members = part.members;
        conclude(part, outcome, out);
        for (NodeId member : members) {
            if (!member.equals(self)) {
                out.send(member, new Decided(part.id, outcome));
            }
        }
        if (!members.contains(part.id.origin())) {
            out.send(part.id.origin(), new Decided(part.id, outcome));
        }
    }

    // ---- state

    List<String> view() {
        List<String> lines = new ArrayList<>();
        for (Part part : parts.all()) {
            StringBuilder line = new StringBuilder(part.id + " participant: " + name(part.phase));
            if (variant == ThreePhaseVariant.E3PC && !part.hasEnded()) {
                line.append(", last elected ").append(part.lastElected);
                line.append(", last attempt ").append(part.lastAttempt);
            }
            if (part.termination != null) {
                line.append(", terminates: ").append(part.termination);
            }
            lines.add(line.toString());
        }
        return lines;
    }

    private static String name(Phase phase) {
        return phase.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
