package synod.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Command line of a Java process with the classes of the tests. The processes share an archive of loaded classes, as with {@code
 * bin/synod}. A server then needs a third of the processor time to start, and the tests start hundreds of processes.
 */
public final class JavaCommand {
    /** The collector and the compiler that {@code bin/synod} gives to a command. They start fast, so all processes have them by default. */
    public static final List<String> AS_LAUNCHED_COMMAND = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    /** Overrides that default, so that Java generates the same code as for a server of {@code bin/synod}. */
    public static final List<String> AS_LAUNCHED_SERVER = List.of(
            "-XX:-UseSerialGC",
            "-XX:+UseG1GC",
            "-XX:TieredStopAtLevel=4",
            "-XX:CompileCommand=quiet",
            "-XX:CompileCommand=exclude,java.lang.invoke.MethodType::makeImpl");

    private static final Path FOLDER = TestProcess.folder("class-archive");
    private static final File LOG = FOLDER.resolve("log").toFile();
    private static final List<String> ENTRIES =
            List.of(System.getProperty("java.class.path").split(File.pathSeparator, -1));

    /** An archive can only have classes of jars, and these must come first in the class path. */
    private static final List<String> JARS =
            ENTRIES.stream().filter(entry -> entry.endsWith(".jar")).toList();

    /** The class path of the processes. */
    static final String CLASSPATH = String.join(
            File.pathSeparator,
            Stream.concat(JARS.stream(), ENTRIES.stream()).distinct().toList());

    /** Creates the archive at its first use, so that tests that start no process do not. */
    private static final class Archive {
        static final String OPTION = createArchive();

        /** Does nothing but initialize this class. */
        static void load() {}
    }

    private JavaCommand() {}

    /** Creates the class archive unless it exists. That can take longer than a session lasts. */
    static void prepare() {
        Archive.load();
    }

    /** Returns a command to which the caller may add. The arguments are options for Java, a main class, and its arguments. */
    public static List<String> of(String... arguments) {
        List<String> command = withClasspath(CLASSPATH, Archive.OPTION);
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the command of {@code bin/synod}. It lacks the resources of the tests, which would configure its log. */
    public static List<String> ofSynod() {
        return withClasspath(String.join(File.pathSeparator, JARS), Archive.OPTION, "-Xmx128m", "synod.cli.Main");
    }

    /**
     * Returns the class path of a server of Apache ZooKeeper.
     *
     * @param release 3.4 to 3.10
     */
    public static String classpathOfApache(String release) {
        Path jars = Path.of("..", "third-party", "zookeeper-" + release, "target", "lib")
                .toAbsolutePath()
                .normalize();
        if (!Files.isDirectory(jars)) {
            throw new AssertionError(
                    "no jars in " + jars + "; 'mvn -Pfull package -pl testing/integration -am' fetches them");
        }
        // The releases leave the log, the metrics and the compression to their user.
        Stream<String> provided = JARS.stream()
                .filter(jar ->
                        Path.of(jar).getFileName().toString().matches("(slf4j-api|logback|metrics-core|snappy)-.*"));
        return String.join(
                File.pathSeparator,
                Stream.concat(provided, Stream.of(jars + File.separator + "*")).toList());
    }

    /** Returns a command with other classes, which cannot use the archive. */
    public static List<String> withClasspath(String classpath, String... arguments) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        List<String> command = new ArrayList<>(List.of(java));
        command.addAll(AS_LAUNCHED_COMMAND);
        // As in bin/synod, these keep Java's warnings out of the output. The archive must be created with them too.
        command.add("--enable-native-access=ALL-UNNAMED");
        command.add("--sun-misc-unsafe-memory-access=allow");
        command.addAll(List.of("-cp", classpath));
        command.addAll(List.of(arguments));
        return command;
    }

    private static String createArchive() {
        // It takes more time than it saves for the few processes of "mvn verify".
        if (!Boolean.getBoolean("synod.it.archive")) {
            return "-Xshare:auto";
        }
        try {
            Files.createDirectories(FOLDER);
            Path list = FOLDER.resolve("classes.txt");
            Path ofCommands = FOLDER.resolve("commands.txt");
            Process server =
                    start(withClasspath(CLASSPATH, "-XX:DumpLoadedClassList=" + list, "synod.server.TrainingRun"));
            try {
                await(start(
                        withClasspath(CLASSPATH, "-XX:DumpLoadedClassList=" + ofCommands, "synod.cli.CliTrainingRun")));
            } finally {
                await(server);
            }
            // The ids of the two lists would collide.
            Files.write(
                    list,
                    Stream.concat(Files.readAllLines(list).stream(), Files.readAllLines(ofCommands).stream())
                            .map(line -> line.replaceFirst(" id: .*", ""))
                            .distinct()
                            .toList());
            String option = "-XX:SharedArchiveFile=" + FOLDER.resolve("classes.jsa");
            await(start(withClasspath(
                    String.join(File.pathSeparator, JARS), "-Xshare:dump", "-XX:SharedClassListFile=" + list, option)));
            return option;
        } catch (IOException e) {
            System.err.println("processes start without a class archive: " + e.getMessage());
            return "-Xshare:auto";
        }
    }

    private static Process start(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(LOG))
                .start();
        process.getOutputStream().close();
        return process;
    }

    private static void await(Process process) throws IOException {
        // The dump needs half a minute of the processor, and shares it with the builds of other tests.
        process.onExit()
                .completeOnTimeout(process, 3 * Cluster.MAX_WAIT.toSeconds(), TimeUnit.SECONDS)
                .join();
        if (process.isAlive() || process.exitValue() != 0) {
            process.destroyForcibly();
            throw new IOException("a step has failed, see " + LOG);
        }
    }
}
