package synod.bench.system;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/** Measures the live objects in the heap of a Java process, with the {@code jcmd} of this JDK. */
public final class LiveHeap {
    private static final String TOTAL = "Total ";

    private LiveHeap() {}

    /**
     * Returns the number of bytes of all reachable objects. The process pauses during the measurement.
     *
     * @throws IOException if this JDK has no {@code jcmd}, or the process does not answer
     */
    public static long bytes(long pid) throws IOException, InterruptedException {
        Path jcmd = Path.of(System.getProperty("java.home", ""), "bin", "jcmd");
        if (!Files.isExecutable(jcmd)) {
            throw new IOException("cannot measure the heap without " + jcmd + ": run the benchmark with a JDK");
        }
        // Java 25 stays paused until its output is taken, so a process that measures itself cannot read a pipe.
        Path output = Files.createTempFile("synod-histogram", ".txt");
        try {
            // This command runs a full garbage collection first.
            int code = new ProcessBuilder(jcmd.toString(), String.valueOf(pid), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start()
                    .waitFor();
            String histogram = new String(Files.readAllBytes(output), StandardCharsets.UTF_8);
            return total(histogram)
                    .orElseThrow(() -> new IOException("jcmd of process " + pid + " ended with code " + code
                            + " without a total: " + histogram.substring(0, Math.min(200, histogram.length()))));
        } finally {
            Files.delete(output);
        }
    }

    /** Returns the bytes from the last line of a histogram. The line contains "Total", the number of objects and their bytes. */
    static OptionalLong total(String histogram) {
        return histogram
                .lines()
                .filter(line -> line.startsWith(TOTAL))
                .mapToLong(line -> Long.parseLong(line.strip().split("\\s+", -1)[2]))
                .findFirst();
    }
}
