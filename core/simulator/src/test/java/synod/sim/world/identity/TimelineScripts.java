package synod.sim.world.identity;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.data.StopMark;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;

/** Scripts in which the timeline of a forced recovery meets the one that it replaces. */
final class TimelineScripts extends IdentityScript {
    TimelineScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    /** Recovers on a copy of server 3 while the others cannot be reached, and then gives them their own disks again. */
    private void rehearse(Deployment cluster, Consumer<SimHost> recovery) {
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        List<SimHost> others = cluster.hosts().subList(0, 2);
        List<SimDirectory> originals =
                others.stream().map(host -> host.files.data).toList();
        others.forEach(host -> host.files.data = host.files.empty());
        SimHost rehearsed = cluster.host(3);
        rehearsed.start();
        recovery.accept(rehearsed);
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        rehearsed.files.lines = cluster.lines();
        for (SimHost host : others) {
            host.files.data = originals.get(others.indexOf(host));
            host.start();
        }
        others.forEach(this::write);
    }

    private void replaceDeadServer(Consumer<Deployment> rehearsal) {
        Deployment cluster = running("a", 3);
        rehearse(cluster, rehearsed -> rehearsal.accept(cluster));
        world.spared.addAll(cluster.hosts().subList(0, 2));

        cluster.host(3).start();

        forbid("the rehearsed server serves", cluster.host(3)::isServing);
        require(world.spared.stream().allMatch(SimHost::isServing), "the quorum has stopped");
        followAdvice(cluster);
    }

    /** The rehearsal had three machines. One of them replaces the dead server 3 of production. */
    void finishedRehearsalReplacesADeadServer() {
        replaceDeadServer(cluster -> {
            cluster.hosts().forEach(SimHost::start);
            recover(cluster.host(3));
            await("the rehearsal", cluster::isHealthy);
        });
    }

    /** The rehearsal had one machine with only its own line, so that machine is a quorum by itself. */
    void rehearsalOfOneReplacesADeadServer() {
        replaceDeadServer(cluster -> recoverAlone(cluster.host(3)));
    }

    private void recoverAlone(SimHost host) {
        restartWith(host, linesOf(host));
        recover(host);
        await("the rehearsal", host::isServing);
    }

    /** The same machine starts before it can reach the others, so it already serves when they find it. */
    void servingRehearsalOfOneMeetsTheQuorum() {
        Deployment cluster = running("a", 3);
        SimHost rehearsed = cluster.host(3);
        rehearse(cluster, this::recoverAlone);
        world.spared.addAll(cluster.hosts().subList(0, 2));
        rehearsed.isIsolated = true;
        rehearsed.start();
        await("the start of the rehearsal", rehearsed::isServing);

        rehearsed.isIsolated = false;

        await("the stop of the rehearsal", () -> !rehearsed.isServing());
        followAdvice(cluster);
    }

    /** The rehearsal still waits for its voters when it joins production. Later, production loses a disk while its other server is down. */
    void waitingRehearsalMeetsAnEmptyServer() {
        Deployment cluster = running("a", 3);
        SimHost rehearsed = cluster.host(3);
        rehearse(cluster, this::recover);
        rehearsed.start();
        world.pass(10 * SECOND);
        require(cluster.host(1).isServing(), "the quorum has stopped");

        cluster.host(1).stop(CrashStyle.KEPT);
        cluster.host(2).stop(CrashStyle.KEPT);
        rehearsed.crash(CrashStyle.LOST);
        Mistakes.empty(cluster.host(2));

        forbid("the rehearsal has taken over", rehearsed::isServing);
        require(rehearsed.status().remedy() == Remedy.RENEW_CONSENT, "the rehearsed server does not say why it waits");
        recover(rehearsed);
        await("the confirmed recovery", rehearsed::isServing);
    }

    /** An empty server of five has heard the rehearsed one first, and must still join the working quorum. */
    void emptyServerHearsARehearsal() {
        Deployment cluster = running("a", 5);
        SimHost rehearsed = cluster.host(4);
        SimHost emptied = cluster.host(5);
        rehearsed.isIsolated = true;
        recover(rehearsed);
        // The rehearsed server answers the empty one, but does not admit it.
        rehearsed.staleNames.put(emptied.name, world.newAddress());
        emptied.isIsolated = true;
        Mistakes.empty(emptied);
        world.pass(3 * SECOND);
        rehearsed.stop(CrashStyle.KEPT);

        emptied.isIsolated = false;

        await("the empty server in the working quorum", emptied::isServing);
    }

