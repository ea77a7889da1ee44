package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.check.Guarantee;
import synod.it.faults.FaultyServer;
import synod.it.releases.Release;
import synod.kernel.FeatureLevel;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.Waiting;

/**
 * Rolling upgrades from the last release and their rollback under the faults and clients of {@link GuaranteesIT}, with the same options. A {@link
 * Ledger} judges guarantees 6 and 7 across all stages. The servers have token files, and a mirror that changes its release before or after
 * them.
 */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class UpgradeGuaranteesIT {
    private static final int SERVERS = 3;

    private final long seed = Long.getLong("synod.it.seed", 1);
    private final long seconds = Long.getLong("synod.it.seconds", 600);
    private int schedules;

    @TempDir
    Path folder;

    /** Judges a stage in which servers of the old release run. */
    private static void judgeMixed(Verdict verdict) {
        verdict.assertKept();
        verdict.assertJudged();
    }

    @Test
    void upgradedServersKeepAllGuaranteesBeforeAndAfterTheFinish() throws Exception {
        try (Ensemble ensemble = prepareOld();
                MirrorSite mirror = startWithMirror(ensemble)) {
            Ledger ledger = new Ledger(ensemble.cluster);
            judgeMixed(Trial.run(ensemble, title("upgrade"), seed, trial -> {
                ledger.join(trial.crowd);
                roll(ensemble, trial, "this release", server -> server.install(null));
                mirror.restart(server -> server.install(null));
            }));

            Verdict verdict = Trial.run(ensemble, title("finish"), seed, trial -> {
                ledger.join(trial.crowd);
                mirror.admin.finishUpgrade();
                trial.suffer(draw(seconds * 3 / 10));
                assertLevel(ensemble.cluster, Release.LAST.level());
                mirror.source.finishUpgrade();
                assertLevel(ensemble.cluster, FeatureLevel.SUPPORTED.highest());
                trial.note("the upgrade is finished");
                trial.suffer(draw(seconds * 3 / 10));
            });
            verdict.assertKept();
            // The faults of a part of a run may send no client away.
            verdict.assertJudged(
                    EnumSet.complementOf(EnumSet.of(Guarantee.EARLY_NOTICE)).toArray(Guarantee[]::new));
            assertLevel(mirror.cluster, FeatureLevel.SUPPORTED.highest());
            assertKept(ledger, mirror);
        }
    }

    @Test
    void theWayBackLosesNoWrite() throws Exception {
        String old = oldClasspath();
        try (Ensemble ensemble = prepareOld();
                MirrorSite mirror = startWithMirror(ensemble)) {
            Ledger ledger = new Ledger(ensemble.cluster);
            judgeMixed(Trial.run(ensemble, title("way back"), seed, trial -> {
                ledger.join(trial.crowd);
                mirror.restart(server -> server.install(null));
                roll(ensemble, trial, "this release", server -> server.install(null));
                mirror.source.assertEachServerNeedsTheToken();
                mirror.restart(server -> server.useClasspath(old));
                roll(ensemble, trial, "the old release", server -> server.useClasspath(old));
            }));
            assertLevel(ensemble.cluster, Release.LAST.level());
            assertLevel(mirror.cluster, Release.LAST.level());
            assertKept(ledger, mirror);
        }
    }

    private static void assertKept(Ledger ledger, MirrorSite mirror) throws Exception {
        ledger.assertKept();
        ledger.assertCopied(mirror.server);
        mirror.assertEqualsItsSource();
        mirror.source.assertEachServerNeedsTheToken();
    }

    private String title(String stage) {
        return stage + ", -Dsynod.it.seed=" + seed + " -Dsynod.it.seconds=" + seconds;
    }

    /** The classes of the tests add the disk that fails on command. */
    private String oldClasspath() throws Exception {
        return String.join(
                File.pathSeparator, Release.LAST.classpath(), homeOf(FaultyServer.class), homeOf(Waiting.class));
    }

    private static String homeOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    private Ensemble prepareOld() throws Exception {
        String old = oldClasspath();
        Ensemble ensemble = new Ensemble(new Shape(Product.SYNOD, SERVERS), List.of());
        ensemble.cluster.servers().forEach(server -> server.useClasspath(old));
        return ensemble;
    }

    private MirrorSite startWithMirror(Ensemble ensemble) throws Exception {
        MirrorSite mirror =
                new MirrorSite(new AdminAccess(ensemble.cluster, folder.resolve("source")), folder.resolve("mirror"));
        try {
            ensemble.start();
            mirror.server.useClasspath(oldClasspath());
            mirror.start();
            return mirror;
        } catch (Exception | AssertionError e) {
            mirror.close();
            throw e;
        }
    }

    /** Restarts each server with another release. Faults come before each restart, and they can move the leader to either release. */
    private void roll(Ensemble ensemble, Trial trial, String release, Consumer<ServerProcess> install)
            throws Exception {
        List<ServerProcess> waiting = new ArrayList<>(ensemble.cluster.servers());
        while (!waiting.isEmpty()) {
            trial.suffer(draw(seconds / 8));
            ServerProcess leader = ensemble.cluster.awaitLeader();
            ServerProcess next = waiting.remove(waiting.size() > 1 && waiting.get(0) == leader ? 1 : 0);
            install.accept(next);
            trial.restart(next, release);
        }
    }

    private Schedule draw(long length) {
        return Schedule.draw(SERVERS, 100 * seed + schedules++, length);
    }

    private static void assertLevel(Cluster cluster, int level) {
        for (ServerProcess server : cluster.servers()) {
            await().untilAsserted(() ->
                    assertThat(server.ask("mntr").orElse("")).contains("zk_synod_feature_level\t" + level));
        }
    }
}
