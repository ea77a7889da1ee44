package synod.multipaxos;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;
import synod.multipaxos.ConsensusNote.IgnoreReason;
import synod.multipaxos.ConsensusNote.Ignored;
import synod.paxos.Ballot;

/**
 * Phase 1 for all slots from one on. Collects the promises page by page, and finds the values that the new leader must
 * propose again.
 */
final class Candidate {
    private final MembershipIndex members;
    private final PaxosSettings settings;
    private final VoteFilter filter;
    private final Ballot ballot;
    private final Ballot released;
    private final long from;
    private final long membershipSlot;

    /** First slot of the next page of each voter, by index. */
    private final long[] nextSlots;

    /** Each voter that has answered knows that every slot up to this one is chosen, by index. */
    private final long[] chosen;

    /** The voters that have sent all their pages. */
    private long answered;

    /** The voters that may have lost early votes. */
    private long inDoubt;

    /** The voters that have answered as old copies. */
    private long oldCopies;

    /** The reported values of each slot, by index of the voter. */
    private final TreeMap<Long, @Nullable Entry[]> reports = new TreeMap<>();

    private final long timeoutNanos;

    /** From this time on the election is slow, and the voters that have answered must not start another one. */
    private final long slowAt;

    private boolean isRecovering;
    private boolean hasReportedLoss;
    private boolean hasReportedDoubt;
    private long nextAskAt;
    private long endAt;

    /** End of the wait for this node's own disk, which no question leaves before. Other disks may have set the measured round. */
    private long ownDiskDueAt;

    /**
     * @param ballot this node has promised it durably before any other node hears of it
     * @param released the highest ballot whose leader gave up its lease in favour of this candidate
     * @param from the first slot that this node does not know to be chosen
     * @param timeoutNanos the unit of the time that this candidate waits for an answer
     */
    Candidate(
            MembershipIndex members,
            PaxosSettings settings,
            VoteFilter filter,
            Ballot ballot,
            Ballot released,
            long from,
            long timeoutNanos,
            long now) {
        this.members = members;
        this.settings = settings;
        this.filter = filter;
        this.ballot = ballot;
        this.released = released;
        this.from = from;
        this.membershipSlot = members.slot();
        this.nextSlots = new long[members.voters().size()];
        this.chosen = new long[members.voters().size()];
        Arrays.fill(nextSlots, from);
        this.nextAskAt = now;
        this.timeoutNanos = timeoutNanos;
        this.slowAt = now + settings.electionTimeoutNanos() / 2;
        this.endAt = now + 3 * timeoutNanos;
        this.ownDiskDueAt = now + settings.silenceNanos();
    }

    /** Notes that this node has lost votes, so a value that its own report lacks may be chosen all the same. */
    void distrustOwnReport() {
        isRecovering = true;
    }

    Ballot ballot() {
        return ballot;
    }

    long deadline() {
        return Math.min(nextAskAt, overAt());
    }

    /** Returns true if the time for this candidacy is over. */
    boolean isOver(long now) {
        return now >= overAt();
    }

    private long overAt() {
        return (answered & members.bit(members.self())) == 0 ? Math.max(endAt, ownDiskDueAt) : endAt;
    }

    /** Extends the time for this candidacy, because a message brought it forward. */
    void onProgress(long now) {
        endAt = Math.max(endAt, now + 2 * timeoutNanos);
    }

    /** Extends the time for this candidacy by a time in which this node did not run. */
    void onPause(long nanos) {
        endAt += nanos;
        ownDiskDueAt += nanos;
    }

    void onTick(long now, Effects<Message, Record, Value> out) {
        if (now >= nextAskAt) {
            nextAskAt = now + settings.retransmitNanos();
            for (NodeId voter : members.voters()) {
                if ((answered & members.bit(voter)) == 0 || now >= slowAt) {
                    ask(voter, out);
                }
            }
        }
    }

    /**
     * Asks a voter for its next page. The message waits for the disk, because this node's own promise must be durable
     * before another node hears of the ballot. Therefore a restarted proposer, which starts above its promise, never
     * uses a ballot twice.
     */
    private void ask(NodeId voter, Effects<Message, Record, Value> out) {
        out.send(voter, new Message.Prepare(ballot, nextSlots[members.indexOf(voter)], released));
    }

