package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import synod.cli.CommandRun;
import synod.client.AccessRule;
import synod.client.Auth;
import synod.client.Call;
import synod.client.Client;
import synod.client.CreateOptions;

/**
 * Passes a random ensemble through each way of copying, while multis run. Each copy must show one moment, have every acknowledged write,
 * and keep exactly what the table in the manual says. {@code -Dsynod.trips=N} runs N seeds.
 */
@Tag("full")
@Timeout(300)
final class RoundTripTest {
    private static final PageText.Table KEPT =
            PageText.read("docs/operate/backup.md").table("Content");
    private static final int EXPORT = 1;
    private static final int RESTORE = 2;
    private static final int SEED = 3;
    private static final int PROMOTION = 4;
    private static final int SWITCH = 5;
    private static final long HOUR_MILLIS = 3_600_000;

    /** Nothing may expire during the test. */
    private static final String SETTINGS = """
            extendedTypesEnabled=true
            znode.container.checkIntervalMs=3600000
            minSessionTimeout=600000
            maxSessionTimeout=600000
            admin.rateLimiterIntervalInMS=0
            """;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    @TempDir
    Path folder;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("synod.trips", 1));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    private PageServer start(String name) throws IOException {
        return keep(PageServer.serving(Files.createDirectories(folder.resolve(name)), SETTINGS));
    }

    private static String ok(CommandRun run) {
        assertThat(run.code()).as(run.text()).isZero();
        return run.text();
    }

    private static List<AccessRule> randomAcl(SplittableRandom random) {
        List<String> rules = List.of("world:anyone:r", "digest:ann:c2VjcmV0:cdrwa", "ip:10.0.0.0/8:rw", "sasl:bob:ca");
        int first = random.nextInt(rules.size() + 1);
        return first == rules.size()
                ? AccessRule.OPEN
                : rules.subList(first, 1 + random.nextInt(first, rules.size())).stream()
                        .map(AccessRule::parse)
                        .toList();
    }

    /** Creates each kind of znode in turn, at random places. Some are changed or deleted again, which moves versions and counters. */
    private void fillTree(PageServer source, SplittableRandom random) throws InterruptedException {
        Client client = keep(source.connect());
        client.authenticate(Auth.parse("digest:super:test"));
        Transfers.prepare(client);
        List<CreateOptions> kinds = List.of(
                CreateOptions.PERSISTENT,
                CreateOptions.PERSISTENT_SEQUENTIAL,
                CreateOptions.CONTAINER,
                CreateOptions.PERSISTENT.withTtl(Duration.ofMillis(random.nextLong(HOUR_MILLIS, 9 * HOUR_MILLIS))),
                CreateOptions.PERSISTENT_SEQUENTIAL.withTtl(Duration.ofMillis(HOUR_MILLIS)),
                CreateOptions.EPHEMERAL,
                CreateOptions.EPHEMERAL_SEQUENTIAL);
        client.call(Call.create("/app", null, AccessRule.OPEN, CreateOptions.PERSISTENT));
        List<String> parents = new ArrayList<>(List.of("/app"));
        for (int i = 0; i < 150; i++) {
            CreateOptions kind = kinds.get(i % kinds.size());
            String name = List.of("n", "größe ", "\"q\" \\", "a.b-").get(random.nextInt(4)) + i + "-";
            byte[] data = new byte[random.nextInt(3) * random.nextInt(200)];
            random.nextBytes(data);
            String parent = parents.get(random.nextInt(parents.size()));
            String path = client.call(Call.create(
                            parent + "/" + name, random.nextInt(8) == 0 ? null : data, randomAcl(random), kind))
                    .path();
            int change = random.nextInt(8);
            switch (change) {
                case 0 -> client.call(Call.delete(path, -1));
                case 1 -> client.call(Call.set(path, data, -1));
                case 2 -> client.call(Call.setAcl(path, randomAcl(random), -1));
                default -> {}
            }
            if (change != 0 && !kind.isEphemeral()) {
                parents.add(path);
            }
        }
    }

    private static void fillServices(PageServer source, SplittableRandom random) {
        ok(source.run("quota set /app --hard-count " + random.nextInt(1_000, 9_000)));
        // The open znodes below the marks must stay open.
        ok(source.run("create --parents /app/team/open/deeper"));
        ok(source.run("acl --inherit /app/team sasl:team:all"));
        ok(source.run("acl --inherit /app sasl:app:all"));
        ok(source.run("rate-limit set default --sessions " + random.nextInt(1_000, 9_000)));
        ok(source.run("create /app/guarded"));
        ok(source.run("guard add /app/guarded --lock jobs/report"));
        ok(source.run("locks set /config value-" + random.nextInt(1_000)));
        ok(source.run("locks set /old v" + random.nextInt(1_000)));
        ok(source.run("locks acl add ops sasl:user" + random.nextInt(1_000)));
        ok(source.run("locks acl set / --recursive --read ops --write ops --change ops"));
    }

    /** Checks a copy against one column of the table. */
    private void assertKept(int way, SiteContent source, PageServer copy, long acknowledged) throws IOException {
        SiteContent copied = SiteContent.of(copy, folder);
        Transfers.assertOneMoment(copied, acknowledged);
        Map<String, Object> parts = copied.parts();
        assertThat(KEPT.keys()).containsExactlyElementsOf(parts.keySet());
        source.parts().forEach((part, original) -> {
            String claim = KEPT.cell(part, way).text();
            assertThat(claim).isIn("yes", "no");
            if (claim.equals("yes")) {
                assertThat(parts.get(part)).as("%s in column %d", part, way).isEqualTo(original);
            } else {
                assertThat(parts.get(part)).as("%s in column %d", part, way).isNotEqualTo(original);
            }
        });
        assertInherits(copy);
    }

    private void assertInherits(PageServer copy) {
        try (Client client = copy.connect()) {
            client.authenticate(Auth.parse("digest:super:test"));
            client.call(Call.createWithoutStat("/app/team/probe", null, AccessRule.OPEN));
            assertThat(client.call(Call.acl("/app/team/probe")).acl())
                    .containsExactly(AccessRule.parse("sasl:team:all"));
            client.call(Call.delete("/app/team/probe"));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void eachCopyKeepsWhatTheManualSays(long seed) throws Exception {
        SplittableRandom random = new SplittableRandom(seed);
        PageServer east = start("east");
        fillTree(east, random);
        fillServices(east, random);
        SiteContent content = SiteContent.of(east, folder);
        assertThat(String.join("", content.lockFiles())).contains("/old", "read=ops", "sasl:user", "value-");

        exportAndImport(east, content);
        backUpAndRestore(east, content);
        PageServer west = start("west");
        switchOver(east, "east", west, "west", content);
        ok(west.run("locks delete /old"));
        ok(west.run("locks set /config changed"));
        content = SiteContent.of(west, folder);
        switchOver(west, "west", east, "east", content);
        promote(east, SiteContent.of(east, folder));
    }

    private void exportAndImport(PageServer source, SiteContent content) throws Exception {
        CommandRun export;
        long before;
        try (Transfers transfers = new Transfers(source)) {
            before = transfers.acknowledged();
            export = source.run("export /");
            assertThat(transfers.stop()).isTrue();
            if (export.code() != 0) {
                assertThat(export.text()).contains("--fuzzy", "backup");
                before = transfers.acknowledged();
                export = source.run("export /");
            }
        }
        Path file = Files.write(
                folder.resolve("export"),
                ok(export).lines().filter(line -> line.startsWith("{")).toList());
        PageServer copy = start("imported");
        ok(copy.run("import " + file + " --apply"));
        assertKept(EXPORT, content, copy, before);
    }

    private void backUpAndRestore(PageServer source, SiteContent content) throws Exception {
        Path backup = folder.resolve("backup");
        long before;
        try (Transfers transfers = new Transfers(source)) {
            before = transfers.acknowledged();
            ok(source.run("backup save " + backup));
            assertThat(transfers.stop()).isTrue();
        }
        PageServer restored = start("restored");
        for (String subtree : List.of(Transfers.FIRST, "/app", Transfers.LAST)) {
            ok(restored.run("restore " + subtree + " --from " + backup + " --apply"));
        }
        assertKept(RESTORE, content, restored, before);

        Path data = Files.createDirectories(folder.resolve("seeded"));
        ok(CommandRun.of(List.of("seed", "--from", backup.toString(), "--data-dir", data.toString())));
        assertKept(SEED, content, start("seeded"), before);
    }

    /** Adds a mirror, and waits for its copy. */
    private void follow(PageServer source, String sourceName, PageServer mirror, String mirrorName) throws IOException {
        Path logins = Files.createDirectories(folder.resolve(mirrorName).resolve("mirror-logins"));
        Files.writeString(logins.resolve(sourceName), ok(source.run("token issue " + mirrorName + " --role mirror")));
        ok(mirror.run("mirror add " + sourceName + " --from " + source.adminAddress()));
    }

    private void switchOver(PageServer from, String fromName, PageServer to, String toName, SiteContent content)
            throws Exception {
        try (Transfers transfers = new Transfers(from)) {
            follow(from, fromName, to, toName);
            ok(to.run("mirror switch " + fromName));
            transfers.abandon();
            assertKept(SWITCH, content, to, transfers.acknowledged());
        }
    }

    private void promote(PageServer source, SiteContent content) throws Exception {
        PageServer mirror = start("north");
        long before;
        try (Transfers transfers = new Transfers(source)) {
            before = transfers.acknowledged();
            follow(source, "east", mirror, "north");
            ok(mirror.run("mirror stop east"));
            assertThat(transfers.stop()).isTrue();
        }
        String position = ok(mirror.run("mirror promote east --as-it-is")).replaceFirst("(?s).*--apply (\\S+).*", "$1");
        ok(mirror.run("mirror promote east --as-it-is --apply " + position));
        assertKept(PROMOTION, content, mirror, before);
    }
}
