package synod.cli.sessions;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.cli.output.JsonText;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;
import synod.testkit.Await;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** Two incidents, each cured from one address: a lock is stuck, and a restart has left a server without clients. */
@Tag("full")
@Timeout(120)
final class StuckClientsTest {
    private static final int LONG_MILLIS = 40_000;

    private record Outcome(int code, String out, String err) {}

    @TempDir
    Path folder;

    private final LocalServers servers = new LocalServers();
    private final List<Client> clients = new ArrayList<>();
    private List<ZooCfg> files = List.of();

    @AfterEach
    void stop() {
        clients.forEach(Client::close);
        servers.close();
    }

    private void startAll(int size, String settings) throws IOException {
        AdminTokens tokens = AdminTokens.parse("");
        for (AdminRole role : List.of(AdminRole.VIEWER, AdminRole.OPERATOR, AdminRole.ADMIN)) {
            AdminTokens.Created created = tokens.with("the-" + role, role);
            Files.writeString(folder.resolve(role + ".auth"), "bearer:" + created.secret());
            tokens = created.all();
        }
        new TokenFile(folder.resolve("tokens")).write(tokens);
        files = servers.prepare(folder, size, false);
        for (int id = 1; id <= size; id++) {
            servers.start(files.get(id - 1)
                    .with(settings, "minSessionTimeout=2000", "synod.admin.tokens=" + folder.resolve("tokens"))
                    .with("audit.enable=true", "synod.audit.file=" + folder.resolve("audit" + id)));
        }
        servers.awaitServing();
    }

    private Client connect(String addresses, int timeoutMillis, List<Client.State> states) throws InterruptedException {
        Client client = Client.connect(
                Servers.parse(addresses), Transport.PLAIN, timeoutMillis, List.of(), new Client.Listener() {
                    @Override
                    public void onEvent(Event event) {}

                    @Override
                    public void onState(Client.State state, String detail) {
                        if (state != Client.State.CONNECTED) {
                            states.add(state);
                        }
                    }
                });
        clients.add(client);
        return client;
    }

    private Outcome run(AdminRole role, String line) {
        return run(line + " --auth-file " + folder.resolve(role + ".auth"));
    }

