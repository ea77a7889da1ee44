package synod.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static synod.testkit.Await.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.backup.DetachCommand;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockFence;
import synod.client.lock.LockOptions;
import synod.client.lock.LockServiceException;
import synod.client.lock.SessionExpiredException;
import synod.feature.migration.SeedCommand;
import synod.it.Commands;
import synod.it.cluster.Backup;
import synod.it.cluster.Clients;
import synod.replica.EnsembleSeed;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** A lock has one holder, also if another ensemble takes the place of the one that has granted it. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
@SuppressWarnings("try") // The library's close may be interrupted.
class SiteLocksIT {
    private static final String LOCK = "jobs/report";
    private static final LockOptions FENCED = LockOptions.EXCLUSIVE.withFence();
    private static final Duration LEASE = Duration.ofSeconds(12);
    private static final int LOST = 4;

    @TempDir
    private Path folder;

    /** A single server that can be a source and a mirror. */
    private record Site(Cluster cluster, int adminPort) implements AutoCloseable {
        static Site prepare() throws IOException {
            int port = Ports.free();
            List<String> settings = new ArrayList<>(Backup.settings(port));
            settings.add("synod.locks.port=0");
            Site site = new Site(Cluster.prepare(new Shape(Product.SYNOD, 1), settings), port);
            Files.writeString(
                    Files.createDirectories(site.data().resolve("mirror-logins"))
                            .resolve("main"),
                    "digest:super:test");
            return site;
        }

        Site start() {
            cluster.startAndWait();
            return this;
        }

        ServerProcess server() {
            return cluster.servers().get(0);
        }

        Path data() {
            return server().folder().resolve("data");
        }

        String admin() {
            return "127.0.0.1:" + adminPort;
        }

        @Override
        public void close() {
            cluster.close();
        }
    }

    private static LockClient connect(ServerProcess server) throws InterruptedException {
        return LockClient.connect(LockClientSettings.of(server.addressOf("locks")));
    }

    /** Runs {@code synod mirror} against a site, and returns its output. */
    private String mirror(Site site, String... words) throws IOException, InterruptedException {
        Path login = Files.writeString(folder.resolve("auth"), "digest:super:test");
        List<String> all = new ArrayList<>(List.of("mirror"));
        all.addAll(List.of(words));
        all.addAll(List.of("--admin", site.admin(), "--auth-file", login.toString()));
        Commands.Outcome outcome =
                new Commands(folder, site.cluster().connectString()).run("", all.toArray(String[]::new));
        assertThat(outcome.code()).as(outcome.err()).isZero();
        return outcome.out();
    }

    private static void write(ServerProcess server, LockFence fence) throws KeeperException, InterruptedException {
        try (ZooKeeper zookeeper = Clients.connect(server.address())) {
            zookeeper.multi(List.of(Op.check(fence.path(), fence.version()), Op.setData("/", new byte[1], -1)));
        }
    }

    @Test
    void switchStopsJobAndSuccessorWaitsForItsLease() throws Exception {
        try (Site east = Site.prepare().start();
                Site west = Site.prepare().start()) {
            mirror(west, "add", "main", "--from", east.admin());
            String script = "tail -f /dev/null & echo $SYNOD_LOCK_TOKEN $SYNOD_FENCE_PATH $SYNOD_FENCE_VERSION; wait";
            Process job = new Commands(
                            Files.createDirectory(folder.resolve("job")),
                            east.cluster().connectString())
                    .start("lock", "--locks", east.server().addressOf("locks"), LOCK, "--", "sh", "-c", script);
            try (BufferedReader lines =
                            new BufferedReader(new InputStreamReader(job.getInputStream(), StandardCharsets.UTF_8));
                    LockClient waiter = connect(east.server())) {
                String[] words = String.valueOf(lines.readLine()).split(" ", 3);
                List<ProcessHandle> command = job.descendants().toList();
                FutureTask<HeldLock> waiting = new FutureTask<>(() -> waiter.acquire(LOCK));
                new Thread(waiting).start();
                await().until(() -> !waiter.locks().locks().get(0).queue().isEmpty());
                waiter.write("leader", new byte[1]);
                assertThat(waiter.read("leader")).isPresent();

                long before = System.nanoTime();
                mirror(west, "switch", "main");
                assertThat(job.waitFor(30, TimeUnit.SECONDS))
                        .as("the job has stopped")
                        .isTrue();
                assertThat(job.exitValue()).isEqualTo(LOST);
                assertThat(command)
                        .hasSize(2)
                        .allMatch(process -> process.info().command().isEmpty(), "has ended");
                assertThatThrownBy(waiting::get).hasCauseInstanceOf(SessionExpiredException.class);
                assertThatThrownBy(() -> waiter.read("leader")).isInstanceOf(SessionExpiredException.class);

                mirror(east, "add", "main", "--from", west.admin());
                assertSucceeds(west, words[0], new LockFence(words[1], Integer.parseInt(words[2])));
                assertThat(Duration.ofNanos(System.nanoTime() - before)).isGreaterThan(LEASE);
                assertThat(west.server().countInLog("grants no locks for 12 s")).isOne();
            } finally {
                job.descendants().forEach(ProcessHandle::destroyForcibly);
                job.destroyForcibly();
            }
            try (LockClient late = connect(east.server())) {
                assertThatThrownBy(() -> late.acquire(LOCK))
                        .isInstanceOfSatisfying(
                                LockServiceException.class,
                                e -> assertThat(e.reason()).isEqualTo(LockServiceException.Reason.READ_ONLY));
            }
        }
    }

