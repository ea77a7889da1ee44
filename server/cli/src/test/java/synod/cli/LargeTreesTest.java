package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.restore.ExportVerb;
import synod.cli.shell.ClientCommands;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.ServerErrorException;
import synod.client.WatchList;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.ZooCfg;
import synod.wire.zookeeper.PagedListing;

/** Commands on directories that exceed the reply limit, and on trees that exceed their heap. */
@Tag("full")
@Timeout(600)
final class LargeTreesTest {
    private static final String SUPER = "digest:super:test";

    @TempDir
    Path folder;

    private final LocalServers local = new LocalServers();
    private String address = "";

    @AfterEach
    void stop() {
        local.close();
    }

    private Client start(String... settings) throws Exception {
        Server server = local.start(
                ZooCfg.of(folder.resolve("data")).with(ZooCfg.SUPER_USER).with(settings));
        local.awaitServing();
        address = "127.0.0.1:" + server.clientPort();
        return LocalServers.connect(address);
    }

    private static void create(Client client, Stream<String> paths) throws InterruptedException {
        List<Call<?>> creates = paths.<Call<?>>map(path -> Call.createWithoutStat(path, null, AccessRule.OPEN))
                .toList();
        for (int i = 0; i < creates.size(); i += 500) {
            assertThat(client.call(Call.multi(creates.subList(i, Math.min(creates.size(), i + 500)))))
                    .isNotEmpty();
        }
    }

    private static Stream<String> family(String parent, String prefix, int count) {
        return Stream.concat(Stream.of(parent), IntStream.range(0, count).mapToObj(i -> parent + "/" + prefix + i));
    }

    /** A real znode hides the virtual one, so new connections take the server for one without paged listing. */
    private static void hidePagedListing(Client client) throws InterruptedException {
        create(client, Stream.of("/keeper", PagedListing.PATH));
    }

    private CommandRun run(String line) {
        return CommandRun.of(List.of((line + " --timeout 1m --server " + address).split(" ")));
    }

    private List<String> lines(String line) {
        CommandRun run = run(line);
        assertThat(run.code())
                .as(() -> run.text().substring(Math.max(0, run.text().length() - 500)))
                .isZero();
        return run.text().lines().toList();
    }

    private List<String> incomplete(String line) {
        CommandRun run = run(line);
        assertThat(run.code()).as(line).isOne();
        return run.text().lines().toList();
    }

    @Test
    void directoryAboveTheReplyLimitCanBeListedMeasuredAndDeleted() throws Exception {
        try (Client client = start("synod.memory.budgetMiB=256")) {
            create(client, Stream.concat(Stream.of("/a"), family("/a/wide", "x".repeat(1_200), 12_000)));
            assertThatThrownBy(() -> client.call(Call.children("/a/wide"))).hasMessageContaining("MarshallingError");

            List<String> names = lines("ls /a/wide");
            assertThat(names.size()).isEqualTo(12_000);
            assertThat(names.equals(names.stream().distinct().sorted().toList()))
                    .isTrue();
            assertThat(lines("find /a").size()).isEqualTo(12_002);
            assertThat(lines("export /a").size()).isEqualTo(12_002);
            assertThat(lines("tree /a --max-children 1")).contains("    └── ... and 11,999 more", "12,002 znodes");
            assertThat(lines("du /a --depth 0 --json"))
                    .singleElement()
                    .asString()
                    .contains("\"znodes\":12002");

            hidePagedListing(client);
            Path parentOnly = Files.writeString(
                    folder.resolve("export"), "{\"path\":\"/a\",\"data\":null,\"acl\":[\"world:anyone:cdrwa\"]}");
            for (String line : List.of(
                    "ls /a/wide", "tree /a/wide", "import " + parentOnly + " --delete", "export /a", "delete -r /a")) {
                CommandRun refused = run(line);
                assertThat(refused.code()).as(line).isOne();
                assertThat(refused.text()).as(line).contains("of /a/wide with MarshallingError", "the reply exceeds");
            }
            client.call(Call.delete(PagedListing.PATH, -1));
            assertThat(lines("delete -r /a")).containsExactly("deleted /a, 12,002 znodes");
        }
    }

