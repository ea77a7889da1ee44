package synod.sim.world.identity;

import java.util.List;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.members.MemberChanges.Outcome;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.sim.disk.CrashStyle;

/** Scripts in which a server meets another cluster, another timeline, or a copy of a member. */
final class ForeignServerScripts extends IdentityScript {
    ForeignServerScripts(long seed, MemberPolicy policy) {
        super(seed, policy);
    }

    /** A sole voter stops during a membership change, and gets the member list of another cluster. The change ends at its next start. */
    void changeOpenAtTheStart() {
        Deployment cluster = world.deploy("a", 3);
        SimHost sole = cluster.host(1);
        bootstrap(sole);
        Deployment others = bootstrap(cluster.host(2), cluster.host(3));
        sole.changeMembers(ServerList.parse(linesOf(sole).text().replace(":3888", ":3999")), outcome -> {});
        awaitMoment("the accepted change", () -> sole.files.data.text().contains(":3999"));
        require(node(sole).members().newestVersion() == 0, "the change has ended too early");
        sole.stop(CrashStyle.KEPT);
        others.hosts().forEach(host -> restartWith(host, cluster.lines()));
        write(cluster.host(2));

        restartWith(sole, cluster.lines());

        forbid("a sole voter serves beside the cluster in its file", sole::isServing);
        require(node(sole).members().newestVersion() > 0, "the change has not ended");
    }

    /** Both sides of a partition are recovered with different members, so each has a quorum and neither outranks the other. */
    void siblingTimelines() {
        Deployment cluster = running("a", 3);
        SimHost sole = cluster.host(3);
        sole.isIsolated = true;
        restartWith(sole, linesOf(sole));
        Mistakes.empty(cluster.host(2));
        recover(sole);
        recover(cluster.host(1));
        cluster.hosts().forEach(this::write);

        sole.isIsolated = false;

        await(
                "the stop of one timeline",
                () -> !sole.isServing()
                        || cluster.hosts().subList(0, 2).stream().noneMatch(SimHost::isServing));
        require(
                cluster.hosts().stream().anyMatch(host -> host.status().state() == State.FOREIGN),
                "no server names the conflict");
    }

    /** A foreign server answers over a slow connection, and is wiped. Its next process connects before that answer arrives. */
    void lateAnswerOfAWipedServer() {
        Deployment cluster = running("a", 3);
        SimHost wiped = cluster.host(3);
        wiped.isIsolated = true;
        bootstrap(wiped);
        write(cluster.host(1));
        SimHost follower = followers(cluster.hosts().subList(0, 2)).get(0);
        wiped.inboundDelayNanos = 3 * SECOND / 2;
        wiped.isIsolated = false;
        log.clear();
        await("the answer", () -> hasLogged(wiped, "refused a connection from the server at " + follower));

        wiped.inboundDelayNanos = 0;
        wiped.files.lines = cluster.lines();
        Mistakes.empty(wiped);

        forbid(
                "a connected member counts as foreign",
                () -> identity(follower).foreignVoters().contains(wiped.number));
        awaitHealthy(cluster);
    }

    /** A voter has served with a quorum. While it has none, it meets a peer that knows a later start of its copy. */
    void witnessOfACopyDuringAnOutage() {
        Deployment cluster = running("a", 3);
        SimHost original = cluster.host(1);
        SimHost witness = cluster.host(3);
        meetCopy(cluster, witness, original);
        cluster.host(2).stop(CrashStyle.KEPT);
        await("the outage", () -> !original.isServing());

        witness.isIsolated = false;

        forbid("the original has lost its vote", () -> original.files.data.isOldCopy);
        require(hasLogged(original, "knows a start"), "the witness has not named the copy");
        cluster.host(2).start();
        followAdvice(cluster);
    }

    /** The same peer meets a voter that has a quorum, before and after a restart of that voter. */
    void witnessOfACopyMeetsAQuorum() {
        Deployment cluster = running("a", 3);
        SimHost original = cluster.host(1);
        SimHost witness = cluster.host(3);
        meetCopy(cluster, witness, original);
        await(
                "a leader without the witness",
                () -> followers(List.of(original, cluster.host(2))).size() == 1);
        witness.isIsolated = false;
        forbid("the original has lost its vote", () -> original.files.data.isOldCopy);
        // The witness must answer before the original has matched its log with the other voter.
        cluster.host(2).stop(CrashStyle.KEPT);
        original.restart();
        require(!world.passUntil(4 * SECOND, () -> original.files.data.isOldCopy), "the original has lost its vote");
        require(!hasLogged(original, "empty directory"), "the log advises emptying a server at once");
    }

