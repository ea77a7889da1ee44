package synod.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import synod.cli.admin.ReleaseAnswers;

/** The server of these tests has one whole mirror that has caught up, unless a test changes its fields. */
@Tag("full")
class MirrorVerbTest {
    private final StringWriter out = new StringWriter();
    private final List<String> commands = new ArrayList<>();
    private final Map<String, Object> mirror = new TreeMap<>(Map.of(
            "name",
            "main",
            "phase",
            "following",
            "io",
            "streaming",
            "apply",
            "caught-up",
            "whole",
            true,
            "applied",
            "00000001:0x5",
            "received",
            "00000001:0x9",
            "receives",
            true));
    private String fences = "";
    private String sources = "";
    private boolean sendsLockFiles;

    @SuppressWarnings("NullAway.Init")
    private HttpServer server;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/commands/monitor", ReleaseAnswers.MONITOR);
        server.createContext("/commands/", exchange -> {
            commands.add(exchange.getRequestURI().getPath().substring("/commands/".length()));
            String fields = mirror.entrySet().stream()
                    .map(field -> "\"" + field.getKey() + "\" : "
                            + (field.getValue() instanceof String text ? "\"" + text + "\"" : field.getValue()))
                    .collect(Collectors.joining(", "));
            byte[] bytes = ("{ \"mirrors\" : [ { " + fields + ", \"source\" : [ " + sources + " ] } ], \"fences\" : [ "
                            + fences + " ],"
                            + " \"sourceSendsLockFiles\" : " + sendsLockFiles + ","
                            + " \"oldest\" : \"00000002:0x1\", \"position\" : \"00000002:0x2\","
                            + " \"differences\" : [ ], \"exact\" : false, \"error\" : null }")
                    .getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private int run(String words) {
        PrintWriter writer = new PrintWriter(out, true);
        return new CommandLine(new MirrorVerb())
                .setOut(writer)
                .setErr(writer)
                .execute((words + " --admin 127.0.0.1:" + server.getAddress().getPort()).split(" ", -1));
    }

    @Test
    void planDuringCopyNamesEverythingAfterTheAppliedPositionAsLost() {
        mirror.putAll(Map.of("apply", "copying", "copying", true));
        assertThat(run("promote main --as-it-is")).isZero();
        assertThat(out.toString())
                .contains("LOST        all changes after 00000001:0x5")
                .doesNotContain("0 entries");
    }

    @Test
    void failedFirstCopySaysHowToAllowWritesAgain() {
        mirror.putAll(Map.of("io", "refused", "receives", false, "lastIoError", "a cycle"));
        assertThat(run("add main --from db1:8080")).isEqualTo(1);
        assertThat(out.toString()).contains("a cycle").doesNotContain("mirror remove");

        mirror.remove("applied");
        assertThat(run("add main --from db1:8080")).isEqualTo(1);
        assertThat(out.toString()).contains("refuses writes", "synod mirror remove main");
    }

    @Test
    void planDoesNotOfferCommandThatIsRefused() {
        mirror.put("apply", "failed");
        assertThat(run("promote main")).isEqualTo(1);
        assertThat(out.toString()).contains("--as-it-is").doesNotContain("--apply");
    }

    @Test
    void planOfPartSaysThatFenceStopsAllWrites() {
        mirror.put("whole", false);
        assertThat(run("promote main")).isZero();
        assertThat(out.toString()).contains("stops the writes to all its paths");
    }

    @Test
    void diffOfMirrorThatIsBehindDoesNotClaimEquality() {
        for (String words : List.of("diff main", "diff main --json")) {
            out.getBuffer().setLength(0);
            assertThat(run(words)).isEqualTo(1);
            assertThat(out.toString()).contains("were not compared");
        }
    }

    /** Lets this server also answer as the source. */
    private void source(int level, int lockNodes, String settings) {
        sources = "\"127.0.0.1:" + server.getAddress().getPort() + "\"";
        answer("/metrics", "synod_feature_level " + level + "\nsynod_locks_nodes " + lockNodes + "\n");
        answer(
                "/commands/initial_configuration",
                "{\"initial_configuration\": \"" + settings + "\\n\", \"error\": null}");
    }

    private void answer(String path, String text) {
        server.createContext(path, exchange -> {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            exchange.getResponseHeaders().add("content-type", "application/json");
            exchange.sendResponseHeaders(200, bytes.length);
            exchange.getResponseBody().write(bytes);
            exchange.close();
        });
    }

    @ParameterizedTest
    @CsvSource({
        "6, 2, tickTime=2000, false, true",
        "6, 3, tickTime=2000, false, false",
        "6, 2, synod.locks.port=2182, false, false",
        "6, 3, synod.locks.port=2182, true, false",
        "7, 3, synod.locks.port=2182, false, true",
        "0, 0, tickTime=2000, false, false",
        "0, 0, tickTime=2000, true, true"
    })
    void switchBeginsOnlyIfItCannotLoseLockFiles(
            int level, int nodes, String settings, boolean isLinkNew, boolean begins) {
        source(level, nodes, settings);
        sendsLockFiles = isLinkNew;

        run("switch main");

        assertThat(commands.contains("mirror_promote")).as(out.toString()).isEqualTo(begins);
    }

    @Test
    void refusedSwitchNamesBothWaysOut() {
        source(6, 3, "tickTime=2000");
        assertThat(run("switch main")).isEqualTo(1);
        assertThat(out.toString()).contains("synod upgrade finish", "--accept-lock-loss");
        assertThat(commands).doesNotContain("mirror_promote");

        run("switch main --accept-lock-loss");
        assertThat(commands).contains("mirror_promote");
    }

    @Test
    void switchOfPartMovesNoLocks() {
        source(6, 3, "synod.locks.port=2182");
        mirror.put("whole", false);
        run("switch main");
        assertThat(commands).contains("mirror_promote");
    }

    /** The change log of a part has its own zxids, so the branch needs a backup. This server sends none. */
    @Test
    void startOverDoesNotPretendToSaveTheBranchOfPart() {
        mirror.putAll(Map.of("whole", false, "branchedAt", "00000001:0x3"));
        assertThat(run("repair main --start-over")).isEqualTo(1);
        assertThat(out.toString()).contains("--discard-branch");
        assertThat(commands).doesNotContain("mirror_repair");
    }

    @Test
    void startOverWithoutLinkDoesNotDropUnknownBranch() {
        mirror.putAll(Map.of("io", "stopped", "receives", false));
        assertThat(run("repair main --start-over")).isEqualTo(1);
        assertThat(commands).doesNotContain("mirror_repair");

        assertThat(run("repair main --start-over --discard-branch")).isZero();
        assertThat(commands).containsSubsequence("mirror_repair", "mirror_control");
    }

    @Test
    void onlyTheOwnerCanReadTheBranch() throws IOException {
        String zxid = "0x" + Long.toHexString(ProcessHandle.current().pid() + 2);
        mirror.put("branchedAt", "00000001:" + zxid);
        Path file = Path.of("branch-main-" + zxid + ".jsonl");
        try {
            assertThat(run("repair main --start-over")).isZero();
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                    .isEqualTo("rw-------");
        } finally {
            Files.deleteIfExists(file);
        }
    }

    @Test
    void repairOfStoppedMirrorIsNoSuccess() {
        mirror.putAll(Map.of("apply", "stopped", "copying", true));
        assertThat(run("repair main /app")).isEqualTo(1);
        assertThat(out.toString()).contains("synod mirror start main");
    }

    @Test
    void cancelSaysThatTheSourceMayBeFenced() {
        assertThat(run("promote main --cancel")).isZero();
        assertThat(out.toString()).contains("synod mirror fence --end");
    }

    @Test
    void removeSaysThatTheEnsembleIsStillFenced() {
        fences = "{ \"state\" : \"fenced\" }";
        assertThat(run("remove main")).isZero();
        assertThat(out.toString()).contains("still fenced");
    }

    @Test
    void startOverDoesNotEraseTheMirrorOfAnEmptiedSource() {
        mirror.put("io", "refused");

        assertThat(run("repair main --start-over")).isEqualTo(1);
        assertThat(out.toString()).contains("only copy", "--discard-branch");
        assertThat(commands).doesNotContain("mirror_repair");
    }

    @Test
    void removeDoesNotDropTheEntriesOfALostSource() {
        mirror.putAll(Map.of("io", "connecting", "entriesToApply", 4));

        assertThat(run("remove main")).isEqualTo(1);
        assertThat(out.toString()).contains("4 received entries", "synod mirror promote");
        assertThat(commands).doesNotContain("mirror_remove");
        mirror.putAll(Map.of("io", "stopped", "receives", false));
        assertThat(run("remove main")).isZero();
    }

    @Test
    void promotionEndsWithTheWarningThatZooKeeperIsNotFenced() {
        for (String phase : List.of("promoted", "finished")) {
            mirror.putAll(Map.of("zookeeper", true, "phase", phase));
            for (String words : List.of("switch main", "promote main --apply 00000001:0x9", "status", "remove main")) {
                out.getBuffer().setLength(0);
                assertThat(run(words)).isZero();
                assertThat(out.toString().lines().toList())
                        .as(words)
                        .last()
                        .asString()
                        .contains("ZooKeeper is NOT FENCED", "client ports");
            }
        }
    }

    @Test
    void noCommandTreatsZooKeeperAsASynodSource() {
        mirror.putAll(Map.of("zookeeper", true, "phase", "fencing", "whole", false));
        for (String words : List.of("status", "promote main", "promote main --cancel", "remove main")) {
            assertThat(run(words)).isZero();
        }
        assertThat(out.toString())
                .doesNotContain("fences its", "mirror fence", "mirror forget", "until this ensemble", "That command");
    }

    @Test
    void promotedMirrorIsNotAdvisedToDiscardItsWrites() {
        mirror.putAll(Map.of("phase", "promoted", "io", "refused"));
        assertThat(run("repair main --start-over")).isEqualTo(1);
        assertThat(out.toString()).contains("was promoted").doesNotContain("--discard-branch");
        assertThat(commands).doesNotContain("mirror_repair");
    }
}
