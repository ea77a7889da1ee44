package synod.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.server.process.HostEnvironment;
import synod.testkit.ZooCfg;

/** Item 94: the reports to systemd, received by a socket of the test. */
@Tag("full")
final class SystemdReportsTest extends ServersTestCase {
    private final List<Socket> sockets = new ArrayList<>();
    private final List<String> lines = new ArrayList<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(4_096);

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    private SystemdReports listen(boolean isAbstract) throws IOException {
        assumeTrue(Epoll.isAvailable(), "needs Linux");
        String path = folder.resolve("notify").toString();
        Socket socket = Socket.newSocketDomainDgram();
        sockets.add(socket);
        socket.bind(new DomainSocketAddress(isAbstract ? "\0" + path : path));
        return new SystemdReports(Map.of("NOTIFY_SOCKET", isAbstract ? "@" + path : path, "WATCHDOG_USEC", "200000"));
    }

    /** Returns all lines so far. */
    private List<String> received() {
        try {
            Socket socket = sockets.get(0);
            for (int length; (length = socket.recv(buffer.clear(), 0, buffer.capacity())) > 0; ) {
                lines.addAll(StandardCharsets.UTF_8
                        .decode(buffer.limit(length))
                        .toString()
                        .lines()
                        .toList());
            }
            return lines;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long signsOfLife() {
        return received().stream().filter("WATCHDOG=1"::equals).count();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverIsReadyOnceWithoutAQuorumButNotBeforeItsDataIsLoaded(boolean isAbstract) throws IOException {
        SystemdReports reports = listen(isAbstract);
        Server first = member(1, "");
        AtomicBoolean isLoaded = new AtomicBoolean();
        reports.follow(() -> isLoaded.get() ? first.status() : null);
        await(() -> signsOfLife() >= 2);
        assertThat(received()).contains("STATUS=loading the data").doesNotContain("READY=1");

        isLoaded.set(true);
        await(() -> received().contains("READY=1"));
        long signs = signsOfLife();
        await(() -> signsOfLife() >= signs + 2);
        reports.onStopping();
        reports.status("too late");
        assertThat(received())
                .containsOnlyOnce("READY=1", "STATUS=no leader: waiting for the other servers")
                .endsWith("STOPPING=1", "STATUS=stopping");
    }

    @Test
    void signsOfLifeContinueBetweenTwoServersOfOneProcess() throws IOException {
        SystemdReports reports = listen(false);
        Server first = start(ZooCfg.of(folder));
        reports.follow(first::status);
        await(() -> received().contains("READY=1"));

        reports.onRestarting();
        close(first);

        long signs = signsOfLife();
        await(() -> signsOfLife() >= signs + 3);
        reports.onStopping();
    }

    @Test
    void signsOfLifeEndWhileTheEventLoopHangs() throws IOException {
        SystemdReports reports = listen(false);
        AtomicBoolean hangs = new AtomicBoolean();
        Semaphore hanging = new Semaphore(0);
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Server server = start(ZooCfg.of(folder), new HostEnvironment(disk -> disk, () -> {
            if (hangs.get() && Thread.currentThread().getName().equals("synod-loop")) {
                hanging.release();
                released.join();
            }
            return System.currentTimeMillis();
        }));
        AtomicInteger answers = new AtomicInteger();
        CompletableFuture<Thread> reporter = new CompletableFuture<>();
        reports.follow(() -> {
            reporter.complete(Thread.currentThread());
            var status = server.status();
            answers.incrementAndGet();
            return status;
        });
        await(() -> received().contains("STATUS=serves clients, standalone"));
        try {
            hangs.set(true);
            hanging.acquireUninterruptibly();
            // Between two reports the thread waits with a timeout. It waits without one only for the event loop.
            await(() -> reporter.join().getState() == Thread.State.WAITING);
            assertThat(signsOfLife()).isBetween(1L, (long) answers.get());
        } finally {
            released.complete(true);
        }
        long signs = signsOfLife();
        await(() -> signsOfLife() > signs + 1);
        reports.onStopping();
    }
}