    /** Two followers of one leader refuse each other, because one has met a copy of the other. */
    void followersDisagreeAboutAStart() {
        Deployment cluster = running("a", 5);
        SimHost original = followers(cluster.hosts()).get(0);
        SimHost witness = followers(cluster.hosts()).get(1);
        meetCopy(cluster, witness, original);

        witness.isIsolated = false;
        await(
                "the refusal",
                () -> witness.isServing() && identity(original).links().refusalOf(witness.number) != null);
        // The operator may empty only the server that logs the refusal.
        cluster.hosts().stream().filter(host -> host != original).forEach(world.spared::add);

        followAdvice(cluster);
    }

    /** An empty server meets a clone of a peer before the bootstrap, and then the peer itself. */
    void emptyWitnessOfACopy() {
        Deployment cluster = world.deploy("a", 3);
        SimHost original = cluster.host(1);
        SimHost witness = cluster.host(2);
        original.start();
        world.pass(SECOND);
        meetCopy(cluster, witness, original);

        witness.isIsolated = false;

        forbid("the original has lost its vote", () -> original.files.data.isOldCopy);
        cluster.host(3).start();
        awaitHealthy(cluster);
    }

    /** Cuts a server off, and lets a stale DNS record lead it to a short-lived copy of a peer. */
    private void meetCopy(Deployment cluster, SimHost witness, SimHost original) {
        SimHost copy = world.deploy("b", cluster.hosts().size()).host(original.number.value());
        copy.files.lines = Deployment.linesOf(cluster.hosts().stream()
                .map(host -> host == original ? copy : host)
                .toList());
        copy.isIsolated = true;
        witness.isIsolated = true;
        witness.staleNames.put(original.name, copy.address);
        witness.restart();
        Mistakes.replaceData(copy, original.files.data.copy());
        awaitMoment(
                "a message of the copy",
                () -> witness.identity() != null && identity(witness).links().isHeard(copy.number));
        world.pass(SECOND / 10);
        copy.stop(CrashStyle.KEPT);
        witness.staleNames.clear();
        witness.restart();
    }

    /** A copy has the members of its recovered original, so two machines answer for each number. */
    void outrankedServerBesideItsOldTimeline() {
        Deployment original = running("b", 3);
        // The first members have no addresses of their own, but those of a new timeline do.
        recoverFromFirst(original);
        Deployment copy = world.deploy("a", 3);
        copy.hosts().forEach(host -> host.isIsolated = true);
        Mistakes.replaceData(copy.host(1), original.host(1).files.data.copy());
        copy.hosts().forEach(SimHost::start);
        recoverFromFirst(original);

        SimHost outranked = copy.host(2);
        long replaced = outranked.ensembleId();

        outranked.isIsolated = false;
        identity(outranked).links().closeAll();
        await("the quarantine", () -> outranked.files.copies() > 0);
        copy.hosts().forEach(host -> host.isIsolated = false);

        forbid("a server has rejoined its old timeline", () -> outranked.ensembleId() == replaced);
    }

    private void recoverFromFirst(Deployment cluster) {
        cluster.hosts().subList(1, 3).forEach(Mistakes::empty);
        recover(cluster.host(1));
        awaitHealthy(cluster);
    }

    /** A survivor has the addresses of another deployment among its members, and its file does not count as edited. */
    void recoveryWithTheAddressesOfAClone() {
        Deployment clone = running("b", 3);
        recoverFromFirst(clone);
        clone.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        Deployment cluster = world.deploy("a", 3);
        SimDirectory data = clone.host(1).files.data.copy();
        data.members = cluster.lines().text();
        Mistakes.replaceData(cluster.host(1), data);

        recover(cluster.host(1));
        cluster.hosts().forEach(SimHost::start);

        await(
                "a timeline with the own addresses",
                () -> cluster.isHealthy()
                        && node(cluster.host(1)).members().servers().equals(cluster.lines()));
    }

    /** A replacement at a new address serves unverified, and is removed. A follower then adds it, so the leader does not dial it. */
    void followerAddsAnUnverifiedServer() {
        Deployment cluster = running("a", 3);
        List<SimHost> rest = cluster.hosts().subList(0, 2);
        SimHost moved = cluster.host(3);
        moved.stop(CrashStyle.KEPT);
        rest.forEach(host -> host.staleNames.put(moved.name, moved.address));
        moved.address = world.newAddress();
        Mistakes.empty(moved);
        await("the replacement", moved::isServing);
        changeMembers(cluster.host(1), Deployment.linesOf(rest));
        world.pass(5 * SECOND);
        rest.forEach(host -> host.staleNames.clear());

        Outcome outcome = requestMembers(followers(rest).get(0), cluster.lines());

        require(outcome == Outcome.DONE, "the unverified server was not added: " + outcome);
        awaitHealthy(cluster);
    }
}