    /** Handles one page of a promise. The learner gets its chosen values. */
    void onPromise(
            long now, NodeId voter, Message.Promise promise, Learner learner, Effects<Message, Record, Value> out) {
        onGenerations(promise.generations());
        int index = members.indexOf(voter);
        if (!filter.isCurrent(voter, promise.generations())) {
            out.note(Ignored.of(IgnoreReason.OLD_GENERATION));
            return;
        }
        if ((answered & (1L << index)) != 0 || promise.firstSlot() != nextSlots[index]) {
            out.note(Ignored.of(IgnoreReason.DUPLICATE));
            return;
        }
        for (Entry entry : promise.entries()) {
            boolean isChosen = entry.slot() <= promise.chosenUpTo();
            if (isChosen && !(entry.value() instanceof Value.Damaged)) {
                learner.onChosen(entry, out);
            } else if (!isChosen && !(entry.value() instanceof Value.Superseded)) {
                report(index, entry);
            }
        }
        learner.onKnownChosen(promise.chosenUpTo());
        onProgress(now);
        chosen[index] = Math.max(chosen[index], promise.chosenUpTo());
        inDoubt = promise.isInDoubt() ? inDoubt | 1L << index : inDoubt & ~(1L << index);
        oldCopies |= promise.isOldCopy() ? 1L << index : 0;
        if (promise.nextSlot() == 0) {
            answered |= 1L << index;
            // A later question to this voter only shows that the election continues, and needs no values.
            for (Entry entry : promise.entries()) {
                nextSlots[index] = entry.slot() + 1;
            }
        } else {
            nextSlots[index] = promise.nextSlot();
            ask(voter, out);
        }
    }

    /** Stores a report. Equal reports share their value, so that the memory does not grow with the number of voters. */
    private void report(int index, Entry entry) {
        @Nullable
        Entry[] slotReports = reports.computeIfAbsent(entry.slot(), slot -> new @Nullable Entry[nextSlots.length]);
        Entry shared = entry;
        for (Entry other : slotReports) {
            if (other != null && other.value().equals(entry.value())) {
                shared = new Entry(entry.slot(), entry.ballot(), other.value());
                break;
            }
        }
        slotReports[index] = shared;
    }

    /**
     * Returns the filter that decides which votes may be counted together. The leader takes it over from its candidacy.
     */
    VoteFilter filter() {
        return filter;
    }

    /** Discards the answers of voters that have lost their promises since they answered. */
    void onGenerations(NodeNumbers generations) {
        long voters = filter.raise(generations);
        if (voters == 0) {
            return;
        }
        answered &= ~voters;
        for (int i = 0; i < nextSlots.length; i++) {
            if ((voters & (1L << i)) != 0) {
                nextSlots[i] = from;
                chosen[i] = 0;
                for (@Nullable Entry[] slot : reports.values()) {
                    slot[i] = null;
                }
            }
        }
    }

    /**
     * Returns the values to propose from the slot after {@code chosenUpTo} on, up to the highest reported slot. Returns
     * null if more answers are needed.
     *
     * @param chosenUpTo this node knows that every slot up to this one is chosen
     */
    @Nullable
    List<Value> valuesToPropose(long chosenUpTo, Effects<Message, Record, Value> out) {
        MembershipRule.NEW_PROMISES.require(members.slot() == membershipSlot, members.slot());
        // The voters of this membership decide only about slots after it.
        boolean isBehind = highestChosen() > chosenUpTo || members.slot() > chosenUpTo;
        if (isBehind || !members.quorums().isPrepareQuorum(answered)) {
            return null;
        }
        if (needsAllVoters() && answered != members.quorums().allVoters()) {
            return null;
        }
        // Each voter has held a value that was chosen early. So it takes one that has lost nothing, or all that there
        // are.
        long reliable = answered == members.quorums().allVoters() ? answered : answered & ~inDoubt;
        if (isRecovering) {
            long others = answered & ~members.bit(members.self());
            if (!members.quorums().isRecoveryQuorum(others, members.indexOf(members.self()))) {
                return null;
            }
            reliable = others & ~inDoubt;
        }
        if (reliable == 0) {
            if (!hasReportedDoubt) {
                hasReportedDoubt = true;
                boolean isStuck = answered == members.quorums().allVoters();
                out.note(isStuck ? new DurabilityNote.RecoveryInDoubt() : new DurabilityNote.WaitsForAllVoters());
            }
            return null;
        }
        List<Value> values = new ArrayList<>();
        long highest = reports.isEmpty() ? 0 : reports.lastKey();
        for (long slot = chosenUpTo + 1; slot <= highest; slot++) {
            @Nullable Entry[] slotReports = reports.get(slot);
            if (slotReports == null) {
                values.add(Value.NO_OP);
                continue;
            }
            ValueSelection.Selected selected = ValueSelection.of(slotReports, reliable, members.quorums());
            Value value = selected.value();
            if (value == null) {
                noteLoss(slot, selected.lost(), out);
                return null;
            }
            requireHighest(slot, slotReports, value);
            values.add(value);
        }
        requireNoGap(chosenUpTo, highest, values.size());
        return values;
    }