    /** Runs a command that knows only the last server. */
    private Outcome run(String line) {
        String[] words = line.replaceFirst("( |$)", " --server " + servers.address(files.size()) + "$1")
                .split(" ", -1);
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int code = Main.line(Verbs.ALL.stream()
                        .filter(verb -> verb.name().equals(words[0]))
                        .toList())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words);
        return new Outcome(code, out.toString(), err.toString());
    }

    /** Joins a lock as kazoo does. */
    private static String contend(Client client, String lock, String name, List<AccessRule> acl)
            throws InterruptedException {
        client.call(Call.createWithoutStat(lock, null, acl));
        return join(client, lock, name);
    }

    private static String join(Client client, String lock, String name) throws InterruptedException {
        return client.call(Call.create(
                        lock + "/" + "f".repeat(32) + "__lock__",
                        name.getBytes(StandardCharsets.UTF_8),
                        AccessRule.OPEN,
                        CreateOptions.EPHEMERAL_SEQUENTIAL))
                .path();
    }

    @Test
    void lockOfKazooIsFoundAndFreed() throws Exception {
        startAll(3, "");
        List<Client.State> states = new CopyOnWriteArrayList<>();
        Client holder = connect(servers.address(1), 4_000, states);
        Client waiter = connect(servers.address(2), LONG_MILLIS, new ArrayList<>());
        String held = contend(holder, "/report", "worker-1", AccessRule.OPEN);
        contend(holder, "/secret", "worker-1", List.of(AccessRule.parse("world:anyone:c")));
        join(waiter, "/report", "worker-2\033[2J");
        String id = JsonText.hex(holder.sessionId());

        String locks = await("both clients, with their addresses")
                .until(
                        () -> run(AdminRole.VIEWER, "locks").out,
                        text -> text.contains("worker-2") && !text.contains("unknown"));
        assertThat(locks)
                .containsPattern("/report +kazoo lock +held .*" + id + " +127.0.0.1:\\d+ +worker-1")
                .containsPattern("waits, 1 .*worker-2")
                .doesNotContain("\033", "/secret");
        assertThat(run(AdminRole.ADMIN, "locks --recipes / --json").out.lines()).hasSize(2);
        assertThat(run(AdminRole.VIEWER, "expire --dry-run " + id).out)
                .contains(held)
                .doesNotContain("/secret");
        assertThat(run(AdminRole.OPERATOR, "expire --apply " + id).err).contains("needs the role admin");
        assertThat(states).isEmpty();

        Outcome ended = run(AdminRole.ADMIN, "expire --apply " + id);
        assertThat(ended.out).as(ended.err).contains("has ended");
        assertThat(states).startsWith(Client.State.CONNECTING);
        assertThat(run(AdminRole.VIEWER, "locks").out)
                .containsPattern("held .*worker-2")
                .doesNotContain("worker-1");
        awaitAuditedSuccess("revocation/" + id);
        assertThat(run(AdminRole.ADMIN, "expire --apply " + id).code).isEqualTo(1);
        assertThat(run(AdminRole.VIEWER, "sessions --ended").out)
                .contains("an admin had asked")
                .doesNotContain("no message");
    }

    @Test
    void lockOfTheLockServiceIsFreed() throws Exception {
        int port = Ports.free();
        startAll(1, "synod.locks.address=127.0.0.1\nsynod.locks.port=" + port + "\n");
        LockClientSettings settings = LockClientSettings.of("127.0.0.1:" + port).withLease(Duration.ofSeconds(3));
        try (LockClient stuck = LockClient.connect(settings.withLabel("report"));
                HeldLock lock = stuck.acquire("job")) {
            Outcome withoutToken = run("locks");
            assertThat(withoutToken.code).isEqualTo(1);
            Outcome json = run("locks --json");
            assertThat(json.code).isZero();
            assertThat(json.err).contains("Curator and kazoo are not shown");
            assertThat(run("locks --graph").err).contains("only the lock service");
            // A first attempt that has timed out can have used the session number 1.
            Matcher holder = Pattern.compile("session ([0-9]+) \\(report\\)").matcher(withoutToken.out);
            assertThat(holder.find()).as(withoutToken.out).isTrue();
            assertThat(withoutToken.err).contains("Curator and kazoo are not shown");
            assertThat(run("lock --timeout 0 job true").err).contains("is not free");

            Outcome expired = run(AdminRole.ADMIN, "expire " + holder.group(1) + " --apply");
            assertThat(expired.out).contains("(report)", "  /job", "has ended");
            assertThat(run(AdminRole.ADMIN, "sessions --ended").out)
                    .containsPattern(
                            "(?m)^" + holder.group(1) + " .* 127.0.0.1 +an admin had asked for its end +report")
                    .contains("closed by the client");
            assertThat(lock.isHeld()).isFalse();
            assertThat(run(AdminRole.VIEWER, "locks").out).isEqualTo("No lock is in use.\n");
        }
    }

    @Test
    @SuppressWarnings("try") // The lock only has to stay held.
    void listsOfSessionsAndLocksHaveBothKinds() throws Exception {
        int port = Ports.free();
        startAll(1, "synod.locks.address=127.0.0.1\nsynod.locks.port=" + port + "\n");
        contend(connect(servers.address(1), LONG_MILLIS, new ArrayList<>()), "/report", "worker-1", AccessRule.OPEN);
        LockClientSettings settings = LockClientSettings.of("127.0.0.1:" + port);
        try (LockClient holder = LockClient.connect(settings.withLabel("nightly"));
                LockClient idle = LockClient.connect(settings.withLabel("private"));
                HeldLock lock = holder.acquire("job", LockOptions.EXCLUSIVE.withLockDelay(Duration.ofSeconds(40)), null)
                        .orElseThrow()) {
            long id = holder.locks().locks().getFirst().holders().getFirst().session();
            assertThat(await("the first state")
                            .until(() -> run(AdminRole.VIEWER, "sessions").out, text -> text.contains("LOCK SESSION")))
                    .containsPattern("(?m)^0x\\w+ +1 +127.0.0.1:")
                    .containsPattern("(?m)^" + id + " +open +127.0.0.1 +12 s +1 .* nightly")
                    .doesNotContain("private");
            assertThat(run(AdminRole.ADMIN, "sessions --json").out.lines())
                    .allMatch(line -> line.contains("\"watches\":") && line.contains("\"locks\":"))
                    .anyMatch(line -> line.contains("\"service\":\"zookeeper\""))
                    .anyMatch(line -> line.contains("\"service\":\"locks\"") && line.contains("private"));
            assertThat(run(AdminRole.VIEWER, "sessions --limit 1").err).contains("the lock service has");
            assertThat(run(AdminRole.VIEWER, "sessions --filter 10.9.").out).isEqualTo("No sessions.\n");
            assertThat(CommandRun.of(List.of("session", Long.toString(id), "--server", servers.address(1)))
                            .text())
                    .contains("only ZooKeeper sessions");

            assertThat(run(AdminRole.VIEWER, "locks --json").out.lines())
                    .satisfiesExactly(
                            line -> assertThat(line).contains("/job", "\"service\":\"locks\""),
                            line -> assertThat(line)
                                    .containsPattern("/report.*\"zookeeper\".*\"holders\":.*worker-1.*\"queue\":\\[]"));
            assertThat(run(AdminRole.VIEWER, "expire --dry-run " + id).out).contains("lock delay of up to 40 s");
        }
    }

    /** The clients know only the two full servers. */
    @Test
    void balanceKeepsToItsPreviewAndSparesLeaders() throws Exception {
        startAll(3, "");
        List<Client.State> leaders = new CopyOnWriteArrayList<>();
        List<Client.State> waiters = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 24; i++) {
            Client client = connect(
                    servers.address(1 + i % 2) + "," + servers.address(2 - i % 2),
                    LONG_MILLIS,
                    i < 12 ? leaders : waiters);
            if (i < 12) {
                client.call(Call.createWithoutStat("/e" + i, null, AccessRule.OPEN));
            }
            String name = "/e" + i % 12 + "/_c_" + new UUID(0, 24 - i) + (i % 3 == 0 ? "-lock-" : "-latch-");
            client.call(Call.create(name, null, AccessRule.OPEN, CreateOptions.EPHEMERAL_SEQUENTIAL));
        }

        Outcome outcome = run(AdminRole.ADMIN, "balance --apply");

        assertThat(leaders).isEmpty();
        assertThat(waiters).hasSize(6 * 2);
        assertThat(outcome.out)
                .contains("At most 6 clients will be disconnected, each up to 2 times", "leaders (12) stay connected");
        assertThat(outcome.err).contains("Give them the addresses of all servers");

        run(AdminRole.ADMIN, "balance --apply --include-holders --limit 13");

        assertThat(leaders).isNotEmpty();
        assertThat(leaders.size() + waiters.size()).isBetween(6 * 2 + 13, 6 * 2 + 13 * 2);
    }

    @Test
    void idleClientsMoveToARestartedServer() throws Exception {
        startAll(3, "");
        servers.stop(servers.running().get(2));
        List<Client.State> moved = new CopyOnWriteArrayList<>();
        List<Client.State> spared = new CopyOnWriteArrayList<>();
        for (int i = 0; i < 16; i++) {
            connect(servers.address(1 + i % 2) + "," + servers.address(3), LONG_MILLIS, moved);
        }
        connect(servers.address(1), LONG_MILLIS, spared).call(Call.data("/keeper/api_version", false));
        Client busy = connect(servers.address(1), LONG_MILLIS, spared);
        servers.start(files.get(2));
        servers.awaitServing();
        CompletableFuture<Outcome> balanced = CompletableFuture.supplyAsync(() -> {
            assertThat(run(AdminRole.VIEWER, "balance --dry-run").out).containsPattern("1 +10 +9 +3\n");
            assertThat(run(AdminRole.OPERATOR, "balance --apply").err).contains("needs the role admin");
            return run(AdminRole.ADMIN, "balance --apply");
        });
        while (!balanced.isDone()) {
            busy.call(Call.set("/", null, -1));
        }

        assertThat(balanced.get().out).as(balanced.get().err).contains("moved 4", "no server has more than 7");
        assertThat(spared).isEmpty();
        assertThat(moved).doesNotContain(Client.State.EXPIRED);
        awaitAuditedSuccess("balance");
    }

    private void awaitAuditedSuccess(String operation) {
        Await.until(() -> Files.readAllLines(folder.resolve("audit3")).stream()
                .anyMatch(line -> line.contains(operation + "\t") && line.endsWith("\tresult=success")));
    }
}
