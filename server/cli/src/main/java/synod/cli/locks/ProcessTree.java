package synod.cli.locks;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/** A process and its descendants at one moment. They stay in the list when they lose their parents. */
record ProcessTree(List<ProcessHandle> all) {
    static final boolean HAS_PROC = Files.exists(Path.of("/proc/self/stat"));

    private static final long POLL_NANOS = 10_000_000;

    static ProcessTree of(ProcessHandle root) {
        return new ProcessTree(
                Stream.concat(Stream.of(root), root.descendants()).toList());
    }

    /**
     * Returns the group of a process from {@code /proc}. Empty if the process has ended. Java counts a zombie as alive, and in a
     * container without an init process it stays forever.
     */
    static Optional<Long> groupOf(long pid) {
        String stat;
        try {
            stat = Files.readString(Path.of("/proc/" + pid + "/stat"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            // The process does not exist any more.
            return Optional.empty();
        }
        // The name in brackets is followed by the state, the parent and the group.
        String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ", 4);
        return fields.length < 4 || "ZX".contains(fields[0])
                ? Optional.empty()
                : Optional.of(Long.parseLong(fields[2]));
    }

    /** Waits while processes run, but not longer than the limit. Only a parent can wait for a process without polling. */
    static void awaitEnd(BooleanSupplier isRunning, long limitNanos) throws InterruptedException {
        long start = System.nanoTime();
        while (System.nanoTime() - start < limitNanos && isRunning.getAsBoolean()) {
            TimeUnit.NANOSECONDS.sleep(POLL_NANOS);
        }
    }

    boolean isRunning() {
        return all.stream()
                .anyMatch(process -> process.isAlive()
                        && (!HAS_PROC || groupOf(process.pid()).isPresent()));
    }

    /** Returns the processes that are not in this group. */
    ProcessTree outside(long group) {
        return new ProcessTree(all.stream()
                .filter(process -> !groupOf(process.pid()).equals(Optional.of(group)))
                .toList());
    }

    void terminate() {
        all.forEach(ProcessHandle::destroy);
    }

    void kill() {
        all.forEach(ProcessHandle::destroyForcibly);
    }
}
