package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.replica.identity.IdentityStatus;
import synod.replica.log.Durability;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.sim.disk.CrashStyle;

/** A disk rollback across a membership change leaves two quorums. Each digit of a text is the number of a server. */
@Tag("full")
final class SplitBrainScriptsTest {
    private static final long SECOND = IdentityWorld.SECOND;

    private IdentityWorld world = new IdentityWorld(1, MemberPolicy.STRICT, Durability.Mode.DISK, null);
    private Deployment cluster = new Deployment("a", List.of());
    private String observer = "none";

    private void start(MemberPolicy policy, int size, String first) {
        world = new IdentityWorld(1, policy, Durability.Mode.DISK, null);
        cluster = world.deploy("a", size);
        Deployment founders = new Deployment("a", hosts(first));
        founders.hosts().forEach(host -> host.files.lines = linesOf(first));
        founders.hosts().forEach(SimHost::start);
        world.await(
                "the bootstrap", 60 * SECOND, () -> founders.hosts().stream().allMatch(SimHost::isServing));
        world.checker.checkEnd(founders);
    }

    private List<SimHost> hosts(String numbers) {
        return numbers.chars().mapToObj(digit -> cluster.host(digit - '0')).toList();
    }

    private ServerList linesOf(String numbers) {
        ServerList voters = Deployment.linesOf(hosts(numbers));
        return voters.withServers(voters.servers().stream()
                .map(line -> line.withRole(line.peerAddress().host().equals(observer)))
                .toList());
    }

    private void change(String from, String to) {
        ServerList wanted = linesOf(to);
        SimHost asked = hosts(from).get(0);
        world.await("the members " + to, 120 * SECOND, () -> {
            boolean isDone =
                    Objects.requireNonNull(asked.replica()).members().servers().equals(wanted);
            if (!isDone) {
                asked.changeMembers(wanted, outcome -> {});
            }
            return isDone;
        });
        world.pass(5 * SECOND);
    }

    private void writeAndHeal() {
        assertThat(cluster.hosts())
                .filteredOn(SimHost::isServing)
                .map(host -> host.isIsolated)
                .contains(true, false);
        cluster.hosts().stream().filter(SimHost::isServing).forEach(world.checker::write);
        world.pass(SECOND);
        cluster.hosts().forEach(host -> host.isIsolated = false);
        world.pass(20 * SECOND);
    }

    private boolean opensLockSession(SimHost host) {
        LockProbe probe = new LockProbe(Objects.requireNonNull(host.run).server, world.timeline.nextConnection());
        world.pass(SECOND);
        return probe.hasSession();
    }

