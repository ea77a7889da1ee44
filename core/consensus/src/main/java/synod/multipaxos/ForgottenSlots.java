package synod.multipaxos;

import java.util.List;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/** Keeps a candidate from claiming chosen slots that its quorum has lost in a rollback, while another voter may still have them. */
final class ForgottenSlots {
    private final MembershipIndex members;
    private final Learner learner;
    private final LogMatching matching;
    private List<NodeId> reported = List.of();

    ForgottenSlots(MembershipIndex members, Learner learner, LogMatching matching) {
        this.members = members;
        this.learner = learner;
        this.matching = matching;
    }

    /** Returns true if a candidate with a quorum needs further promises before it proposes the inherited values. */
    boolean mustWait(long now, Candidate candidate, List<Value> inherited, Effects<Message, Record, Value> out) {
        Lineage lineage = matching.lineage();
        if (lineage == null) {
            return false;
        }
        long slot = candidate.leadership(learner.chosenUpTo(), inherited).firstClaim();
        boolean wasChosen = slot <= provenUpTo(lineage, inherited);
        List<NodeId> awaited = members.voters().stream()
                .filter(voter -> !candidate.hasPromiseOf(voter))
                .filter(voter -> matching.reportedUpTo(now, voter) >= slot || (wasChosen && mayPromise(now, voter)))
                .toList();
        if (!awaited.isEmpty() && !awaited.equals(reported)) {
            out.note(new LineageNote.AwaitsSlot(slot, awaited));
        }
        reported = awaited;
        return !awaited.isEmpty();
    }

    /**
     * Returns the slot up to which the inherited values prove the log chosen. A restored voter votes for new commands while it still
     * learns the older slots again, so an answered write can rest on slots that only its leader has.
     */
    private long provenUpTo(Lineage lineage, List<Value> inherited) {
        for (int i = inherited.size() - 1; i >= 0; i--) {
            long slot = learner.chosenUpTo() + 1 + i;
            long leadSlot = lineage.originOf(slot).leadSlot();
            if (LineageStore.needsEstablishedLeader(inherited.get(i)) && slot > leadSlot) {
                return leadSlot;
            }
        }
        return 0;
    }

    private boolean mayPromise(long now, NodeId voter) {
        Progress peer = learner.peers().of(voter);
        return !matching.isDiverged(now, voter) && (!peer.isHeard(now) || peer.votes());
    }
}
