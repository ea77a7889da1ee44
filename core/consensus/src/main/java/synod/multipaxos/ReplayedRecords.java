package synod.multipaxos;

import org.jspecify.annotations.Nullable;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.paxos.Ballot;

/**
 * State of a replica after a restart, computed from the records of its journal.
 *
 * @param random random numbers for this incarnation
 * @param identity the identity to use. It has no vote if the replica may have lost promises
 * @param written the newest identity in the journal
 * @param log the accepted values above the snapshot
 * @param promised the highest promised ballot in the journal
 * @param hint every slot up to this one is chosen, and {@code log} has the chosen values; 0 if this is not certain
 * @param forgotten the highest chosen slot that this replica once had, and that is in neither its snapshot nor its journal; 0 if
 *     there is none
 */
record ReplayedRecords(
        MembershipIndex members,
        TickRandom random,
        ReplicaIdentity identity,
        ReplicaIdentity written,
        SlotLog log,
        Ballot promised,
        long hint,
        long forgotten) {
    /** @throws IllegalArgumentException if the node is not a member */
    static ReplayedRecords of(NodeId self, Restored restored) {
        ReplicaIdentity identity = ReplicaIdentity.UNKNOWN;
        Ballot promised = Ballot.ZERO;
        long hint = restored.snapshotSlot();
        long delivered = 0;
        boolean hasLostPromises = restored.damage() == Damage.RECORDS;
        SlotLog log = new SlotLog(restored.snapshotSlot() + 1);
        for (Record entry : restored.records()) {
            switch (entry) {
                case Record.Accepted accepted -> {
                    promised = max(promised, accepted.ballot());
                    hasLostPromises |= !replay(accepted, log);
                }
                case Record.ChosenUpTo chosen -> {
                    hint = chosen.extend(hint);
                    delivered = Math.max(delivered, chosen.slot());
                }
                case Record.Promised promise -> promised = max(promised, promise.ballot());
                case Record.EarlyVotes _ -> {}
                case Record.Adopted adopted -> adopted.superseded().forEach(log::supersede);
                case Record.Identified identified -> identity = identified.identity();
            }
        }
        ReplicaIdentity written = identity;
        ChosenMembership newest = newest(restored.snapshotMembership(), identity.membership());
        MembershipIndex members = members(self, restored.initialMembership(), newest);
        ChosenMembership inSnapshot = restored.snapshotMembership();
        MembershipRule.IN_EVERY_SNAPSHOT.require(
                members.slot() > restored.snapshotSlot()
                        || members.slot() == (inSnapshot == null ? 0 : inSnapshot.slot()),
                members.slot());
        hasLostPromises |= lacksIdentity(identity, restored);
        if (hasLostPromises) {
            identity = identity.withVoting(false);
            if (!identity.isFormed()) {
                // Treat the disk as new. It gets a new disk id, and the other voters know whether it had another one.
                identity = ReplicaIdentity.UNKNOWN;
            } else {
                // This node may have become a voter in the lost records. With another disk id it has to recover then.
                identity = identity.withDiskId(0);
            }
        }
        if (members.isAlone() && members.slot() == 0) {
            hint = acceptedWithoutGap(log, hint, lastMissing(log, delivered));
        }
        // If a vote is lost, the log may contain an older value than the chosen one.
        boolean hasNeverVoted = !members.isVoter() && identity.generations().of(self) == 0;
        boolean isHintCertain = !hasLostPromises && (identity.isVoting() || hasNeverVoted);
        return new ReplayedRecords(
                members,
                new TickRandom(restored.coin()),
                identity,
                written,
                log,
                promised,
                isHintCertain ? hint : 0,
                lastMissing(log, delivered));
    }

    /** Returns the highest slot up to {@code last} that the log lacks, or 0. The journal is trimmed below snapshots that can be lost. */
    private static long lastMissing(SlotLog log, long last) {
        long slot = last;
        while (slot >= log.first() && log.valueAt(slot) != null) {
            slot--;
        }
        return slot < log.first() ? 0 : slot;
    }

    /** Returns the highest known ballot. A leader of the newest membership needs a higher one. */
    Ballot highestBallot() {
        return max(promised, members.ballot());
    }

    /**
     * Returns the end of the slots that the only voter has chosen by accepting them. To accept them again would write them a second
     * time, which a full disk does not allow. Other voters may count after a change of the members.
     */
    private static long acceptedWithoutGap(SlotLog log, long hint, long lastMissing) {
        long last = Math.max(log.first() - 1, Math.min(lastMissing, hint));
        while (log.isIntact(last + 1) && !(log.valueAt(last + 1) instanceof Value.Configure)) {
            last++;
        }
        return Math.max(hint, last);
    }

    private static @Nullable ChosenMembership newest(@Nullable ChosenMembership one, @Nullable ChosenMembership other) {
        return one == null || (other != null && other.slot() > one.slot()) ? other : one;
    }

    private static MembershipIndex members(NodeId self, Membership initial, @Nullable ChosenMembership newest) {
        if (newest == null && !initial.contains(self)) {
            throw new IllegalArgumentException(self + " is neither a voter nor an observer of " + initial);
        }
        MembershipIndex members = new MembershipIndex(self, initial);
        if (newest != null) {
            members.set(newest);
        }
        return members;
    }

    private static boolean lacksIdentity(ReplicaIdentity identity, Restored restored) {
        return identity.diskId() == 0
                && (restored.snapshotSlot() > 0 || !restored.records().isEmpty());
    }

    /** Returns false if the log cannot hold the value, because the snapshots before it are lost. The vote then counts as lost too. */
    private static boolean replay(Record.Accepted accepted, SlotLog log) {
        if (accepted.slot() < log.first() || accepted.ballot().isBelow(log.ballotAt(accepted.slot()))) {
            return true;
        }
        if (!log.canHold(accepted.slot())) {
            return false;
        }
        boolean isDamagedCopy = accepted.value() instanceof Value.Damaged
                && accepted.ballot().equals(log.ballotAt(accepted.slot()))
                && log.isIntact(accepted.slot());
        if (!isDamagedCopy) {
            // Keep the intact copy if the journal has one.
            log.put(accepted.slot(), accepted.ballot(), accepted.value());
        }
        return true;
    }

    private static Ballot max(Ballot one, Ballot other) {
        return other.isAbove(one) ? other : one;
    }
}
