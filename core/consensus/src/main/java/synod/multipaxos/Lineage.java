package synod.multipaxos;

import java.util.ArrayList;
import java.util.List;
import synod.paxos.Ballot;

/**
 * The chain of leaderships that have shaped a log. Two replicas with the same lineage have the same value in each slot in which both have
 * one. {@code docs/internals/decisions/0081-servers-match-their-logs.md} has the rules and the proof.
 *
 * @param leaderships oldest first
 * @param isTruncated true if older leaderships have left the list
 */
public record Lineage(List<LeaderTerm> leaderships, boolean isTruncated) {
    /** The lineage before the first recorded leader. */
    public static final Lineage EMPTY = new Lineage(List.of(), false);

    /** The maximum number of leaderships and gaps together. */
    public static final int MAX_CLAIMS = 128;

    /** @throws IllegalArgumentException if the list is too long, or truncated and empty */
    public Lineage {
        leaderships = List.copyOf(leaderships);
        if (claims(leaderships) > MAX_CLAIMS || (isTruncated && leaderships.isEmpty())) {
            throw new IllegalArgumentException("a lineage cannot have " + claims(leaderships) + " claims");
        }
    }

    private static int claims(List<LeaderTerm> leaderships) {
        return leaderships.stream().mapToInt(each -> 1 + each.gaps().size()).sum();
    }

    /** Returns the ballot of the last leadership, which identifies the whole lineage; {@link Ballot#ZERO} if there is none. */
    public Ballot id() {
        return last().ballot();
    }

    LeaderTerm last() {
        return leaderships.isEmpty() ? LeaderTerm.UNRECORDED : leaderships.get(leaderships.size() - 1);
    }

    /** Returns true if a replica with the other lineage should adopt this one. */
    public boolean isNewerThan(Lineage other) {
        return last().isNewerThan(other.last());
    }

    Lineage followedBy(LeaderTerm next) {
        List<LeaderTerm> kept = new ArrayList<>(leaderships);
        kept.add(next);
        while (claims(kept) > MAX_CLAIMS) {
            kept.remove(0);
        }
        return new Lineage(kept, isTruncated || kept.size() <= leaderships.size());
    }

    /** Returns the leadership that has first proposed the value of a slot. */
    LeaderTerm originOf(long slot) {
        for (int i = leaderships.size() - 1; i >= 0; i--) {
            if (leaderships.get(i).claims(slot)) {
                return leaderships.get(i);
            }
        }
        return LeaderTerm.UNRECORDED;
    }

    /** Returns the leaderships that are certainly in only one of the two lineages. The logs differ in the slots that they claim. */
    List<LeaderTerm> disputedWith(Lineage other) {
        List<LeaderTerm> disputed = missingIn(other);
        disputed.addAll(other.missingIn(this));
        return disputed;
    }

    private List<LeaderTerm> missingIn(Lineage other) {
        List<LeaderTerm> missing = new ArrayList<>();
        for (int i = leaderships.size() - 1; i >= 0 && other.lacks(leaderships.get(i)); i--) {
            missing.add(leaderships.get(i));
        }
        return missing;
    }

    private boolean lacks(LeaderTerm wanted) {
        for (LeaderTerm own : leaderships) {
            if (!wanted.isNewerThan(own) && !own.isNewerThan(wanted)) {
                return false;
            }
        }
        return !isTruncated || wanted.isNewerThan(leaderships.get(0));
    }

    /** Returns the first slot in which the two logs are known to differ, or {@link LeaderTerm#NO_SLOT}. */
    public long forkSlot(Lineage other) {
        long first = LeaderTerm.NO_SLOT;
        for (LeaderTerm disputed : disputedWith(other)) {
            first = Math.min(first, disputed.firstClaim());
        }
        return first;
    }
}
