package synod.cli.locks;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * A process group. Java cannot send a signal to it, so a shell does. The shell starts in advance, because there is little time when
 * a lease ends. Thread-safe.
 */
final class ProcessGroup {
    /** The input ends without "exit" only if Java was killed. */
    private static final String SIGNALS = """
            while read -r signal; do
                [ "$signal" != exit ] || exit
                kill -s "$signal" -- "-$1"
                echo $?
            done
            kill -s "$2" -- "-$1"
            """;

    private final long id;
    private final Writer requests;
    private final BufferedReader results;

    /** The member that was found last. While it runs, no search is necessary. */
    private volatile long member;

    /** @param endsWithJava true to kill the group if this process is killed */
    ProcessGroup(long id, boolean endsWithJava) throws IOException {
        Process shell = new ProcessBuilder(
                        "/bin/sh", "-c", SIGNALS, "sh", Long.toString(id), endsWithJava ? "KILL" : "0")
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        this.id = id;
        this.member = id;
        this.requests = shell.outputWriter(StandardCharsets.US_ASCII);
        this.results = shell.inputReader(StandardCharsets.US_ASCII);
    }

    /** Sends a signal such as {@code TERM} to all members. Returns false if none has got it. */
    synchronized boolean signal(String name) {
        try {
            requests.append(name).append('\n').flush();
            return "0".equals(results.readLine());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot send a signal to the command", e);
        }
    }

    /** Returns true if a member has not ended. */
    boolean isRunning() {
        if (!ProcessTree.HAS_PROC) {
            return signal("0");
        }
        // A search misses a process that starts meanwhile, and the signal also finds zombies.
        return findMember() || (signal("0") && findMember());
    }

    private boolean findMember() {
        if (isMember(member)) {
            return true;
        }
        Optional<Long> found = ProcessHandle.allProcesses()
                .map(ProcessHandle::pid)
                .filter(this::isMember)
                .findAny();
        member = found.orElse(id);
        return found.isPresent();
    }

    private boolean isMember(long pid) {
        return ProcessTree.groupOf(pid).equals(Optional.of(id));
    }

    /** Ends the shell without a signal, because another group can get the same id now. */
    void forget() {
        signal("exit");
    }
}
