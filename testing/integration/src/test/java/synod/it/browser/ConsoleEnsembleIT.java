package synod.it.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.server.http.AdminRole;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Stops servers and changes the members of an ensemble, and reads the console in Chromium. */
@Tag("full")
@SuppressWarnings("try") // The library's close may be interrupted.
final class ConsoleEnsembleIT {
    @TempDir
    Path folder;

    private static void awaitVerdict(ConsoleTab tab, String text) {
        tab.await("document.querySelector('.verdict').textContent.includes(" + ConsoleTab.quoted(text) + ")");
    }

    private static void photograph(ConsoleTab tab, String name) throws Exception {
        tab.photograph(Files.createDirectories(Path.of("target", "console")).resolve(name + ".png"));
        assertThat(tab.accessibilityFindings()).isEmpty();
    }

    /** Items 116 and 117. */
    @Test
    void pageFollowsFailuresWithoutAReload() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 3)) {
            ServerProcess leader = servers.cluster().awaitLeader();
            List<ServerProcess> others = servers.cluster().servers().stream()
                    .filter(server -> !server.equals(leader))
                    .toList();
            ServerProcess shown = others.get(0);
            servers.logIn(tab, shown);
            tab.value("window.isFirstLoad = true");
            awaitVerdict(tab, "3 of 3 vote, one may fail.");

            tab.go("now?member=" + leader.id());
            tab.await("document.querySelector('.member.leader').textContent.includes('Shown here')");
            long killed = System.nanoTime();
            leader.kill();
            awaitVerdict(tab, "No contact with server " + leader.id());
            tab.go("now");
            tab.awaitText("Server " + leader.id() + " is unreachable.");
            awaitVerdict(
                    tab,
                    "2 of 3 vote, none may fail. Server "
                            + servers.cluster().awaitLeader().id() + " is the leader.");
            System.out.println(
                    "the page named the new leader " + (System.nanoTime() - killed) / 1_000_000 + " ms after the kill");

            others.get(1).kill();
            awaitVerdict(tab, "Server " + shown.id() + " has no leader.");
            tab.await("document.querySelector('main.is-stale')");
            photograph(tab, "now-without-leader");
            tab.go("data?path=/zookeeper");
            assertThat(tab.text()).contains("has no leader", "Details");
            // A server keeps its clients for a while without a leader, and the page reads the history only once.
            Await.text(() -> shown.ask("srvr").orElse(""), "not currently serving");
            tab.go("history?path=/zookeeper");
            tab.awaitText("its history may lack the latest changes");

            // The server sees the others return while the page has no contact with it.
            tab.go("events");
            shown.pause();
            awaitVerdict(tab, "No contact with the server since");
            photograph(tab, "events-without-contact");
            leader.start();
            others.get(1).start();
            shown.resume();
            tab.go("now");
            awaitVerdict(tab, "3 of 3 vote, one may fail.");
            tab.go("events");
            List<String> kept = tab.list(
                    "fetch('api/v1/now', {headers: {'X-Synod-Key': localStorage.getItem('synod.key')}})"
                            + ".then(answer => answer.json()).then(now => now.events.map(event => new Date(event.timeMillis).toISOString()))");
            assertThat(kept).hasSizeGreaterThan(5);
            for (String time : kept) {
                tab.await("document.querySelectorAll('.events time[datetime=\"" + time + "\"]').length === "
                        + kept.stream().filter(time::equals).count());
            }
            assertThat(tab.value("window.isFirstLoad").asBoolean()).isTrue();

            // A restart ends the login. The page keeps the events of the earlier run.
            shown.kill();
            shown.start();
            tab.awaitText("Your login has ended");
            tab.fill("Or enter a token", servers.token("ada", AdminRole.VIEWER));
            tab.press("Enter");
            tab.await(
                    "[...document.querySelectorAll('.events .badge')].filter(badge => badge.textContent === 'start').length === 2");
        }
    }

    @Test
    void oneLinkShowsAllServers() throws Exception {
        Cluster cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, cluster, false);
                ZooKeeper holder = Clients.connect(cluster.servers().get(1).address(), 60_000, event -> {});
                ZooKeeper other = Clients.connect(cluster.servers().get(2).address(), 60_000, event -> {})) {
            holder.create("/job", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            holder.create(
                    "/job/" + "0".repeat(32) + "__lock__",
                    "worker-1".getBytes(UTF_8),
                    ZooDefs.Ids.OPEN_ACL_UNSAFE,
                    CreateMode.EPHEMERAL_SEQUENTIAL);
            other.create("/elsewhere", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            servers.logIn(tab, servers.first());
            tab.await("document.querySelector('.figures .scope').textContent === 'ensemble-wide'");
            assertThat(tab.text()).doesNotContain("are unknown", "not checked");
            photograph(tab, "now-of-all");

            tab.go("traffic?by=paths&window=600");
            assertThat(tab.text())
                    .contains("Top on all servers", "/job", "/elsewhere")
                    .doesNotContain("no answer");
            photograph(tab, "traffic-of-all");
            tab.click("Server 1");
            tab.awaitText("No matching requests in this period.");

            tab.go("sessions");
            assertThat(tab.text()).contains("2 connected ZooKeeper sessions on all servers");
            assertThat(tab.texts("td[data-label=Server]")).containsExactlyInAnyOrder("2", "3");
            photograph(tab, "sessions-of-all");
            assertThat(tab.list(withModule("core/session-story.js", """
                            async ({getConnected}) => {
                              const first = await getConnected('api/v1/sessions', {limit: 1});
                              const second = await getConnected('api/v1/sessions', {limit: 1, after: first.next});
                              return [...first.sessions, ...second.sessions].map(each => each.server).sort().concat(second.next);
                            }"""))).containsExactly("2", "3", "null");

            tab.go("locks");
            tab.awaitText("127.0.0.1");
            assertThat(tab.texts("main h2")).containsExactly("Locks and elections in znodes");
            assertThat(tab.text()).contains("worker-1", "holder");
            photograph(tab, "locks-in-znodes");

            tab.go("history");
            assertThat(tab.text()).contains("/job", "/elsewhere");
            photograph(tab, "history-at-first");

            cluster.servers().get(2).pause();
            tab.go("now");
            tab.awaitText("Server 3 is unreachable.");
            tab.go("sessions");
            assertThat(tab.text())
                    .contains("1 connected ZooKeeper session on the servers that answer", "No answer from server 3");
            photograph(tab, "sessions-of-some");
            cluster.servers().get(2).resume();
        }
    }

    @Test
    void manyElectionsAreNotWell() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 3)) {
            Path auth = Files.writeString(folder.resolve("auth"), "bearer:" + servers.token("ops", AdminRole.ADMIN));
            servers.logIn(tab, servers.first());
            awaitVerdict(tab, "3 of 3 vote");
            assertThat(tab.texts(".figures .scope")).contains("on server 1", "ensemble-wide");
            String address = servers.address(servers.first());
            for (int done = 0, tries = 0; done < 5; tries++) {
                Commands.Outcome transfer = new Commands(folder, "")
                        .run("", "member", "transfer", "--admin", address, "--auth-file", auth.toString());
                assertThat(tries).as(transfer.err()).isLessThan(20);
                done += transfer.code() == 0 ? 1 : 0;
            }
            awaitVerdict(tab, "elections in 15 minutes.");
            tab.awaitText("Reported by servers 1, 2, 3. Alert LeaderChanges.");
            photograph(tab, "now-with-elections");
            tab.load(tab.value("document.querySelector('.notice a[href$=leaderchanges]').href")
                    .asText());
            assertThat(tab.texts(":target")).containsExactly("LeaderChanges");
            // The search must also work in the sandbox that the server puts around the manual.
            tab.value("document.getElementById('search').focus()");
            tab.type("DiskSlow");
            tab.awaitText("Alerts › DiskSlow");
        }
    }

    @Test
    void firstPageShowsTheLimitASingleRequestAndARecoveringVoter() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 1)) {
            servers.logIn(tab, servers.first());
            tab.awaitText("% of the limit, ");
            tab.go("storage");
            tab.awaitText(" of at most ");
            photograph(tab, "storage-with-limit");
            tab.go("now");

            // Points in the future stay the newest ones, so the stream adds none.
            tab.value(withModule("core/live.js", """
                    ({live}) => live.set({points: [null, 2, null, null].map((p99Millis, i) =>
                        ({timeMillis: Date.now() + 600_000 + 5_000 * i, ops: p99Millis ? 0.2 : 0, p99Millis}))})"""));
            tab.await("""
                    (() => {
                      const canvas = document.querySelector('.chart[aria-label^=Latency][aria-label*="p99 2 ms"] canvas');
                      const pixels = canvas?.getContext('2d').getImageData(0, 0, canvas.width, canvas.height).data ?? [];
                      // The grid and the labels are grey.
                      return pixels.some((red, i) => i % 4 === 0 && pixels[i + 3] === 255 && Math.abs(red - pixels[i + 2]) > 80);
                    })()""");
            photograph(tab, "now-with-one-request");

            // No real server stays in its recovery for long enough.
            assertThat(tab.value(withModule("core/verdict.js", """
                            ({verdict}) => verdict({now: {server: {id: 1, leader: 1}, attention: [],
                                ensemble: {ids: [1, 2, 3], voters: 3, silentVoters: [], recoveringVoters: [3], mayFail: 0}}}, null, {}).text""")).asText())
                    .isEqualTo("2 of 3 vote, none may fail. Server 1 is the leader.");
        }
    }

    private static String withModule(String module, String function) {
        return "import(new URL('" + module + "', document.querySelector('script[type=module]').src)).then(" + function
                + ")";
    }

    /** Returns the preview in the open dialog, in the words of the command. */
    private static String preview(ConsoleTab tab) {
        tab.await("document.querySelector('.effect')");
        List<String> cells = tab.texts(".effect td:not(.main)");
        return "voters " + cells.get(0) + " -> " + cells.get(1) + " quorum " + cells.get(2) + " -> " + cells.get(3)
                + " may fail: " + cells.get(4) + " -> " + cells.get(5) + " "
                + String.join("", tab.texts(".effect .warning"));
    }

    private void assertSamePreview(ConsoleTab tab, ConsoleServers servers, String verb, String argument)
            throws Exception {
        String printed = new Commands(folder, "")
                .run("", "member", verb, argument, "--dry-run", "--admin", servers.address(servers.first()))
                .out();
        // The time of silence grows between the two previews.
        assertThat(printed.substring(printed.indexOf("voters")).replaceAll("for \\d+ s", ""))
                .isEqualToNormalizingWhitespace(preview(tab).replaceAll("for \\d+ s", ""));
    }

    /** Item 120. */
    @Test
    void changeOfMembersHasThePreviewAndTheRulesOfTheCommand() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 3);
                ZooKeeper client = Clients.connect(servers.first().address(), 60_000, event -> {})) {
            servers.logIn(tab, servers.first());
            tab.go("members");
            int next = servers.cluster().awaitLeader().id() == 1 ? 2 : 1;
            tab.click("Lead: server " + next);
            tab.confirm("Transfer");
            tab.awaitText("Server " + next + " is now the leader.");
            assertThat(servers.cluster().awaitLeader().id()).isEqualTo(next);

            tab.click("Add a server");
            tab.fill("New server entry", "4=127.0.0.1:1:2");
            assertSamePreview(tab, servers, "add", "4=127.0.0.1:1:2");
            assertThat(tab.text()).contains("Server 4 is not connected");
            tab.fill("New server entry", "2=127.0.0.1:1:2");
            tab.awaitText("Server 2 is a member already");
            tab.click("Cancel");

            for (String verb : List.of("Demote", "Promote")) {
                tab.click(verb + ": server 3");
                assertSamePreview(tab, servers, verb.equals("Demote") ? "demote" : "promote", "3");
                tab.confirm(verb);
                tab.await("!document.querySelector('dialog')");
                assertThat(config(client))
                        .containsPattern("server.3=.*:" + (verb.equals("Demote") ? "observer" : "participant"));
            }

            servers.cluster().servers().get(2).kill();
            awaitVerdict(tab, "2 of 3 vote");
            tab.click("Remove: server 2");
            assertSamePreview(tab, servers, "remove", "2");
            assertThat(tab.text()).contains("there would be NO quorum");
            assertThat(tab.texts("dialog button[aria-disabled=true]")).containsExactly("Remove");
            tab.click("Cancel");
            tab.click("Remove: server 3");
            tab.confirm("Remove");
            tab.awaitText("Server 3 is not needed any more");
            assertThat(config(client)).contains("server.1=", "server.2=").doesNotContain("server.3=");
        }
    }

    @Test
    void pageOfADeadServerLeadsToAnotherWhichRemovesAndAddsIt() throws Exception {
        try (ConsoleTab tab = ConsoleTab.start(folder);
                ConsoleServers servers = new ConsoleServers(folder, 3)) {
            ServerProcess leader = servers.cluster().awaitLeader();
            ServerProcess other = servers.cluster().awaitFollower();
            String token = servers.token("ops", AdminRole.ADMIN);
            servers.logIn(tab, leader);
            tab.go("members");
            tab.await(
                    "[...document.querySelectorAll('.table .badge')].map(each => each.textContent).sort().join() === 'follower,follower,leader'");

            leader.kill();
            awaitVerdict(tab, "No contact with the server since");
            assertThat(tab.texts(".table .badge")).containsExactly("unknown", "unknown", "unknown");
            assertThat(tab.texts(".figures dd")).startsWith("Unknown");
            assertThat(tab.texts("main button")).isEmpty();
            photograph(tab, "members-without-contact");
            tab.go("now");
            assertThat(tab.texts(".member.leader")).isEmpty();
            photograph(tab, "now-without-contact");

            tab.go("members");
            tab.click("Server " + other.id());
            tab.fill("Or enter a token", token);
            tab.press("Enter");
            tab.awaitText("Servers, as server " + other.id() + " sees them");
            awaitVerdict(tab, "2 of 3 vote, none may fail. Server");
            try (ZooKeeper client = Clients.connect(other.address(), 60_000, event -> {})) {
                tab.click("Remove: server " + leader.id());
                tab.confirm("Remove");
                tab.awaitText("is not needed any more");
                assertThat(config(client)).doesNotContain("server." + leader.id() + "=");

                leader.start();
                tab.click("Add a server");
                tab.fill(
                        "New server entry",
                        servers.cluster().serverLines(leader.id()).getFirst());
                tab.confirm("Add");
                tab.awaitText("The members have changed.");
                assertThat(config(client)).containsPattern("server." + leader.id() + "=.*:participant");
            }
        }
    }

    private static String config(ZooKeeper client) throws Exception {
        client.sync("/");
        return new String(client.getConfig(false, null), UTF_8);
    }
}
