package synod.bench;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import synod.bench.system.ProcessUsage;

/**
 * Machine, Java version and sources of a result.
 *
 * @param fileSystem type of the file system of the servers' folders
 * @param commit commit of the sources, with a note if they have changed since
 */
public record Machine(String processor, String kernel, String memory, String fileSystem, String java, String commit) {
    private static final String CHANGED = " with changes";

    public static Machine describe(Path home, Path folder) throws IOException {
        return new Machine(
                cores(Runtime.getRuntime().availableProcessors(), readProcessor()),
                System.getProperty("os.name") + " " + release(System.getProperty("os.version")),
                readMemory(),
                Files.getFileStore(folder).type(),
                "Java " + release(System.getProperty("java.version")),
                readCommit(home));
    }

    /** Returns true if the sources are those of the commit. */
    public boolean isCommitted() {
        return !commit.endsWith(CHANGED);
    }

    /** Describes the processor without the trademarks and filler words of its model name. */
    static String cores(int count, String model) {
        String plain = model.replaceAll("(?i)\\((R|TM)\\)|\\b(CPU|Processor|\\d+-Cores?)\\b", "")
                .replaceAll("@ *([\\d.]+) *GHz", "at $1 GHz")
                .replaceAll("\\s+", " ")
                .strip();
        return count + (count == 1 ? " core (" : " cores (") + plain + ")";
    }

    /** Returns a version without the suffix of its build. */
    static String release(String version) {
        return version.replaceFirst("[-+_].*", "");
    }

    private static String readProcessor() throws IOException {
        return Files.readAllLines(Path.of("/proc/cpuinfo"), StandardCharsets.UTF_8).stream()
                .filter(line -> line.startsWith("model name"))
                .map(line -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse(System.getProperty("os.arch"));
    }

    private static String readMemory() throws IOException {
        long kibibytes =
                ProcessUsage.value(Files.readString(Path.of("/proc/meminfo"), StandardCharsets.UTF_8), "MemTotal:");
        return Math.round(kibibytes / 1024.0 / 1024.0) + " GiB of memory";
    }

    /** Returns the commit of a checkout, with a note if the sources have changed since. */
    public static String readCommit(Path home) throws IOException {
        String commit = output(home, "git", "rev-parse", "--short=12", "HEAD");
        // Benchmarks write their results into the documentation.
        String changes = output(home, "git", "status", "--porcelain", "--untracked-files=no", ".", ":!docs", ":!*.md");
        return commit + (changes.isEmpty() ? "" : CHANGED);
    }

    private static String output(Path folder, String... command) throws IOException {
        Process process = new ProcessBuilder(List.of(command))
                .directory(folder.toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        try {
            boolean hasEnded = process.waitFor(10, TimeUnit.SECONDS);
            return hasEnded && process.exitValue() == 0 ? output : "unknown";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "unknown";
        }
    }
}
