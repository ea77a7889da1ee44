package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.paxos.Ballot;

/** The lineage of this replica, in memory and on disk. It keeps each value of the log consistent with that lineage. */
final class LineageStore {
    private final MembershipIndex members;
    private final SlotLog log;
    private final Learner learner;

    /** True if the journal may have lost the lineage under which it has recorded a watermark or a membership. */
    private final boolean hasLostRecords;

    /** The highest watermark in the journal. The learner may not have trusted it, but a later start can. */
    private long recordedUpTo;

    /** The generation of this replica when the lineage was last written. */
    private long recordedGeneration;

    /** Null until the ensemble matches its logs. */
    private @Nullable Lineage lineage;

    LineageStore(MembershipIndex members, SlotLog log, Learner learner, Restored restored) {
        this.members = members;
        this.log = log;
        this.learner = learner;
        this.hasLostRecords = restored.damage() == Damage.RECORDS;
        long generation = 0;
        for (Record entry : restored.records()) {
            if (entry instanceof Record.Adopted adopted) {
                lineage = adopted.lineage();
                recordedGeneration = generation;
            } else if (entry instanceof Record.Identified identified) {
                generation = identified.identity().generations().of(members.self());
            } else if (entry instanceof Record.ChosenUpTo chosen) {
                recordedUpTo = Math.max(recordedUpTo, chosen.slot());
            }
        }
    }

    @Nullable
    Lineage lineage() {
        return lineage;
    }

    Lineage orEmpty() {
        return Objects.requireNonNullElse(lineage, Lineage.EMPTY);
    }

    /**
     * Reconciles the journal with the loaded snapshot, before any slot is delivered. A snapshot can be ahead of the journal, or have come
     * from a peer while this replica adopted another branch. The state cannot be taken back, so its lineage prevails then.
     */
    void restore(@Nullable Lineage ofSnapshot, Effects<Message, Record, Value> out) {
        if (ofSnapshot != null
                && (lineage == null
                        || (ofSnapshot.isNewerThan(lineage) && !contradicts(ofSnapshot))
                        || ofSnapshot.forkSlot(lineage) <= learner.chosenUpTo())) {
            adopt(ofSnapshot, out);
        } else if (lineage != null && hasLostRecords) {
            // A lost record may have superseded some values.
            adopt(lineage, out);
        }
    }

    /** Writes the lineage again in each new generation, because a start ignores damage to the records of earlier ones. */
    void onGeneration(long generation, Effects<Message, Record, Value> out) {
        if (generation > recordedGeneration) {
            recordedGeneration = generation;
            out.persist(new Record.Adopted(orEmpty(), List.of()));
        }
    }

    /** Returns the last slot whose chosen value this replica depends on. */
    long settledUpTo() {
        long recorded = hasLostRecords ? 0 : Math.max(recordedUpTo, members.slot());
        return Math.max(learner.chosenUpTo(), recorded);
    }

    /** Returns true if another lineage undoes a decision that this replica knows. A newer one does so only after a rollback. */
    boolean contradicts(Lineage other) {
        Lineage own = orEmpty();
        long fork = own.forkSlot(other);
        if (fork <= settledUpTo()) {
            return true;
        }
        // A voter that lags behind has delivered nothing of its leader, but clients may rely on its votes.
        List<LeaderTerm> disputed = own.disputedWith(other);
        for (long slot = log.last(); slot >= fork; slot--) {
            if (needsEstablishedLeader(log.valueAt(slot)) && isKnown(log.ballotAt(slot))) {
                LeaderTerm origin = own.originOf(slot);
                if (slot > origin.leadSlot()) {
                    return disputed.contains(origin);
                }
            }
        }
        return false;
    }

    /** Returns true for the values that a leader proposes above its first one only after that is chosen. */
    static boolean needsEstablishedLeader(@Nullable Value value) {
        return value instanceof Value.Command || value instanceof Value.Configure;
    }

    /** Returns false for the ballot of a leader whose record the journal may have lost. */
    private boolean isKnown(Ballot ballot) {
        return !hasLostRecords || !ballot.isAbove(orEmpty().id());
    }

    /** Replaces the lineage, and supersedes the values that do not belong to the new one. */
    void adopt(Lineage next, Effects<Message, Record, Value> out) {
        List<LeaderTerm> disputed = orEmpty().disputedWith(next);
        List<SlotRange> superseded = new ArrayList<>();
        long commands = 0;
        for (long slot = learner.chosenUpTo() + 1; slot <= log.last(); slot++) {
            Value value = log.valueAt(slot);
            if (value != null && !(value instanceof Value.Superseded) && isSuperseded(slot, next, disputed)) {
                commands += value instanceof Value.Command ? 1 : 0;
                SlotRange.append(superseded, slot);
            }
        }
        superseded.forEach(log::supersede);
        learner.forgetReportsFrom(orEmpty().forkSlot(next));
        lineage = next;
        out.persist(new Record.Adopted(next, superseded));
        if (commands > 0) {
            out.note(new LineageNote.Superseded(commands, superseded.get(0).first(), next.id()));
        }
    }

    private boolean isSuperseded(long slot, Lineage next, List<LeaderTerm> disputed) {
        Ballot ballot = log.ballotAt(slot);
        return (isKnown(ballot) && disputed.stream().anyMatch(leadership -> leadership.claims(slot)))
                || ballot.isBelow(next.originOf(slot).ballot());
    }

    /** Appends a leadership of this node. Returns false if the lineage stays as it is. */
    boolean append(LeaderTerm elected, Effects<Message, Record, Value> out) {
        Lineage base = lineage;
        if (base == null) {
            return false;
        }
        long membershipSlot = Math.max(elected.membershipSlot(), base.last().membershipSlot());
        if (membershipSlot > elected.membershipSlot() && elected.firstClaim() == LeaderTerm.NO_SLOT) {
            // Former voters choose their successors once more. That must not outrank the leaders of those.
            return false;
        }
        Lineage next =
                base.followedBy(new LeaderTerm(membershipSlot, elected.ballot(), elected.gaps(), elected.leadSlot()));
        if (!next.isNewerThan(base) || elected.firstClaim() <= learner.chosenUpTo()) {
            throw LogRule.LOGS_MATCH.broken(elected + " follows " + base.last() + " at slot " + learner.chosenUpTo());
        }
        adopt(next, out);
        return true;
    }
}
