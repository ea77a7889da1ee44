package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.AccessRule;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;
import synod.kernel.JsonPart;
import synod.server.Server;
import synod.server.json.JsonReader;
import synod.testkit.ZooCfg;
import synod.tree.Lifetime;

/** An export is its subtree at one zxid, and an import takes no part of it for the whole. */
@Tag("full")
@Timeout(300)
final class ExportImportTest {
    private static final CreateOptions EPHEMERAL = CreateOptions.EPHEMERAL;
    private static final CreateOptions CONTAINER = CreateOptions.CONTAINER;
    private static final long TTL_MILLIS = 86_400_000;

    @TempDir
    Path folder;

    private final LocalServers local = new LocalServers();
    private String address = "";

    private interface Writes {
        void run(int round) throws Exception;
    }

    @AfterEach
    void stop() {
        local.close();
    }

    private Client start(String... settings) throws Exception {
        Server server = local.start(
                ZooCfg.of(folder.resolve("data" + local.running().size())).with(settings));
        local.awaitServing();
        address = "127.0.0.1:" + server.clientPort();
        return LocalServers.connect(address);
    }

    private CommandRun run(String line) {
        return CommandRun.of(List.of((line + " --timeout 1m --server " + address).split(" ")));
    }

    private String done(String line) {
        CommandRun run = run(line);
        assertThat(run.code()).as(run::text).isZero();
        return run.text();
    }

    private Path file(String text) throws IOException {
        return Files.writeString(folder.resolve("export"), text);
    }

    private static byte[] bytes(Object value) {
        return value.toString().getBytes(StandardCharsets.UTF_8);
    }

    private static Call<?> create(String path) {
        return Call.createWithoutStat(path, bytes(0), AccessRule.OPEN);
    }

    /** Creates /bank/a and /bank/z, with other znodes between them. */
    private static void createBank(Client client, int between) throws InterruptedException {
        client.call(Call.multi(List.of(create("/bank"), create("/bank/a"), create("/bank/z"))));
        client.call(Call.multi(IntStream.range(0, between)
                .<Call<?>>mapToObj(i -> create("/bank/m" + i))
                .toList()));
    }

    private static List<JsonPart> znodes(String export) {
        return export.lines()
                .map(line -> new JsonPart(JsonReader.parseAlone(line)))
                .toList();
    }

    /** Exports /bank several times, while the writes repeat. */
    private void exportDuring(Writes writes, int exports, Consumer<CommandRun> check) throws Exception {
        AtomicBoolean isOver = new AtomicBoolean();
        writes.run(1);
        try (ExecutorService thread = Executors.newSingleThreadExecutor()) {
            Future<?> writer = thread.submit(() -> {
                for (int round = 2; !isOver.get(); round++) {
                    writes.run(round);
                }
                return null;
            });
            try {
                for (int i = 0; i < exports; i++) {
                    check.accept(run("export /bank"));
                }
            } finally {
                isOver.set(true);
            }
            writer.get();
        }
    }

    private static Consumer<CommandRun> unlessTooBusy(Consumer<List<JsonPart>> check) {
        return export -> {
            if (export.code() == 0) {
                check.accept(znodes(export.text()));
            } else {
                assertThat(export.text())
                        .contains("synod backup save", "--fuzzy")
                        .hasLineCount(1);
                assertThat(export.code()).isOne();
            }
        };
    }

    @Test
    void transfersAndABusyLockLeaveTheSumAtZero() throws Exception {
        try (Client client = start()) {
            createBank(client, 3_000);
            client.call(Call.create("/bank/m7/n0", null, AccessRule.OPEN, EPHEMERAL));
            exportDuring(
                    round -> client.call(Call.multi(List.of(
                            Call.set("/bank/a", bytes(-round), -1),
                            Call.set("/bank/z", bytes(round), -1),
                            Call.delete("/bank/m7/n" + (round - 1), -1),
                            Call.create("/bank/m7/n" + round, null, AccessRule.OPEN, EPHEMERAL)))),
                    3,
                    export -> {
                        assertThat(export.code()).as(export::text).isZero();
                        List<JsonPart> znodes = znodes(export.text());
                        String amount = znodes.getLast().shown("data");
                        assertThat(znodes.get(1).shown("data")).isEqualTo("-" + amount);
                        assertThat(znodes)
                                .filteredOn(znode -> znode.is("path", "/bank/m7"))
                                .map(znode -> znode.number("sequence"))
                                .containsExactly(Long.parseLong(amount) + 1);
                        assertThat(znodes.size()).isEqualTo(3_003);
                    });
        }
    }

