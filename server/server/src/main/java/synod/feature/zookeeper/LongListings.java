package synod.feature.zookeeper;

import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.server.api.ApiCall;
import synod.server.api.ApiCaller;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminCommand;
import synod.server.net.PortQuota;
import synod.server.process.Slices;

/**
 * Runs the commands that copy a whole table of the server, such as all watches. They take turns, so the heap holds one copy at a time.
 * For the event loop only.
 */
final class LongListings {
    /** A copy that grows in tiny steps. */
    interface Copy {
        /** Returns true after the last step. */
        boolean step();

        /** Estimates the heap that the copy needs so far. */
        long bytes();

        AdminAnswer answer();
    }

    private static final int TOO_LARGE = 413;

    private final long maxBytes;
    private final PortQuota quota;
    private final ScheduledExecutorService loop;
    private final Executor http;

    /** The running command and the waiting ones. The HTTP server limits their number. */
    private final ArrayDeque<Runnable> turns = new ArrayDeque<>();

    /** @param http runs a task on the thread of the HTTP server */
    LongListings(long maxBytes, PortQuota quota, ScheduledExecutorService loop, Executor http) {
        this.maxBytes = maxBytes;
        this.quota = quota;
        this.loop = loop;
        this.http = http;
    }

    /** @param bytes estimates the heap that the fields need */
    AdminCommand.Handler of(LongSupplier bytes, Supplier<Map<String, ? extends @Nullable Object>> fields) {
        return (request, then) -> takeTurn(() -> {
            try {
                long needed = bytes.getAsLong();
                then.accept(
                        needed > maxBytes ? refusal(request.name(), "about " + needed) : AdminAnswer.of(fields.get()));
            } finally {
                endTurn();
            }
        });
    }

    /** Returns the handler for a table that one client can make large, which it copies in slices. */
    Consumer<ApiCall> sliced(Function<ApiCaller, Copy> begin) {
        return call -> takeTurn(() -> {
            AdminAnswer[] answer = {AdminAnswer.failed("the command has failed: see the log of the server")};
            Supplier<BooleanSupplier> first = () -> {
                Copy copy = begin.apply(call.caller());
                return () -> {
                    if (!copy.step() && copy.bytes() <= maxBytes) {
                        return false;
                    }
                    answer[0] = copy.bytes() > maxBytes
                            ? refusal(call.request().name(), "at least " + copy.bytes())
                            : copy.answer();
                    return true;
                };
            };
            Slices.run(loop, first, isComplete -> {
                try {
                    call.then().accept(answer[0]);
                } finally {
                    endTurn();
                }
            });
        });
    }

    private void takeTurn(Runnable command) {
        turns.addLast(command);
        if (turns.size() == 1) {
            command.run();
        }
    }

    private void endTurn() {
        // The thread of the HTTP server has encoded the answer when it reaches this task.
        http.execute(() -> loop.execute(this::next));
    }

    private void next() {
        turns.removeFirst();
        if (!turns.isEmpty()) {
            turns.getFirst().run();
        }
    }

    private AdminAnswer refusal(String command, String needed) {
        String error = "the answer to " + command + " needs " + needed + " bytes of heap, and the limit is " + maxBytes
                + ": read the pages of /api/v1/sessions instead, or raise -Xmx";
        quota.report(PortQuota.Limit.REQUESTS, error);
        return new AdminAnswer(TOO_LARGE, Map.of("code", "too_large"), error);
    }
}
