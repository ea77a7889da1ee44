package synod.it.faults;

import java.util.HashSet;
import java.util.Set;
import synod.journal.DiskFailureException;
import synod.journal.DiskFullException;
import synod.kernel.InvariantViolationException;
import synod.testkit.Waiting;

/** Current faults of one server's disks and clock. Thread-safe. */
final class Faults {
    private static final long NEVER = Long.MAX_VALUE;

    private long fsyncsUntilFailure = NEVER;
    private long snapshotFsyncsUntilFailure = NEVER;
    private long folderFsyncsUntilFailure = NEVER;
    private long writesUntilFailure = NEVER;
    private long slowMillis;
    private boolean isFull;
    private final Set<String> failed = new HashSet<>();
    private volatile long wallOffsetMillis;
    private volatile boolean breaksRule;

    /**
     * Applies a command. {@code fail-fsync N}, {@code fail-snapshot-fsync N}, {@code fail-folder-fsync N} and {@code fail-write
     * N} fail the N-th call from now on. {@code slow MILLIS} delays each fsync. {@code full} and {@code room} fill the disk and
     * free it. {@code wall MILLIS} sets the offset of the wall clock. {@code break-rule} lets an assertion of the node fail.
     */
    synchronized void apply(String[] words) {
        switch (words[0]) {
            case "fail-fsync" -> fsyncsUntilFailure = Long.parseLong(words[1]);
            case "fail-snapshot-fsync" -> snapshotFsyncsUntilFailure = Long.parseLong(words[1]);
            case "fail-folder-fsync" -> folderFsyncsUntilFailure = Long.parseLong(words[1]);
            case "fail-write" -> writesUntilFailure = Long.parseLong(words[1]);
            case "slow" -> slowMillis = Long.parseLong(words[1]);
            case "full" -> isFull = true;
            case "room" -> isFull = false;
            case "wall" -> wallOffsetMillis = Long.parseLong(words[1]);
            case "break-rule" -> breaksRule = true;
            default -> throw new IllegalArgumentException("no such fault: " + words[0]);
        }
    }

    long wallMillis() {
        if (breaksRule
                && StackWalker.getInstance()
                        .walk(frames ->
                                frames.anyMatch(frame -> frame.getClassName().startsWith("synod.replica.loop.")))) {
            throw new InvariantViolationException("injected fault");
        }
        return System.currentTimeMillis() + wallOffsetMillis;
    }

    void beforeFsync(String file, boolean isJournal) {
        long sleep;
        synchronized (this) {
            requireIntact(file);
            if (isJournal) {
                fsyncsUntilFailure = countDown(fsyncsUntilFailure, file);
            } else {
                snapshotFsyncsUntilFailure = countDown(snapshotFsyncsUntilFailure, file);
            }
            sleep = slowMillis;
        }
        // This delay is the fault itself, not a wait for a condition.
        Waiting.until(System.nanoTime() + sleep * 1_000_000L);
    }

    synchronized void beforeFolderFsync() {
        requireIntact("the folder");
        folderFsyncsUntilFailure = countDown(folderFsyncsUntilFailure, "the folder");
    }

    synchronized void beforeWrite(String file, boolean isGrowing) {
        requireIntact(file);
        if (isFull && isGrowing) {
            throw new DiskFullException("no space for " + file + ": injected fault");
        }
        writesUntilFailure = countDown(writesUntilFailure, file);
    }

    private long countDown(long count, String file) {
        if (count == NEVER) {
            return NEVER;
        }
        if (count > 1) {
            return count - 1;
        }
        failed.add(file);
        throw new DiskFailureException("input/output error on " + file + ": injected fault");
    }

    /** Logs a message if the server uses a file again after an error. The test searches the log for it. */
    private void requireIntact(String file) {
        if (failed.contains(file)) {
            System.err.println("used again after a failure: " + file);
        }
    }
}