    private void assertOnlyServing(String numbers) {
        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts(numbers));
        assertThat(cluster.hosts()).allMatch(host -> host.files.copies() == 0);
        assertThat(cluster.hosts())
                .filteredOn(host -> host.isUp() && !host.isServing())
                .allMatch(host -> host.status().state() == IdentityStatus.State.DIVERGED);
        assertThat(cluster.hosts())
                .filteredOn(host -> host.isUp() && opensLockSession(host))
                .as("the masters of the lock service")
                .hasSize(numbers.isEmpty() ? 0 : 1)
                .allMatch(SimHost::isServing);
        cluster.hosts().forEach(SimHost::start);
        Remedies.apply(world, List.of(cluster));
        world.checker.checkEnd(cluster);
        assertThat(cluster.host(1).files.data.shown.get(0))
                .as("the write before the split")
                .isTrue();
    }

    /** The columns: all servers, the members before and after the change, the restored servers, their later members, and the result. */
    @ParameterizedTest
    @CsvSource({
        "12345, 12345, 123, 345, 12345, 12",
        "123, 123, 1, 23, 123, 1",
        "123, 1, 123, 1, 1, 23",
        "123, 1, 23, 1, 1, 23",
        "123, 123, 1, 23, 23, 23",
        "12345, 12345, 123, 345, 345, 345",
        "1234, 134, 12, 34, 34, ''"
    })
    void atMostOneQuorumServes(String all, String before, String after, String restored, String later, String serving) {
        split(all, before, after, restored, later);
        assertOnlyServing(serving);
    }

    private void split(String all, String before, String after, String restored, String later) {
        separate(all, before, after, restored, later);
        writeAndHeal();
    }

    private void separate(String all, String before, String after, String restored, String later) {
        start(MemberPolicy.STRICT, all.length(), all);
        change(all, before);
        List<SimDirectory> backups =
                cluster.hosts().stream().map(host -> host.files.data.copy()).toList();
        change(before, after);
        for (SimHost host : hosts(restored)) {
            host.isIsolated = true;
            Mistakes.replaceData(host, backups.get(host.number.value() - 1));
        }
        world.pass(10 * SECOND);
        change(restored, later);
    }

    /** The edited file lets the restored server begin a change of its own. */
    @ParameterizedTest
    @EnumSource
    void founderThatIsRolledBackToItsTimeAloneDoesNotStopTheOthers(MemberPolicy policy) {
        start(policy, 3, "1");
        SimHost founder = cluster.host(1);
        SimDirectory alone = founder.files.data.copy();
        founder.files.lines = cluster.lines();
        cluster.hosts().forEach(SimHost::restart);
        world.await("the growth", 120 * SECOND, cluster::isHealthy);
        founder.isIsolated = true;
        Mistakes.replaceData(founder, alone);
        world.pass(10 * SECOND);

        writeAndHeal();

        assertOnlyServing("23");
    }

    @ParameterizedTest
    @EnumSource
    void emptyServerAtTheAddressOfARemovedOneGetsNoData(MemberPolicy policy) {
        start(policy, 3, "123");
        change("1", "1");
        cluster.host(2).stop(CrashStyle.KEPT);
        SimHost reused = cluster.host(3);
        reused.files.lines = Deployment.linesOf(hosts("23"));

        Mistakes.empty(reused);

        assertThat(world.passUntil(
                        30 * SECOND,
                        () -> reused.ensembleId() != 0 || !cluster.host(1).isServing()))
                .isFalse();
    }

    /** The removed servers run as a cluster of their own, and then get the first member list again, or keep theirs. */
    @ParameterizedTest
    @CsvSource({"true, true, 1", "true, false, 1", "false, true, 123"})
    void newClusterOfRemovedServersDoesNotStopTheOneWithTheData(
            boolean hasSameList, boolean isWritten, String serving) {
        start(MemberPolicy.STRICT, 3, "123");
        change("1", "1");
        formSecondCluster("23", hasSameList, isWritten);

        assertThat(world.passUntil(30 * SECOND, () -> !cluster.host(1).isServing()))
                .isFalse();
        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts(serving));
    }

    private void formSecondCluster(String numbers, boolean hasSameList, boolean isWritten) {
        Deployment removed = new Deployment("a", hosts(numbers));
        removed.hosts().forEach(host -> host.files.lines = removed.lines());
        removed.hosts().forEach(Mistakes::empty);
        world.await("the second cluster", 60 * SECOND, removed::isHealthy);
        if (isWritten) {
            world.checker.checkEnd(removed);
        }

        removed.hosts().forEach(host -> host.files.lines = hasSameList ? cluster.lines() : removed.lines());
        removed.hosts().forEach(SimHost::restart);
    }

    @Test
    void stoppedClusterStaysStoppedDuringAnOutageOfTheOther() {
        start(MemberPolicy.STRICT, 5, "12345");
        change("1", "12");
        formSecondCluster("345", true, true);
        world.pass(30 * SECOND);

        cluster.host(2).stop(CrashStyle.KEPT);
        world.timeline.after(6 * SECOND, cluster.host(2)::start);

        assertThat(world.passUntil(30 * SECOND, () -> hosts("345").stream().anyMatch(SimHost::isServing)))
                .isFalse();
    }

    /** All servers get the longer member list while a firewall still separates the two clusters. */
    @ParameterizedTest
    @CsvSource({"STRICT, 123, 4", "ZOOKEEPER, 123, 4", "STRICT, 123, 45", "STRICT, 12, 3"})
    void minorityWithDataOfItsOwnDoesNotStopTheMajority(MemberPolicy policy, String majority, String minority) {
        Deployment strays = separateStrays(policy, majority, minority);

        assertOnlyMajorityServes(majority, strays);
    }

    @Test
    void minorityStopsAlthoughItsLeaderCannotReachTheMajority() {
        Deployment strays = separateStrays(MemberPolicy.STRICT, "123", "45");
        SimHost leader = leaderOf("45");
        hosts("123").forEach(other -> cutOff(leader, other));

        assertOnlyMajorityServes("123", strays);
        assertThat(leader.status().state()).isEqualTo(IdentityStatus.State.FOREIGN);
        assertThat(leader.files.copies()).isZero();
    }

    /** Commands have removed the voters that then recover a timeline of their own. */
    @Test
    void shrunkenClusterStopsAlthoughItsLeaderCannotReachTheOther() {
        start(MemberPolicy.STRICT, 5, "12345");
        change("1", "12");
        SimHost leader = leaderOf("12");
        hosts("345").forEach(other -> cutOff(leader, other));
        hosts("345").forEach(host -> host.isIsolated = true);
        SimHost survivor = cluster.host(3);
        world.await("the recovery", 60 * SECOND, () -> survivor.files.copies() > 0 || Remedies.recover(survivor));
        world.pass(15 * SECOND);
        change("3", "345");

        writeAndHeal();

        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("345"));
        hosts("345").forEach(host -> host.stop(CrashStyle.KEPT));
        world.await("the end of the conflict", 30 * SECOND, leader::isServing);
    }

    /** The names of three voters lead one follower to a staging cluster. */
    @Test
    void followerWithStaleNamesStopsOnlyItself() {
        start(MemberPolicy.STRICT, 5, "12345");
        Deployment staging = world.deploy("b", 5);
        staging.hosts().forEach(SimHost::start);
        world.await("the staging cluster", 60 * SECOND, staging::isHealthy);
        world.checker.checkEnd(staging);
        SimHost leader = leaderOf("12345");
        List<SimHost> followers =
                cluster.hosts().stream().filter(host -> host != leader).toList();
        SimHost misled = followers.get(0);
        followers
                .subList(1, 4)
                .forEach(host -> misled.staleNames.put(host.name, staging.host(host.number.value()).address));
        followers.get(1).stop(CrashStyle.KEPT);

        misled.restart();

        assertThat(world.passUntil(30 * SECOND, () -> !leader.isServing())).isFalse();
    }

    /** The edit makes the member trust its file again, so it takes the new owners of the removed addresses for its voters. */
    @Test
    void memberWithAnEditedFileStopsOnlyItselfForAnUnrelatedCluster() {
        start(MemberPolicy.STRICT, 6, "123456");
        change("4", "456");
        formSecondCluster("123", false, true);
        world.pass(20 * SECOND);
        assertThat(cluster.hosts()).allMatch(SimHost::isServing);
        SimHost leader = leaderOf("456");
        SimHost edited = cluster.host(leader == cluster.host(4) ? 5 : 4);

        // The lines of the last start differ from those in the file.
        edited.files.data.members = linesOf("12456").text();
        edited.restart();

        assertThat(world.passUntil(30 * SECOND, () -> !leader.isServing())).isFalse();
        assertThat(cluster.hosts()).filteredOn(host -> !host.isServing()).containsExactly(edited);
    }

    private Deployment separateStrays(MemberPolicy policy, String majority, String minority) {
        start(policy, majority.length() + minority.length(), majority);
        Deployment strays = new Deployment("a", hosts(minority));
        for (SimHost host : strays.hosts()) {
            host.isIsolated = true;
            host.files.lines = strays.lines();
            host.start();
        }
        world.await(
                "the second cluster", 60 * SECOND, () -> strays.hosts().stream().allMatch(SimHost::isServing));
        world.checker.checkEnd(strays);
        for (SimHost host : cluster.hosts()) {
            host.files.lines = cluster.lines();
            host.restart();
            world.pass(10 * SECOND);
        }
        return strays;
    }

    private void assertOnlyMajorityServes(String majority, Deployment strays) {
        strays.hosts().forEach(host -> host.isIsolated = false);

        assertThat(world.passUntil(30 * SECOND, () -> !hosts(majority).stream().allMatch(SimHost::isServing)))
                .isFalse();
        assertThat(strays.hosts()).noneMatch(SimHost::isServing);
    }

    /** Until the network heals, servers 4 and 5 take server 3 for their own, and so themselves for a quorum of the list. */
    @Test
    void majorityServesOnceTheOtherClusterKnowsThatItIsOutnumbered() {
        start(MemberPolicy.STRICT, 5, "345");
        hosts("45").forEach(host -> host.isIsolated = true);
        formSecondCluster("123", false, true);
        for (SimHost host : cluster.hosts()) {
            host.files.lines = cluster.lines();
            host.restart();
            world.pass(10 * SECOND);
        }

        hosts("45").forEach(host -> host.isIsolated = false);
        world.pass(10 * SECOND);

        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("123"));
    }

    /** A copy of the cluster has shrunk to one voter, whose disk then lands on a machine of the original. */
    @ParameterizedTest
    @CsvSource({"STRICT, 3", "STRICT, 1", "ZOOKEEPER, 3"})
    void soleVoterOfACopyDoesNotServeBesideTheOriginal(MemberPolicy policy, int number) {
        start(policy, 3, "123");
        Deployment original = cluster;
        cluster = stagingCopy();
        change(String.valueOf(number), String.valueOf(number));
        cluster.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        SimHost mistaken = original.host(number);

        Mistakes.replaceData(mistaken, cluster.host(number).files.data.copy());
        world.pass(10 * SECOND);

        assertThat(original.hosts()).filteredOn(host -> !host.isServing()).containsExactly(mistaken);
        Remedies.apply(world, List.of(original));
        world.checker.checkEnd(original);
    }

    @Test
    void newServerShowsNoEmptyTreeInReadOnlyMode() {
        start(MemberPolicy.STRICT, 4, "123");
        SimHost waiting = cluster.host(4);
        waiting.files.lines = cluster.lines();

        waiting.start();
        world.pass(20 * SECOND);

        assertThat(Objects.requireNonNull(waiting.replica()).status().readOnly())
                .isFalse();
    }

    @Test
    void minorityStopsWhileRemovedServersServeAnotherTimelineWithoutIt() {
        start(MemberPolicy.STRICT, 3, "123");
        change("1", "1");
        hosts("23").forEach(host -> host.isIsolated = true);
        // The two have left one after the other, and only the copy with more data may continue.
        world.await(
                "the recovery",
                60 * SECOND,
                () -> cluster.host(3).files.copies() > 0 || Remedies.recover(cluster.host(3)));
        world.pass(15 * SECOND);
        change("3", "23");

        writeAndHeal();

        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("23"));
        hosts("23").forEach(host -> host.stop(CrashStyle.KEPT));
        world.await("the end of the conflict", 15 * SECOND, cluster.host(1)::isServing);
    }

    @Test
    void stoppedSideStaysStoppedIfTheOtherOneLosesItsQuorum() {
        split("123", "1", "23", "1", "1");

        cluster.host(3).stop(CrashStyle.KEPT);

        assertThat(world.passUntil(30 * SECOND, cluster.host(1)::isServing)).isFalse();
        assertThat(cluster.host(2).status().remedy()).isEqualTo(IdentityStatus.Remedy.CHOOSE_SIDE);
    }

    @Test
    void observerStopsWithItsSide() {
        observer = "a4";
        split("1234", "234", "1", "234", "234");
        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("1"));
    }

    @Test
    void observerThatCannotReachTheOtherSideStopsToo() {
        observer = "a4";
        separate("1234", "234", "1", "234", "234");
        cluster.host(4).staleNames.put("a1", world.newAddress());
        cluster.host(1).staleNames.put("a4", world.newAddress());
        writeAndHeal();
        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("1"));
    }

    /** Leaves servers 2 to 5 on the stale side, of which server 5 is an observer. */
    private SimHost separateFromFirst() {
        observer = "a5";
        separate("12345", "2345", "1", "2345", "2345");
        return leaderOf("234");
    }

    private SimHost leaderOf(String numbers) {
        return hosts(numbers).stream()
                .filter(host -> Objects.requireNonNull(host.replica()).log().isLeading())
                .findFirst()
                .orElseThrow();
    }

    private void cutOffFromFirst(SimHost host) {
        cutOff(host, cluster.host(1));
    }

    /** Keeps two machines from making new connections to each other. */
    private void cutOff(SimHost one, SimHost other) {
        one.staleNames.put(other.name, world.newAddress());
        other.staleNames.put(one.name, world.newAddress());
    }

    @Test
    void leaderThatCannotReachTheOtherSideStopsToo() {
        cutOffFromFirst(separateFromFirst());

        writeAndHeal();

        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("1"));
        assertThat(cluster.hosts()).filteredOn(this::opensLockSession).isEqualTo(hosts("1"));
        assertThat(hosts("2345")).allMatch(host -> host.status().remedy() == IdentityStatus.Remedy.CHOOSE_SIDE);
    }

    @Test
    void contactOfOneObserverStopsItsSideAcrossAFailoverAndUntilTheOtherSideIsGone() {
        SimHost leader = separateFromFirst();
        hosts("234").forEach(this::cutOffFromFirst);
        writeAndHeal();
        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("1"));

        leader.stop(CrashStyle.KEPT);
        assertThat(world.passUntil(30 * SECOND, () -> hosts("2345").stream().anyMatch(SimHost::isServing)))
                .isFalse();

        cluster.host(1).stop(CrashStyle.KEPT);
        world.await(
                "the end of the conflict",
                30 * SECOND,
                () -> hosts("2345").stream().allMatch(host -> host == leader || host.isServing()));
    }

    /** The observer reaches too few voters to see that its side is a quorum of the common list, so it stops. */
    @Test
    void quorumOfTheCommonListServesAlthoughItsObserverHasStopped() {
        observer = "a6";
        separate("123456", "123456", "123", "3456", "3456");
        SimHost stopped = cluster.host(6);
        SimHost follower = hosts("345").stream()
                .filter(host -> !Objects.requireNonNull(host.replica()).log().isLeading())
                .findFirst()
                .orElseThrow();
        cutOff(stopped, follower);
        stopped.restart();
        hosts("345").stream()
                .filter(host -> host != follower)
                .forEach(host -> hosts("12").forEach(other -> cutOff(host, other)));

        writeAndHeal();

        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("345"));
    }

    /** The other members have given up the address of server 1, so whatever runs there may be a copy of the cluster. */
    @Test
    void memberWithAListOfItsOwnStopsOnlyItself() {
        separateFromFirst();
        for (SimHost host : hosts("234")) {
            cutOffFromFirst(host);
            host.files.lines = linesOf("2345");
            host.restart();
            world.pass(10 * SECOND);
        }

        writeAndHeal();

        assertThat(cluster.hosts()).filteredOn(SimHost::isServing).isEqualTo(hosts("1234"));
    }

    /** Server 1 is down, and a copy of it with a membership change of its own runs at an address that only one follower lists. */
    @Test
    void memberThatListsAVoterAtTheAddressOfACopyStopsOnlyItself() {
        separate("123", "123", "1", "23", "123");
        SimHost leader = leaderOf("23");
        SimHost misled = cluster.host(leader == cluster.host(2) ? 3 : 2);
        cluster.host(1).stop(CrashStyle.KEPT);
        SimHost copy = world.deploy("b", 3).host(1);
        copy.isClone = true;
        copy.files.lines = Deployment.linesOf(List.of(copy, cluster.host(2), cluster.host(3)));
        SimDirectory data = cluster.host(1).files.data.copy();
        data.members = copy.files.lines.text();
        Mistakes.replaceData(copy, data);
        misled.files.lines = copy.files.lines;
        misled.restart();
        world.pass(10 * SECOND);
        hosts("23").forEach(host -> host.isIsolated = false);

        world.pass(30 * SECOND);

        assertThat(misled.status().state()).isEqualTo(IdentityStatus.State.DIVERGED);
        assertThat(hosts("23")).filteredOn(SimHost::isServing).containsExactly(leader);
    }

    @Test
    void cloneOfARemovedServerDoesNotLockItOut() {
        start(MemberPolicy.STRICT, 3, "123");
        change("1", "12");
        SimHost removed = cluster.host(3);
        removed.stop(CrashStyle.KEPT);
        world.pass(30 * SECOND);
        SimHost clone = world.deploy("b", 3).host(3);
        clone.files.lines = Deployment.linesOf(List.of(cluster.host(1), cluster.host(2), clone));
        Mistakes.replaceData(clone, removed.files.data.copy());
        world.pass(5 * SECOND);
        clone.stop(CrashStyle.KEPT);

        removed.start();
        change("1", "123");

        world.await("the return", 30 * SECOND, cluster::isHealthy);
        assertThat(removed.files.copies()).isZero();
    }

    @Test
    void restoredServerStopsAtOnceAlthoughItsRemovedPeersStillCountAsLearners() {
        start(MemberPolicy.STRICT, 3, "123");
        change("1", "1");
        SimHost restored = cluster.host(1);
        SimDirectory backup = restored.files.data.copy();
        change("1", "23");
        restored.isIsolated = true;
        Mistakes.replaceData(restored, backup);
        world.await("the old history", 10 * SECOND, restored::isServing);

        restored.isIsolated = false;

        world.await("the stop", 4 * SECOND, () -> !restored.isServing());
    }

    @Test
    void serverThatBelievesTheRecoveredOriginalOfItsClusterNamesItsAddress() {
        start(MemberPolicy.STRICT, 3, "123");
        // Only a change puts the addresses into the log.
        change("1", "12");
        change("1", "123");
        Deployment original = cluster;
        SimDirectory outdated = original.host(1).files.data.copy();
        cluster = stagingCopy();
        SimHost survivor = original.host(3);
        original.hosts().subList(0, 2).forEach(Mistakes::empty);
        world.await("the recovery", 60 * SECOND, () -> survivor.files.copies() > 0 || Remedies.recover(survivor));
        world.await("the new timeline", 30 * SECOND, original::isHealthy);

        // The members in this data are the machines of the original, and the server lines do not count as edited.
        SimHost misled = cluster.host(1);
        outdated.members = cluster.lines().text();
        hosts("23").forEach(host -> host.isIsolated = true);
        Mistakes.replaceData(misled, outdated);
        world.await("the quarantine", 30 * SECOND, () -> misled.files.copies() > 0);
        hosts("23").forEach(host -> host.isIsolated = false);
        world.pass(20 * SECOND);

        assertThat(misled.status().reason())
                .containsPattern("the ensemble at a[23]:2888")
                .contains("restart this server");
        Remedies.apply(world, List.of(cluster));
        assertThat(hosts("23")).allMatch(host -> host.files.copies() == 0);
    }

    @Test
    void addedServerWithAnOlderSnapshotIgnoresTheNewOwnerOfARemovedAddress() {
        start(MemberPolicy.STRICT, 4, "1234");
        change("1", "123");
        SimHost added = cluster.host(4);
        Objects.requireNonNull(added.run).server.input(PaxosReplica::onSnapshotWanted);
        world.pass(SECOND);
        change("1", "1234");
        change("3", "34");
        hosts("12").forEach(host -> host.files.lines = linesOf("12"));
        hosts("12").forEach(host -> host.stop(CrashStyle.KEPT));
        world.pass(30 * SECOND);
        hosts("12").forEach(Mistakes::empty);
        world.await("the other cluster", 30 * SECOND, cluster.host(1)::isServing);

        added.restart();
        world.pass(20 * SECOND);

        assertThat(added.status().state()).isEqualTo(IdentityStatus.State.VOTING);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1", "2", "12"})
    void serversThatHaveRefusedAStagingDirectoryRestartBesideIt(String restarted) {
        start(MemberPolicy.STRICT, 3, "123");
        Deployment staging = stagingCopy();
        staging.hosts().forEach(host -> host.stop(CrashStyle.KEPT));
        Mistakes.replaceData(cluster.host(3), staging.host(3).files.data.copy());
        world.pass(10 * SECOND);
        world.checker.write(cluster.host(1));
        world.pass(SECOND);

        hosts(restarted).forEach(SimHost::restart);
        world.pass(20 * SECOND);

        assertThat(hosts("12")).allMatch(host -> host.isServing() && host.files.copies() == 0);
        Remedies.apply(world, List.of(cluster));
        world.checker.checkEnd(cluster);
    }

    /** Starts a second deployment on snapshots of the running disks. */
    private Deployment stagingCopy() {
        Deployment staging = world.deploy("b", 3);
        for (SimHost clone : staging.hosts()) {
            clone.isClone = true;
            Mistakes.replaceData(
                    clone, cluster.host(clone.number.value()).files.data.copy());
        }
        world.await("the copy", 60 * SECOND, staging::isHealthy);
        return staging;
    }
}
