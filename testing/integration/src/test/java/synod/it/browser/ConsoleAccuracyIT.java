package synod.it.browser;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZKUtil;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.HeldLock;
import synod.client.lock.LockClient;
import synod.client.lock.LockClientSettings;
import synod.client.lock.LockOptions;
import synod.it.Commands;
import synod.it.cluster.Clients;
import synod.server.http.AdminRole;

/** Checks in Chromium that the console shows neither a part as the whole, nor an old state as the present one. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
// The method with BeforeAll sets the fields. The library's close may be interrupted.
@SuppressWarnings({"NullAway.Init", "try"})
@Tag("full")
final class ConsoleAccuracyIT {
    private Path folder;
    private ConsoleServers servers;
    private ConsoleTab tab;
    private ZooKeeper client;

    @BeforeAll
    void start(@TempDir Path shared) throws Exception {
        folder = shared;
        tab = ConsoleTab.start(folder);
        servers = new ConsoleServers(folder, 1, "synod.locks.port=0");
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

    private void create(String path, String text) throws Exception {
        client.create(path, text.getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    private void photograph(String name) throws IOException {
        tab.photograph(Files.createDirectories(Path.of("target", "console")).resolve(name + ".png"));
        assertThat(tab.accessibilityFindings()).isEmpty();
    }

    private LockClient lockClient(String label) throws InterruptedException {
        return LockClient.connect(LockClientSettings.of(servers.first().addressOf("locks"))
                .withLease(Duration.ofSeconds(4))
                .withLabel(label));
    }

    private void search(String text) {
        tab.fill("Search names and data, or enter a path", text);
        tab.press("Enter");
    }

    @Test
    void undoOfAPartSaysSoAndOffersTheWhole() throws Exception {
        ConsoleServers.createChildren(client, "/prod", 40);
        ZKUtil.deleteRecursive(client, "/prod");
        tab.go("data?path=/prod");
        tab.value("document.querySelector('.znode a.button').click()");
        tab.await("document.querySelector('.change')?.textContent.includes('deleted41 znodes in/prod')");

        tab.go("history?path=/prod");
        tab.click("Undo");
        tab.awaitText("This undoes only 1 of the 41 changes of one action in /prod.");
        photograph("undo-of-a-part");
        tab.confirm("Undo");
        tab.awaitText("Partly undone with 2 changes. That was only 1 of the 41");

        tab.go("history?path=/prod&op=delete");
        tab.click("Undo");
        tab.click("Preview the whole action");
        tab.awaitText("create /prod/n0");
        assertThat(tab.text()).doesNotContain("of one action");
        tab.confirm("Undo");
        tab.awaitText("Undone with");
        assertThat(client.getAllChildrenNumber("/prod")).isEqualTo(40);
    }

    @Test
    void restoreIntoAnActionOffersTheWhole() throws Exception {
        ConsoleServers.createChildren(client, "/half", 2);
        client.delete("/half/n000000", -1);
        client.delete("/half/n000001", -1);
        tab.go("history?path=/half&subtree=true");
        tab.click("Restore the subtree");
        tab.fill(
                "Minutes ago, or the zxid of the first change to undo",
                "0x" + Long.toHexString(client.exists("/half", false).getPzxid()));
        tab.confirm("Preview");
        tab.awaitText("1 change of it will stay");
        photograph("restore-of-a-part");
        tab.click("Include the whole action");
        tab.confirm("Preview");
        tab.confirm("Restore");
        tab.awaitText("Restored /half");
        assertThat(client.getAllChildrenNumber("/half")).isEqualTo(2);
    }

    @Test
    void sessionsOfTheLockServiceAreCountedListedAndEnded() throws Exception {
        LockOptions delayed = LockOptions.EXCLUSIVE.withLockDelay(Duration.ofSeconds(40));
        try (LockClient holder = lockClient("nightly report");
                LockClient idle = lockClient("standby");
                HeldLock lock = holder.acquire("report", delayed, null).orElseThrow()) {
            long id = holder.locks().locks().getFirst().holders().getFirst().session();
            tab.awaitText("ensemble-wide, 2 of the lock service");
            photograph("now-with-lock-sessions");
            tab.go("traffic");
            assertThat(tab.text()).contains("leaves out the clients of the lock service");
            tab.go("sessions");
            assertThat(tab.text()).contains("2 sessions of the lock service", "nightly report", "standby");
            photograph("sessions-of-both-kinds");

            tab.value(
                    "[...document.querySelectorAll('tr')].find(row => row.textContent.includes('nightly')).querySelector('button').click()");
            tab.awaitText("Its locks stay for 44 s");
            photograph("end-session-with-delay");
            tab.confirm("End the session");
            tab.awaitText("Its locks are free in about 44 s.");
            tab.go("events");
            tab.awaitText("An admin has ended session " + id + " of the lock service.");
            tab.go("sessions?ended=true");
            tab.awaitText("An admin had asked for its end.");
            photograph("ended-sessions-of-both-kinds");
        }
    }

    @Test
    void repeatedSearchIsFreshAndFindsAValueThatLooksLikeAPath() throws Exception {
        create("/one", "/var/log/needle");
        search("needle");
        tab.awaitText("1 hit in");
        create("/two", "/var/log/needle");
        search("needle");
        tab.awaitText("2 hits in");

        search("/var/log/");
        tab.awaitText("Your text was read as a path.");
        photograph("search-for-a-path");
        tab.click("Search for it in names and data");
        tab.awaitText("2 hits in");

        search("/one");
        tab.awaitText("/var/log/needle");
        client.delete("/one", -1);
        search("/one");
        tab.await(
                "document.querySelector('.znode [role=alert]') && !document.querySelector('pre.value, [data-path=\"/one\"]')");
    }

    @Test
    void dialogsContinueWithThePresentZnodeAfterAConflict() throws Exception {
        create("/raced", "one");
        client.setData("/raced", "two".getBytes(UTF_8), -1);
        tab.go("history?path=/raced");
        tab.click("Revert this znode");
        tab.awaitText("two");
        client.setData("/raced", "three".getBytes(UTF_8), -1);
        tab.confirm("Revert");
        tab.awaitText("three");
        tab.confirm("Revert");
        tab.awaitText("has its old value again");

        tab.go("data?path=/raced");
        tab.click("Edit ACL");
        List<ACL> theirs = new ArrayList<>(ZooDefs.Ids.OPEN_ACL_UNSAFE);
        theirs.add(new ACL(ZooDefs.Perms.READ, new Id("ip", "192.0.2.1")));
        client.setACL("/raced", theirs, -1);
        tab.confirm("Change");
        tab.awaitText("ip:192.0.2.1:r");
        tab.confirm("Change");
        tab.awaitText("Changed the ACL of 1 znode.");

        tab.click("Delete");
        tab.awaitText("This deletes 1 znode");
        client.setData("/raced", "precious".getBytes(UTF_8), -1);
        tab.confirm("Delete");
        tab.awaitText("precious");
        photograph("delete-after-a-conflict");
        assertThat(client.exists("/raced", false)).isNotNull();
        tab.confirm("Delete");
        tab.awaitText("Deleted /raced.");
        assertThat(client.exists("/raced", false)).isNull();
    }

    @Test
    void copyAndExportSayThatTheyLeaveOutEphemeralZnodes() throws Exception {
        create("/service", "");
        client.create("/service/worker", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
        tab.go("data?path=/service/worker");
        for (String action : List.of("Copy", "Move", "Export")) {
            tab.click(action);
            tab.await("document.querySelector('dialog .notice.warning')?.textContent.includes('ephemeral')");
            assertThat(tab.texts("dialog button[aria-disabled=true]")).hasSize(1);
            tab.press("Escape");
        }
        tab.go("data?path=/service");
        tab.click("Copy");
        tab.awaitText("This copies 1 znode");
        photograph("copy-without-ephemerals");
        tab.confirm("Copy");
        tab.awaitText("Copied 1 znode to /service-copy. Left out 1 ephemeral znode.");
    }

    @Test
    void quotaDialogWarnsOfAHardLimitThatIsNotEnforced() throws Exception {
        create("/limited", "");
        tab.go("data?path=/limited");
        tab.click("Quota");
        tab.fill("Limits", "count=-1,bytes=-1=;countHardLimit=5");
        tab.awaitText("This server has enforceQuota=false");
    }

    private static String row(String path) {
        return "document.querySelector('[data-path=\"" + path + "\"]')";
    }

    @Test
    void wideDirectoryKeepsItsPlaceAndShowsOnlyChildrenThatExist() throws Exception {
        ConsoleServers.createChildren(client, "/wide", 20_100);
        tab.go("data?path=/wide/n019000");
        tab.await(row("/wide/n019000") + " && " + row("/wide/n000000"));
        tab.go("data?path=/wide/missing");
        tab.await("!" + row("/wide/n019000") + " && " + row("/wide/n000000"));
        assertThat(tab.texts("[role=tree] .name")).doesNotContain("missing");

        tab.await(row("/wide/n000700") + " || !(document.querySelector('[role=tree]').scrollTop += 500)");
        tab.click("/wide/n000700");
        tab.awaitText("Details");
        client.delete("/wide/n000701", -1);
        tab.click("Reload");
        tab.await("!" + row("/wide/n000701") + " && " + row("/wide/n000699") + " && " + row("/wide/n000702"));

        // A new page finds the place of a child, unless the directory is very wide.
        ConsoleServers.createChildren(client, "/medium", 1_000);
        tab.load("http://" + servers.address(servers.first()) + "/#/data?path=/medium/n000900");
        tab.await(row("/medium/n000899") + " && " + row("/medium/n000901"));
        photograph("wide-directory");
    }

    @Test
    void historyReadsAgesAndOffersNoWriteToAFence() throws Exception {
        create("/recent", "");
        tab.go("history?path=/recent");
        for (String age : List.of("10m", "1h 30min", "2 days ago", "0.5")) {
            tab.fill("At least minutes ago", age);
            tab.press("Enter");
            tab.awaitText("No matching changes");
            tab.go("history?path=/recent");
        }
        tab.go("history?path=/recent&minutes=soon");
        assertThat(tab.text()).contains("is not an age").doesNotContain("zxid");
        photograph("history-with-a-bad-age");

        try (LockClient locks = lockClient("fenced")) {
            locks.acquire("fenced", LockOptions.EXCLUSIVE.withFence(), null)
                    .orElseThrow()
                    .close();
            tab.go("history?path=/synod/fences/fenced");
            assertThat(tab.text()).contains("the lock service").doesNotContain("Revert", "Restore");
            tab.go("data?path=/synod/fences/fenced");
            assertThat(tab.texts(".znode button")).contains("Export").doesNotContain("Edit", "Delete", "Edit ACL");
        }
    }

    @Test
    void mirrorAndItsSourceShowTheSamePosition() throws Exception {
        ConsoleServers.createChildren(client, "/prices", 20);
        try (ConsoleServers copy = new ConsoleServers(Files.createDirectories(folder.resolve("copy")), 1)) {
            Path auth = Files.writeString(folder.resolve("auth"), "bearer:" + copy.token("setup", AdminRole.ADMIN));
            Path logins = Files.createDirectories(copy.first().folder().resolve("data/mirror-logins"));
            Files.writeString(logins.resolve("prices"), "bearer:" + servers.token("mirror", AdminRole.MIRROR));
            String add = "mirror add prices --include /prices --from " + servers.address(servers.first()) + " --admin "
                    + copy.address(copy.first()) + " --auth-file " + auth;
            Commands.Outcome added = new Commands(folder, "").run("", add.split(" ", -1));
            assertThat(added.code()).as(added.err()).isZero();
            String position =
                    "0x" + Long.toHexString(client.setData("/prices", null, -1).getMzxid());

            tab.go("mirrors");
            tab.awaitText(position);
            assertThat(tab.texts("td[data-label=Mirror]")).hasSize(1);
            copy.logIn(tab, copy.first());
            tab.go("mirrors");
            tab.await("[...document.querySelectorAll('.station .mono')].filter(each => each.textContent.endsWith('"
                    + position + "')).length === 3");
            assertThat(tab.text()).contains("Mirror prices", "I/O: streaming", "/prices", "0 entries to go");
            photograph("mirror-with-data");
        }
    }
}
