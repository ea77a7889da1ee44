package synod.sim.world.identity;

import java.util.List;
import synod.replica.Services;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.Renumbering;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;
import synod.sim.disk.CrashStyle;

/** Scripts of rare states that only an operator can end, so a server must name the right remedy. */
final class AdviceScripts extends IdentityScript {
    AdviceScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    private void awaitAdvice(SimHost host, Remedy remedy) {
        world.await("the advice " + remedy, 200 * SECOND, () -> host.status().remedy() == remedy);
    }

    /** A sole voter has added a machine that its file lacks. That machine then becomes a cluster of its own. */
    void addedVoterLeavesForAnotherCluster() {
        Deployment cluster = running("a", 1);
        SimHost left = cluster.host(1);
        SimHost borrowed = world.deploy("b", 2).host(2);
        restartWith(borrowed, linesOf(left, borrowed));
        changeMembers(left, linesOf(left, borrowed));

        borrowed.isIsolated = true;
        bootstrap(borrowed);
        borrowed.isIsolated = false;
        await("the refusal", () -> !left.isServing() && identity(left).links().refusalOf(borrowed.number) != null);

        awaitAdvice(left, Remedy.START_OR_RECOVER);
        recover(left);
    }

    /** A new timeline waits for a voter that the operator then takes out of the file. */
    void timelineAwaitsAnUnlistedVoter() {
        SimHost survivor = waitingSurvivor();

        restartWith(survivor, linesOf(survivor));

        awaitAdvice(survivor, Remedy.RECOVER);
        followAdvice(new Deployment("a", List.of(survivor)));
    }

    /** The disk of a waiting timeline lands on a machine whose file has none of its voters. */
    void timelineOnAnotherMachine() {
        SimHost survivor = waitingSurvivor();
        Deployment other = world.deploy("b", 1);

        Mistakes.replaceData(other.host(1), survivor.files.data.copy());

        awaitAdvice(other.host(1), Remedy.REJOIN);
        followAdvice(other);
    }

    private SimHost waitingSurvivor() {
        Deployment cluster = running("a", 2);
        cluster.host(2).stop(CrashStyle.KEPT);
        recover(cluster.host(1));
        awaitAdvice(cluster.host(1), Remedy.START_VOTERS);
        return cluster.host(1);
    }

    /** Stale DNS records connect a voter with three empty strangers. Its fourth peer reports a working quorum. */
    void voterAmongEmptyStrangers() {
        Deployment cluster = running("a", 5);
        SimHost misled = followers(cluster.hosts()).get(0);
        SimHost witness = followers(cluster.hosts()).get(1);
        List<SimHost> others = world.deploy("b", 5).hosts();
        ServerList lines = Deployment.linesOf(others.stream()
                .map(host -> host.number.equals(misled.number) ? misled : host)
                .toList());
        for (SimHost stranger : others) {
            SimHost real = cluster.host(stranger.number.value());
            if (real != misled && real != witness) {
                misled.staleNames.put(real.name, stranger.address);
                restartWith(stranger, lines);
            }
        }

        misled.restart();

        forbid(
                "a recovery is advised beside a working quorum",
                () -> misled.status().state() == State.STUCK || misled.status().remedy() == Remedy.RECOVER);
        require(misled.hasAllLinks() && !misled.isServing(), "the voter has not met the strangers");
    }

    /** An empty server lists a running cluster that has not added it. Emptying it again would change nothing. */
    void emptyServerOutsideTheMembers() {
        Deployment cluster = world.deploy("a", 2);
        SimHost outsider = cluster.host(2);
        bootstrap(cluster.host(1));
        // The longer list does not count as an edit, so the members do not follow it.
        cluster.host(1).files.data.members = null;
        restartWith(cluster.host(1), cluster.lines());

        outsider.start();

        awaitAdvice(outsider, Remedy.ADD_MEMBER);
        followAdvice(cluster);
    }

    /** Two of four voters are emptied, and wait for a slot that needs their votes. A removed server then restarts, and reports its copy anew. */
    void nonMemberRestartsBesideStuckVoters() {
        Deployment cluster = running("a", 5);
        List<SimHost> voters = cluster.hosts().subList(0, 4);
        changeMembers(cluster.host(1), Deployment.linesOf(voters));
        world.pass(30 * SECOND);
        List<SimHost> emptied = followers(voters).subList(0, 2);
        SimHost survivor = followers(voters).get(2);
        emptied.forEach(host -> host.stop(CrashStyle.KEPT));
        world.checker.write(survivor);
        await("the outage", () -> !survivor.isServing());
        emptied.forEach(Mistakes::empty);
        awaitAdvice(survivor, Remedy.FIND_DATA);
        long stuckAt = world.timeline.now();
        awaitAdvice(survivor, Remedy.RECOVER);
        require(world.timeline.now() - stuckAt > 100 * SECOND, "a forced recovery is advised in haste");

        cluster.host(5).stop(CrashStyle.KEPT);
        world.pass(10 * SECOND);
        cluster.host(5).start();

        forbid("a non-member hides the lost quorum", () -> survivor.status().state() != State.STUCK);
    }

