package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.apache.curator.test.InstanceSpec;
import org.apache.curator.test.TestingServer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.testkit.Wire;

/**
 * Measures the time from the start of a server to its first session, and the time to close it, in turns with Curator's
 * {@code TestingServer}. It prints the figures. {@code -Dsynod.rounds} sets the number of rounds; as many warm the JVM up before.
 */
@Tag("full")
@Timeout(600)
class WarmStartIT {
    private static final int ROUNDS = Integer.getInteger("synod.rounds", 3);

    private record Running(int port, AutoCloseable server) {}

    private interface Start {
        Running start() throws Exception;
    }

    private record Contender(String name, Start start, List<Long> starts, List<Long> closes) {
        Contender(String name, Start start) {
            this(name, start, new ArrayList<>(), new ArrayList<>());
        }
    }

    @Test
    void bothServersGiveASessionAfterEachStart() throws Exception {
        List<Contender> both = List.of(
                new Contender("SynodServer", () -> {
                    SynodServer server = SynodServer.start();
                    return new Running(server.port(), server);
                }),
                new Contender("TestingServer", () -> {
                    // The defaults, but on the loopback address alone.
                    Map<String, Object> keys = Map.of("clientPortAddress", Relay.HOST);
                    TestingServer server = new TestingServer(
                            new InstanceSpec(null, -1, -1, -1, true, -1, -1, -1, keys, Relay.HOST), true);
                    return new Running(server.getPort(), server);
                }));
        for (int round = -ROUNDS; round < ROUNDS; round++) {
            for (int turn = 0; turn < both.size(); turn++) {
                measure(both.get(Math.floorMod(round + turn, both.size())), round >= 0);
            }
        }
        for (Contender contender : both) {
            System.out.println("warm start of " + contender.name() + ": " + spread(contender.starts()) + "; close: "
                    + spread(contender.closes()));
        }
    }

    private static void measure(Contender contender, boolean counts) throws Exception {
        long began = System.nanoTime();
        Running running = contender.start().start();
        long served;
        try {
            assertThat(openSession(running.port())).as(contender.name()).isNotZero();
            served = System.nanoTime();
        } finally {
            running.server().close();
        }
        if (counts) {
            contender.starts().add(served - began);
            contender.closes().add(System.nanoTime() - served);
        }
    }

    /** Returns the id of a new session. A client library would add its own start to the time. */
    private static long openSession(int port) throws IOException {
        try (Wire wire = new Wire(port)) {
            return wire.openSession(30_000);
        }
    }

    private static String spread(List<Long> nanos) {
        List<Long> sorted = nanos.stream().sorted().toList();
        return String.format(
                Locale.ROOT,
                "median %.1f ms (%.1f to %.1f)",
                sorted.get(sorted.size() / 2) / 1e6,
                sorted.get(0) / 1e6,
                sorted.get(sorted.size() - 1) / 1e6);
    }
}
