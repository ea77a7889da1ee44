package synod.sim.world.identity;

import java.util.List;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.sim.disk.CrashStyle;

/** Scripts in which the files and the members have different addresses for a server. */
final class AddressScripts extends IdentityScript {
    AddressScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    /** Returns two voters and an observer. */
    private Deployment withObserver() {
        Deployment cluster = running("a", 3);
        changeMembers(
                cluster.host(1),
                ServerList.parse(linesOf(cluster.host(1), cluster.host(2)).text() + "\n"
                        + linesOf(cluster.host(3)).text().replace("participant", "observer")));
        write(cluster.host(1));
        return cluster;
    }

    /** One machine gets the disk of a running deployment. Its empty peers join it, and so learn the addresses of that deployment. */
    void emptyServersJoinAnUnseededClone() {
        Deployment original = withObserver();
        Deployment clone = world.deploy("b", 3);

        Mistakes.replaceData(clone.host(1), original.host(1).files.data.copy());
        clone.hosts().forEach(SimHost::start);

        awaitHealthy(clone);
        require(original.hosts().stream().allMatch(SimHost::isServing), "the clone has stopped its original");
    }

    /** A clone dials a quarantined server that knows no peer. The members that it supplies lead that server to the original. */
    void serverWithoutPeersJoinsADivergedClone() {
        SimHost original = running("a", 1).host(1);
        Deployment clone = world.deploy("b", 2);
        Mistakes.replaceData(clone.host(1), original.files.data.copy());
        clone.host(1).start();
        await("the clone's service", clone.host(1)::isServing);
        write(clone.host(1));
        write(original);
        SimHost joiner = clone.host(2);
        joiner.files.lines = linesOf(joiner);
        joiner.files.data.forbidsBootstrap = true;

        joiner.start();

        await("the refusal", () -> String.valueOf(joiner.refusal).contains("names no other server"));
    }

    /** Empty machines with new names replace a voter and an observer. The new voter leads before the members have these names. */
    void emptyReplacementsAtNewAddresses() {
        Deployment old = withObserver();
        Deployment moved = withNewMachines(old);

        moved.hosts().forEach(host -> restartWith(host, moved.lines()));

        awaitHealthy(moved);
    }

    /** The same, but the replacements lose their connection before the members have their names. */
    void replacementsLoseTheirConnection() {
        Deployment moved = withNewMachines(withObserver());
        SimHost voter = moved.host(2);
        SimHost observer = moved.host(3);
        moved.hosts().forEach(host -> restartWith(host, moved.lines()));
        awaitMoment(
                "the connection of the replacements",
                () -> voter.isServing() && observer.ensembleId() != 0 && observer.hasAllLinks());

        observer.isIsolated = true;
        identity(observer).links().closeAll();
        world.pass(20 * SECOND);
        observer.isIsolated = false;

        awaitHealthy(moved);
    }

    private Deployment withNewMachines(Deployment old) {
        old.hosts().subList(1, 3).forEach(host -> host.stop(CrashStyle.KEPT));
        Deployment spare = world.deploy("b", 3);
        return new Deployment("a", List.of(old.host(1), spare.host(2), spare.host(3)));
    }

    /** A command gives a voter another address. Its former machine restarts with stale DNS records, so it logs each server that dials it. */
    void formerMachineOfAVoterRestarts() {
        Deployment cluster = running("a", 3);
        SimHost former = cluster.host(1);
        List<SimHost> rest = cluster.hosts().subList(1, 3);
        changeMembers(cluster.host(2), linesOf(world.deploy("b", 1).host(1), cluster.host(2), cluster.host(3)));
        former.stop(CrashStyle.KEPT);
        world.pass(SECOND);
        rest.forEach(host -> former.staleNames.put(host.name, world.newAddress()));

        former.start();

        forbid("the former machine is still dialled", () -> hasLogged(former, "refused a connection"));
    }
}