    private static void assertSucceeds(Site site, String oldToken, LockFence oldFence) throws Exception {
        try (LockClient client = connect(site.server())) {
            HeldLock next = client.acquire(LOCK, FENCED, Cluster.MAX_WAIT).orElseThrow();
            assertThat(next.token().toString()).isGreaterThan(oldToken);
            write(site.server(), next.fence().orElseThrow());
            assertThatThrownBy(() -> write(site.server(), oldFence))
                    .isInstanceOf(KeeperException.BadVersionException.class);
        }
    }

    /** The simulation of mirrors waits for the end of this delay. */
    private static void assertWaitsForLongestLease(ServerProcess server, LockFence oldFence)
            throws InterruptedException {
        await().until(() -> server.countInLog("grants no locks for 120 s") > 0);
        try (LockClient client = connect(server)) {
            assertThat(client.locks().locks()).isEmpty();
            assertThat(client.tryAcquire(LOCK, Duration.ZERO)).isEmpty();
            assertThat(client.tryAcquire("another", Duration.ZERO)).isEmpty();
        }
        assertThatThrownBy(() -> write(server, oldFence)).isInstanceOf(KeeperException.BadVersionException.class);
    }

    @Test
    void promotedMirrorAndRestoredBackupWaitForLongestLease() throws Exception {
        try (Site east = Site.prepare().start();
                Site west = Site.prepare().start();
                Site restored = Site.prepare();
                LockClient holder = connect(east.server())) {
            LockFence fence =
                    holder.acquire(LOCK, FENCED, null).orElseThrow().fence().orElseThrow();
            mirror(west, "add", "main", "--from", east.admin());
            Path backup = Backup.take(east.adminPort(), folder.resolve("backup"));
            east.server().kill();

            String position = mirror(west, "promote", "main").replaceFirst("(?s).*--apply (\\S+).*", "$1");
            assertThat(mirror(west, "promote", "main", "--accept-loss", position))
                    .contains("grants no locks for up to 2 min");
            assertWaitsForLongestLease(west.server(), fence);

            SeedCommand.seed(backup, restored.data(), restored.data(), EnsembleSeed.Options.CLONE);
            assertWaitsForLongestLease(restored.start().server(), fence);
        }
    }

    @Test
    void detachedVoterWaitsForLongestLease() throws Exception {
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of())) {
            cluster.servers().forEach(server -> server.configure("synod.locks.port=" + Ports.free()));
            ServerProcess voter = cluster.startAndWait().awaitLeader();
            LockFence fence;
            try (LockClient holder = connect(voter)) {
                fence = holder.acquire(LOCK, FENCED, null).orElseThrow().fence().orElseThrow();
                voter.stop();
                cluster.servers().stream().filter(ServerProcess::isAlive).forEach(ServerProcess::kill);
            }
            Path data = voter.folder().resolve("data");
            String cost =
                    catchThrowable(() -> DetachCommand.detach(data, data, null)).getMessage();
            DetachCommand.detach(data, data, String.valueOf(cost).replaceFirst("(?s).*--apply (\\w+).*", "$1"));
            cluster.list(voter);
            voter.start();

            assertWaitsForLongestLease(voter, fence);
        }
    }
}
