package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.RecordComponent;
import java.nio.file.Path;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.lock.LockServiceException;
import synod.service.locks.state.AclNames;
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** Compares the tables of {@code docs/reference/locks.md} with the commands, the DNS port and the constants. */
@Timeout(120)
final class LocksPageTest {
    private static final PageText PAGE = PageText.read("docs/reference/locks.md");
    private static final PageText.Table LIMITS = PAGE.table("Limit");
    private static final long SECOND = 1_000_000_000L;

    @Test
    @Tag("full")
    void commandsPrintTheFieldsOfTheirRows(@TempDir Path folder) throws IOException {
        // Each command needs the results of the earlier ones.
        Map<String, List<String>> rows = new LinkedHashMap<>();
        rows.put("`synod locks set NAME DATA`", List.of("set app/file on"));
        rows.put("`synod locks ls [NAME]`", List.of("ls app"));
        rows.put("`synod locks get NAME`", List.of("get app/file"));
        rows.put(
                "`synod locks acl list`, `add`, `remove`",
                List.of("acl add ops sasl:ann sasl:bob", "acl list", "acl remove ops sasl:bob"));
        rows.put("`synod locks acl get NAME`, `set NAME`", List.of("acl get app", "acl set app --change ops"));
        rows.put("`synod locks acl delete LIST`", List.of("acl delete ops"));
        rows.put("`synod locks delete NAME`", List.of("delete app/file"));
        FieldTable table = new FieldTable("Command");
        try (PageServer server = PageServer.serving(folder, "")) {
            rows.forEach((row, lines) -> {
                List<?> outputs =
                        lines.stream().map(line -> server.json("locks " + line)).toList();
                assertThat(outputs)
                        .as(row)
                        .extracting(output -> Fields.names(output))
                        .containsOnly(Fields.names(outputs));
                table.add(row, outputs);
            });
        }
        table.check("docs/reference/locks.md", "json");
    }

    @Test
    void nodeHasTheAclsOfTheTable() {
        assertThat(PAGE.table("ACL").column(0).names())
                .containsExactlyInAnyOrderElementsOf(Stream.of(AclNames.class.getRecordComponents())
                        .map(RecordComponent::getName)
                        .toList());
    }

    @Test
    @SuppressWarnings("BanJNDI") // It asks only the DNS port of this test, and loads no objects.
    void dnsPortHasTheRecordsOfTheTable(@TempDir Path folder) throws IOException, NamingException {
        PageText dns = PAGE.section("DNS");
        Map<String, Set<String>> documented = new TreeMap<>();
        // Two rows have the same first cell.
        for (String row : dns.all("(?m)^(\\| `.*)")) {
            PageText cells = new PageText(row);
            for (String name : cells.between("| ", " |").all("`([^`]+)`")) {
                documented
                        .computeIfAbsent(name.replace("CELL", "cell").replace("-N", "-1"), key -> new TreeSet<>())
                        .addAll(cells.between("` |", "|").all("(\\w+)"));
            }
        }
        // This server has no IPv6 address.
        documented.values().forEach(types -> types.remove("AAAA"));
        assertThat(documented).isNotEmpty();
        int port = Ports.free();
        Properties settings = new Properties();
        settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
        settings.put(Context.PROVIDER_URL, "dns://127.0.0.1:" + port);
        ZooCfg.writeId(folder, 1);
        try (PageServer server =
                PageServer.serving(folder, "synod.locks.cell=cell\nsynod.locks.dnsPort=" + port + "\n")) {
            DirContext resolver = new InitialDirContext(settings);
            // The server looks its addresses up in the background.
            PageServer.patiently()
                    .ignoreExceptions()
                    .until(() -> resolver.getAttributes("master.cell").size() > 0);
            assertThat(resolver.getAttributes("cell").get("TXT").get())
                    .isEqualTo(dns.all("TXT \\| `(.*)`").get(0).replace("HOST:PORT", "127.0.0.1:" + server.lockPort));
            for (Map.Entry<String, Set<String>> name : documented.entrySet()) {
                assertThat(Collections.list(
                                resolver.getAttributes(name.getKey()).getIDs()))
                        .as(name.getKey())
                        .containsExactlyInAnyOrderElementsOf(name.getValue());
            }
            resolver.close();
        }
    }

