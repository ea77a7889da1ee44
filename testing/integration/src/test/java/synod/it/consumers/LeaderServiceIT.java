package synod.it.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import synod.it.jta.Program;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.ClusterLogs;
import synod.testkit.Ports;
import synod.testkit.Product;
import synod.testkit.ServerProcess;
import synod.testkit.Shape;

/** Runs three copies of {@code examples/locks/LeaderService.java} through faults, and never restarts them. */
@Tag("full")
@ExtendWith(ClusterLogs.class)
final class LeaderServiceIT {
    private static final long SEED = Long.getLong("synod.it.seed", 1);
    private static final long SECONDS = Long.getLong("synod.it.seconds", 600);
    private static final String LEASE_SECONDS = "5";
    private static final String EXPIRED = "the lock session has ended";
    private static final String LOST = "no longer the leader";
    private static final String REFUSED = "refused the stale token";

    private enum Fault {
        SERVERS_CRASH,
        SERVERS_FREEZE,
        MASTER_CRASHES,
        LEADER_PAUSES,
        WORK_BLOCKS,
        WORK_THROWS,
        ON_LOST_BLOCKS,
        ON_LOST_THROWS
    }

    private record Entry(String token, String writer) {}

    private interface Step {
        void run() throws Exception;
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    private final Map<String, Program> copies = new TreeMap<>();
    private Cluster cluster;

    @BeforeEach
    void start() throws IOException {
        String classPath = System.getProperty("java.class.path") + File.pathSeparator + folder;
        String[] compile = {
            "-proc:none",
            "-cp",
            classPath,
            "-sourcepath",
            "../../examples/locks",
            "-d",
            folder.toString(),
            "src/test/applications/FaultyLeader.java"
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, compile))
                .isZero();
        Files.createFile(folder.resolve("ledger"));
        cluster = Cluster.prepare(new Shape(Product.SYNOD, 3), List.of());
        List<String> addresses = new ArrayList<>();
        for (ServerProcess server : cluster.servers()) {
            int port = Ports.free();
            server.configure("synod.locks.port=" + port);
            addresses.add("127.0.0.1:" + port);
        }
        cluster.startAndWait();
        for (String name : List.of("a", "b", "c")) {
            List<String> command = List.of(
                    Program.JAVA,
                    "-Xmx64m",
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    classPath,
                    "FaultyLeader",
                    String.join(",", addresses),
                    name,
                    LEASE_SECONDS);
            copies.put(name, new Program(folder.resolve(name + ".log"), Map.of(), command));
            copy(name).awaitOutput("the leader is");
        }
    }