    @Test
    void walksContinueAfterADirectoryThatAServerWithoutPagesCannotList() throws Exception {
        try (Client client = start("synod.memory.budgetMiB=256")) {
            create(client, Stream.concat(Stream.of("/a", "/a/z"), family("/a/wide", "x".repeat(1_200), 12_000)));
            hidePagedListing(client);
            assertThat(lines("tree --depth 1 /a")).contains("├── wide  (12,000 children)", "└── z");
            assertThat(lines("tree --depth 0 /a/wide")).contains("/a/wide  (12,000 children)");
            assertThat(incomplete("tree /a")).contains("├── wide  (MarshallingError)", "└── z");
            assertThat(incomplete("tree --json /a").get(0))
                    .contains("\"path\":\"/a/wide\",\"error\":\"MarshallingError\"", "/a/z");
            assertThat(incomplete("find /a")).startsWith("/a", "/a/wide", "/a/z");
            assertThat(incomplete("du /a --json").get(0)).contains("\"znodes\":2");
            for (String line : List.of("tree /a", "find /a", "du /a")) {
                assertThat(String.join("\n", incomplete(line)))
                        .contains("the result is incomplete", "/a/wide", "MarshallingError")
                        .doesNotContain("may not read", "cannot read");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"export", "find", "delete"})
    void commandThatASignalEndsSaysThatItIsIncomplete(String verb) throws Exception {
        try (Client client = start()) {
            create(client, family("/a", "x".repeat(1_000), 3_000));
            Process process = verb.equals("delete") ? launch(verb, "-r", "--dry-run", "/a") : launch(verb, "/a");
            // The pipe holds only a part of the output, so the command cannot finish.
            int first = process.getInputStream().read();
            process.toHandle().destroy();
            assertThat(process.waitFor()).isNotZero();
            assertThat(Files.readString(folder.resolve("err"))).contains("is incomplete");
            assertThat(first).isEqualTo(verb.equals("export") ? '{' : '/');
        }
    }

    /** A process that is killed, or halts without memory, leaves what it has written until then. */
    @Test
    void importRefusesAnExportAfterEachWriteButTheLast() throws Exception {
        try (Client client = start()) {
            create(client, family("/a", "x".repeat(1_000), 60));
            List<byte[]> states = new ArrayList<>();
            ByteArrayOutputStream out = new ByteArrayOutputStream() {
                @Override
                public synchronized void write(byte[] bytes, int offset, int length) {
                    super.write(bytes, offset, length);
                    states.add(toByteArray());
                }
            };
            ConnectionOptions options = new ConnectionOptions();
            try (ClientCommands commands = new ClientCommands(Verbs.ofShell(Verbs.ALL))) {
                SingleCommand context = new SingleCommand(
                        options, InputStream.nullInputStream(), out, OutputStream.nullOutputStream(), false);
                assertThat(commands.single(ExportVerb::new, options, context).execute("/a", "--server", address))
                        .isZero();
            }
            assertThat(states).hasSizeGreaterThan(2);
            Path file = folder.resolve("export");
            for (byte[] state : states.subList(0, states.size() - 1)) {
                assertThat(run("import " + Files.write(file, state) + " --delete")
                                .text())
                        .contains("the file is incomplete");
            }
            assertThat(out.toString(StandardCharsets.UTF_8)).endsWith("}\n").hasLineCount(61);
            lines("import " + Files.write(file, out.toByteArray()) + " --delete");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void outputsKeepTheirOrders(boolean hasPages) throws Exception {
        try (Client client = start()) {
            List<String> paths = new ArrayList<>(List.of("/t", "/t/a", "/t/a/c", "/t/a-b", "/t/a-b/d", "/t/a0"));
            // More parents than the walk looks ahead, and more children than its first page has.
            family("/t/w", "n", 300).forEach(paths::add);
            IntStream.range(0, 300).forEach(i -> paths.add("/t/w/n" + i + "/x"));
            create(client, paths.stream());
            if (!hasPages) {
                hidePagedListing(client);
            }
            List<String> byName = paths.stream()
                    .sorted((one, other) -> one.replace('/', '\0').compareTo(other.replace('/', '\0')))
                    .toList();
            assertThat(lines("find /t")).isEqualTo(byName);
            assertThat(lines("export /t").stream().map(line -> line.split("\"", -1)[3]))
                    .containsExactlyElementsOf(paths.stream().sorted().toList());
            assertThat(lines("delete -r --dry-run /t"))
                    .hasSameSizeAs(paths)
                    .startsWith("/t/a/c", "/t/a", "/t/a-b/d", "/t/a-b", "/t/a0", "/t/w/n0/x", "/t/w/n0")
                    .endsWith("/t/w", "/t");
        }
    }

    @Test
    void pagesContinueOnAServerWithoutThem() throws Exception {
        try (Client client = start()) {
            create(client, family("/a", "n", 300));
            client.call(Call.setAcl("/a/n7", List.of(AccessRule.parse("world:anyone:w")), -1));
            assertThat(client.call(Call.page("/a", "", 300, true, false)).stats())
                    .hasSize(299)
                    .doesNotContainKey("n7");
            assertThatThrownBy(() -> client.call(Call.page("/a/n7", "", 1, false, false)))
                    .isInstanceOf(ServerErrorException.class)
                    .hasMessageContaining("NoAuth");
            Call.Page first = client.call(Call.page("/a", "", 100, false, true));
            assertThat(first.names()).hasSize(100).endsWith(first.next());
            client.call(Call.delete("/a/" + first.next(), -1));
            Await.until(() -> client.watched(WatchList.CHILDREN).isEmpty());

            hidePagedListing(client);
            try (Client other = LocalServers.connect(address + "/a")) {
                Call.Page rest = other.call(Call.page("/", first.names().get(99), 1, true, false));
                assertThat(rest.next()).isNull();
                assertThat(rest.names()).hasSize(200).doesNotContainAnyElementsOf(first.names());
            }
        }
    }

    @Test
    void importRefusesAnExportThatWasCutShort() throws Exception {
        try (Client client = start()) {
            create(client, Stream.concat(family("/a", "x".repeat(1_000), 1_500), Stream.of("/a/z")));
            client.call(Call.setAcl("/a/z", List.of(AccessRule.parse("world:anyone:w")), -1));
            CommandRun export = run("export /a --fuzzy");
            assertThat(export.code()).isOne();
            assertThat(run("export /a").text())
                    .startsWith("synod: cannot read /a/z")
                    .hasLineCount(1);
            List<String> lines = export.text().lines().toList();
            assertThat(lines.stream().filter(line -> line.startsWith("synod: ")))
                    .anyMatch(line -> line.contains("the export is incomplete"))
                    .anyMatch(line -> line.contains("cannot read /a/z"));
            Path file = Files.write(
                    folder.resolve("export"),
                    lines.stream().filter(line -> line.startsWith("{")).toList());
            assertThat(run("import " + file + " --delete").text()).contains("the file is incomplete");
        }
    }

    @Test
    void commandsStreamATreeThatExceedsTheirHeap() throws Exception {
        try (Client client = start()) {
            create(client, Stream.concat(Stream.of("/big"), family("/big/wide", "n", 100_000)));
            for (int i = 0; i < 100; i++) {
                create(client, family("/big/d" + i, "x".repeat(200), 1_000));
            }
            int znodes = 200_102;
            assertThat(inSmallHeap("find", "/big").size()).isEqualTo(znodes);
            assertThat(inSmallHeap("export", "/big").size()).isEqualTo(znodes);
            Path login = Files.writeString(folder.resolve("login"), SUPER);
            String backup = folder.resolve("saved").toString();
            String saved = inSmallHeap("backup", "save", backup, "--auth-file", login.toString())
                    .get(0);
            assertThat(CommandRun.of(List.of("backup", "verify", backup)).text().strip())
                    .isEqualTo(saved.replace(" contains ", ": good, "));
            verifyNamesTheHeapThatItNeeds(backup);
            assertThat(inSmallHeap("delete", "--recursive", "/big")).containsExactly("deleted /big, 200,102 znodes");
            create(client, Stream.of("/big"));
            inSmallHeap("restore", "/big/d7", "--from", backup, "--apply");
            assertThat(client.call(Call.count("/big"))).isEqualTo(1_001);
        }
    }

    private void verifyNamesTheHeapThatItNeeds(String backup) throws Exception {
        Process refused = launch("backup", "verify", backup, "--json");
        assertThat(refused.getInputStream().readAllBytes()).isEmpty();
        assertThat(refused.waitFor()).isEqualTo(2);
        String advice = Files.readString(folder.resolve("err")).strip();
        assertThat(advice)
                .contains(backup + " is not verified", "checksums are correct")
                .hasLineCount(1);
        Process repeated = launchWithHeap(advice.substring(advice.indexOf("-Xmx")), "backup", "verify", backup);
        assertThat(repeated.inputReader(StandardCharsets.UTF_8).readLine()).contains(": good, ");
        assertThat(repeated.waitFor()).isZero();
    }

    private Process launch(String... words) throws Exception {
        return launchWithHeap("-Xmx24m", words);
    }

    private Process launchWithHeap(String heap, String... words) throws Exception {
        List<String> line = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                heap,
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
        line.addAll(List.of(words));
        if (!words[0].equals("backup")) {
            line.addAll(List.of("--timeout", "1m"));
        }
        ProcessBuilder builder =
                new ProcessBuilder(line).redirectError(folder.resolve("err").toFile());
        builder.environment().put("SYNOD_SERVER", address);
        builder.environment().put("XDG_STATE_HOME", folder.toString());
        return builder.start();
    }

    private List<String> inSmallHeap(String... words) throws Exception {
        Process process = launch(words);
        List<String> out = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        assertThat(process.waitFor())
                .as(Files.readString(folder.resolve("err")))
                .isZero();
        return out;
    }
}
