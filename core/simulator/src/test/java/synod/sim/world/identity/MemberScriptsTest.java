package synod.sim.world.identity;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.replica.identity.IdentityStatus;
import synod.replica.log.Durability;
import synod.replica.members.MemberChanges.Outcome;
import synod.replica.members.MemberPolicy;
import synod.replica.members.list.ServerList;
import synod.sim.disk.CrashStyle;

/** Membership changes that meet handshakes, DNS and restored disks. */
@Tag("full")
final class MemberScriptsTest {
    private static final long SECOND = IdentityWorld.SECOND;

    private IdentityWorld world = new IdentityWorld(1, MemberPolicy.STRICT, Durability.Mode.DISK, null);

    private Deployment running(MemberPolicy policy, int size, int started) {
        world = new IdentityWorld(1, policy, Durability.Mode.DISK, null);
        Deployment cluster = world.deploy("a", size);
        Deployment first = new Deployment("a", cluster.hosts().subList(0, started));
        first.hosts().forEach(host -> host.files.lines = first.lines());
        first.hosts().forEach(SimHost::start);
        awaitHealthy(first);
        return cluster;
    }

    private void awaitHealthy(Deployment cluster) {
        world.await(cluster.name(), 60 * SECOND, cluster::isHealthy);
        world.checker.checkEnd(cluster);
    }

    private static SimHost withRole(List<SimHost> hosts, boolean leads) {
        return hosts.stream()
                .filter(host -> Objects.requireNonNull(host.run).server.isLeading() == leads)
                .findFirst()
                .orElseThrow();
    }

    private static List<Outcome> begin(SimHost asked, ServerList wanted) {
        List<Outcome> outcomes = new ArrayList<>();
        asked.changeMembers(wanted, outcomes::add);
        return outcomes;
    }

    private void awaitDone(List<Outcome> outcomes) {
        world.await("the change", 120 * SECOND, () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.DONE);
    }

    /** Returns true if a write reaches the disk of a server. */
    private boolean getsWrite(SimHost writer, SimHost server) {
        int before = world.checker.acknowledged();
        world.checker.write(writer);
        world.pass(20 * SECOND);
        assertThat(world.checker.acknowledged()).isEqualTo(before + 1);
        return server.files.data.text().contains("<write " + before + ">");
    }

