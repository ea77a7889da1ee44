package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.NodeId;
import synod.replica.Services;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.RecoveryPreview;
import synod.replica.log.Durability;
import synod.replica.members.MemberPolicy;
import synod.replica.wire.peer.ClusterId;
import synod.sim.disk.CrashStyle;
import synod.sim.disk.SimDisk;

/** The situations that an operator meets most, and the forced recovery. */
@Tag("full")
final class IdentityScriptsTest {
    private static final long SECOND = IdentityWorld.SECOND;

    private IdentityWorld world = new IdentityWorld(1, MemberPolicy.STRICT, Durability.Mode.DISK, null);

    private void use(MemberPolicy policy, Durability.Mode durability) {
        world = new IdentityWorld(1, policy, durability, null);
    }

    private Deployment running(String name, int size) {
        Deployment cluster = world.deploy(name, size);
        cluster.hosts().forEach(SimHost::start);
        awaitHealthy(cluster);
        return cluster;
    }

    private void awaitHealthy(Deployment cluster) {
        world.await(cluster.name(), 40 * SECOND, cluster::isHealthy);
        world.checker.checkEnd(cluster);
    }

    private void await(SimHost host, State state) {
        world.await(host + " " + state, 30 * SECOND, () -> host.status().state() == state);
    }

    private static RecoveryPreview preview(SimHost host) {
        return Objects.requireNonNull(Objects.requireNonNull(host.identity()).previewRecovery());
    }

    private static ClusterId clusterOf(SimHost host) {
        return Objects.requireNonNull(host.replica()).log().cluster();
    }

    private void recover(SimHost host) {
        SimDirectory before = host.files.data;
        world.await("the recovery", 30 * SECOND, () -> host.files.data != before || Remedies.recover(host));
        world.pass(SECOND);
    }

