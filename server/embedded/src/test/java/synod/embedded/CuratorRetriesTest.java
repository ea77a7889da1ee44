package synod.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.curator.RetryPolicy;
import org.apache.curator.RetrySleeper;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryNTimes;
import org.apache.curator.utils.DebugUtils;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.resilience.BreakerSettings;
import synod.resilience.BreakerState;
import synod.resilience.Commands;
import synod.resilience.CuratorRetryPolicy;
import synod.resilience.VirtualTime;

/** Real Curator clients with {@link CuratorRetryPolicy}. Its clock stands still, so its decisions do not depend on the machine. */
@Tag("full")
class CuratorRetriesTest extends ClientsTestCase {
    private static final int CLIENTS = 4;
    private static final int BACKLOG = 500;
    private static final String SUPER = "super:secret";

    /** Otherwise Curator logs a stack trace for each request that it gives up. */
    @BeforeAll
    static void silenceCurator() {
        System.setProperty(DebugUtils.PROPERTY_DONT_LOG_CONNECTION_ISSUES, "true");
    }

    @AfterAll
    static void restoreCurator() {
        System.clearProperty(DebugUtils.PROPERTY_DONT_LOG_CONNECTION_ISSUES);
    }

    private static CuratorRetryPolicy guarded(RetryPolicy policy) {
        return new CuratorRetryPolicy(Commands.with(new VirtualTime(1)), "zookeeper", policy);
    }

    /** Returns a policy in which only the budget denies retries. */
    private static CuratorRetryPolicy withClosedBreaker() {
        BreakerSettings never = BreakerSettings.DEFAULT.opensAt(Integer.MAX_VALUE, 100, 100);
        return new CuratorRetryPolicy(Commands.with(new VirtualTime(1)), "zookeeper", new RetryNTimes(3, 1), never);
    }

    private static CuratorFramework start(SynodServer server, RetryPolicy policy, String login)
            throws InterruptedException {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(server.connectString())
                .sessionTimeoutMs(120_000)
                .connectionTimeoutMs(120_000)
                .ensembleTracker(false)
                .authorization("digest", login.getBytes(StandardCharsets.UTF_8))
                .retryPolicy(policy)
                .build();
        client.start();
        client.blockUntilConnected();
        return client;
    }

    @Test
    void answersEarnTheRetryOfALostReply() throws Exception {
        CuratorRetryPolicy policy = withClosedBreaker();
        AtomicInteger retries = new AtomicInteger();
        try (SynodServer server = SynodServer.start();
                CuratorFramework client = start(server, counted(policy, retries), "app:secret")) {
            policy.observe(client);
            assertThat(takeAllRetries(policy)).as("free retries").isEqualTo(20);
            client.create().forPath("/a");
            CountDownLatch answers = new CountDownLatch(25);
            for (int i = 0; i < 25; i++) {
                client.getData()
                        .inBackground((own, event) -> answers.countDown())
                        .forPath("/missing");
                client.getData().forPath("/a");
            }
            answers.await();

            server.loseNextReply();
            assertThat(client.setData().forPath("/a").getVersion()).isEqualTo(2);
            assertThat(retries.get() + takeAllRetries(policy))
                    .as("retries for 52 answers")
                    .isEqualTo(5);
        }
    }

    @Test
    void errorsInTheForegroundAreAnswers() throws Exception {
        CuratorRetryPolicy policy = withClosedBreaker();
        try (SynodServer server = SynodServer.start();
                CuratorFramework client = start(server, policy, "app:secret")) {
            policy.observe(client);
            takeAllRetries(policy);
            List<ThrowingCallable> requests = List.of(
                    () -> client.getData().forPath("/missing"),
                    () -> client.delete().guaranteed().forPath("/missing"),
                    () -> client.create().withProtection().forPath("/missing/child"),
                    () -> client.setData().withVersion(7).forPath("/"),
                    () -> client.transaction()
                            .forOperations(client.transactionOp().delete().forPath("/missing")));
            for (int i = 0; i < 11; i++) {
                requests.forEach(request -> assertThatThrownBy(request).isInstanceOf(KeeperException.class));
            }
            assertThat(takeAllRetries(policy)).as("retries for 55 answers").isEqualTo(5);
        }
    }

