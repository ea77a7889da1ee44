package synod.bench.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.bench.load.BlockingClient;
import synod.bench.load.ScriptedServer;
import synod.kernel.Bytes;

class SessionGroupTest {
    private static final int SESSIONS = 70;
    private static final Bytes PATH = Bytes.wrap("/watched".getBytes(StandardCharsets.US_ASCII));

    @Test
    void notifiesEverySessionEachTime() throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.NONE);
                SessionGroup group = SessionGroup.connect(server.address(), SESSIONS);
                BlockingClient writer = BlockingClient.open(server.address())) {
            assertThat(group.size()).isEqualTo(SESSIONS);
            group.ping();
            for (int i = 0; i < 3; i++) {
                group.watch(PATH);
                long begin = System.nanoTime();
                assertThat(writer.setData(PATH, LargeTree.data(i))).isZero();
                assertThat(group.awaitNotifications() - begin).isPositive();
            }
        }
    }

    @Test
    void setsSeveralWatchesOnEachSession() throws IOException {
        List<Integer> numbers = new ArrayList<>();
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.NONE);
                SessionGroup group = SessionGroup.connect(server.address(), 2)) {
            group.watch(3, number -> {
                numbers.add(number);
                return PATH;
            });
            // This fails if a reply to the first watches is still on its way.
            group.watch(PATH);
        }
        assertThat(numbers).containsExactly(0, 1, 2, 3, 4, 5);
    }

    @Test
    void reportsErrors() throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.ERROR_CODE);
                SessionGroup group = SessionGroup.connect(server.address(), 2)) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 10; i++) {
                            group.watch(PATH);
                        }
                    })
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("error -101");
        }
    }

    @Test
    void reportsClosedConnection() throws IOException {
        try (ScriptedServer server = new ScriptedServer(ScriptedServer.Fault.HANG_UP);
                SessionGroup group = SessionGroup.connect(server.address(), 2)) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 10; i++) {
                            group.ping();
                        }
                    })
                    .isInstanceOf(IOException.class);
        }
    }
}
