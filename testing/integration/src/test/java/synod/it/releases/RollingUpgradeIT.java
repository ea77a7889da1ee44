package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.it.Commands;
import synod.it.audit.Load;
import synod.it.cluster.Clients;
import synod.it.cluster.Filling;
import synod.kernel.FeatureLevel;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.ServerProcess;

/** Servers of the present code in one ensemble with those of a release. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class RollingUpgradeIT {
    private static final int WRITES = 50;
    private static final int OTHER_RELEASE = 6;

    @Test
    void upgradesUnderLoadAndRollsBackUntilTheFinish() throws Exception {
        String last = Release.LAST.classpath();
        try (Installation site = new Installation(Release.LAST, 3)) {
            Cluster cluster = site.cluster.startAndWait();
            ServerProcess first = cluster.servers().getFirst();
            Contents contents = new Contents(site);
            Deletion byLast = Deletion.of(first, "/old");
            await().untilAsserted(() -> {
                Commands.Outcome check = site.checkUpgrade();
                assertThat(check.code()).as(check.toString()).isZero();
            });
            try (Load load = Load.start(cluster, 1)) {
                site.takeBackup(first);
                roll(cluster, load, server -> server.install(null));
                byLast.assertRestoredBy(site, first);
                Deletion byPresent = Deletion.of(first, "/new");
                // The release must read a snapshot and a history that the present code has written.
                site.takeBackup(first);
                roll(cluster, load, server -> server.useClasspath(last));
                byPresent.assertRestoredBy(site, first);
                contents.assertKept();

                roll(cluster, load, server -> server.install(null));
                site.awaitLevel(Release.LAST.level());
                site.finishUpgrade();
                site.awaitLevel(FeatureLevel.SUPPORTED.highest());
                load.awaitAcknowledged(WRITES);
                load.audit();
            }
            site.assertNothingIsQuarantined();
            contents.assertKept();
            contents.endSessions();

            assertThat(first.stop()).isZero();
            first.useClasspath(last);
            first.start();
            if (Release.LAST.level() == FeatureLevel.SUPPORTED.highest()) {
                // The finish had no level to raise, so a rollback is still possible.
                cluster.awaitServing();
            } else {
                first.expectEnd();
                assertThat(first.awaitEnd()).isEqualTo(OTHER_RELEASE);
            }
        }
    }

    private static void roll(Cluster cluster, Load load, Consumer<ServerProcess> install) {
        for (ServerProcess server : cluster.servers()) {
            load.awaitAcknowledged(WRITES);
            assertThat(server.stop()).isZero();
            install.accept(server);
            server.start();
            cluster.awaitServing();
        }
    }

    static Stream<Release> releasesOfOlderLevels() {
        return Release.selected().filter(release -> !release.hasOnlyZnodes() && release.level() < FeatureLevel.SIXTH);
    }

    /** The ensemble was upgraded to 0.4.0, but nobody has finished that upgrade. */
    @ParameterizedTest
    @MethodSource("releasesOfOlderLevels")
    void raisesAnOlderLevelOnceAnUpgradedServerLeads(Release origin) throws Exception {
        String bridge = Release.LEVEL_SIX.classpath();
        try (Installation site = new Installation(origin, 3)) {
            Cluster cluster = site.cluster.startAndWait();
            site.awaitLevel(origin.level());
            cluster.servers().forEach(ServerProcess::stop);
            cluster.servers().forEach(server -> server.useClasspath(bridge));
            ServerProcess leader = cluster.startAndWait().awaitLeader();
            Contents contents = new Contents(site);
            Deletion deletion = Deletion.of(leader, "/deleted");
            site.awaitLevel(origin.level());
            Commands.Outcome check = site.checkUpgrade();
            assertThat(check.code()).as(check.toString()).isOne();
            assertThat(check.out()).contains("feature level " + origin.level());

            List<ServerProcess> order = new ArrayList<>(cluster.servers());
            order.remove(leader);
            order.add(leader);
            try (Load load = Load.start(cluster, 1)) {
                for (ServerProcess server : order) {
                    assertThat(server.stop()).isZero();
                    load.awaitAcknowledged(WRITES);
                    awaitFollowers(cluster, 1);
                    server.install(null);
                    server.start();
                    // Below level 6, an upgraded server votes, but takes no clients.
                    awaitFollowers(cluster, 2);
                    if (server.equals(order.getFirst())) {
                        Await.text(() -> site.admin(server).get("/health/ready").body(), "only from level 6");
                    }
                }
                cluster.awaitServing();
                site.awaitLevel(FeatureLevel.SIXTH);
                load.awaitAcknowledged(WRITES);
                load.audit();
            }
            site.assertNothingIsQuarantined();
            contents.assertKept();
            deletion.assertRestoredBy(site, leader);
            contents.endSessions();
        }
    }

    private static void awaitFollowers(Cluster cluster, int count) {
        await(count + " followers").until(() -> Filling.figure(cluster.awaitLeader(), "synced_followers") == count);
    }

    @Test
    void refusesPeersWithoutLevelSixAndNamesTheUpgradeStep() throws Exception {
        try (Installation site = new Installation(Release.LEVEL_FIVE, 3)) {
            Cluster cluster = site.cluster.startAndWait();
            Contents contents = new Contents(site);
            ServerProcess early = cluster.awaitFollower();
            assertThat(early.stop()).isZero();
            early.install(null);
            early.start();
            await().untilAsserted(() -> assertThat(early.logTail(100))
                    .contains("supports only feature level 1 to 5", "upgrade it to 0.4.0 first"));
            ZooKeeper zk = Clients.connect(cluster.connectString());
            zk.create("/meanwhile", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            zk.close();
            assertThat(early.mode()).isEmpty();

            // The old servers have a write that this one lacks, also when they have lost their quorum.
            ServerProcess leader = cluster.awaitLeader();
            leader.kill();
            Await.text(() -> site.admin(early).get("/api/v1/recovery").body(), "may have a quorum or later writes");
            leader.start();

            // The refused attempt has not closed the way through 0.4.0.
            early.stop();
            early.useClasspath(Release.LEVEL_SIX.classpath());
            early.start();
            cluster.awaitServing();
            site.awaitLevel(FeatureLevel.FIFTH);
            site.assertNothingIsQuarantined();
            contents.assertKept();
            contents.endSessions();
        }
    }

    @Test
    void emptiedServerCopiesTheDataFromTheOtherRelease() throws Exception {
        String last = Release.LAST.classpath();
        try (Installation site = new Installation(Release.LAST, 3, "snapCount=20")) {
            Cluster cluster = site.cluster.startAndWait();
            Contents contents = new Contents(site);
            ServerProcess emptied = cluster.servers().getFirst();
            for (ServerProcess server : cluster.servers()) {
                server.stop();
                if (server.equals(emptied)) {
                    server.wipe();
                }
                site.startPresent(List.of(server));
            }
            contents.assertKept();

            emptied.stop();
            emptied.wipe();
            emptied.useClasspath(last);
            emptied.start();
            cluster.awaitServing();
            contents.assertKept();
            assertThat(emptied.countInLog("fetched a snapshot")).isEqualTo(2);
            contents.endSessions();
        }
    }
}