    /** Returns a constant below the package {@code synod}. Most of them are private. */
    private static long constant(String type, String name) {
        try {
            Field field = Class.forName("synod." + type).getDeclaredField(name);
            field.setAccessible(true);
            return field.getLong(null);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no constant " + name + " in " + type, e);
        }
    }

    private static long ofLocks(String type, String name) {
        return constant("service.locks." + type, name);
    }

    /** Requires that a text has exactly these numbers. */
    private static void assertNumbers(PageText text, long... numbers) {
        assertThat(text.all("(\\d+(?:,\\d{3})*)"))
                .as(text.text())
                .map(number -> Long.valueOf(number.replace(",", "")))
                .containsExactlyElementsOf(LongStream.of(numbers).boxed().toList());
    }

    private static PageText row(String start) {
        return PAGE.section("Limits").between("\n| " + start, "\n");
    }

    /** The figures that follow the heap have no constant. */
    @Test
    void limitsAreThoseOfTheCode() {
        assertNumbers(
                PAGE.sentence("A path has at most"),
                ofLocks("state.LockTable", "MAX_PATH_BYTES"),
                ofLocks("state.LockNode", "MAX_CONTENT_BYTES") >> 10);
        assertNumbers(
                row("nodes"),
                ofLocks("state.LockUsage", "NODE_BYTES"),
                ofLocks("state.LockUsage", "SUBTREE_BYTES") >> 20,
                ofLocks("state.LockUsage", "OWNER_BYTES") >> 20,
                ofLocks("state.LockUsage", "CELL_BYTES") >> 20);
        assertNumbers(
                row("holders"),
                ofLocks("state.LockTable", "MAX_REQUESTS_OF_LOCK"),
                ofLocks("state.LockTable", "MAX_REQUESTS"));
        assertNumbers(row("sessions").between("at most", "|"), ofLocks("state.LockSession", "MAX_SESSIONS"));
        assertNumbers(row("fences"), constant("service.zookeeper.tree.FencePaths", "MAX_FENCES"));
        assertNumbers(
                row("KeepAlives"),
                ofLocks("master.LeaseStretch", "BUSY_SESSIONS"),
                ofLocks("state.LockSession", "MAX_LEASE_MILLIS") / 1_000);
        assertNumbers(
                row("the same failing call"),
                constant("lockgateway.RepeatedFailures", "FREE_FAILURES"),
                constant("lockgateway.RepeatedFailures", "MAX_DELAY_NANOS") / SECOND);
        assertNumbers(
                row("changes of a node"),
                ofLocks("master.FrequentChanges", "MIN_ROUNDS"),
                ofLocks("master.FrequentChanges", "MIN_EVENTS"));
        assertNumbers(PAGE.sentence("of an unused lock"), ofLocks("master.UnusedNodes", "MAX_KEPT"));
        assertNumbers(PAGE.sentence("A silent client"), ofLocks("state.CacheMarks", "MAX_MARKS_OF_FILES"));
        assertNumbers(PAGE.sentence("all files. Above"), ofLocks("state.CacheMarks", "MAX_MARKS"));
        assertNumbers(PAGE.sentence("on a machine with more"), constant("feature.locks.DatagramPort", "MAX_ADDRESSES"));
    }

    @Test
    void limitsNameErrorsOfTheClient() {
        assertThat(LIMITS.column(2).names())
                .isNotEmpty()
                .isSubsetOf(Stream.of(LockServiceException.Reason.values())
                        .map(Enum::name)
                        .toList());
    }
}