    @Test
    void znodeThatMovesIsExportedOnce() throws Exception {
        try (Client client = start()) {
            createBank(client, 1_000);
            client.call(create("/bank/a/token"));
            List<String> places = List.of("/bank/a/token", "/bank/z/token");
            exportDuring(
                    round -> client.call(Call.multi(
                            List.of(Call.delete(places.get((round + 1) % 2), -1), create(places.get(round % 2))))),
                    3,
                    unlessTooBusy(znodes -> assertThat(znodes.size()).isEqualTo(1_004)));
        }
    }

    @Test
    void aclsAreFromOneMoment() throws Exception {
        try (Client client = start()) {
            createBank(client, 1_000);
            exportDuring(
                    round -> {
                        List<AccessRule> acl =
                                List.of(AccessRule.OPEN.getFirst(), AccessRule.parse("digest:u:" + round + ":r"));
                        client.call(Call.setAcl("/bank/a", acl, -1));
                        client.call(Call.setAcl("/bank/z", acl, -1));
                    },
                    1,
                    unlessTooBusy(znodes -> assertThat(round(znodes.get(1)) - round(znodes.getLast()))
                            .isBetween(0, 1)));

            // Writes elsewhere do not matter, although the ACLs have changed before.
            client.call(create("/other"));
            exportDuring(
                    round -> client.call(Call.set("/other", null, -1)),
                    1,
                    export -> assertThat(export.code()).as(export::text).isZero());
        }
    }

    private static int round(JsonPart znode) {
        return Integer.parseInt(znode.at("acl").texts().getLast().split(":", -1)[2]);
    }

    @Test
    void tooBusySubtreeIsExportedOnlyAsFuzzy() throws Exception {
        try (Client client = start()) {
            createBank(client, 1_000);
            exportDuring(
                    round -> client.sendAll(IntStream.range(0, 1_000)
                                    .mapToObj(i -> Call.set("/bank/m" + i, bytes(round), -1))
                                    .toList())
                            .forEach(CompletableFuture::join),
                    1,
                    export -> {
                        // At one zxid, the znodes that have the newest round are the first ones.
                        unlessTooBusy(znodes -> assertThat(znodes.stream()
                                                .filter(znode ->
                                                        znode.shown("path").startsWith("/bank/m"))
                                                .map(znode -> znode.shown("data"))
                                                .distinct())
                                        .hasSizeBetween(1, 2))
                                .accept(export);
                        assertThat(done("export /bank --fuzzy")).hasLineCount(1_003);
                    });
        }
    }

    @Test
    void exportThatIsCutAnywhereIsRefused() throws Exception {
        try (Client client = start()) {
            createBank(client, 7);
            client.call(Call.set("/bank/m3", bytes("größe }\n{"), -1));
            byte[] whole = bytes(done("export /bank"));
            // Only the last line break may be missing.
            List<Integer> cuts = new ArrayList<>(List.of(0, whole.length - 2));
            new Random(1).ints(30, 0, whole.length - 1).forEach(cuts::add);
            IntStream.range(0, whole.length - 1)
                    .filter(i -> whole[i] == '\n')
                    .forEach(i -> cuts.addAll(List.of(i, i + 1)));
            for (int cut : cuts) {
                Path file = Files.write(folder.resolve("cut"), Arrays.copyOf(whole, cut));
                for (String options : List.of(" --apply", " --delete --apply")) {
                    assertThat(run("import " + file + options).code())
                            .as("%d bytes%s", cut, options)
                            .isEqualTo(2);
                }
            }
            assertThat(client.call(Call.count("/bank"))).isEqualTo(9);
        }
    }

