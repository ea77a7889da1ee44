package synod.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.bench.load.ScriptedServer;
import synod.testkit.Ports;

@Timeout(60)
class WritersTest {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    @Test
    void clientsWriteToAnyRunningServer() throws IOException {
        try (ScriptedServer sound = new ScriptedServer(ScriptedServer.Fault.NONE)) {
            try (Writers writers = Writers.open(List.of(sound.address(), unusedAddress()))) {
                long begin = System.nanoTime();
                // Wait until the clients of the unused address have found the running server.
                while (writers.successes().count() < 50) {
                    writers.runUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20));
                }
                assertThat(writers.successes().longestGap(begin, System.nanoTime()))
                        .isPositive();
                assertThat(writers.expired()).isZero();
            }
        }
    }

    @Test
    void clientTriesNextServerAfterLostConnection() throws IOException {
        try (ScriptedServer sound = new ScriptedServer(ScriptedServer.Fault.NONE);
                ScriptedServer hangsUp = new ScriptedServer(ScriptedServer.Fault.HANG_UP)) {
            try (Writers writers = Writers.open(List.of(sound.address(), hangsUp.address()))) {
                while (writers.successes().count() < 100) {
                    writers.runUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20));
                }
                assertThat(writers.expired()).isZero();
            }
        }
    }

    @Test
    void reportsWaitOfOneClientWhileOthersWrite() throws IOException {
        try (ScriptedServer pauses = new ScriptedServer(ScriptedServer.Fault.PAUSE);
                Writers writers = Writers.open(List.of(pauses.address()))) {
            long begin = System.nanoTime();
            // The server stops answering one of three clients after five writes.
            while (writers.successes().count() < 300 || !writers.areServed(WAIT_NANOS, Writers.NONE)) {
                writers.runUntil(System.nanoTime() + STEP_NANOS);
            }
            assertThat(writers.longestWait(begin, System.nanoTime(), Writers.NONE))
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(ScriptedServer.PAUSE_MILLIS));
        }
    }

    @Test
    void waitContinuesDuringReconnect() throws IOException {
        try (ScriptedServer sound = new ScriptedServer(ScriptedServer.Fault.NONE);
                ServerSocket grantsNothing = Ports.listen()) {
            InetSocketAddress silent = (InetSocketAddress) grantsNothing.getLocalSocketAddress();
            try (Writers writers = Writers.open(List.of(sound.address(), silent))) {
                long begin = System.nanoTime();
                while (writers.areServed(WAIT_NANOS, Writers.NONE)) {
                    writers.runUntil(System.nanoTime() + STEP_NANOS);
                }
                while (!writers.areServed(WAIT_NANOS, Writers.NONE)) {
                    writers.runUntil(System.nanoTime() + STEP_NANOS);
                }
                assertThat(writers.longestWait(begin, System.nanoTime(), Writers.NONE))
                        .isGreaterThan(WAIT_NANOS);
            }
        }
    }

    @Test
    void canIgnoreClientsOfSilentServer() throws IOException {
        try (ScriptedServer sound = new ScriptedServer(ScriptedServer.Fault.NONE);
                ScriptedServer silent = new ScriptedServer(ScriptedServer.Fault.SILENCE);
                Writers writers = Writers.open(List.of(sound.address(), silent.address()))) {
            while (writers.areServed(WAIT_NANOS, Writers.NONE) || !writers.areServed(WAIT_NANOS, 1)) {
                writers.runUntil(System.nanoTime() + STEP_NANOS);
            }
            assertThat(writers.longestWait(System.nanoTime() - WAIT_NANOS, System.nanoTime(), Writers.NONE))
                    .isGreaterThanOrEqualTo(WAIT_NANOS);
        }
    }

    /** Returns an address without a server. */
    private static InetSocketAddress unusedAddress() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.free());
    }
}
