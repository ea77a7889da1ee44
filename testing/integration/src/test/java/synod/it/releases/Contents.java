package synod.it.releases;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import synod.client.Call;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.it.cluster.Clients;
import synod.registry.BranchRecord;
import synod.registry.BranchState;
import synod.registry.EpochId;
import synod.registry.GlobalId;
import synod.registry.OutcomeEntry;
import synod.registry.RegistryCommand;
import synod.registry.RegistryReply;
import synod.registry.RegistryRequest;
import synod.testkit.ServerProcess;

/** State in every service that a release has: znodes and their session, a transaction outcome, a mirror, and a held lock. */
final class Contents {
    private static final String REALM = "bank";

    private final Installation site;
    private final ZooKeeper owner;
    private final List<String> roots = new ArrayList<>();
    private final Map<String, String> znodes = new TreeMap<>();
    private final @Nullable Services services;

    private record Services(List<OutcomeEntry> outcomes, LockClient holder, HeldLock lock) {}

    /** Writes the state. */
    Contents(Installation site) throws Exception {
        this.site = site;
        this.owner = Znodes.connect(site.cluster.awaitLeader().address());
        addZnodes("/app");
        this.services = site.release.hasOnlyZnodes() ? null : useServices();
    }

    /** Writes another subtree directly below the root. */
    void addZnodes(String root) throws Exception {
        Znodes.write(owner, root);
        remember(root);
        remember("/zookeeper/quota" + root);
    }

    private void remember(String root) throws Exception {
        roots.add(root);
        znodes.putAll(Znodes.describe(owner, root));
    }

    private Services useServices() throws Exception {
        for (String path : List.of(RegistryRequest.REALMS, RegistryRequest.path(REALM))) {
            owner.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        ServerProcess leader = site.cluster.awaitLeader();
        try (Client client = registryClient(leader)) {
            EpochId epoch = call(client, new RegistryCommand.Open("teller", 1))
                    .epochs()
                    .getFirst()
                    .id();
            BranchRecord branch = new BranchRecord(1, "accounts", BranchState.PENDING, "");
            call(client, new RegistryCommand.Decide(new GlobalId(epoch, 1), List.of(branch)));
        }
        site.admin(leader)
                .get("/commands/mirror_add?name=elsewhere&include=/mirrored&from=127.0.0.1:"
                        + site.silentSource.getLocalPort());
        LockClient holder = lockClient();
        HeldLock lock = holder.acquire("jobs/report", LockOptions.EXCLUSIVE.withFence(), null)
                .orElseThrow();
        remember("/synod");
        return new Services(outcomes(leader), holder, lock);
    }

    /** Checks each running server. */
    void assertKept() throws Exception {
        for (ServerProcess server : site.cluster.servers()) {
            if (server.isAlive()) {
                assertKeptBy(server);
            }
        }
        if (services != null) {
            try (LockClient other = lockClient()) {
                assertThat(other.isHeld(services.lock.sequencer())).isTrue();
            }
        }
    }

    private void assertKeptBy(ServerProcess server) throws Exception {
        ZooKeeper zk = Znodes.connect(server.address());
        try {
            assertThat(Znodes.describe(zk, roots.toArray(String[]::new)))
                    .as("server %d", server.id())
                    .isEqualTo(znodes);
        } finally {
            zk.close();
        }
        if (services != null) {
            assertThat(outcomes(server)).hasSize(1).isEqualTo(services.outcomes);
            assertThat(site.admin(server).get("/commands/mirrors").body()).contains("elsewhere");
        }
    }

    /** Checks that the session of the znodes can still write, and ends the sessions. All servers must run. */
    void endSessions() throws Exception {
        Clients.reconnected(owner).create("/owned", null, Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        if (services != null) {
            services.holder.close();
        }
        owner.close();
    }

    private LockClient lockClient() throws InterruptedException {
        return LockClient.connect(LockClientSettings.of(site.lockAddresses()).withLease(Duration.ofMinutes(1)));
    }

    private static Client registryClient(ServerProcess server) throws InterruptedException {
        return Client.connect(
                Servers.parse(server.address()), Transport.PLAIN, 60_000, List.of(), new Client.Listener() {
                    @Override
                    public void onEvent(Event event) {}

                    @Override
                    public void onState(Client.State state, String detail) {}
                });
    }

    private static RegistryReply call(Client client, RegistryCommand command) throws InterruptedException {
        return client.call(Call.registry(new RegistryRequest(REALM, command)));
    }

    private static List<OutcomeEntry> outcomes(ServerProcess server) throws InterruptedException {
        try (Client client = registryClient(server)) {
            return call(client, new RegistryCommand.Read(GlobalId.FIRST)).entries();
        }
    }
}
