package synod.it.endurance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static synod.testkit.Await.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.CertificateAuthority;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/**
 * Runs three servers for an hour with Curator's recipes, TLS, kills, snapshots and backups, and prints what the first one uses. That
 * server is never killed, so its leaks would add up. It is only paused, so that it leads and follows in turn.
 */
@Tag("full")
@EnabledIfSystemProperty(named = "synod.measure", matches = "true")
@ExtendWith(ClusterLogs.class)
final class EnduranceIT {
    private static final Duration LENGTH = Duration.ofMinutes(Integer.getInteger("synod.it.minutes", 60));
    private static final int STEPS_PER_ROUND = 40;
    private static final int GROWTH_PERCENT = 10;

    private static final Map<String, ToLongFunction<Usage>> FIGURES = Map.of(
            "heap after a collection, KiB", Usage::heapKiB,
            "resident memory, KiB", Usage::residentKiB,
            "descriptors", Usage::descriptors,
            "threads", Usage::threads,
            "disk, KiB", Usage::diskKiB);

    @TempDir
    Path folder;

    @Test
    void usageLevelsOff() throws Exception {
        try (CertificateAuthority authority = new CertificateAuthority("CN=authority");
                Cluster cluster = start(authority);
                Recipes recipes = new Recipes(
                        cluster.connectString(), authority.clientConfig(folder, authority.issue("CN=client")))) {
            recipes.start();
            ServerProcess watched = cluster.servers().get(0);
            List<Usage> rounds = new ArrayList<>();
            long began = System.nanoTime();
            while (rounds.size() < 3 || System.nanoTime() - began < LENGTH.toNanos()) {
                disturb(cluster, rounds.size());
                recipes.awaitSteps(STEPS_PER_ROUND);
                Usage usage = Usage.of(watched);
                rounds.add(usage);
                long seconds = Duration.ofNanos(System.nanoTime() - began).toSeconds();
                System.out.println("second " + seconds + ", " + watched.mode() + ": " + usage);
            }
            assertThat(watched.folder().resolve("backups")).isNotEmptyDirectory();
            assertThat(watched.countInLog("snapshot")).isGreaterThan(rounds.size() / 4);
            assertLevel(rounds);
        }
    }

    private Cluster start(CertificateAuthority authority) {
        Path keys = authority.issue("CN=server").write(folder.resolve("server.p12"));
        Path trust = authority.writeTrust(folder.resolve("trust.p12"));
        List<String> settings = new ArrayList<>(List.of(
                "sslQuorum=true",
                "client.portUnification=true",
                "maxSessionTimeout=" + Cluster.SESSION_MILLIS,
                // These limits are small, so that the run reaches them early.
                "snapCount=4000",
                "synod.history.keepMiB=64",
                "synod.backup.everyMinutes=1",
                "synod.backup.keep=3"));
        for (String prefix : List.of("ssl.", "ssl.quorum.")) {
            settings.add(prefix + "keyStore.location=" + keys);
            settings.add(prefix + "keyStore.password=" + CertificateAuthority.SECRET);
            settings.add(prefix + "trustStore.location=" + trust);
            settings.add(prefix + "trustStore.password=" + CertificateAuthority.SECRET);
        }
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), settings);
        for (ServerProcess server : cluster.servers()) {
            server.configure("synod.backup.dir=" + server.folder().resolve("backups"));
            // The whole heap is resident from the start, so the resident memory shows what grows outside it.
            server.javaOptions("-Xms256m", "-Xmx256m", "-XX:+AlwaysPreTouch");
        }
        return cluster.startAndWait();
    }

    private static void disturb(Cluster cluster, int round) {
        List<ServerProcess> servers = cluster.servers();
        if (round % 3 == 0) {
            servers.get(0).pause();
            await("another leader")
                    .until(() -> servers.stream()
                            .skip(1)
                            .anyMatch(each -> each.mode().equals("leader")));
            servers.get(0).resume();
        } else {
            servers.get(round % 3).kill();
            cluster.startAll();
        }
        cluster.awaitServing();
    }

    /** Compares the peaks of the second and the last third. The first third fills the caches and reaches the limits. */
    private static void assertLevel(List<Usage> rounds) {
        int third = rounds.size() / 3;
        assertSoftly(softly -> FIGURES.forEach((name, figure) -> {
            long middle = peak(rounds.subList(third, 2 * third), figure);
            long last = peak(rounds.subList(2 * third, rounds.size()), figure);
            System.out.println(name + ": at most " + middle + " in the second third, and " + last + " in the last");
            softly.assertThat(last).as(name).isLessThanOrEqualTo(middle + middle * GROWTH_PERCENT / 100);
        }));
    }

    private static long peak(List<Usage> rounds, ToLongFunction<Usage> figure) {
        return rounds.stream().mapToLong(figure).max().orElseThrow();
    }
}
