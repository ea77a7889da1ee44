package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.List;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.members.MemberPolicy;
import synod.sim.disk.CrashStyle;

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

    /** A server loses its journal while its disk has no room for a second copy. */
    void journalLossOnAFullDisk() {
        SimHost full = running("a", 3).host(2);
        full.files.volumes.obstacle = SimVolumes.Obstacle.FULL_DISK;

        Mistakes.replaceData(full, full.files.data.withJournalOf(full.files.empty()));

        await("the refusal", () -> full.refusal != null);
    }

    /** All three servers have quarantined their data, one after the other, and the servers that had replaced it are gone. */
    void quarantinedServersMeet() {
        Deployment cluster = running("a", 3);
        List<SimDirectory> emptied = new ArrayList<>();
        for (SimHost host : cluster.hosts()) {
            Mistakes.replaceData(host, host.files.data.withJournalOf(host.files.empty()));
            awaitMoment("the quarantine", () -> host.files.copies() > 0);
            emptied.add(host.files.data.copy());
            awaitHealthy(cluster);
        }
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));

        cluster.hosts().forEach(host -> Mistakes.replaceData(host, emptied.get(host.number.value() - 1)));

        forbid(
                "the cluster serves an empty tree",
                () -> cluster.hosts().stream().anyMatch(SimHost::isServing));
        require(cluster.host(1).status().remedy() == Remedy.FIND_CLUSTER, "the servers do not say why they wait");
    }
}
