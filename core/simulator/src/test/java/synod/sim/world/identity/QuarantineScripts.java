package synod.sim.world.identity;

import synod.replica.members.MemberPolicy;

/** Scripts of what follows a quarantine. */
final class QuarantineScripts extends IdentityScript {
    QuarantineScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    /** The dataLogDir of a pod is not persistent, and the pod moves twelve times. */
    void podLosesItsJournalAgainAndAgain() {
        int moves = 12;
        world.tooManyCopies = moves + 1;
        Deployment cluster = running("a", 3);
        SimHost pod = cluster.host(2);
        for (int move = 0; move < moves; move++) {
            Mistakes.replaceData(pod, pod.files.data.withJournalOf(pod.files.empty()));
            awaitHealthy(cluster);
        }
        require(pod.files.copies() == moves, "a move has left no copy");
    }
}
