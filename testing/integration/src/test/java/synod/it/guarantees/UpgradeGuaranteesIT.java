package synod.it.guarantees;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.Files;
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
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.faults.FaultyServer;
import synod.it.releases.Release;
import synod.kernel.FeatureLevel;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;
import synod.testkit.Waiting;

/**
 * Rolling upgrades from 0.3.0 and their rollback under the faults and clients of {@link GuaranteesIT}, with the same options. A {@link
 * Ledger} judges guarantees 6 and 7 across all stages.
 */
@Tag("full")
@ExtendWith(ClusterLogs.class)
class UpgradeGuaranteesIT {
    private static final int SERVERS = 3;

    private final long seed = Long.getLong("synod.it.seed", 1);
    private final long seconds = Long.getLong("synod.it.seconds", 600);
    private final int adminPort = Ports.free();
    private int schedules;

    @TempDir
    Path folder;

    Release release() {
        return Release.LEVEL_FIVE;
    }

    int level() {
        return FeatureLevel.FIFTH;
    }

    /** Judges a stage in which servers of the old release run. */
    void judgeMixed(Verdict verdict) {
        verdict.assertKept();
        verdict.assertJudged();
    }

    @Test
    void upgradedServersKeepAllGuaranteesBeforeAndAfterTheFinish() throws Exception {
        try (Ensemble ensemble = prepareOld()) {
            ensemble.start();
            Ledger ledger = new Ledger(ensemble.cluster);
            judgeMixed(Trial.run(ensemble, title("upgrade"), seed, trial -> {
                ledger.join(trial.crowd);
                roll(ensemble, trial, "this release", server -> server.install(null));
            }));

            Verdict verdict = Trial.run(ensemble, title("finish"), seed, trial -> {
                ledger.join(trial.crowd);
                trial.suffer(draw(seconds * 3 / 10));
                assertLevel(ensemble, level());
                finish(ensemble);
                trial.note("the upgrade is finished");
                trial.suffer(draw(seconds * 3 / 10));
            });
            verdict.assertKept();
            // The faults of a part of a run may send no client away.
            verdict.assertJudged(
                    EnumSet.complementOf(EnumSet.of(Guarantee.EARLY_NOTICE)).toArray(Guarantee[]::new));
            ledger.assertKept();
        }
    }

    @Test
    void theWayBackLosesNoWrite() throws Exception {
        String old = oldClasspath();
        try (Ensemble ensemble = prepareOld()) {
            ensemble.start();
            Ledger ledger = new Ledger(ensemble.cluster);
            judgeMixed(Trial.run(ensemble, title("way back"), seed, trial -> {
                ledger.join(trial.crowd);
                roll(ensemble, trial, "this release", server -> server.install(null));
                roll(ensemble, trial, "the old release", server -> server.useClasspath(old));
            }));
            assertLevel(ensemble, level());
            ledger.assertKept();
        }
    }

    private String title(String stage) {
        return stage + ", -Dsynod.it.seed=" + seed + " -Dsynod.it.seconds=" + seconds;
    }

    /** The classes of the tests add the disk that fails on command. */
    private String oldClasspath() throws Exception {
        return String.join(
                File.pathSeparator, release().classpath(), homeOf(FaultyServer.class), homeOf(Waiting.class));
    }

    private static String homeOf(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI())
                .toString();
    }

    private Ensemble prepareOld() throws Exception {
        String old = oldClasspath();
        Ensemble ensemble = new Ensemble(new Shape(Product.SYNOD, SERVERS), List.of());
        ensemble.cluster.servers().forEach(server -> server.useClasspath(old));
        Backup.settings(adminPort).forEach(ensemble.cluster.servers().get(0)::configure);
        ensemble.ordersConnects = level() >= FeatureLevel.FOURTH;
        return ensemble;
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

    private void finish(Ensemble ensemble) throws Exception {
        Path login = Files.writeString(folder.resolve("auth"), "digest:super:test");
        Commands.Outcome outcome = new Commands(folder, ensemble.cluster.connectString())
                .run("", "upgrade", "finish", "--admin", "127.0.0.1:" + adminPort, "--auth-file", login.toString());
        assertThat(outcome.code()).as(outcome.err()).isZero();
        assertLevel(ensemble, FeatureLevel.SUPPORTED.highest());
        ensemble.ordersConnects = true;
    }

    private static void assertLevel(Ensemble ensemble, int level) {
        for (ServerProcess server : ensemble.cluster.servers()) {
            await().untilAsserted(() ->
                    assertThat(server.ask("mntr").orElse("")).contains("zk_synod_feature_level\t" + level));
        }
    }
}
