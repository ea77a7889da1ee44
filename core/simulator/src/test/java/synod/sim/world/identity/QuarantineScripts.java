package synod.sim.world.identity;

import java.util.function.BooleanSupplier;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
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

    /** The voters' site goes dark, and two observers are recovered as the only voters. Then the first site returns. */
    void outrankedSiteReturns() {
        Deployment all = world.deploy("a", 5);
        Deployment firstSite = new Deployment("a", all.hosts().subList(0, 3));
        Deployment secondSite = new Deployment("a", all.hosts().subList(3, 5));
        ServerList lines = ServerList.parse(
                firstSite.lines().text() + "\n" + secondSite.lines().text().replace("participant", "observer"));
        all.hosts().forEach(host -> restartWith(host, lines));
        all.hosts().forEach(this::write);
        world.pass(10 * SECOND);

        firstSite.hosts().forEach(host -> host.stop(CrashStyle.LOST));
        secondSite.hosts().forEach(host -> restartWith(host, secondSite.lines()));
        recover(secondSite.host(1));
        awaitHealthy(secondSite);

        firstSite.hosts().forEach(SimHost::start);
        await("the quarantines", () -> firstSite.hosts().stream().allMatch(host -> host.files.copies() > 0));
        BooleanSupplier servesEmptyTree =
                () -> firstSite.hosts().stream().anyMatch(host -> host.isServing() && !host.files.data.shown.get(0));
        forbid("the first site serves an empty tree", servesEmptyTree);

        // The rule outlasts a power loss, and needs no contact with the new timeline.
        secondSite.hosts().forEach(host -> host.isIsolated = true);
        firstSite.hosts().forEach(host -> host.crash(CrashStyle.LOST));
        forbid("the first site serves an empty tree after a restart", servesEmptyTree);
        require(firstSite.host(1).status().remedy() == Remedy.FIND_CLUSTER, "the first site does not say why it waits");

        secondSite.hosts().forEach(host -> host.isIsolated = false);
        followAdvice(all);
        require(firstSite.host(1).files.data.shown.get(0), "the advice has lost the data");
    }
}
