package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.kernel.Health;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.server.http.AdminPage;
import synod.server.process.HostEnvironment;
import synod.server.state.HealthPages;
import synod.server.state.PublishedState;
import synod.testkit.Ports;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

/** Tests of the health checks and of the polite stop, against running servers. */
final class HealthTest extends ServersTestCase {
    private static final String OK = "HTTP/1.1 200 ";
    private static final String UNAVAILABLE = "HTTP/1.1 503 ";
    private static final String PATIENT = "synod.stop.patienceMillis=3600000\n";

    private final CompletableFuture<Boolean> blocked = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    private void block() {
        blocked.complete(true);
        released.join();
    }

    private static void awaitReason(Server server, String reason) {
        await(() -> get(server, "/ready").contains("\"" + reason + "\""));
        assertThat(get(server, "/health/ready")).startsWith(UNAVAILABLE);
        assertThat(get(server, "/health/live")).startsWith(OK);
    }

    /** Item 47. */
    @Test
    void serverIsAliveWhileItLoadsItsData() throws Exception {
        int port = Ports.free();
        HostEnvironment slow = new HostEnvironment(
                disk -> {
                    block();
                    return disk;
                },
                System::currentTimeMillis);
        FutureTask<Server> start =
                new FutureTask<>(() -> start(ZooCfg.of(folder).with("admin.serverPort=" + port), slow));
        new Thread(start, "start").start();
        try {
            blocked.get();
            assertThat(get(port, "/health/live", "*/*")).startsWith(OK);
            assertThat(get(port, "/health/started", "*/*"))
                    .startsWith(UNAVAILABLE)
                    .contains("\"loading\"");
            assertThat(get(port, "/ready", "*/*")).startsWith(UNAVAILABLE).contains("\"loading\"");
        } finally {
            released.complete(true);
        }
        Server server = start.get();
        await(() -> get(server, "/health/started").startsWith(OK));
    }

    @Test
    void serverThatHasAnsweredAClientIsReady() throws Exception {
        Server server = start(ZooCfg.of(folder).with(SUPER));
        await(server::isServing);
        // A command waits for the event loop.
        assertThat(getAsSuper(server, "/commands/stats")).startsWith(OK);

        assertThat(get(server, "/ready")).startsWith(OK);
        assertThat(getAsSuper(server, "/api/v1/now")).doesNotContain("not loaded");
    }

    /** Item 47. */
    @Test
    void startOfTenMinutesIsNoHang() {
        PublishedState old = PublishedState.loading(System.nanoTime() - TimeUnit.MINUTES.toNanos(10));
        AdminPage live = new HealthPages(() -> old, () -> false)
                .all().stream()
                        .filter(page -> page.path().equals("/health/live"))
                        .findFirst()
                        .orElseThrow()
                        .page();
        assertThat(live.write(null, null).status()).isEqualTo(200);
    }

    /** Items 43 and 50: no load can delay the answers, because they do not wait for the event loop. */
    @Test
    void healthAndMetricsAnswerWhileTheEventLoopIsBlocked() throws Exception {
        AtomicBoolean blocks = new AtomicBoolean();
        Server server = start(ZooCfg.of(folder).with(SUPER), new HostEnvironment(disk -> disk, () -> {
            if (blocks.get() && Thread.currentThread().getName().equals("synod-loop")) {
                block();
            }
            return System.currentTimeMillis();
        }));
        await(server::isServing);
        assertThat(getAsSuper(server, "/commands/flow_steps?at_least=3")).startsWith(OK);
        awaitLine(server, "\nsynod_overload_step 3\n");
        assertThat(get(server, "/ready")).startsWith(OK);
        try {
            blocks.set(true);
            blocked.get();
            for (String path : List.of("/health/live", "/health/ready", "/health/quorum", "/health/started")) {
                assertThat(get(server, path)).containsAnyOf("\"pass\"", "\"hangs\"");
            }
            assertThat(scrape(server)).contains("\nznode_count ");
        } finally {
            released.complete(true);
        }
    }

    /** Items 47 to 49. */
    @Test
    @Tag("full")
    void readinessFollowsTheQuorumAndTheMembership() throws IOException {
        List<Server> three = ensemble("");
        Server first = three.get(0);
        for (String path : List.of("/health/live", "/health/started", "/health/ready", "/ready", "/health/quorum")) {
            assertThat(get(first, path)).as(path).startsWith(OK).contains("pass");
        }
        Server joiner = member(4, "");
        awaitReason(joiner, "joining");
        close(joiner);

        close(three.get(1));
        close(three.get(2));
        await(() -> get(first, "/health/quorum").contains("2 of 3 voters are silent: 2, 3"));
        awaitReason(first, "no-quorum");
        assertThat(get(first, "/health/started")).startsWith(OK);
        member(2, "");
        await(() -> get(first, "/ready").startsWith(OK));
    }