    /** Returns the leadership that begins with these values after {@code chosenUpTo}. As for the leader, a membership ends them. */
    LeaderTerm leadership(long chosenUpTo, List<Value> values) {
        List<SlotRange> gaps = new ArrayList<>();
        long slot = chosenUpTo + 1;
        for (Value value : values) {
            if (value instanceof Value.Configure change && change.replacedSlot() == membershipSlot) {
                return new LeaderTerm(membershipSlot, ballot, gaps, LeaderTerm.NO_SLOT);
            }
            if (!hasIntactReport(slot)) {
                SlotRange.append(gaps, slot);
            }
            slot++;
        }
        return new LeaderTerm(membershipSlot, ballot, gaps, slot);
    }

    /** Any one voter may have the only copy of a write that old copies have helped to choose. A recovering candidate ignores its own report. */
    private boolean needsAllVoters() {
        return (oldCopies & ~(isRecovering ? members.bit(members.self()) : 0)) != 0;
    }

    boolean hasPromiseOf(NodeId voter) {
        return (answered & members.bit(voter)) != 0;
    }

    private boolean hasIntactReport(long slot) {
        @Nullable Entry[] slotReports = reports.get(slot);
        return slotReports != null
                && Arrays.stream(slotReports)
                        .anyMatch(report -> report != null && !(report.value() instanceof Value.Damaged));
    }

    /** Returns true if each voter may have lost votes, so that a value that was chosen early may be gone. */
    boolean areAllInDoubt() {
        return (answered & ~inDoubt) == 0;
    }

    private void requireNoGap(long chosenUpTo, long highest, int count) {
        if (count != Math.max(0, highest - chosenUpTo)) {
            throw LogRule.GAPS_FILLED.broken(count + " values for the slots after " + chosenUpTo + " up to " + highest);
        }
    }

    private void requireHighest(long slot, @Nullable Entry[] slotReports, Value value) {
        Entry highest = null;
        for (Entry report : slotReports) {
            boolean isIntact = report != null && !(report.value() instanceof Value.Damaged);
            if (isIntact && (highest == null || report.ballot().isAbove(highest.ballot()))) {
                highest = report;
            }
        }
        if (!value.equals(highest == null ? Value.NO_OP : highest.value())) {
            throw LogRule.HIGHEST_WINS.broken(
                    "slot " + slot + " would get " + value + ", but the highest report is " + highest);
        }
        requireNoLostValueAbove(slot, slotReports, highest == null ? Ballot.ZERO : highest.ballot());
    }

    /**
     * Checks rule ML22: no value that every reporter lost can have been chosen above the ballot of the selected value.
     */
    private void requireNoLostValueAbove(long slot, @Nullable Entry[] slotReports, Ballot inherited) {
        for (Entry lost : slotReports) {
            if (lost != null && lost.ballot().isAbove(inherited)) {
                long possible = members.quorums().allVoters() & ~answered;
                for (int i = 0; i < slotReports.length; i++) {
                    Entry report = slotReports[i];
                    possible |= report == null || report.ballot().isBelow(lost.ballot()) ? 0 : 1L << i;
                }
                if (members.quorums().isAcceptQuorum(possible)) {
                    throw LogRule.DAMAGE_BLOCKS.broken("slot " + slot + " would ignore the lost value of " + lost);
                }
            }
        }
    }

    private long highestChosen() {
        long highest = 0;
        for (int i = 0; i < chosen.length; i++) {
            highest = (answered & (1L << i)) == 0 ? highest : Math.max(highest, chosen[i]);
        }
        return highest;
    }

    private void noteLoss(long slot, Ballot lost, Effects<Message, Record, Value> out) {
        if (answered == members.quorums().allVoters() && !hasReportedLoss) {
            hasReportedLoss = true;
            out.note(new ConsensusNote.ValueLost(slot, lost));
        }
    }
}