    private static int takeAllRetries(RetryPolicy policy) {
        int taken = 0;
        while (policy.allowRetry(0, 0, (pause, unit) -> {})) {
            taken++;
        }
        return taken;
    }

    /**
     * A pause of the server gives each client a backlog that is far above its limit. The server closes such a connection, and the
     * retries of all its requests are the next backlog.
     */
    @Test
    void stormEndsSoonerWithTheBudget() throws Exception {
        Supplier<RetryPolicy> usual = () -> new ExponentialBackoffRetry(100, 5, 400);
        List<CuratorRetryPolicy> policies = new ArrayList<>();
        Storm without = storm(usual);
        Storm with = storm(() -> {
            policies.add(guarded(usual.get()));
            return policies.get(policies.size() - 1);
        });
        System.out.println("without the budget: " + without + "\nwith the budget: " + with);

        assertThat(without.retries()).isGreaterThan(2 * CLIENTS * BACKLOG);
        assertThat(with.retries()).isLessThan(CLIENTS * BACKLOG / 10);
        assertThat(with.lostConnections()).isLessThan(without.lostConnections());
        assertThat(policies).allMatch(policy -> policy.breaker().state() == BreakerState.OPEN);
    }

    /** The counts of all clients until their last request has a result. The time is only printed. */
    private record Storm(int retries, int lostConnections, int successes, long millis) {}

    private static Storm storm(Supplier<RetryPolicy> policies) throws Exception {
        AtomicInteger retries = new AtomicInteger();
        AtomicInteger lost = new AtomicInteger();
        AtomicInteger successes = new AtomicInteger();
        CountDownLatch results = new CountDownLatch(CLIENTS * BACKLOG);
        List<CuratorFramework> clients = new ArrayList<>();
        try (SynodServer server = limitedServer()) {
            try {
                for (int i = 0; i < CLIENTS; i++) {
                    RetryPolicy policy = policies.get();
                    CuratorFramework client = start(server, counted(policy, retries), "app" + i + ":secret");
                    clients.add(client);
                    if (policy instanceof CuratorRetryPolicy own) {
                        own.observe(client);
                    }
                    client.checkExists().forPath("/");
                    client.getConnectionStateListenable()
                            .addListener((own, state) -> lost.addAndGet(state == ConnectionState.SUSPENDED ? 1 : 0));
                }
                server.pause();
                for (int i = 0; i < CLIENTS * BACKLOG; i++) {
                    clients.get(i % CLIENTS)
                            .checkExists()
                            .inBackground((own, event) -> {
                                successes.addAndGet(event.getResultCode() == 0 ? 1 : 0);
                                results.countDown();
                            })
                            .forPath("/");
                }
                long began = System.nanoTime();
                server.resume();
                results.await();
                return new Storm(retries.get(), lost.get(), successes.get(), (System.nanoTime() - began) / 1_000_000);
            } finally {
                clients.forEach(CuratorFramework::close);
            }
        }
    }

    private static SynodServer limitedServer() throws Exception {
        SynodServer server = SynodServer.builder()
                .set("synod.flow", "on")
                .set("DigestAuthenticationProvider.superDigest", DigestAuthenticationProvider.generateDigest(SUPER))
                .start();
        try (CuratorFramework operator = start(server, new RetryNTimes(0, 0), SUPER)) {
            for (int i = 0; i < CLIENTS; i++) {
                operator.create()
                        .creatingParentsIfNeeded()
                        .forPath(
                                "/synod/limits/principal/digest:app" + i,
                                "rate=20 burst=40 refusal=close".getBytes(StandardCharsets.UTF_8));
            }
        }
        return server;
    }

    private static RetryPolicy counted(RetryPolicy policy, AtomicInteger retries) {
        return (int retryCount, long elapsedMillis, RetrySleeper sleeper) -> {
            boolean isAllowed = policy.allowRetry(retryCount, elapsedMillis, sleeper);
            retries.addAndGet(isAllowed ? 1 : 0);
            return isAllowed;
        };
    }
}
