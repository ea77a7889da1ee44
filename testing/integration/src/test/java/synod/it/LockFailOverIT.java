package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Clients of the lock service that know only the address of the master, which dies. */
@Tag("full")
@Timeout(180)
@ExtendWith(ClusterLogs.class)
class LockFailOverIT {
    @Test
    void jobSurvivesItsOnlyServerAndLimitsApplyWithoutAMaster(@TempDir Path folder) throws Exception {
        List<Integer> ports = List.of(Ports.free(), Ports.free(), Ports.free());
        // The ports differ, so a client finds the others only if the servers have announced them.
        try (Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of())) {
            cluster.servers().forEach(server -> server.configure("synod.locks.port=" + ports.get(server.id() - 1)));
            ServerProcess master = cluster.startAndWait().awaitLeader();
            Commands commands = new Commands(folder, master.address());
            Process job = commands.start("lock", "--lease", "8", "job", "--", "sh", "-c", "echo ready; read line");
            try (LockClient rival = LockClient.connect(LockClientSettings.of(master.addressOf("locks")))) {
                assertThat(job.inputReader(StandardCharsets.UTF_8).readLine()).isEqualTo("ready");

                master.kill();
                // A job without a master would lose its lock in this time.
                assertThat(rival.tryAcquire("job", Duration.ofSeconds(12))).isEmpty();
                assertThat(rival.hasMaster()).isTrue();
                job.outputWriter(StandardCharsets.UTF_8).append("end\n").flush();
                assertThat(job.waitFor()).isZero();

                cluster.awaitLeader().kill();
                await("the loss of the master").until(() -> !rival.hasMaster());
                assertThat(rival.tryAcquire("job", Duration.ofSeconds(1))).isEmpty();
                assertThat(rival.state()).isNotEqualTo(LockClient.State.EXPIRED);
            } finally {
                job.destroyForcibly();
            }
        }
    }
}