    @AfterEach
    void stop() {
        copies.values().forEach(Program::close);
        cluster.close();
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void leaderReturnsAfterEveryFaultAndNoStaleWriteIsAccepted() throws Exception {
        Random random = new Random(SEED);
        Map<Fault, Integer> counts = new EnumMap<>(Fault.class);
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
        do {
            List<Fault> round = new ArrayList<>(List.of(Fault.values()));
            Collections.shuffle(round, random);
            for (Fault fault : round) {
                String leader = awaitKnownLeader();
                System.out.println(
                        "seed " + SEED + ", logs in " + folder + ": " + fault + " while " + leader + " leads");
                inject(fault, leader);
                counts.merge(fault, 1, Integer::sum);
            }
        } while (System.nanoTime() - end < 0);
        awaitKnownLeader();
        for (String name : copies.keySet()) {
            assertStillACandidate(name);
        }

        List<Entry> ledger = ledger();
        assertThat(ledger.stream().map(Entry::token).toList()).isSorted();
        List<String> terms = ledger.stream().distinct().map(Entry::token).toList();
        assertThat(terms).as("each token has one writer").doesNotHaveDuplicates();
        System.out.println(counts + ": " + ledger.size() + " writes with " + terms.size() + " tokens");
    }

    private void inject(Fault fault, String leader) throws Exception {
        switch (fault) {
            case SERVERS_CRASH -> crashServers(leader);
            case SERVERS_FREEZE -> {
                outage(leader, () -> cluster.servers().forEach(ServerProcess::pause));
                cluster.servers().forEach(ServerProcess::resume);
            }
            case MASTER_CRASHES -> {
                cluster.killLeader();
                cluster.startAll();
            }
            case LEADER_PAUSES -> pause(leader);
            case WORK_BLOCKS -> {
                Path marker = folder.resolve(leader + ".work-blocks");
                expect(leader, "work-blocks", () -> Files.createFile(marker));
                crashServers(leader);
                awaitWriterOtherThan(leader);
                expect(leader, REFUSED, () -> Files.delete(marker));
            }
            case WORK_THROWS -> with(leader + ".work-throws", () -> awaitWriterOtherThan(leader));
            case ON_LOST_BLOCKS -> with(leader + ".lost-blocks", () -> inject(Fault.WORK_THROWS, leader));
            case ON_LOST_THROWS -> with(leader + ".lost-throws", () -> crashServers(leader));
        }
        cluster.awaitServing();
    }

    private void crashServers(String leader) throws Exception {
        outage(leader, () -> cluster.servers().forEach(ServerProcess::kill));
        cluster.startAll();
    }

    /** Returns when the leader has been told, and all sessions have expired. */
    private void outage(String leader, Step begin) throws Exception {
        expect(leader, LOST, () -> expect("a", EXPIRED, () -> expect("b", EXPIRED, () -> expect("c", EXPIRED, begin))));
    }

    private void pause(String leader) throws Exception {
        Path marker = folder.resolve(leader + ".work-blocks");
        // The pause begins just before a write. Inside one, it would freeze the ledger for all.
        expect(leader, "work-blocks", () -> Files.createFile(marker));
        copy(leader).signal("STOP");
        awaitWriterOtherThan(leader);
        expect(leader, LOST, () -> copy(leader).signal("CONT"));
        expect(leader, REFUSED, () -> Files.delete(marker));
    }

    private void assertStillACandidate(String name) throws Exception {
        List<String> others =
                copies.keySet().stream().filter(other -> !other.equals(name)).toList();
        with(
                others.get(0) + ".work-throws",
                () -> with(others.get(1) + ".work-throws", () -> awaitWriterOtherThan(others.get(0), others.get(1))));
    }

    private void with(String marker, Step step) throws Exception {
        Files.createFile(folder.resolve(marker));
        step.run();
        Files.delete(folder.resolve(marker));
    }

    /** Runs a step, and waits until a copy prints a text. */
    private void expect(String name, String text, Step step) throws Exception {
        int before = copy(name).output().length();
        step.run();
        Await.text(() -> copy(name).output().substring(before), text);
    }

    private String awaitWriterOtherThan(String... excluded) throws IOException {
        int before = ledger().size();
        List<String> found = new ArrayList<>();
        Await.until(() -> found.addAll(ledger().stream()
                .skip(before)
                .map(Entry::writer)
                .filter(writer -> !List.of(excluded).contains(writer))
                .toList()));
        return found.get(found.size() - 1);
    }

    /** Waits until a copy writes, and the observers of all copies have named it in their current sessions. */
    private String awaitKnownLeader() throws IOException {
        Await.until(() -> {
            String expected = "the leader is " + awaitWriterOtherThan();
            for (Program copy : copies.values()) {
                String output = copy.output();
                assertThat(copy.isAlive()).as(output).isTrue();
                if (!output.startsWith(
                        expected, Math.max(output.lastIndexOf("the leader is"), output.lastIndexOf(EXPIRED)))) {
                    return false;
                }
            }
            return true;
        });
        return awaitWriterOtherThan();
    }

    private List<Entry> ledger() throws IOException {
        String text = Files.readString(folder.resolve("ledger"));
        return text.substring(0, text.lastIndexOf('\n') + 1)
                .lines()
                .map(line -> line.split(" ", -1))
                .map(fields -> new Entry(fields[0], fields[1]))
                .toList();
    }

    private Program copy(String name) {
        return Objects.requireNonNull(copies.get(name));
    }
}
