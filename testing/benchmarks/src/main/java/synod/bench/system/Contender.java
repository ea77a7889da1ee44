package synod.bench.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A built system that a comparison can start. All systems read the same {@code zoo.cfg}.
 *
 * @param home root folder of the build that contains the jars; a baseline has its own
 */
public record Contender(Kind kind, Path home) {
    /** The systems that {@code --systems} accepts. */
    public enum Kind {
        APACHE(
                "apache",
                "Apache ZooKeeper",
                "testing/benchmarks/target/apache-" + APACHE_VERSION,
                "org.apache.zookeeper.server.quorum.QuorumPeerMain",
                // The admin page needs a web server, which is not among the jars, and a port.
                "-Dzookeeper.admin.enableServer=false"),
        BASELINE("baseline", "Synod, baseline", "server/cli/target/lib", "synod.server.Main", ""),
        SYNOD("synod", "Synod", "server/cli/target/lib", "synod.server.Main", ""),
        ZAB("zab", "Synod with ZAB", "server/cli/target/lib", "synod.server.Main", ""),
        /** The first server is Synod with ZAB, and the others are Apache ZooKeeper. */
        MIXED("mixed", "Mixed ensemble", "server/cli/target/lib", "synod.server.Main", "");

        /** Name on the command line. */
        public final String id;

        private final String title;
        private final String library;
        private final String main;
        private final String ownOption;

        Kind(String id, String title, String library, String main, String ownOption) {
            this.id = id;
            this.title = title;
            this.library = library;
            this.main = main;
            this.ownOption = ownOption;
        }

        /** Returns the system with this name. */
        public static Optional<Kind> of(String id) {
            return Arrays.stream(values()).filter(each -> each.id.equals(id)).findFirst();
        }

        /** Returns all names, for messages. */
        public static String ids() {
            return Arrays.stream(values()).map(each -> each.id).collect(Collectors.joining(", "));
        }
    }

    /** The release of Apache ZooKeeper that the build of this module copies. */
    public static final String APACHE_VERSION = "3.10.0";

    /** Name in {@code mntr} of the number of fsyncs, in all systems that report it. */
    static final String FSYNC_METRIC = "zk_cnt_fsynctime";

    /**
     * Returns the order in which systems run in a round: A B C, then C B A. Each system follows the others equally often,
     * because a system can change the state of the machine for the next one.
     *
     * @param round counted from 1
     */
    public static List<Integer> order(int systems, int round) {
        List<Integer> order = IntStream.range(0, systems).boxed().collect(Collectors.toList());
        if (round % 2 == 0) {
            Collections.reverse(order);
        }
        return order;
    }

    /** Name in tables. */
    public String title() {
        return kind.title;
    }

    /** Returns true for all builds of Synod. */
    public boolean isSynod() {
        return kind != Kind.APACHE && kind != Kind.MIXED;
    }

    /** Returns the system of the server with this number. */
    Contender ofServer(int id) {
        return kind == Kind.MIXED ? new Contender(id == 1 ? Kind.ZAB : Kind.APACHE, home) : this;
    }

    /** The folder with the jars of the server. */
    Path library() {
        return home.resolve(kind.library);
    }

    String main() {
        return kind.main;
    }

    /** Java options that only this system needs. */
    List<String> ownOptions() {
        return kind.ownOption.isEmpty() ? List.of() : List.of(kind.ownOption);
    }

    /**
     * Checks that the system is built.
     *
     * @throws IllegalArgumentException if its jars are missing; the message says how to build them
     */
    public void checkBuilt() {
        if (!Files.isDirectory(library())) {
            throw new IllegalArgumentException(
                    home + " has no built server of " + title() + ": run \"mvn -DskipTests package\" there");
        }
    }

    /**
     * Returns the Java options with which the system's own start script makes a start faster. For Synod these options name
     * the class archive of this build. The method creates the archive if it is missing or older than the jars.
     */
    public List<String> startOptions() throws IOException, InterruptedException {
        if (!isSynod()) {
            return List.of();
        }
        // The archive of bin/synod is for other options of Java.
        Path archive = library().resolveSibling("bench-" + Runtime.version().feature() + ".jsa");
        if (!Files.exists(archive) || archive.toFile().lastModified() < newestJarMillis()) {
            createArchive(archive);
        }
        if (!Files.exists(archive) || Files.size(archive) == 0) {
            return List.of();
        }
        return List.of("-XX:SharedArchiveFile=" + archive, "-XX:+VerifySharedSpaces", "-Xlog:cds*=off,aot*=off");
    }

    /** Creates the archive in the same way as {@code bin/synod}. */
    private void createArchive(Path archive) throws IOException, InterruptedException {
        Path fresh = archive.resolveSibling(
                archive.getFileName() + "." + ProcessHandle.current().pid());
        Path classes = fresh.resolveSibling(fresh.getFileName() + ".txt");
        runJava("-XX:DumpLoadedClassList=" + classes, "synod.server.TrainingRun");
        runJava("-Xshare:dump", "-XX:SharedClassListFile=" + classes, "-XX:SharedArchiveFile=" + fresh);
        Files.deleteIfExists(classes);
        if (Files.exists(fresh)) {
            Files.move(fresh, archive, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void runJava(String... arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:+UseG1GC",
                "-cp",
                library().resolve("*").toString()));
        command.addAll(List.of(arguments));
        new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .waitFor();
    }

    private long newestJarMillis() throws IOException {
        try (Stream<Path> jars = Files.list(library())) {
            return jars.mapToLong(each -> each.toFile().lastModified()).max().orElse(0);
        }
    }
}
