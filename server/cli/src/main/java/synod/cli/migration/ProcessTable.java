package synod.cli.migration;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The processes of a Linux machine. Java's own view cuts long command lines, and takes a zombie for a running process.
 *
 * @param root the folder {@code /proc}
 */
record ProcessTable(Path root) {
    static final ProcessTable OF_MACHINE = new ProcessTable(Path.of("/proc"));

    List<Long> pids() throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> String.valueOf(entry.getFileName()))
                    .filter(name -> name.matches("[0-9]+"))
                    .map(Long::valueOf)
                    .sorted()
                    .toList();
        }
    }

    Path file(long pid, String name) {
        return root.resolve(Long.toString(pid)).resolve(name);
    }

    String text(long pid, String name) throws IOException {
        return new String(Files.readAllBytes(file(pid, name)), StandardCharsets.UTF_8);
    }

    /** Returns the words of the command; none if the process has ended or is hidden. */
    List<String> command(long pid) {
        try {
            return Stream.of(text(pid, "cmdline").split("\0", -1))
                    .filter(word -> !word.isEmpty())
                    .toList();
        } catch (IOException e) {
            return List.of();
        }
    }

    /** Returns the words after a name in the file {@code status} or {@code limits}; none if it has no such line. */
    List<String> values(long pid, String name, String line) throws IOException {
        return text(pid, name)
                .lines()
                .filter(each -> each.startsWith(line))
                .flatMap(each -> Stream.of(each.substring(line.length()).split("\\s+", -1)))
                .filter(word -> !word.isEmpty())
                .toList();
    }

    /** Returns true until the last thread of a process has ended. Only then are its ports and files free. */
    boolean isRunning(long pid) {
        try {
            return !values(pid, "status", "State:").contains("Z")
                    || !values(pid, "status", "Threads:").contains("1");
        } catch (IOException e) {
            // The process has ended.
            return false;
        }
    }
}
