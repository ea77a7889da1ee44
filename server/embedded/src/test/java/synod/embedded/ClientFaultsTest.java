package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.client.Call;
import synod.client.Client;
import synod.client.Servers;
import synod.testkit.Await;
import synod.testkit.Relay;

/**
 * Runs Synod's client with an {@link UnrulyApplication} through random faults. The seed chooses the faults and the misbehavior, but not the
 * timing of the threads. {@code -Dsynod.clientSeeds=N} sets the number of seeds, and {@code -Dsynod.clientSeed=N} the first one.
 */
@Tag("full")
@Timeout(300)
final class ClientFaultsTest {
    private static final int SERVERS = 3;
    private static final int STEPS = 8;

    private enum Fault {
        /** The links of the client deliver nothing, in one direction or both, until its session has expired. */
        SILENCE,
        /** The same, but only until the client notices. */
        BRIEF_SILENCE,
        LOST_REPLY,
        EXPIRY,
        CRASH,
        PAUSE,
        PARTITION
    }

    /** A seed takes about 20 s. In the default one, the session expires while a callback hangs. */
    static LongStream seeds() {
        long first = Long.getLong("synod.clientSeed", 2);
        return LongStream.range(first, first + Long.getLong("synod.clientSeeds", 1));
    }

    @ParameterizedTest(name = "-Dsynod.clientSeed={0}")
    @MethodSource("seeds")
    void clientNeverLosesALockOrAWriteInSilence(long seed) throws Exception {
        Random random = new Random(seed * 0x9e3779b97f4a7c15L);
        try (SynodEnsemble servers = SynodEnsemble.start();
                Client witness = Client.builder(Servers.parse(servers.connectString()))
                        .sessionTimeout(Duration.ofMinutes(2))
                        .connect()) {
            List<Relay> links = IntStream.rangeClosed(1, SERVERS)
                    .mapToObj(server -> link(servers, server))
                    .toList();
            String addresses =
                    links.stream().map(link -> "127.0.0.1:" + link.port()).collect(Collectors.joining(","));
            try (UnrulyApplication application = new UnrulyApplication(addresses, witness, random.nextLong())) {
                Run run = new Run(servers, links, application, random);
                for (int step = 0; step < STEPS; step++) {
                    run.step(Fault.values()[random.nextInt(Fault.values().length)], witness);
                }
                application.checkWrites();
                assertThat(application.violations()).isEmpty();
            } finally {
                links.forEach(Relay::close);
            }
        }
    }

    private static Relay link(SynodEnsemble ensemble, int server) {
        return new Relay(
                Servers.parse(ensemble.connectString(server)).all().getFirst().port());
    }

    private record Run(SynodEnsemble ensemble, List<Relay> links, UnrulyApplication application, Random random) {
        void step(Fault fault, Client witness) throws Exception {
            CompletableFuture<?> lockLost = application.takeLock();
            long session = application.client().sessionId();
            int server = serverOfTheClient();
            application.startWork();
            switch (fault) {
                case SILENCE, BRIEF_SILENCE -> {
                    int directions = random.nextInt(3);
                    hold(directions != 0, directions != 1);
                    application.startWork();
                    Await.until(() -> application.client().state() != Client.State.CONNECTED);
                    if (fault == Fault.SILENCE) {
                        hold(true, true);
                        Await.until(lockLost::isDone);
                    }
                    hold(false, false);
                }
                case LOST_REPLY -> ensemble.loseNextReply(UnrulyApplication.WRITES);
                case EXPIRY -> expire(session, lockLost);
                case CRASH -> ensemble.restart(server);
                case PAUSE -> {
                    ensemble.pause(server);
                    awaitLeaving(server);
                    ensemble.resume(server);
                }
                case PARTITION -> {
                    ensemble.partition(server);
                    awaitLeaving(server);
                    ensemble.heal();
                }
            }
            application.startWork();
            application.finishWork();
            UnrulyApplication.patiently(() -> witness.call(Call.sync("/")));
            assertThat(application.violations()).as("after %s", fault).isEmpty();
        }

        private void expire(long session, CompletableFuture<?> lockLost) {
            application.excuse(session);
            try {
                ensemble.expire(session);
            } catch (IllegalArgumentException e) {
                // On a slow machine, the session has expired by itself.
                Await.until(lockLost::isDone);
            }
            Await.until(() -> application.client().state() == Client.State.EXPIRED);
        }

        private void hold(boolean requests, boolean replies) {
            for (Relay link : links) {
                link.requests().hold(requests);
                link.replies().hold(replies);
            }
        }

        /** Returns the number of the connected server, or that of the first one without a connection. */
        private int serverOfTheClient() {
            return IntStream.rangeClosed(1, SERVERS)
                    .filter(this::isAt)
                    .findFirst()
                    .orElse(1);
        }

        private boolean isAt(int server) {
            Servers.Address address = application.client().server();
            return address != null && address.port() == links.get(server - 1).port();
        }

        private void awaitLeaving(int server) {
            application.startWork();
            Await.until(() -> !isAt(server));
        }
    }
}
