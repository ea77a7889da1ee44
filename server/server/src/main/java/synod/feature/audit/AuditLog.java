package synod.feature.audit;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.MemoryBudget;
import synod.kernel.MemoryShare;
import synod.server.http.AdminCallers;
import synod.service.zookeeper.ClientNote;
import synod.service.zookeeper.tree.LimitPaths;

/**
 * Audit log of one server. Any thread may add lines; this never blocks. One thread of this class writes them.
 *
 * <p>If the log is set to refuse writes, it reports that it is full while three quarters of its queue are still free.
 * They take the lines of the writes that are in process at that time.
 */
final class AuditLog implements AutoCloseable {
    /** Enough for all requests that a server has in process, see {@code globalOutstandingLimit}. */
    private static final int QUEUE = 128 << 10;

    /** The heap of a waiting line, besides its characters. */
    private static final long LINE_BYTES = 48;

    private static final long CLOSE_MILLIS = 1_000;

    /** An entry of the queue that only wakes the thread. */
    private static final String NO_LINE = "";

    private final AuditSettings settings;
    private final Consumer<String> sink;
    private final Consumer<Boolean> onFull;
    private final ArrayBlockingQueue<String> queue;
    private final long maxBytes;

    /** The lines of the writes in process may exceed {@link #maxBytes} by this much, so that none is lost. */
    private final long reserveBytes;

    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private final String owner = System.getProperty("user.name", "<NA>");
    private final Thread thread;
    private volatile boolean isFull;
    private volatile boolean isClosing;

    /**
     * Starts the thread.
     *
     * @param sink writes one line, and may block
     * @param onFull called with true if the server must refuse writes, and with false when it may accept them again
     */
    AuditLog(AuditSettings settings, MemoryBudget memory, Consumer<String> sink, Consumer<Boolean> onFull) {
        this(settings, memory, sink, onFull, QUEUE);
    }

    AuditLog(
            AuditSettings settings,
            MemoryBudget memory,
            Consumer<String> sink,
            Consumer<Boolean> onFull,
            int capacity) {
        this.maxBytes = memory.bytes(MemoryShare.CACHES) / 4;
        // Such a line takes the place of a request that has ended, and the server accepts no further writes.
        this.reserveBytes =
                settings.whenFull() == AuditSettings.WhenFull.REFUSE ? memory.bytes(MemoryShare.REQUESTS) : 0;
        this.settings = settings;
        this.sink = sink;
        this.onFull = onFull;
        this.queue = new ArrayBlockingQueue<>(capacity);
        this.thread = new Thread(this::run, "synod-audit");
        thread.setDaemon(true);
        thread.start();
    }

    /** Adds the lines for a note, if it belongs into the audit log. */
    void onNote(ClientNote note, long wallMillis, long recentMillis) {
        if (note instanceof ClientNote.Audited write) {
            for (AuditLine line : AuditLine.of(write)) {
                add(line);
            }
        } else if (note instanceof ClientNote.AuditedCall call) {
            add(AuditLine.of(call));
        } else if (note instanceof ClientNote.EphemeralsEnded ended && wallMillis - ended.atMillis() < recentMillis) {
            for (Bytes path : ended.paths()) {
                add(new AuditLine()
                        .with("session", "0x" + Long.toHexString(ended.session()))
                        .with("user", owner)
                        .with("operation", "ephemeralZNodeDeletionOnSessionCloseOrExpire")
                        .with("znode", AuditLine.text(path))
                        .with("result", "success"));
            }
        }
    }

    /** Adds a line about the server itself: {@code serverStart} or {@code serverStop}. */
    void onServer(String operation, String result) {
        add(new AuditLine().with("user", owner).with("operation", operation).with("result", result));
    }

    /** Adds a line about a change of the members, whatever has caused it. A changed entry is both removed and added. */
    void onMembers(List<String> before, List<String> after) {
        add(new AuditLine()
                .with("user", owner)
                .with("operation", "membersChanged")
                .with("removed", missing(before, after))
                .with("added", missing(after, before))
                .with("result", "success"));
    }

    private static @Nullable String missing(List<String> entries, List<String> others) {
        List<String> missing =
                entries.stream().filter(entry -> !others.contains(entry)).toList();
        return missing.isEmpty() ? null : String.join(",", missing);
    }

    /** Adds a line about an administrative command. */
    void onCommand(AdminCallers.Attempt attempt) {
        List<String> arguments =
                attempt.arguments().stream().map(LimitPaths::withoutHash).toList();
        add(new AuditLine()
                .with("user", attempt.user() == null ? "<NA>" : attempt.user())
                .with("ip", attempt.address())
                .with("operation", attempt.command())
                .with("arguments", arguments.isEmpty() ? null : String.join(" ", arguments))
                .with("result", attempt.isAllowed() ? "success" : "failure"));
    }

    private void add(AuditLine line) {
        String text = line.write(settings.format(), System.currentTimeMillis());
        // An empty queue takes a line of any length.
        if (queuedBytes.getAndAdd(bytesOf(text)) >= maxBytes + reserveBytes || !queue.offer(text)) {
            queuedBytes.addAndGet(-bytesOf(text));
            dropped.incrementAndGet();
        }
        if (settings.whenFull() == AuditSettings.WhenFull.REFUSE && !isFull && isAbove(4)) {
            isFull = true;
            onFull.accept(true);
            // The thread may have emptied the queue before it could see the flag.
            wake();
        }
    }

    /** Lets the thread look at the flags, as it does after each line. */
    private void wake() {
        if (queue.isEmpty()) {
            queue.offer(NO_LINE);
        }
    }

    private static long bytesOf(String line) {
        return LINE_BYTES + line.length();
    }

    /** Returns true if more than one part in {@code parts} of the queue is in use. */
    private boolean isAbove(int parts) {
        int used = queue.size();
        return used > (used + queue.remainingCapacity()) / parts || queuedBytes.get() > maxBytes / parts;
    }

    /** Returns the number of lines that were lost since the start. */
    long dropped() {
        return dropped.get();
    }

    private void run() {
        while (!isClosing || !queue.isEmpty()) {
            String line = take();
            if (!line.isEmpty()) {
                queuedBytes.addAndGet(-bytesOf(line));
                sink.accept(line);
            }
            if (isFull && !isAbove(8)) {
                isFull = false;
                onFull.accept(false);
            }
        }
    }

    private String take() {
        try {
            return queue.take();
        } catch (InterruptedException e) {
            // Continue: the thread ends with close().
            return NO_LINE;
        }
    }

    /** Writes the waiting lines, for at most a second. */
    @Override
    public void close() {
        isClosing = true;
        wake();
        try {
            thread.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