    @Test
    void onlyAnUneditedExportDeletesWithoutConsent() throws Exception {
        try (Client client = start()) {
            createBank(client, 2);
            String whole = done("export /bank");
            String withoutMarks = whole.replaceAll(",\"(hasEndMark|hasKinds|endMark)\":\\w+", "");
            String withoutLine = whole.replaceFirst(".*/bank/m1.*\n", "");
            String withoutEnd = whole.replaceFirst(".*/bank/z.*\n", "");
            for (String text : List.of(withoutMarks, withoutLine, withoutEnd)) {
                client.call(create("/bank/new"));
                CommandRun refused = run("import " + file(text) + " --delete --apply");
                assertThat(refused.code()).as(text).isEqualTo(2);
                assertThat(refused.text()).contains("--assume-complete");
                assertThat(done("ls /bank")).contains("new");
                assertThat(done("import " + file(text) + " --delete --assume-complete --apply"))
                        .contains("delete /bank/new");
            }

            assertThat(done("import " + file(withoutMarks) + " --delete --apply"))
                    .contains("create /bank/z");
            client.call(create("/bank/new"));
            assertThat(done("import " + file(withoutMarks) + " --delete"))
                    .contains("delete /bank/new", "--assume-complete");
            assertThat(done("import " + file(whole) + " --delete --apply")).contains("delete /bank/new");

            String importOfAPart = "import " + file(whole.replaceAll(".*/bank/m.*\n", ""));
            assertThat(done(importOfAPart + " --apply")).contains("warning", "2 znodes fewer than its export");
            assertThat(done(importOfAPart + " --apply --assume-complete")).doesNotContain("warning");
            assertThat(run("import " + file(withoutEnd + "\0".repeat(300))).text())
                    .contains("incomplete")
                    .doesNotContain("UTF-16");
        }
    }

    @Test
    void containersAndTimesToLiveKeepTheirKinds() throws Exception {
        try (Client client = start("extendedTypesEnabled=true")) {
            client.call(create("/app"));
            client.call(Call.create("/app/box", null, AccessRule.OPEN, CONTAINER));
            client.call(create("/app/box/plain"));
            client.call(Call.create(
                    "/app/ttl",
                    null,
                    AccessRule.OPEN,
                    CreateOptions.PERSISTENT.withTtl(Duration.ofMillis(TTL_MILLIS))));
            String export = done("export /app");
            Path file = file(export);
            done("delete -r /app");

            done("import " + file + " --apply");

            assertThat(client.call(Call.attributes("/app/box")).lifetime()).hasValue(Lifetime.CONTAINER);
            assertThat(export).contains("\"kind\":\"ttl\",\"ttlMillis\":" + TTL_MILLIS);
            assertThat(done("export /app")).isEqualTo(export);
            assertThat(done("export /app --fuzzy")).isEqualTo(export);

            client.call(Call.multi(List.of(Call.delete("/app/ttl", -1), create("/app/ttl"))));
            CommandRun otherKind = run("import " + file + " --apply");
            assertThat(otherKind.text()).contains("/app/ttl is a persistent znode now");
            assertThat(otherKind.code()).isOne();

            try (Client withoutTtl = start()) {
                CommandRun refused = run("import " + file + " --apply");
                assertThat(refused.text()).contains("extendedTypesEnabled");
                assertThat(refused.code()).isOne();
                assertThat(withoutTtl.children("/").names()).doesNotContain("app");
            }
        }
    }

    @Test
    void importFailsIfAnEphemeralZnodeIsInTheWay() throws Exception {
        try (Client client = start()) {
            createBank(client, 1);
            Path file = file(done("export /bank"));
            done("delete /bank/a");
            client.call(Call.create("/bank/a", null, AccessRule.OPEN, EPHEMERAL));

            assertThat(done("import " + file)).contains("/bank/a stays");
            assertThat(run("import " + file + " --apply").code()).isOne();
        }
    }
}
