package synod.it.browser;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.HostProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.it.cluster.Clients;
import synod.server.http.AdminRole;
import synod.testkit.ClusterLogs;
import synod.testkit.ServerProcess;

/** Two incidents, in the console: a lock is stuck, and one server has all clients. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
@SuppressWarnings("try") // The library's close may be interrupted.
final class ConsoleClientsIT {
    private static final int TIMEOUT_MILLIS = 6_000;
    private static final int CLIENTS = 18;

    @TempDir
    Path folder;

    private final List<ZooKeeper> clients = new ArrayList<>();

    @AfterEach
    void closeClients() {
        clients.parallelStream().forEach(client -> client.getTestable().injectSessionExpiration());
    }

    @Test
    void consoleEndsSessionsOfBothServices() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 1, "synod.locks.port=0");
                CuratorFramework curator = CuratorFrameworkFactory.newClient(
                        servers.first().address(), TIMEOUT_MILLIS, TIMEOUT_MILLIS, new RetryOneTime(100));
                LeaderLatch latch = new LeaderLatch(curator, "/election", "blue")) {
            LockClientSettings settings =
                    LockClientSettings.of(servers.first().addressOf("locks")).withLease(Duration.ofSeconds(4));
            curator.start();
            latch.start();
            latch.await();
            try (LockClient stuck = LockClient.connect(settings.withLabel("stuck job"));
                    LockClient next = LockClient.connect(settings);
                    HeldLock lock = stuck.acquire("job")) {
                servers.logIn(tab, servers.first());
                tab.go("locks?match=job");
                endInConsole(tab, "It holds or waits for 1 lock.");
                try (HeldLock taken = next.acquire("job")) {
                    assertThat(lock.isHeld()).isFalse();
                }
            }
            String leading = latch.getOurPath();
            tab.go("locks?match=election");
            endInConsole(tab, leading);
            ZooKeeper other = Clients.connect(servers.first().address());
            clients.add(other);
            await("the end of the session").until(() -> other.exists(leading, false) == null);
        }
    }

    @Test
    void pageOfSessionsEndsOneAndTellsItsStoryInTheZoneOfTheBrowser() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 1)) {
            ZooKeeper stuck = Clients.connect(servers.first().address(), 4_000, event -> {});
            clients.add(stuck);
            stuck.create("/held", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            String id = "0x" + Long.toHexString(stuck.getSessionId());
            servers.logIn(tab, servers.first());
            tab.go("sessions?id=" + id);
            tab.awaitText("End session");
            tab.go("sessions?match=" + id);
            tab.awaitText("1 connected ZooKeeper session");
            endInConsole(tab, "/held");
            await("the refusal").until(() -> !stuck.getState().isConnected());

            tab.useTimeZone("Asia/Kathmandu");
            tab.go("sessions?id=" + id);
            tab.awaitText("an admin has ended the session");
            assertThat(tab.texts(".report").get(0)).contains(" +05:45  ");
        }
    }

    @Test
    void eachRoleSeesOnlyTheActionsThatItMayUse() throws Exception {
        List<String> ofOperator = List.of(
                "Edit",
                "New child",
                "Copy",
                "Move",
                "Delete",
                "Quota",
                "Edit ACL",
                "Lead",
                "Take a backup",
                "Restore the subtree");
        List<String> ofAdmin =
                List.of("End session", "Balance clients", "Add a server", "Demote", "Replace", "Remove", "Undo");
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 3)) {
            ZooKeeper client = Clients.connect(servers.first().address());
            clients.add(client);
            client.create("/job", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create("/job/lock-", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL_SEQUENTIAL);
            String session = "sessions?id=0x" + Long.toHexString(client.getSessionId());
            for (AdminRole role : List.of(AdminRole.ADMIN, AdminRole.OPERATOR, AdminRole.VIEWER)) {
                tab.load(servers.link(servers.address(servers.first()), "the-" + role, role));
                tab.awaitText("Healthy.");
                List<String> buttons = new ArrayList<>();
                for (String page : List.of(
                        "members", "data?path=/job", "sessions", session, "locks", "storage", "history?path=/job")) {
                    tab.go(page);
                    buttons.addAll(tab.texts("main button"));
                }
                assertThat(ofOperator)
                        .as("%s", role)
                        .allMatch(action -> buttons.contains(action) == (role != AdminRole.VIEWER));
                assertThat(ofAdmin)
                        .as("%s", role)
                        .allMatch(action -> buttons.contains(action) == (role == AdminRole.ADMIN));
            }
        }
    }

    private static void endInConsole(ConsoleTab tab, String preview) throws IOException {
        tab.awaitText("End session");
        tab.click("End session");
        tab.awaitText(preview);
        tab.photograph(Files.createDirectories(Path.of("target", "console")).resolve("end-session.png"));
        assertThat(tab.accessibilityFindings()).isEmpty();
        tab.confirm("End the session");
    }

    /** Starts clients that know all servers, and all begin at the first one, as after the restarts of the others. They reach the third only through the second. */
    private List<KeeperState> crowdFirstServer(ConsoleServers servers) throws IOException {
        List<KeeperState> states = new CopyOnWriteArrayList<>();
        List<String> addresses =
                servers.cluster().servers().stream().map(ServerProcess::address).toList();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(new ZooKeeper(
                    addresses.get(0), 30_000, event -> states.add(event.getState()), false, new InOrder(addresses)));
        }
        await("all sessions").until(() -> states.size() == CLIENTS);
        return states;
    }

    /** The addresses of a client, without the usual shuffle. */
    private static final class InOrder implements HostProvider {
        private final List<String> addresses;
        private int next;

        InOrder(List<String> addresses) {
            this.addresses = addresses;
        }

        @Override
        public int size() {
            return addresses.size();
        }

        @Override
        public InetSocketAddress next(long spinDelay) {
            String[] server = addresses.get(next++ % addresses.size()).split(":", 2);
            return new InetSocketAddress(server[0], Integer.parseInt(server[1]));
        }

        @Override
        public void onConnected() {}

        @Override
        public boolean updateServerList(Collection<InetSocketAddress> servers, InetSocketAddress current) {
            throw new UnsupportedOperationException();
        }
    }

    private static List<Long> sessionsOf(ConsoleServers servers) {
        return servers.cluster().servers().stream()
                .map(server -> server.ask("cons")
                        .orElseThrow()
                        .lines()
                        .filter(line -> line.contains("sid="))
                        .count())
                .toList();
    }

    @Test
    void consoleBalances() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 3)) {
            List<KeeperState> states = crowdFirstServer(servers);
            servers.logIn(tab, servers.cluster().servers().get(1));
            tab.go("members");
            tab.click("Balance clients");
            tab.await("document.querySelector('dialog td[data-label=\"To move\"]')?.textContent === '11'");
            tab.photograph(Files.createDirectories(Path.of("target", "console")).resolve("balance.png"));
            assertThat(tab.accessibilityFindings()).isEmpty();
            tab.confirm("Move clients");
            tab.awaitText("The clients are even.");
            assertThat(states).doesNotContain(KeeperState.Expired);
            assertThat(sessionsOf(servers)).allMatch(count -> count <= 7);
        }
    }
}
