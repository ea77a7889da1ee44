package synod.multipaxos;

import synod.kernel.PeerState;

/** The state that this replica reports about itself. */
record OwnProgress(PeerState state, boolean isInSync) {
    static OwnProgress of(long now, PaxosSettings settings, Learner learner, OwnDisk disk) {
        if (!disk.canWrite(now)) {
            return new OwnProgress(PeerState.UNABLE_TO_WRITE, false);
        }
        if (disk.isOutOfSpace()) {
            return new OwnProgress(PeerState.OUT_OF_SPACE, false);
        }
        // On a thin link, the news of the leader is as late as its values. The reports of the others are not.
        long missingSlots = Math.max(learner.missingSlots(), learner.peers().highestLearnt(now) - learner.chosenUpTo());
        boolean isClose = missingSlots <= settings.windowSlots();
        PeerState state = isClose || learner.isBehind() ? learner.state() : PeerState.FROM_JOURNAL;
        return new OwnProgress(state, state == PeerState.REPLICATING || (state == PeerState.FROM_JOURNAL && isClose));
    }
}
