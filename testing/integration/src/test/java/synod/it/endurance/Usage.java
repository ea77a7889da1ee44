package synod.it.endurance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import synod.testkit.ServerProcess;

/** The resources that a server uses at one moment, according to Linux and {@code jcmd}. */
record Usage(long heapKiB, long residentKiB, long descriptors, long threads, long diskKiB) {
    static Usage of(ServerProcess server) throws IOException, InterruptedException {
        // The histogram begins with a full collection.
        long heapKiB = number(jcmd(server, "GC.class_histogram"), "Total +\\d+ +(\\d+)") >> 10;
        Path process = Path.of("/proc", Long.toString(server.pid()));
        String status = Files.readString(process.resolve("status"));
        return new Usage(
                heapKiB,
                number(status, "VmRSS:\\s+(\\d+)"),
                Objects.requireNonNull(process.resolve("fd").toFile().list()).length,
                number(status, "Threads:\\s+(\\d+)"),
                (bytes(server.folder().resolve("data").toFile())
                                + bytes(server.folder().resolve("backups").toFile()))
                        >> 10);
    }

    private static String jcmd(ServerProcess server, String command) throws IOException, InterruptedException {
        Path program = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        Process process = new ProcessBuilder(program.toString(), Long.toString(server.pid()), command)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private static long number(String text, String pattern) {
        Matcher match = Pattern.compile(pattern).matcher(text);
        assertThat(match.find()).as("%s in %s", pattern, text).isTrue();
        return Long.parseLong(match.group(1));
    }

    /** A file that the server deletes meanwhile counts as empty. */
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Usage::bytes).sum();
    }
}