    @ParameterizedTest
    @CsvSource({
        "STRICT, true, true",
        "STRICT, true, false",
        "STRICT, false, true",
        "STRICT, false, false",
        "ZOOKEEPER, false, false"
    })
    void removedServerGetsNoLaterWriteUnlessThePolicyAdmitsIt(MemberPolicy policy, boolean leads, boolean isAsked) {
        Deployment cluster = running(policy, 3, 3);
        SimHost removed = withRole(cluster.hosts(), leads);
        List<SimHost> rest =
                cluster.hosts().stream().filter(host -> host != removed).toList();
        assertThat(getsWrite(rest.getFirst(), removed)).isTrue();

        awaitDone(begin(isAsked ? removed : rest.getFirst(), Deployment.linesOf(rest)));
        world.pass(2 * SECOND);

        assertThat(getsWrite(rest.getFirst(), removed)).isEqualTo(policy == MemberPolicy.ZOOKEEPER);
        rest.forEach(SimHost::restart);
        world.await("the restart", 60 * SECOND, () -> rest.stream().allMatch(SimHost::isServing));
        assertThat(getsWrite(rest.getFirst(), removed)).isEqualTo(policy == MemberPolicy.ZOOKEEPER);
        awaitDone(begin(rest.getFirst(), cluster.lines()));
        awaitHealthy(cluster);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 3", "false, 3", "false, 8", "false, 12"})
    void serverThatRestartsAfterItsRemovalIsAddedAgainAtOnce(boolean asksLeader, int downSeconds) {
        Deployment cluster = running(MemberPolicy.STRICT, 4, 4);
        List<SimHost> rest = cluster.hosts().subList(0, 3);
        awaitDone(begin(cluster.host(1), Deployment.linesOf(rest)));
        cluster.host(4).stop(CrashStyle.KEPT);
        world.pass(downSeconds * SECOND);
        cluster.host(4).start();
        world.pass(SECOND);

        awaitDone(begin(withRole(rest, asksLeader), cluster.lines()));

        awaitHealthy(cluster);
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void newServerWithAWildcardAndNoDnsRecordIsAdded(boolean asksLeader, boolean startsFirst) {
        Deployment cluster = running(MemberPolicy.STRICT, 4, 3);
        SimHost added = cluster.host(4);
        added.isNameWithdrawn = true;
        added.files.lines = ServerList.parse(cluster.lines().text().replace("=a4:", "=0.0.0.0:"));
        if (startsFirst) {
            added.start();
            world.pass(SECOND);
        }

        List<Outcome> outcomes = begin(withRole(cluster.hosts().subList(0, 3), asksLeader), cluster.lines());
        world.pass(SECOND / 2);
        added.start();

        awaitDone(outcomes);
        added.isNameWithdrawn = false;
        awaitHealthy(cluster);
    }

    @Test
    void serverWithAnotherNameIsNotAddedForOneWithoutADnsRecord() {
        Deployment cluster = running(MemberPolicy.STRICT, 4, 3);
        SimHost stranger = world.deploy("b", 4).host(4);
        stranger.files.lines = Deployment.linesOf(List.of(cluster.host(1), cluster.host(2), cluster.host(3), stranger));
        cluster.host(4).isNameWithdrawn = true;
        List<Outcome> outcomes = begin(cluster.host(1), cluster.lines());
        world.pass(SECOND);

        stranger.start();

        world.await("the change", 120 * SECOND, () -> !outcomes.isEmpty());
        assertThat(outcomes).containsExactly(Outcome.NO_QUORUM);
        assertThat(Objects.requireNonNull(stranger.replica()).appliedSlot()).isZero();
    }

    @Test
    void unverifiedReplacementIsAddedAgainAfterItsRemoval() {
        Deployment cluster = running(MemberPolicy.ZOOKEEPER, 3, 3);
        List<SimHost> rest = cluster.hosts().subList(0, 2);
        SimHost moved = cluster.host(3);
        moved.stop(CrashStyle.KEPT);
        rest.forEach(host -> host.staleNames.put(moved.name, moved.address));
        moved.address = world.newAddress();
        Mistakes.empty(moved);
        world.await("the replacement", 30 * SECOND, moved::isServing);
        awaitDone(begin(cluster.host(1), Deployment.linesOf(rest)));
        world.pass(5 * SECOND);
        rest.forEach(host -> host.staleNames.clear());

        awaitDone(begin(cluster.host(1), cluster.lines()));

        awaitHealthy(cluster);
    }

    @Test
    void recoveryOnARemovedServerStopsNoQuorumAndAsksForAChoice() {
        Deployment cluster = running(MemberPolicy.STRICT, 2, 2);
        SimHost removed = cluster.host(2);
        awaitDone(begin(cluster.host(1), Deployment.linesOf(List.of(cluster.host(1)))));
        removed.isIsolated = true;
        world.await("the recovery", 60 * SECOND, () -> Remedies.recover(removed));
        world.pass(10 * SECOND);
        removed.isIsolated = false;

        assertThat(world.passUntil(15 * SECOND, () -> !cluster.host(1).isServing()))
                .isFalse();

        assertThat(removed.status().remedy()).isEqualTo(IdentityStatus.Remedy.RENEW_CONSENT);
        Remedies.apply(world, List.of(cluster));
    }

    @Test
    void timelineOfRemovedServersDoesNotServeBesideTheQuorumThatRemovedThem() {
        Deployment cluster = running(MemberPolicy.STRICT, 3, 3);
        List<SimHost> removed = cluster.hosts().subList(1, 3);
        awaitDone(begin(cluster.host(1), Deployment.linesOf(List.of(cluster.host(1)))));
        removed.forEach(host -> host.isIsolated = true);
        SimHost survivor = Collections.max(
                removed,
                Comparator.comparingLong(host -> IdentityScript.node(host).log().intactUpTo()));
        SimDirectory before = survivor.files.data;
        world.await("the recovery", 60 * SECOND, () -> survivor.files.data != before || Remedies.recover(survivor));
        world.await("the new timeline", 30 * SECOND, () -> removed.stream().allMatch(SimHost::isServing));
        world.pass(10 * SECOND);

        removed.forEach(host -> host.isIsolated = false);
        world.pass(15 * SECOND);

        assertThat(cluster.host(1).isServing()).isTrue();
        assertThat(removed)
                .allMatch(host -> !host.isServing() && host.status().state() == IdentityStatus.State.FOREIGN);
        Remedies.apply(world, List.of(cluster));
    }

    @Test
    void serverWhoseCertificateIsRefusedGetsNoDataAndNamesTheCause() {
        Deployment cluster = running(MemberPolicy.STRICT, 4, 3);
        world.hasCertificates = true;
        SimHost added = cluster.host(4);

        added.start();
        world.pass(9 * SECOND);

        assertThat(added.ensembleId()).isZero();
        assertThat(added.status().reason()).contains("may refuse the certificate");
        awaitDone(begin(cluster.host(1), cluster.lines()));
        awaitHealthy(cluster);
    }
}
