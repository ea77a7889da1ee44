package synod.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.it.cluster.JavaCommand;

/** Runs all commands of {@code docs/operations/README.md} and its pages as one script, on free ports. */
@Tag("full")
class OperationPagesIT {
    private static final Path PAGES = Path.of("../docs/operations");
    private static final Pattern PAGE = Pattern.compile("(?m)^\\d+\\. \\[[^]]+\\]\\((\\S+)\\)$");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\n(.*?)^```$");

    /** The first digits of the ports in the pages. The last digit is the number of the server. */
    private static final Pattern PORT = Pattern.compile("\\b(218|808|288)(?=\\d\\b|\\$n)");

    private static final int SERVERS = 5;
    private static final int MAX_MINUTES = 15;

    @TempDir
    Path folder;

    private final Random random = new Random();

    /** Returns four digits that make a free port with each number of a server. */
    private String freePorts(Collection<String> taken) {
        while (true) {
            int first = 1_100 + random.nextInt(2_000);
            boolean isFree = !taken.contains(Integer.toString(first));
            for (int number = 1; number <= SERVERS; number++) {
                try (ServerSocket socket = new ServerSocket(10 * first + number)) {
                    isFree &= socket.isBound();
                } catch (IOException e) {
                    isFree = false;
                }
            }
            if (isFree) {
                return Integer.toString(first);
            }
        }
    }

    private String script(List<String> pages) throws IOException {
        StringBuilder script = new StringBuilder("set -e -o pipefail\n");
        for (String page : pages) {
            script.append("echo '== ").append(page).append("'\n");
            BLOCK.matcher(Files.readString(PAGES.resolve(page)))
                    .results()
                    .forEach(block -> script.append(block.group(1)));
        }
        // One pass, because a new port can begin with the digits of another one.
        Map<String, String> free = new TreeMap<>();
        return PORT.matcher(script)
                .replaceAll(port -> free.computeIfAbsent(port.group(), digits -> freePorts(free.values())));
    }

    private void writeCommand() throws IOException {
        Path command = Files.createDirectories(folder.resolve("bin")).resolve("synod");
        String java = String.join("' '", JavaCommand.of("-Xmx256m", "synod.cli.Main"));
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
        run(PAGE.matcher(Files.readString(PAGES.resolve("README.md")))
                .results()
                .map(found -> found.group(1))
                .toList());
    }

    /** This page has servers of its own. */
    @Test
    void commandsForMirrorsWork() throws Exception {
        run(List.of("mirror.md"));
    }

    private void run(List<String> pages) throws Exception {
        writeCommand();
        Path output = folder.resolve("output");
        Path script = Files.writeString(folder.resolve("script"), script(pages), StandardCharsets.UTF_8);
        Process shell = new ProcessBuilder("bash", "-x", script.toString())
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertThat(shell.waitFor(MAX_MINUTES, TimeUnit.MINUTES))
                    .as(Files.readString(output))
                    .isTrue();
            assertThat(shell.exitValue()).as(Files.readString(output)).isZero();
        } finally {
            shell.destroyForcibly();
            stopServers();
        }
    }
}