    @Test
    @Tag("full")
    void serverThatKeepsItsClientsAwayDoesNotCountAsServing() throws IOException {
        String lenient = "synod.members.policy=zookeeper\n";
        Server alone =
                start(ZooCfg.member(folder.resolve("3"), 3).with("standaloneEnabled=false", ZooCfg.serverLine(3)));
        Server first = member(1, lenient);
        member(2, lenient);
        for (Server server : List.of(alone, first)) {
            await(server::isServing);
            try (Wire wire = session(server)) {
                write(wire, "/a", "");
            }
        }
        close(alone);

        member(3, lenient);

        awaitReason(first, "other-ensemble");
        await(() -> !first.isServing());
    }

    /** Items 49 and 62. */
    @Test
    @Tag("full")
    void stoppingVoterServesUntilTheOthersHaveAQuorum() throws Exception {
        List<Server> three = ensemble(PATIENT);
        Server second = three.get(1);
        awaitLine(second, "synod_peer_behind_slots{peer=\"3\"}");
        close(three.get(0));
        awaitLine(second, "synod_peer_linked{peer=\"1\"} 0");
        try (Wire client = session(second)) {
            servers.remove(second);
            FutureTask<Boolean> stop = new FutureTask<>(second::stopPolitely, true);
            new Thread(stop, "stop").start();
            awaitReason(second, "stopping");
            for (int i = 0; i < 100; i++) {
                write(client, "/n" + i, "");
            }
            awaitLine(second, "\nznode_count 105\n");
            assertThat(stop).isNotDone();

            Server first = member(1, "synod.stop.patienceMillis=1\n");
            stop.get();
            assertThat(client.isClosedByServer()).isTrue();
            awaitLine(first, "\nznode_count 105\n");

            // One server ends when its patience is over, and the last one because it has no quorum to protect.
            for (Server last : List.of(first, three.get(2))) {
                servers.remove(last);
                last.stopPolitely();
            }
        }
    }

    @Test
    @Tag("full")
    void ensembleWithoutSessionsStopsWithoutWaitingForStoppedVoters() throws Exception {
        List<Server> three = ensemble(PATIENT);
        awaitLine(three.get(1), "synod_peer_behind_slots{peer=\"3\"}");
        for (Server server : three) {
            servers.remove(server);
            FutureTask<Boolean> stop = new FutureTask<>(server::stopPolitely, true);
            new Thread(stop, "stop").start();
            await(stop::isDone);
            stop.get();
        }
    }

    /** Item 62. */
    @Test
    void voterWaitsOnlyIfThatCanSaveTheQuorum() {
        Membership three = Membership.ofVoters(1, 2, 3);
        NodeId self = NodeId.of(1);
        Health.Peer good = new Health.Peer(NodeId.of(2), PeerState.REPLICATING, true, true, 0, 0);
        assertThat(PoliteStop.isNeededBy(three, self, List.of(good, third(true, 0))))
                .isFalse();
        assertThat(PoliteStop.isNeededBy(three, self, List.of(good, third(true, 5))))
                .as("behind")
                .isTrue();
        assertThat(PoliteStop.isNeededBy(three, self, List.of(good, third(false, 0))))
                .as("recovering")
                .isTrue();
        Health.Peer full = new Health.Peer(NodeId.of(3), PeerState.UNABLE_TO_WRITE, true, false, 0, 0);
        assertThat(PoliteStop.isNeededBy(three, self, List.of(good, full)))
                .as("full disk")
                .isTrue();
        assertThat(PoliteStop.isNeededBy(three, self, List.of(good)))
                .as("missing")
                .isTrue();
        assertThat(PoliteStop.isNeededBy(three, self, List.of()))
                .as("no quorum")
                .isFalse();
        assertThat(PoliteStop.isNeededBy(Membership.ofVoters(1, 2), self, List.of(good)))
                .as("two voters")
                .isFalse();
        assertThat(PoliteStop.isNeededBy(three, NodeId.of(4), List.of(good, third(true, 5))))
                .as("observer")
                .isFalse();
    }

    private static Health.Peer third(boolean isVoting, int seconds) {
        return new Health.Peer(
                NodeId.of(3), PeerState.REPLICATING, isVoting, true, 1, TimeUnit.SECONDS.toNanos(seconds));
    }
}