    /** A machine of another deployment holds the number of a removed server, so the members refuse that server. */
    void namesakeOfARemovedServer() {
        Deployment cluster = running("a", 2);
        SimHost member = cluster.host(1);
        SimHost removed = cluster.host(2);
        changeMembers(member, linesOf(member));
        removed.stop(CrashStyle.KEPT);
        world.pass(30 * SECOND);
        SimHost namesake = world.deploy("b", 2).host(2);
        restartWith(namesake, linesOf(member, namesake));
        await("the namesake", () -> identity(member).links().isHeard(namesake.number));

        removed.start();

        await("the address of the namesake in the log", () -> hasLogged(member, "connected already, at " + namesake));
    }

    /** Neither the file nor the data of a member has the addresses of its peers, so it refuses their certificates. */
    void memberRefusesTheCertificatesOfItsPeers() {
        world.hasCertificates = true;
        Deployment cluster = running("a", 3);
        SimHost mistaken = cluster.host(1);

        mistaken.files.data.members = null;
        restartWith(mistaken, linesOf(mistaken));

        await("the certificates as the cause", () -> mistaken.status().reason().contains("certificates or principals"));
        followAdvice(cluster);
    }

    /** A standalone server crashes while it takes its number, and its peer gets data meanwhile. The saved state survives a plain wipe. */
    void halfRenumberedServerMustBeWiped() {
        Deployment cluster = world.deploy("a", 2);
        SimHost standalone = cluster.host(2);
        HostFiles files = standalone.files;
        new Mistakes(world).runAlone(standalone, false, Services.Use.HOLDS_DATA);
        files.volumes.crashes = () -> files.volumes.exists(Renumbering.STATE) && files.data.writer == null;
        cluster.host(1).start();
        awaitMoment("the crash", () -> !standalone.isUp() && files.data.writer == null);
        standalone.stop(CrashStyle.KEPT);
        files.volumes.crashes = () -> false;
        bootstrap(cluster.host(1));
        restartWith(cluster.host(1), cluster.lines());

        standalone.start();

        awaitAdvice(standalone, Remedy.CHOOSE_CLUSTER);
        require(standalone.status().reason().contains(Renumbering.STATE.path()), "the advice omits the saved state");
        followAdvice(cluster);
    }

    /** An empty server has heard of a recovery, and refuses a peer with the replaced log and no quorum. A restart would only repeat that. */
    void replacedLogWithoutAQuorum() {
        Deployment cluster = running("a", 3);
        SimHost survivor = cluster.host(3);
        SimHost outdated = cluster.host(1);
        SimHost emptied = cluster.host(2);
        outdated.stop(CrashStyle.KEPT);
        emptied.stop(CrashStyle.KEPT);
        recover(survivor);
        Mistakes.empty(emptied);
        // The survivor answers the empty server, but does not admit it.
        survivor.staleNames.put(emptied.name, world.newAddress());
        await(
                "the answer of the survivor",
                () -> emptied.identity() != null && identity(emptied).links().refusalOf(survivor.number) != null);
        survivor.stop(CrashStyle.KEPT);

        outdated.start();

        await("the refusal", () -> emptied.status().reason().contains("has replaced"));
        require(!emptied.status().reason().contains("restart this server"), "a futile restart is advised");
    }

    /** A follower restarts, and hears that its peers have a quorum, but gets no heartbeat for a minute. */
    void followerRestartsBesideSlowPeers() {
        awaitRejoinAfterSilence(3);
    }

    /** The same while another voter is down. */
    void followerRestartsBesideSlowAndMissingPeers() {
        awaitRejoinAfterSilence(5);
    }

    private void awaitRejoinAfterSilence(int voters) {
        Deployment cluster = running("a", voters);
        List<SimHost> followers = followers(cluster.hosts());
        SimHost restarted = followers.get(0);
        followers.stream().skip(3).forEach(host -> host.stop(CrashStyle.KEPT));
        restarted.loses = message -> message instanceof PeerMessage.Paxos;
        restarted.restart();
        world.pass(60 * SECOND);
        require(hasLogged(restarted, "have a quorum"), "the follower does not report its state");
        require(!hasLogged(restarted, "move the directory"), "intact data is to be discarded");

        restarted.loses = message -> false;
        cluster.hosts().forEach(SimHost::start);
        awaitHealthy(cluster);
    }
}