    /** Three of five voters are lost. Both survivors were in the preview, so one replacement is enough, despite a power loss. */
    void secondSurvivorFollowsTheRecovery() {
        Deployment cluster = running("a", 5);
        world.pass(10 * SECOND);
        cluster.hosts().subList(2, 5).forEach(host -> host.stop(CrashStyle.KEPT));
        Mistakes.empty(cluster.host(3));

        recover(cluster.host(1));
        cluster.host(1).crash(CrashStyle.LOST);

        await("the second survivor", cluster.host(2)::isServing);
    }

    /** A server reports its copy to server 3, which is then replaced by a machine from a rehearsal. */
    void rehearsalTakesTheNumberOfAPreviewer() {
        Deployment cluster = running("a", 5);
        SimHost third = cluster.host(3);
        third.stop(CrashStyle.KEPT);
        SimDirectory original = third.files.data;
        third.files.data = original.copy();
        third.isIsolated = true;
        third.start();
        recover(third);
        third.stop(CrashStyle.KEPT);
        SimDirectory rehearsed = third.files.data;
        third.files.data = original;
        third.isIsolated = false;
        third.start();
        List.of(2, 4, 5).forEach(number -> cluster.host(number).stop(CrashStyle.KEPT));
        world.pass(10 * SECOND);

        Mistakes.replaceData(third, rehearsed);

        await("the advice", () -> cluster.host(1).status().remedy() == Remedy.CHOOSE_TIMELINE);
        cluster.hosts().forEach(SimHost::start);
        await("the original quorum", cluster.host(1)::isServing);
    }

    /** A server was in the preview, but the survivor is cut off before its timeline answers. Meanwhile the lost voters return. */
    void previewedServerServesAgain() {
        Deployment cluster = running("a", 5);
        SimHost survivor = cluster.host(1);
        SimHost previewed = cluster.host(2);
        List<SimHost> lost = cluster.hosts().subList(2, 5);
        world.pass(10 * SECOND);
        lost.forEach(host -> host.stop(CrashStyle.KEPT));
        recover(survivor);
        survivor.isIsolated = true;
        lost.forEach(SimHost::start);
        write(previewed);
        lost.forEach(host -> host.stop(CrashStyle.KEPT));
        world.pass(10 * SECOND);

        survivor.isIsolated = false;

        forbid("a lapsed consent has taken the data", () -> previewed.files.copies() > 0);
    }

    /** A server has lost its journal, and the only other one that runs is a rehearsal. */
    void incompleteServerMeetsARehearsal() {
        Deployment cluster = running("a", 3);
        SimHost incomplete = cluster.host(1);
        Objects.requireNonNull(incomplete.run).server.input(PaxosReplica::onSnapshotWanted);
        world.pass(5 * SECOND);
        rehearse(cluster, this::recover);
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        cluster.host(3).start();

        Mistakes.replaceData(incomplete, incomplete.files.data.withJournalOf(incomplete.files.empty()));

        await("the end of the probe", () -> incomplete.refusal != null || incomplete.files.copies() > 0);
        require(incomplete.files.copies() == 0, "a lone server has taken incomplete data");
    }

    /** The voters' site goes dark, and two observers are recovered as the only voters. Then the first site returns. */
    void supersededSiteReturns() {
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

        await(
                "the stop",
                () -> firstSite.hosts().stream().allMatch(host -> host.status().remedy() == Remedy.JOIN_TIMELINE));
        // The stop outlasts a power loss, and needs no contact with the new timeline.
        secondSite.hosts().forEach(host -> host.isIsolated = true);
        firstSite.hosts().forEach(host -> host.crash(CrashStyle.LOST));
        forbid(
                "the first site serves its old tree",
                () -> firstSite.hosts().stream().anyMatch(SimHost::isServing));
        require(
                firstSite.hosts().stream()
                        .allMatch(host -> host.files.data.stopMark == StopMark.SUPERSEDED && host.files.copies() == 0),
                "the first site has given up its data");

        secondSite.hosts().forEach(host -> host.isIsolated = false);
        SimHost first = firstSite.host(1);
        restartWith(first, linesOf(first, secondSite.host(1), secondSite.host(2)));
        await("the quarantine after the corrected lines", () -> first.files.copies() == 1);
        followAdvice(all);
        require(first.files.data.shown.get(0), "the advice has lost the data");
    }
}