    private Deployment withoutThird(boolean isWritten) {
        use(MemberPolicy.ZOOKEEPER, Durability.Mode.DISK);
        Deployment cluster = world.deploy("a", 3);
        cluster.host(1).start();
        cluster.host(2).start();
        await(cluster.host(2), State.VOTING);
        if (isWritten) {
            world.checker.write(cluster.host(2));
        }
        return cluster;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateVoterWithAnEmptyTreeStopsNoMajorityEvenIfItCannotYield(boolean hasOwnLine) {
        Deployment cluster = withoutThird(true);
        world.spared.addAll(cluster.hosts().subList(0, 2));
        cluster.host(3).files.volumes.obstacle = SimVolumes.Obstacle.FULL_DISK;

        new Mistakes(world).runAlone(cluster.host(3), hasOwnLine, Services.Use.EMPTY);

        assertThat(world.passUntil(20 * SECOND, () -> !cluster.host(1).isServing()))
                .isFalse();
        cluster.host(3).files.volumes.obstacle = null;
        cluster.host(3).restart();
        awaitHealthy(cluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void lateVoterWithZnodesStopsAWrittenMajorityAndReplacesAnUnwrittenOne(boolean isWritten) {
        Deployment cluster = withoutThird(isWritten);

        new Mistakes(world).runAlone(cluster.host(3), true, Services.Use.HOLDS_DATA);

        if (isWritten) {
            cluster.hosts().forEach(host -> await(host, State.FOREIGN));
            assertThat(cluster.hosts()).noneMatch(SimHost::isServing).allMatch(host -> host.files.copies() == 0);
        } else {
            awaitHealthy(cluster);
            assertThat(cluster.host(1).files.data.shown.get(0)).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void serverThatHasYieldedDoesNotRejoinASlowerOne(int slower) {
        Deployment cluster = withoutThird(false);
        cluster.host(slower).staleNames.put("a3", world.newAddress());
        new Mistakes(world).runAlone(cluster.host(3), true, Services.Use.HOLDS_DATA);
        SimHost faster = cluster.host(3 - slower);
        world.await("the first yield", 30 * SECOND, () -> faster.files.copies() > 0);
        world.pass(2 * SECOND);

        cluster.host(slower).staleNames.clear();

        awaitHealthy(cluster);
        assertThat(faster.files.data.shown.get(0)).isTrue();
        assertThat(faster.files.copies()).isOne();
    }

    @Test
    void foreignServerAtTheAddressOfAFounderStopsNoVoterThatHasNotMetIt() {
        use(MemberPolicy.ZOOKEEPER, Durability.Mode.DISK);
        Deployment cluster = running("a", 5);
        cluster.host(5).stop(CrashStyle.KEPT);
        Mistakes.empty(cluster.host(1));
        await(cluster.host(1), State.VOTING);

        new Mistakes(world).runAlone(cluster.host(5), true, Services.Use.HOLDS_DATA);

        assertThat(world.passUntil(15 * SECOND, () -> !cluster.host(1).isServing()))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void oneOfTwoVotersRestartsEmptyUnderLoad(int emptied) {
        Deployment cluster = running("a", 2);
        cluster.hosts().forEach(world.checker::write);
        world.pass(IdentityWorld.MILLISECOND);

        Mistakes.empty(cluster.host(emptied));

        awaitHealthy(cluster);
    }

    @ParameterizedTest
    @EnumSource
    void survivorOfTwoEmptiedVotersIsStuckUntilARecovery(MemberPolicy policy) {
        use(policy, Durability.Mode.DISK);
        Deployment cluster = running("a", 3);
        for (int timeline = 2; timeline <= 3; timeline++) {
            SimHost survivor = cluster.host(timeline);
            long id = clusterOf(survivor).id();
            BitSet written = (BitSet) survivor.files.data.shown.clone();
            assertThat(preview(survivor).obstacle()).contains("a quorum works");
            cluster.hosts().stream().filter(host -> host != survivor).forEach(Mistakes::empty);
            cluster.hosts().forEach(host -> await(host, State.STUCK));
            assertThat(Objects.requireNonNull(survivor.identity()).recover("other"))
                    .contains("have changed");

            recover(survivor);

            awaitHealthy(cluster);
            cluster.host(1).restart();
            awaitHealthy(cluster);
            assertThat(clusterOf(cluster.host(1)))
                    .extracting(ClusterId::id, ClusterId::timeline)
                    .containsExactly(id, timeline);
            assertThat(written.stream()).isNotEmpty().allMatch(cluster.host(1).files.data.shown::get);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void slowBootstrapIsNeverCalledStuck(int late) {
        List<String> log = new ArrayList<>();
        world = new IdentityWorld(1, MemberPolicy.STRICT, Durability.Mode.DISK, log::add);
        Deployment cluster = world.deploy("a", 3);
        cluster.hosts().forEach(SimHost::start);
        cluster.host(late).isIsolated = true;
        world.pass(10 * SECOND);
        cluster.host(late).isIsolated = false;

        awaitHealthy(cluster);

        assertThat(log)
                .filteredOn(line -> line.contains(": state "))
                .isNotEmpty()
                .noneMatch(line -> line.contains("synod recover"));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void votersWithDifferentSeedsAreAdvisedToCompareThem(int odd) {
        SimHost source = running("b", 1).host(1);
        SimDirectory older = source.files.seedOf(source.files.read());
        world.checker.write(source);
        world.pass(SECOND);
        SimDirectory newer = source.files.seedOf(source.files.read());
        Deployment cluster = world.deploy("a", 3);

        cluster.hosts().forEach(host -> Mistakes.replaceData(host, (host == cluster.host(odd) ? older : newer).copy()));
        world.pass(15 * SECOND);

        assertThat(cluster.hosts()).allMatch(host -> host.status().remedy() == IdentityStatus.Remedy.COMPARE_SEEDS);
    }

    @Test
    void recoveryIsAdvisedOnlyAfterMinutesWithoutProgress() {
        Deployment cluster = running("a", 3);
        SimHost left = cluster.host(1);
        List<SimHost> others = cluster.hosts().subList(1, 3);
        BooleanSupplier advisesRecovery = () -> left.status().text().contains("synod recover");

        others.forEach(host -> host.stop(CrashStyle.KEPT));
        assertThat(world.passUntil(110 * SECOND, advisesRecovery)).isFalse();
        assertThat(world.passUntil(20 * SECOND, advisesRecovery)).isTrue();

        others.forEach(SimHost::start);
        world.await("the end of that advice", 10 * SECOND, () -> !advisesRecovery.getAsBoolean());
        assertThat(world.passUntil(20 * SECOND, advisesRecovery)).isFalse();
        awaitHealthy(cluster);
    }

    @Test
    void serverThatFetchesASnapshotIsCatchingUp() {
        Deployment cluster = running("a", 3);
        SimHost slow = cluster.host(3);
        cluster.hosts().subList(1, 3).forEach(Mistakes::empty);
        await(cluster.host(1), State.STUCK);
        slow.stallsSnapshots = true;

        recover(cluster.host(1));
        world.pass(30 * SECOND);

        assertThat(slow.status())
                .extracting(IdentityStatus::state, IdentityStatus::remedy)
                .containsExactly(State.CATCHING_UP, IdentityStatus.Remedy.NONE);
        assertThat(Objects.requireNonNull(slow.identity()).cluster()).isEqualTo(ClusterId.UNKNOWN);
        slow.stallsSnapshots = false;
        awaitHealthy(cluster);
    }

    @Test
    void slowRecoveryAdvisesWaitingAndIsNotRepeated() {
        Deployment cluster = running("a", 3);
        SimHost survivor = cluster.host(1);
        List<SimHost> slow = cluster.hosts().subList(1, 3);
        slow.forEach(Mistakes::empty);
        await(survivor, State.STUCK);
        slow.forEach(host -> host.stallsSnapshots = true);

        recover(survivor);
        world.pass(30 * SECOND);

        assertThat(survivor.status().text())
                .startsWith("a recovery is under way")
                .doesNotContain("synod recover");
        assertThat(world.passUntil(30 * SECOND, () -> Remedies.recover(survivor)))
                .isFalse();
        slow.forEach(host -> host.stallsSnapshots = false);
        awaitHealthy(cluster);
    }

    @Test
    void corruptRecordEndsTheRecoveredLogAndThePreviewSaysSo() {
        Deployment cluster = running("a", 3);
        SimHost survivor = cluster.host(3);
        int corrupt = survivor.files.data.shown.length();
        for (int write = 0; write < 3; write++) {
            world.checker.write(survivor);
            world.pass(SECOND);
        }
        SimDisk disk = survivor.files.data.disk;
        for (String file : disk.list()) {
            int at = new String(disk.contents(file), StandardCharsets.ISO_8859_1).indexOf("/w" + corrupt);
            if (at >= 0) {
                disk.flipBit(file, 8L * at);
            }
        }
        survivor.files.data.shown.clear(corrupt, corrupt + 3);
        cluster.hosts().subList(0, 2).forEach(Mistakes::empty);
        survivor.restart();
        await(survivor, State.STUCK);
        assertThat(preview(survivor).highestSlot())
                .isGreaterThan(preview(survivor).keptSlot());

        recover(survivor);

        world.await("the new timeline", 40 * SECOND, cluster::isHealthy);
        assertThat(world.checker
                        .writesIn(Objects.requireNonNull(survivor.replica()).tree())
                        .cardinality())
                .isEqualTo(corrupt);
    }

    @Test
    void newTimelineWaitsForSessionsAndVotersAndIsSuspendedBesideAWorkingQuorum() {
        Deployment cluster = running("a", 3);
        SimHost survivor = cluster.host(3);
        survivor.isIsolated = true;
        world.pass(30 * SECOND);
        assertThat(preview(survivor).waitMillis())
                .as("the others may have served until now")
                .isGreaterThan(9_000);

        recover(survivor);
        await(survivor, State.BOOTSTRAPPING);
        assertThat(world.passUntil(5 * SECOND, survivor::isServing)).isFalse();
        assertThat(cluster.host(1).isServing()).isTrue();
        survivor.isIsolated = false;

        world.await(
                "the suspension", 5 * SECOND, () -> survivor.status().remedy() == IdentityStatus.Remedy.RENEW_CONSENT);
        assertThat(cluster.hosts().subList(0, 2)).allMatch(host -> host.isServing() && host.files.copies() == 0);
        world.pass(2 * SECOND);
        assertThat(preview(survivor).obstacle()).contains("a quorum works");
    }

    @Test
    void replacementsDoNotShortenTheWaitForSessions() {
        SimHost survivor = running("a", 3).host(3);
        Deployment added = world.deploy("b", 2);
        Deployment next = new Deployment("b", List.of(added.host(1), added.host(2), survivor));
        for (SimHost host : next.hosts()) {
            host.isIsolated = true;
            host.files.lines = next.lines();
            host.restart();
        }

        world.pass(30 * SECOND);

        assertThat(preview(survivor).obstacle()).isNull();
        assertThat(preview(survivor).waitMillis()).isEqualTo(10_000);
    }

    @Test
    void consentOfACancelledCommandLapses() {
        SimHost survivor = running("a", 3).host(3);
        survivor.isIsolated = true;
        world.pass(15 * SECOND);
        assertThat(Remedies.recover(survivor)).isFalse();
        world.pass(15 * SECOND);
        assertThat(preview(survivor).waitMillis()).isZero();

        world.pass(30 * SECOND);

        assertThat(preview(survivor).waitMillis()).isEqualTo(10_000);
    }

    @Test
    void neitherOfTwoRecoveriesYields() {
        Deployment cluster = running("a", 2);
        cluster.host(1).isIsolated = true;
        cluster.hosts().forEach(this::recover);
        cluster.host(1).isIsolated = false;

        world.pass(20 * SECOND);

        assertThat(cluster.hosts())
                .allMatch(host -> host.status().state() == State.FOREIGN && host.files.copies() == 1);
    }

    @Test
    void recoveredCopyBehindAStaleNameDoesNotOutrankTheOriginal() {
        Deployment cluster = running("a", 3);
        SimHost copy = world.deploy("b", 1).host(1);
        copy.isIsolated = true;
        Mistakes.replaceData(copy, cluster.host(1).files.data.copy());
        recover(copy);
        world.spared.addAll(cluster.hosts().subList(1, 3));

        world.spared.forEach(host -> host.staleNames.put("a1", copy.address));
        cluster.host(1).stop(CrashStyle.KEPT);
        copy.isIsolated = false;
        world.pass(15 * SECOND);

        assertThat(Objects.requireNonNull(cluster.host(2).identity()).foreignVoters())
                .containsExactly(NodeId.of(1));
        assertThat(world.spared).allMatch(SimHost::isServing);
    }

    @Test
    void votersInDoubtRecoverFromTheLongerCopy() {
        use(MemberPolicy.STRICT, Durability.Mode.REPLICAS);
        Deployment cluster = running("a", 3);
        world.checker.checkEnd(cluster);
        cluster.hosts().forEach(host -> host.stop(CrashStyle.LOST));
        cluster.host(1).start();
        cluster.host(2).start();
        world.pass(10 * SECOND);
        assertThat(cluster.host(1).status().state()).isEqualTo(State.IN_DOUBT);

        recover(cluster.host(preview(cluster.host(1)).obstacle() == null ? 1 : 2));

        await(cluster.host(1), State.VOTING);
        Mistakes.empty(cluster.host(3));
        awaitHealthy(cluster);
    }

    @Test
    void previewNamesTheServerWithMoreData() {
        Deployment cluster = running("a", 3);
        SimHost leader = cluster.hosts().stream()
                .filter(host -> Objects.requireNonNull(host.run).server.isLeading())
                .findFirst()
                .orElseThrow();
        List<SimHost> others =
                cluster.hosts().stream().filter(host -> host != leader).toList();
        world.checker.write(leader);
        others.forEach(Mistakes::empty);
        await(others.get(0), State.STUCK);

        assertThat(preview(others.get(0)).obstacle()).contains("server " + leader.number.value() + " has more");
    }
}
