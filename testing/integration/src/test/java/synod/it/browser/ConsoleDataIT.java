package synod.it.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.apache.curator.retry.RetryOneTime;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.server.http.AdminRole;

/** Uses the console of one server in Chromium, and checks the results with a client of ZooKeeper. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// The method with BeforeAll sets the fields. The library's close may be interrupted.
@SuppressWarnings({"NullAway.Init", "try"})
@Tag("full")
final class ConsoleDataIT {
    private Path folder;
    private ConsoleServers servers;
    private ConsoleTab tab;
    private ZooKeeper client;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        folder = shared;
        tab = ConsoleTab.start(folder);
        servers = new ConsoleServers(folder, 1);
        client = Clients.connect(servers.cluster().connectString(), 600_000, event -> {});
    }

    @AfterAll
    void stop() throws InterruptedException {
        // The start is incomplete on a machine without Chromium.
        try (ConsoleTab first = tab;
                ConsoleServers second = servers;
                ZooKeeper third = client) {
            assertThat(first == null ? List.<String>of() : first.browser().complaints())
                    .noneMatch(line -> line.contains("exceptionThrown"));
        }
    }

    @BeforeEach
    void logIn() throws IOException {
        servers.logIn(tab, servers.first());
    }

    private void create(String path, byte @Nullable [] data) throws Exception {
        client.create(path, data, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private void create(String path, String text) throws Exception {
        create(path, text.getBytes(UTF_8));
    }

    private String read(String path) throws Exception {
        return new String(client.getData(path, false, null), UTF_8);
    }

    private void logInAgain(String token, String user) {
        tab.click("Log out");
        tab.fill("Or enter a token", "bearer:" + token);
        if (!user.isEmpty()) {
            tab.fill("User", user);
            tab.fill("Password", "secret");
        }
        tab.press("Enter");
        tab.awaitText("Logged in as");
    }

    /** Item 109. */
    @Test
    void editorSavesAndNeverOverwritesAnUnseenChange() throws Exception {
        create("/edit", "one");
        tab.go("data?path=/edit");
        tab.click("Edit");
        tab.fill("New value", "zwei ü");
        tab.click("Review and save");
        tab.awaitText("Save /edit");
        assertThat(tab.texts("dialog del, dialog ins")).containsExactly("-one", "+zwei ü");
        assertThat(read("/edit")).isEqualTo("one");
        tab.confirm("Save");
        tab.awaitText("Saved /edit as version 1.");
        assertThat(read("/edit")).isEqualTo("zwei ü");

        tab.awaitText(", version 1");
        tab.click("Edit");
        tab.fill("New value", "mine");
        client.setData("/edit", "theirs".getBytes(UTF_8), -1);
        tab.click("Review and save");
        tab.awaitText("Another client has changed this znode");
        assertThat(tab.texts("dialog del, dialog ins")).containsExactly("-zwei ü", "+theirs", "-theirs", "+mine");

        // The znode changes again behind the open dialog, and has the same version as before.
        client.delete("/edit", -1);
        create("/edit", "x");
        client.setData("/edit", "y".getBytes(UTF_8), -1);
        client.setData("/edit", "newer".getBytes(UTF_8), -1);
        tab.confirm("Overwrite their change");
        tab.awaitText("newer");
        assertThat(read("/edit")).isEqualTo("newer");
        tab.confirm("Overwrite their change");
        tab.awaitText("Saved /edit as version 3.");
        assertThat(read("/edit")).isEqualTo("mine");
    }

    /** Item 110. */
    @Test
    void treeScrollsThroughAndFiltersOneHundredThousandChildren() throws Exception {
        ConsoleServers.createChildren(client, "/many", 100_000);
        tab.go("data");
        tab.click("/many");
        tab.await("document.querySelector('[data-path=\"/many/n099999\"]')"
                + " || !(document.querySelector('[role=tree]').scrollTop += 1e6)");
        assertThat(tab.texts(".row").size()).isLessThan(100);
        assertThat(tab.browser().call("Runtime.getHeapUsage").path("totalSize").asLong())
                .isBetween(1L, 200_000_000L);

        tab.fill("Filter the children of many", "54321");
        tab.await("document.querySelectorAll('[data-path^=\"/many/\"]').length === 1");
        tab.click("/many/n054321");
        tab.await("document.querySelector('.crumbs').textContent === '/many/n054321'");
    }

    private String shown(String path, byte @Nullable [] data) throws Exception {
        create(path, data);
        tab.go("data?path=" + path);
        tab.awaitText("Details");
        return String.join("", tab.texts("pre.value, .znode .empty"));
    }

    /** Item 111. */
    @Test
    void everyKindOfValueIsShownAndNeverRun() throws Exception {
        assertThat(shown("/json", "{\"id\":12345678901234567890,\"a\":[],\"b\":\"x,{\"}".getBytes(UTF_8)))
                .isEqualTo("{\n  \"id\": 12345678901234567890,\n  \"a\": [],\n  \"b\": \"x,{\"\n}");
        assertThat(shown("/empty", new byte[0])).contains("empty: 0 bytes");
        assertThat(shown("/null", null)).contains("no value (null)");
        assertThat(shown("/binary", new byte[] {0, 1, 'A'})).matches("00000  00 01 41 +\\.\\.A");
        assertThat(shown("/invalid", new byte[] {'a', (byte) 0xc3, '('})).contains("61 c3 28");
        tab.click("Edit");
        tab.fill("New value", "ff 00 0d");
        tab.press("Ctrl+s");
        tab.confirm("Save");
        tab.awaitText("Saved /invalid");
        assertThat(client.getData("/invalid", false, null)).containsExactly(0xff, 0, 0x0d);

        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(packed)) {
            out.write("packed text".getBytes(UTF_8));
        }
        shown("/gzip", packed.toByteArray());
        tab.await("document.querySelector('pre.value').textContent === 'packed text'");
        ByteArrayOutputStream object = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(object)) {
            out.writeObject(new ArrayList<String>());
        }
        shown("/java", object.toByteArray());
        tab.awaitText("Java object: java.util.ArrayList");

        String large = "0123456789\n".repeat(90_910);
        shown("/large", large.getBytes(UTF_8));
        tab.click("Show all");
        tab.await("document.querySelector('pre.value').textContent.length === " + large.length());

        String script = "<script>window.ran=1</script><img src=x onerror=\"window.ran=1\">";
        assertThat(shown("/<img src=x>", script.getBytes(UTF_8))).isEqualTo(script);
        for (String page : List.of("data?find=onerror", "history?path=/<img src=x>")) {
            tab.go(page);
            tab.awaitText("<img src=x");
            assertThat(tab.texts("main img, main script")).isEmpty();
        }
        assertThat(tab.value("'ran' in window").asBoolean()).isFalse();
    }

    @Test
    void invisibleCharactersAreShownEscapedAndSavedUnchanged() throws Exception {
        String path = "/invoice\u202efdp.exe";
        String value = "a\u009b31m \u2066b\\\u202e \\u0041 \udb40\udc41";
        assertThat(shown(path, value.getBytes(UTF_8)))
                .isEqualTo("a\\u009B31m \\u2066b\\\\u202E \\u0041 \\uDB40\\uDC41");
        assertThat(tab.texts(".crumbs")).containsExactly("/invoice\\u202Efdp.exe");
        tab.click("Edit");
        tab.fill(
                "New value",
                tab.value("document.querySelector('textarea').value").asText() + "!\u200f");
        tab.photograph(Files.createDirectories(Path.of("target", "console")).resolve("data-escapes.png"));
        tab.click("Review and save");
        tab.confirm("Save");
        tab.awaitText("Saved /invoice\\u202Efdp.exe");
        assertThat(read(path)).isEqualTo(value + "!\u200f");
        for (String page : List.of("data?find=31m", "history?path=" + path)) {
            tab.go(page);
            tab.awaitText("\\u009B31m");
            assertThat(tab.text()).doesNotContain("\u009b", "\u202e", "\u2066");
        }
    }

    @Test
    void locksAndElectionsOfCuratorAndKazooHaveTheirHolders() throws Exception {
        try (CuratorFramework curator =
                CuratorFrameworkFactory.newClient(servers.cluster().connectString(), new RetryOneTime(100))) {
            curator.start();
            new InterProcessMutex(curator, "/recipes/mutex").acquire();
            new InterProcessReadWriteLock(curator, "/recipes/rw").readLock().acquire();
            new InterProcessReadWriteLock(curator, "/recipes/rw").readLock().acquire();
            new InterProcessSemaphoreMutex(curator, "/recipes/slots").acquire();
            try (LeaderLatch first = new LeaderLatch(curator, "/recipes/latch", "blue");
                    LeaderLatch second = new LeaderLatch(curator, "/recipes/latch", "green")) {
                first.start();
                first.await();
                second.start();
                // The names of kazoo's Lock and ReadLock. Only the super user may read the holder.
                create("/recipes/kazoo", "");
                List<ACL> closed = new ArrayList<>(List.of(new ACL(ZooDefs.Perms.ALL, new Id("ip", "192.0.2.1"))));
                String prefix = "/recipes/kazoo/" + "f".repeat(32);
                client.create(prefix + "__lock__", "secret".getBytes(UTF_8), closed, CreateMode.EPHEMERAL_SEQUENTIAL);
                for (int i = 0; i < 25; i++) {
                    client.create(
                            prefix + "__rlock__",
                            ("reader" + i).getBytes(UTF_8),
                            ZooDefs.Ids.OPEN_ACL_UNSAFE,
                            CreateMode.EPHEMERAL_SEQUENTIAL);
                }
                tab.go("locks?below=/recipes");
                tab.awaitText("green");
                assertThat(tab.texts(".lock .card-head > .muted"))
                        .containsExactly(
                                "kazoo lock", "Curator election", "Curator lock", "Curator lock", "Curator semaphore");
                assertThat(tab.texts(".lock .badge"))
                        .hasSize(26)
                        .startsWith("holder", "waiting, position 1")
                        .endsWith("leader", "waiting, position 1", "holder", "holder", "holder", "lease holder");
                assertThat(tab.text()).contains("secret", "6 more clients");
                tab.await("document.querySelector('.lock [data-label=Address]').textContent === '127.0.0.1'");
                assertThat(tab.list("""
                                import(new URL('core/api.js', document.querySelector('script[type=module]').src)).then(async api => {
                                  const sizes = [];
                                  await api.inPieces(after => api.get(api.treePath('/recipes'), {op: 'recipes', limit: 2, after}),
                                      piece => sizes.push(String(piece.recipes.length)));
                                  return sizes;
                                })""")).containsExactly("2", "2", "1");

                logInAgain(servers.token("vera", AdminRole.VIEWER), "");
                tab.go("locks?below=/recipes/kazoo");
                tab.awaitText("7 more clients");
                assertThat(tab.texts(".lock .badge")).hasSize(19).startsWith("waiting, position 1");
                assertThat(tab.text()).doesNotContain("secret");
            }
        }
    }

    /** Item 112. */
    @Test
    void personWithoutReadSeesNothingOfAZnode() throws Exception {
        create("/acl", "");
        create("/acl/open", "needle");
        try (ZooKeeper owner = Clients.connect(servers.cluster().connectString())) {
            owner.addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
            owner.create("/acl/private", "needle".getBytes(UTF_8), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            owner.getData("/acl/private", true, null);
            owner.getData("/acl/open", true, null);
            String token = servers.token("eve", AdminRole.OPERATOR);
            for (String user : List.of("", "ann")) {
                logInAgain(token, user);
                for (String page : List.of(
                        "data?path=/acl/open",
                        "data?find=needle",
                        "history?path=/acl&subtree=true&each=true",
                        "sessions?id=0x" + Long.toHexString(owner.getSessionId()))) {
                    tab.go(page);
                    tab.await("document.querySelector('main a[href$=\"/acl/open\"], [data-path=\"/acl/open\"]')");
                    assertThat(tab.text().contains("private"))
                            .as("%s as '%s'", page, user)
                            .isEqualTo(user.equals("ann"));
                }
                tab.go("data?path=/acl/private");
                assertThat(tab.texts("pre.value")).isEqualTo(user.isEmpty() ? List.of() : List.of("needle"));
            }
        }
    }

    @Test
    void hiddenHashIsNeverWrittenBack() throws Exception {
        try (ZooKeeper owner = Clients.connect(servers.cluster().connectString())) {
            owner.addAuthInfo("digest", "ann:secret".getBytes(UTF_8));
            List<ACL> shared = new ArrayList<>(ZooDefs.Ids.CREATOR_ALL_ACL);
            shared.addAll(ZooDefs.Ids.READ_ACL_UNSAFE);
            owner.create("/masked", new byte[1], shared, CreateMode.PERSISTENT);
        }
        logInAgain(servers.token("eve", AdminRole.OPERATOR), "");
        tab.go("data?path=/masked");
        tab.click("Edit ACL");
        tab.awaitText("It would lock that user out");
        assertThat(tab.texts("dialog button[aria-disabled=true]")).containsExactly("Change");
        client.delete("/masked", -1);
        tab.go("history?path=/masked");
        tab.click("Revert this znode");
        tab.awaitText("It would lock that user out");
        assertThat(tab.texts("dialog button[aria-disabled=true]")).containsExactly("Revert");
    }

    /** Item 113. */
    @Test
    void deleteNeedsTheCountAndSaysWhatIsGoneAfterAStop() throws Exception {
        ConsoleServers.createChildren(client, "/doomed", 1_200);
        tab.go("data?path=/doomed");
        tab.click("Delete");
        tab.fill("Type the number of znodes to confirm", "1200");
        tab.press("Enter");
        assertThat(tab.text()).contains("This deletes 1,201 znodes");
        assertThat(client.getAllChildrenNumber("/doomed")).isEqualTo(1_200);

        // The server refuses a count that is out of date.
        create("/doomed/late", "");
        tab.fill("Type the number of znodes to confirm", "1201");
        tab.confirm("Delete");
        tab.awaitText("This deletes 1,202 znodes");
        assertThat(client.getAllChildrenNumber("/doomed")).isEqualTo(1_201);

        // The paused server holds the first piece until the person has pressed Stop.
        tab.fill("Type the number of znodes to confirm", "1202");
        servers.first().pause();
        try {
            tab.confirm("Delete");
            tab.click("Stop");
        } finally {
            servers.first().resume();
        }
        tab.awaitText("Stopped. 500 deleted, 702 left.");
        List<String> gone = String.join("", tab.texts("dialog pre")).lines().toList();
        assertThat(gone).hasSize(500);
        assertThat(client.getChildren("/doomed", false))
                .hasSize(701)
                .noneMatch(name -> gone.contains("/doomed/" + name));

        tab.awaitText("This deletes 702 znodes");
        tab.fill("Type the number of znodes to confirm", "702");
        tab.confirm("Delete");
        tab.awaitText("Deleted /doomed");
        assertThat(client.exists("/doomed", false)).isNull();
    }

    @Test
    void deleteCanBeOneTransaction() throws Exception {
        ConsoleServers.createChildren(client, "/whole", 1_200);
        tab.go("data?path=/whole");
        tab.click("Delete");
        tab.awaitText("This deletes 1,201 znodes");
        tab.click("All or nothing, in one transaction");
        tab.fill("Type the number of znodes to confirm", "1201");
        tab.confirm("Delete");
        tab.awaitText("Deleted /whole");

        assertThat(client.exists("/whole", false)).isNull();
    }

    /** Item 114. */
    @Test
    void historyNamesTheAuthorAndPutsAValueBack() throws Exception {
        create("/story", "first");
        client.setData("/story", "precious".getBytes(UTF_8), -1);
        client.delete("/story", -1);
        tab.go("history?path=/story");
        assertThat(tab.texts(".change"))
                .hasSize(3)
                .first()
                .asString()
                .contains("deleted", "-precious", "0x" + Long.toHexString(client.getSessionId()), "127.0.0.1");
        tab.click("Revert this znode");
        tab.confirm("Revert");
        tab.await("document.querySelectorAll('.change').length === 4");
        assertThat(read("/story")).isEqualTo("precious");
        assertThat(tab.texts(".change").get(0)).contains("created", "token:ada", "+precious");

        create("/story/child", "small");
        client.delete("/story/child", -1);
        String first = "0x" + Long.toHexString(client.exists("/story", false).getPzxid());
        client.delete("/story", -1);
        tab.click("Restore the subtree");
        tab.fill("Minutes ago, or the zxid of the first change to undo", first);
        tab.confirm("Preview");
        tab.await("document.querySelector('dialog pre')?.textContent.includes('create /story/child') === true");
        tab.confirm("Restore");
        tab.await("document.querySelector('dialog') === null");
        assertThat(read("/story/child")).isEqualTo("small");
    }

    @Test
    void deleteallIsOneEntryWithOneButton() throws Exception {
        create("/forest", "");
        for (int i = 0; i < 201; i++) {
            create("/forest/n" + i, "leaf");
        }
        ZKUtil.deleteRecursive(client, "/forest");
        tab.go("history?path=/forest&subtree=true");
        assertThat(tab.texts(".change")).hasSize(2).first().asString().contains("deleted", "202 znodes");

        tab.click("Undo");
        tab.await("document.querySelector('dialog [role=status]')?.textContent.includes('202 changes') === true");
        tab.confirm("Undo");
        tab.await("document.querySelector('dialog') === null");

        assertThat(client.getChildren("/forest", false)).hasSize(201);
    }

    @Test
    void multiWithAConflictIsOnlySplitOnRequest() throws Exception {
        for (String path : List.of("/move", "/move/job", "/move/count")) {
            create(path, "old");
        }
        client.multi(List.of(Op.delete("/move/job", -1), Op.setData("/move/count", null, -1)));
        client.setData("/move/count", null, -1);
        tab.go("history?path=/move&subtree=true&op=delete");
        tab.awaitText("multi, 2 changes");
        tab.click("Undo");
        tab.awaitText("/move/job: its multi has a conflict");
        tab.photograph(Files.createDirectories(Path.of("target", "console")).resolve("undo-multi.png"));

        tab.click("Allow a multi to be partly undone");
        tab.confirm("Preview");
        tab.awaitText("create /move/job");
        tab.confirm("Undo");

        tab.awaitText("Partly undone with 1 change.");
        assertThat(read("/move/job")).isEqualTo("old");
        tab.press("Escape");
    }

    @Test
    void undoLeavesTheChangesOfOthersAndListsALateConflict() throws Exception {
        for (String path : List.of("/p", "/p/a", "/p/a/x", "/p/b", "/p/b/x", "/p/c")) {
            create(path, "old");
        }
        try (ZooKeeper script = Clients.connect(servers.cluster().connectString(), 600_000, event -> {})) {
            script.delete("/p/a/x", -1);
            script.delete("/p/b/x", -1);
            script.setData("/p/a", null, -1);
        }
        create("/p/c/1", "valuable");
        tab.go("history?path=/p&subtree=true&op=delete");
        tab.click("Undo");
        tab.awaitText("create /p/b/x");
        create("/p/b/x", "theirs");
        tab.confirm("Undo");
        tab.awaitText("/p/b/x: it was created again later");
        assertThat(List.of(read("/p/a/x"), read("/p/b/x"), read("/p/c/1")))
                .containsExactly("old", "theirs", "valuable");
        tab.press("Escape");

        tab.click("Undo its session");
        tab.confirm("Preview");
        tab.awaitText("set /p/a");
        tab.confirm("Undo");
        tab.awaitText("Partly undone with 1 change.");
        await().until(() -> client.exists("/p/a", false).getDataLength() == 3);
    }

    @Test
    void encodedNameIsReadableAndLineEndsSurviveAnEdit() throws Exception {
        String url = "dubbo://10.0.0.7:20880/shop.Cart?side=provider&timeout=500";
        String path = "/providers/" + URLEncoder.encode(url, UTF_8);
        create("/providers", "a\r\nb\nc\r");
        create("/providers/100%", "");
        create(path, "a=1\r\nb=2\r\n");
        tab.go("data?path=" + URLEncoder.encode(path, UTF_8));
        tab.awaitText("&timeout=500");
        tab.await("document.querySelector('[role=tree]').textContent.includes('100%')");
        assertThat(tab.texts("[role=tree] .name")).contains(url);
        tab.fill("Filter the children of providers", "7:20880");
        tab.await("!document.querySelector('[role=tree]').textContent.includes('100%')");
        assertThat(tab.texts("[role=tree] .name")).contains(url);

        for (String edited : List.of(path, "/providers")) {
            tab.go("data?path=" + URLEncoder.encode(edited, UTF_8));
            tab.click("Edit");
            tab.fill(
                    "New value",
                    tab.value("document.querySelector('textarea').value").asText() + "d=4\n");
            tab.click("Review and save");
            tab.confirm("Save");
            tab.awaitText("Saved " + edited + " as");
        }
        assertThat(read(path)).isEqualTo("a=1\r\nb=2\r\nd=4\r\n");
        assertThat(read("/providers")).isEqualTo("a\r\nb\nc\rd=4\n");
    }

    /** Item 115. */
    @Test
    void endedSessionHasTheReasonOfTheCommand() throws Exception {
        String id;
        try (ZooKeeper silent = Clients.connect(servers.cluster().connectString(), 2_000, event -> {})) {
            id = "0x" + Long.toHexString(silent.getSessionId());
            silent.create("/mortal", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            // The client stops without closing its session.
            silent.getTestable().injectSessionExpiration();
            await().until(() -> client.exists("/mortal", false) == null);
        }
        tab.go("sessions?ended=true&match=" + id);
        tab.awaitText("expired");
        tab.click(id);
        tab.await("document.querySelector('.report')");
        String page = tab.texts(".report").get(0);
        String command = new Commands(folder, servers.cluster().connectString())
                .run("", "session", id)
                .out();
        List<String> reasons = page.lines()
                .filter(line -> line.contains("no message"))
                .map(line -> line.substring(line.indexOf("ended by")).strip())
                .toList();
        assertThat(reasons)
                .as(page)
                .isNotEmpty()
                .allSatisfy(reason -> assertThat(command).contains(reason));
    }

    @Test
    void dialogsCopyMoveProtectLimitAndExport() throws Exception {
        ConsoleServers.createChildren(client, "/tools", 600);
        tab.go("data?path=/tools");
        tab.click("Copy");
        tab.confirm("Copy");
        tab.awaitText("Copied 601 znodes to /tools-copy.");
        assertThat(client.getAllChildrenNumber("/tools-copy")).isEqualTo(600);

        tab.go("data?path=/tools/n000001");
        tab.click("Move");
        tab.fill("New path", "/moved");
        tab.confirm("Move");
        tab.awaitText("Moved 1 znode to /moved.");
        assertThat(client.exists("/tools/n000001", false)).isNull();
        assertThat(client.exists("/moved", false)).isNotNull();

        tab.go("data?path=/tools");
        tab.click("Quota");
        tab.confirm("Set the quota");
        tab.awaitText("count=600");
        assertThat(read("/zookeeper/quota/tools/zookeeper_limits")).isEqualTo("count=1000,bytes=-1");

        tab.click("Edit ACL");
        tab.fill("ACL", "world:anyone:r");
        tab.click("Apply recursively");
        tab.confirm("Change");
        tab.awaitText("Changed the ACL of 600 znodes.");
        assertThat(client.getACL("/tools/n000599", null)).isEqualTo(ZooDefs.Ids.READ_ACL_UNSAFE);

        tab.click("Export");
        tab.confirm("Download");
        Path file = folder.resolve("downloads/tools.jsonl");
        await().untilAsserted(() -> assertThat(file).content().hasLineCount(600));
        assertThat(Files.readAllLines(file).getFirst()).contains("\"hasEndMark\":true");
        assertThat(Files.readAllLines(file).getLast()).endsWith("\"endMark\":600}");

        tab.go("storage");
        tab.click("Take a backup");
        tab.confirm("Take and download");
        tab.awaitText("The backup is complete");
        Path backup =
                folder.resolve("downloads").resolve(tab.texts(".toast").get(0).replaceFirst(".* ", ""));
        await().until(() -> Files.exists(backup) && Files.size(backup) > 0);
        assertThat(new Commands(folder, "")
                        .run("", "backup", "verify", backup.toString())
                        .code())
                .isZero();
    }

    /** Item 118. */
    @Test
    void keyboardAloneReachesPagesAndChangesData() throws Exception {
        create("/keys", "");
        create("/keys/a", "old");
        tab.press("?");
        List<String> pages = tab.list(
                "[...document.querySelectorAll('[data-keys^=\"g \"]')].map(row => row.dataset.keys + row.lastChild.textContent)");
        assertThat(
                        tab.list(
                                "[...document.querySelectorAll('[data-keys]:not([data-keys^=\"g \"])')].map(row => row.dataset.keys)"))
                .containsExactlyInAnyOrder("/", "Escape", "?", "t");
        tab.press("Escape", "t");
        tab.await("document.documentElement.dataset.theme === 'dark'");
        tab.press("t");
        assertThat(pages).hasSize(11);
        for (String page : pages) {
            tab.press("g", page.substring(2, 3));
            tab.await(
                    "'Go to ' + document.querySelector('h1').textContent === " + ConsoleTab.quoted(page.substring(3)));
        }

        tab.press("/");
        tab.type("/keys");
        tab.press("Enter");
        tab.await("document.querySelector('#tree-cursor')?.dataset.path === '/keys'");
        tab.tabTo("Znodes");
        tab.press("ArrowRight");
        tab.await("document.querySelector('[data-path=\"/keys/a\"]')");
        tab.press("ArrowDown", "Enter");
        tab.await("document.querySelector('pre.value')?.textContent === 'old'");
        tab.press("e", "End");
        tab.type("er");
        tab.press("Ctrl+s");
        tab.awaitText("Save /keys/a");
        tab.press("Escape");
        assertThat(tab.value("document.activeElement.ariaLabel").asText())
                .as("the dialog returns the focus")
                .isEqualTo("New value");
        tab.press("Ctrl+s");
        tab.awaitText("Save /keys/a");
        tab.tabTo("Save");
        tab.press("Enter");
        tab.awaitText("Saved /keys/a");
        assertThat(read("/keys/a")).isEqualTo("older");

        tab.press("n");
        tab.type("child");
        tab.press("Enter");
        tab.await(
                "document.querySelector('.crumbs').textContent === '/keys/a/child' && document.querySelector('.actions')");
        assertThat(client.exists("/keys/a/child", false)).isNotNull();
        tab.press("x");
        tab.awaitText("This deletes 1 znode");
        tab.tabTo("Delete");
        tab.press("Enter");
        tab.awaitText("Deleted /keys/a/child");
        assertThat(client.exists("/keys/a/child", false)).isNull();
    }

    /** Item 121. {@code BrowserLoginTest} has the stolen cookie. */
    @Test
    void clickAfterTheLossOfARoleIsRefusedInWords() throws Exception {
        create("/role", "");
        logInAgain(servers.token("bob", AdminRole.OPERATOR), "");
        tab.go("data?path=/role");
        tab.click("Delete");
        servers.replaceInTokens("bob operator", "bob viewer");
        String role = "fetch('api/v1/now?series=false', {headers: {'X-Synod-Key': localStorage.getItem('synod.key')}})"
                + ".then(answer => answer.json()).then(now => now.caller.role)";
        await().until(() -> tab.value(role).asText().equals("viewer"));
        tab.confirm("Delete");
        tab.awaitText("needs the role operator, and the token of bob has the role viewer");
        assertThat(client.exists("/role", false)).isNotNull();

        servers.replaceInTokens("bob viewer", "# bob viewer");
        tab.awaitText("Your login has ended");
    }

    /** A stranger can send the address of a page to an operator. */
    @Test
    void addressOfAPageCannotLeadToAnotherRoute() {
        for (String page :
                List.of("data?path=/../../../commands/stat_reset", "history?path=/../../../commands/stat_reset")) {
            tab.go(page);
            assertThat(tab.text()).contains("A path cannot contain the names");
        }
        assertThat(tab.list("performance.getEntriesByType('resource').map(entry => entry.name)"))
                .noneMatch(name -> name.contains("/commands/"));
    }

    /** Item 122. The test changes the answers in the browser to those of a release with fewer routes and fields. */
    @Test
    void pagesSayWhatAnotherReleaseLacks() {
        tab.value(
                "const real = fetch; window.fetch = (url, options) =>"
                        + " url.startsWith('api/v1/locks') ? Promise.resolve(new Response('{}'))"
                        + " : real(url.replace(/^doctor/, 'absent').replace('commands/mirrors', 'commands/absent'), options); 0");
        tab.go("settings");
        assertThat(tab.text())
                .contains("This server has no endpoint /doctor. It probably runs another release", "tickTime");
        tab.go("mirrors");
        assertThat(tab.text()).contains("This server has no endpoint /commands/mirrors");
        tab.go("locks");
        tab.awaitText("This page cannot show the answer of the server, which runs release");
        tab.go("now");
        tab.awaitText("Latest events");
    }
}
