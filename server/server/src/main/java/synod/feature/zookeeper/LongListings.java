package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminCommand;
import synod.server.net.PortQuota;

/**
 * Runs the commands that copy a whole table of the server, such as all watches. They take turns, so the heap holds one copy at a time.
 * For the event loop only.
 */
final class LongListings {
    private static final int TOO_LARGE = 413;

    private final long maxBytes;
    private final PortQuota quota;
    private final Executor loop;
    private final Executor http;

    /** The running command and the waiting ones. The HTTP server limits their number. */
    private final ArrayDeque<Runnable> turns = new ArrayDeque<>();

    /** @param http runs a task on the thread of the HTTP server */
    LongListings(long maxBytes, PortQuota quota, Executor loop, Executor http) {
        this.maxBytes = maxBytes;
        this.quota = quota;
        this.loop = loop;
        this.http = http;
    }

    /** @param bytes estimates the heap that the fields need */
    AdminCommand.Handler of(LongSupplier bytes, Supplier<Map<String, ? extends @Nullable Object>> fields) {
        return (request, then) -> {
            turns.addLast(() -> {
                try {
                    long needed = bytes.getAsLong();
                    then.accept(needed > maxBytes ? refusal(request.name(), needed) : AdminAnswer.of(fields.get()));
                } finally {
                    // The thread of the HTTP server has encoded the answer when it reaches this task.
                    http.execute(() -> loop.execute(this::next));
                }
            });
            if (turns.size() == 1) {
                turns.getFirst().run();
            }
        };
    }

    private void next() {
        turns.removeFirst();
        if (!turns.isEmpty()) {
            turns.getFirst().run();
        }
    }

    private AdminAnswer refusal(String command, long needed) {
        String error = "the answer to " + command + " needs about " + needed + " bytes of heap, and the limit is "
                + maxBytes + ": read the pages of /api/v1/sessions instead, or raise -Xmx";
        quota.report(PortQuota.Limit.REQUESTS, error);
        return new AdminAnswer(TOO_LARGE, Map.of("code", "too_large"), error);
    }
}
