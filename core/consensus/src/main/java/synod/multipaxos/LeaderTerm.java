package synod.multipaxos;

import java.util.List;
import synod.paxos.Ballot;

/**
 * One leader in a {@link Lineage}, and the slots that it claims. Its phase 1 has found them free, so it proposes values of its own there.
 *
 * @param membershipSlot orders leaderships before the ballot does, because former voters can still elect a leader with any ballot
 * @param gaps the claimed slots between the inherited values, in ascending order
 * @param leadSlot the slot of its {@link Value.Lead}, from which on it claims all slots; {@link #NO_SLOT} if it only completes a change of
 *     the members
 */
public record LeaderTerm(long membershipSlot, Ballot ballot, List<SlotRange> gaps, long leadSlot) {
    /** A slot that no log reaches. */
    public static final long NO_SLOT = Long.MAX_VALUE;

    /** Stands for all leaders before the first recorded one. */
    static final LeaderTerm UNRECORDED = new LeaderTerm(0, Ballot.ZERO, List.of(), 0);

    /** The first gap decides whether two servers have diverged. Later ones matter only if it is never chosen. */
    static final int MAX_GAPS = 32;

    /** Copies the first gaps. */
    public LeaderTerm {
        gaps = List.copyOf(gaps.subList(0, Math.min(gaps.size(), MAX_GAPS)));
    }

    boolean claims(long slot) {
        return slot >= leadSlot || gaps.stream().anyMatch(gap -> gap.contains(slot));
    }

    /** Returns the lowest claimed slot, or {@link #NO_SLOT}. */
    long firstClaim() {
        return gaps.isEmpty() ? leadSlot : gaps.get(0).first();
    }

    boolean isNewerThan(LeaderTerm other) {
        return membershipSlot != other.membershipSlot
                ? membershipSlot > other.membershipSlot
                : ballot.isAbove(other.ballot);
    }
}
