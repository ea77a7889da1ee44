package synod.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.journal.JournalSettings;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.disk.JournalGrowth;
import synod.replica.identity.Startup;
import synod.replica.log.CloseReason;
import synod.replica.log.Durability;
import synod.server.net.Sockets;
import synod.server.process.Endings;
import synod.server.process.ExitCode;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Wire;

@Timeout(120)
final class NodeLifecycleTest {
    @TempDir
    Path folder;

    /** Receiver of replies that reports a broken rule for the first one. */
    private static final class Objecting implements Clients {
        @Override
        public void reply(long connection, byte[] buffer, int offset, int length) {
            throw new InvariantViolationException("planted: a reply of " + length + " bytes");
        }

        @Override
        public void close(long connection, CloseReason reason) {}

        @Override
        public void logIn(long connection, Bytes token) {}

        @Override
        public void setReading(long connection, boolean on) {}

        @Override
        public void closeAll() {}

        @Override
        public void flush() {}
    }

    @Test
    void brokenRuleEndsProcessAndSavesLastEvents() throws IOException, InterruptedException {
        Endings endings = new Endings();
        NodeId self = NodeId.of(1);
        ReplicaSettings replica = ReplicaSettings.defaults(self, Membership.ofVoters(1), 2000);
        NodeSettings settings = new NodeSettings(
                replica,
                JournalSettings.tiny(),
                null,
                folder.resolve("journal"),
                folder.resolve("snapshots"),
                folder,
                1_000_000_000L,
                Durability.Mode.DISK,
                HostEnvironment.real(),
                null);
        try (Sockets sockets = Sockets.open(Sockets.Kind.AUTO)) {
            NodeLifecycle host =
                    new NodeLifecycle(sockets, settings, endings, new Startup(line -> {}, () -> 1).supervise(step -> {
                                throw new AssertionError(step);
                            }));
            host.start(new Objecting(), new JournalGrowth(Long.MAX_VALUE, () -> {}));
            Await.until(() -> host.view().isServing());
            byte[] connect = Wire.greeting(10_000);
            sockets.loop().execute(() -> {
                host.view().clientEvents().onClientConnected(7, Bytes.wrap(new byte[] {127, 0, 0, 1}), List.of());
                host.view().clientEvents().onClientFrame(7, Bytes.wrap(connect));
            });
            Endings.Ending ending = endings.await();
            assertThat(ending.code()).isEqualTo(ExitCode.INVARIANT);
            assertThat(ending.line()).contains("planted: a reply of 41 bytes");
            try (Stream<Path> files = Files.list(folder)) {
                List<Path> written = files.filter(file -> file.toString().contains("events-"))
                        .toList();
                assertThat(written).hasSize(1);
                assertThat(Files.readAllLines(written.get(0)))
                        .anyMatch(line -> line.contains("client frame 7 45"))
                        .anyMatch(line -> line.contains("persist"))
                        .last()
                        .asString()
                        .contains("reply 7 41");
            }
            host.stop();
        }
        // The process ended once, with the broken rule as its only reason.
        assertThat(endings.isEmpty()).isTrue();
    }
}
