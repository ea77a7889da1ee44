package synod.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.testkit.JavaCommand;
import synod.testkit.Ports;

/**
 * Runs the commands of the task pages, such as {@code docs/operate/backup.md}. A comment before each block gives it a name. The
 * scripts in the resources stage the failures, and run the blocks on one machine with free ports. {@link ShownOutput} compares
 * their output with the pages.
 */
@Tag("full")
class OperationPagesIT {
    private static final Path DOCS = Path.of("../../docs");
    private static final Path SCRIPTS = Path.of("src/test/resources/operation-pages");

    /** A block of commands with its name. Blocks that name a language are examples, and do not run. */
    private static final Pattern BLOCK = Pattern.compile("(?ms)^(?:<!-- test: (\\S+) -->\n)?```(\\w*)\n(.*?)^```$");

    private static final int MAX_MINUTES = 15;

    @TempDir
    Path folder;

    /** Writes each block of the pages into a file, and returns the page of each name. */
    private Map<String, String> writeSteps(String... pages) throws IOException {
        Path steps = Files.createDirectories(folder.resolve("steps"));
        Map<String, String> names = new TreeMap<>();
        for (String page : pages) {
            for (MatchResult block : BLOCK.matcher(Files.readString(DOCS.resolve(page)))
                    .results()
                    .toList()) {
                if (block.group(2).isEmpty()) {
                    assertThat(block.group(1))
                            .as("the name of %s in %s", block.group(), page)
                            .isNotNull();
                    Files.writeString(steps.resolve(block.group(1)), block.group(3), StandardOpenOption.CREATE_NEW);
                    names.put(block.group(1), page);
                }
            }
        }
        return names;
    }

    private void writeCommand(String name, List<String> words) throws IOException {
        Path command = Files.createDirectories(folder.resolve("bin")).resolve(name);
        String java = String.join("' '", words);
        Files.writeString(command, "#!/bin/sh\nexec '" + java + "' \"$@\"\n");
        assertThat(command.toFile().setExecutable(true)).isTrue();
    }

    private void stopServers() throws IOException {
        try (Stream<Path> servers = Files.list(folder)) {
            for (Path server : servers.toList()) {
                Path lock = server.resolve("synod/lock");
                if (Files.exists(lock)) {
                    String id = Files.readString(lock).strip();
                    ProcessHandle.of(Long.parseLong(id)).ifPresent(process -> {
                        process.destroyForcibly();
                        process.onExit().join();
                    });
                }
            }
        }
    }

    @Test
    void allCommandsWork() throws Exception {
        run(
                "ensemble.sh",
                writeSteps(
                        "install/production.md",
                        "operate/security.md",
                        "operate/monitoring.md",
                        "operate/limits.md",
                        "operate/console.md",
                        "operate/members.md",
                        "operate/data.md",
                        "operate/backup.md",
                        "operate/recovery.md",
                        "operate/upgrade.md",
                        "operate/troubleshooting.md",
                        "move/migrate.md"));
    }

    @Test
    void securedEnsembleWorksWithPrometheus() throws Exception {
        assumeThat(Stream.of(System.getenv("PATH").split(File.pathSeparator, -1)))
                .as("prometheus is installed")
                .anyMatch(directory -> Files.isExecutable(Path.of(directory, "prometheus")));
        run("secure-ensemble.sh", writeSteps("install/secure-ensemble.md"));
    }

    @Test
    void aTeamGetsItsSubtree() throws Exception {
        writeSteps("install/secure-ensemble.md");
        run("team.sh", writeSteps("operate/teams.md"));
    }

    @Test
    void commandsForMirrorsWork() throws Exception {
        writeSteps("operate/security.md", "operate/backup.md");
        run("mirror.sh", writeSteps("operate/mirrors.md"));
    }

    @Test
    void moveWithAMirrorWorks() throws Exception {
        writeSteps("operate/security.md", "operate/backup.md");
        run("from-zookeeper.sh", writeSteps("move/with-a-mirror.md"));
    }

    @Test
    void quickStartAndLocksWork() throws Exception {
        writeSteps("operate/security.md");
        run("quick-start.sh", writeSteps("begin/quick-start.md", "develop/locks.md"));
    }

    private static void checkOutput(String page, Path step) {
        assertThat(step).isDirectory();
        StringBuilder runs = new StringBuilder();
        try (Stream<Path> machines = Files.list(step)) {
            for (Path machine : machines.sorted().toList()) {
                runs.append(Files.readString(machine));
            }
            ShownOutput.check(page, String.valueOf(step.getFileName()), runs.toString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a script, which must use all these steps, and compares their output with the pages. */
    private void run(String script, Map<String, String> steps) throws Exception {
        writeCommand("synod", JavaCommand.of("-Xmx256m", "synod.cli.Main"));
        writeCommand("zookeeper", JavaCommand.of("-Xmx128m", "org.apache.zookeeper.server.ZooKeeperServerMain"));
        writeCommand(
                "zkcli", List.of(Path.of("../benchmarks/zkcli").toAbsolutePath().toString()));
        Files.copy(SCRIPTS.resolve("machines.sh"), folder.resolve("machines.sh"));
        Path printed = Files.createDirectory(folder.resolve("printed"));
        Path output = folder.resolve("output");
        ProcessBuilder builder = new ProcessBuilder(
                        "bash", "-x", SCRIPTS.resolve(script).toAbsolutePath().toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        Map<String, String> ports = new TreeMap<>();
        for (String kind : List.of("CLIENT", "ADMIN", "PEER")) {
            // These four digits make a free port with each number of a server.
            ports.put(kind, Integer.toString(Ports.rows(0) / 10));
        }
        ports.put("ENSEMBLE", Integer.toString(EnsembleIT.basePort()));
        builder.environment().putAll(ports);
        builder.environment().put("PATH", folder.resolve("bin") + File.pathSeparator + System.getenv("PATH"));
        Process shell = builder.start();
        try {
            assertThat(shell.waitFor(MAX_MINUTES, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
            assertThat(shell.exitValue()).as(Files.readString(output)).isZero();
            assertThat(steps).isNotEmpty().allSatisfy((step, page) -> checkOutput(page, printed.resolve(step)));
        } finally {
            shell.descendants().forEach(ProcessHandle::destroyForcibly);
            shell.destroyForcibly();
            stopServers();
        }
    }
}
