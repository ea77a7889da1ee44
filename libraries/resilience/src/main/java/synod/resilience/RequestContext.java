package synod.resilience;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.resilience.CallResult.Source;

/**
 * Remembers answers while a thread does one task, such as the reply to one request. A command uses it if it is defined with
 * {@link CommandBuilder#cached}. Close the context at the end of the task.
 *
 * <p>A context keeps at most 1,000 answers.
 */
public final class RequestContext implements AutoCloseable {
    private static final int MAX_ENTRIES = 1_000;
    private static final ThreadLocal<@Nullable RequestContext> CURRENT = new ThreadLocal<>();

    private final @Nullable RequestContext outer = CURRENT.get();
    private final Map<Key, Entry> entries = new HashMap<>();
    private boolean isClosed;

    private RequestContext() {}

    private record Key(String command, Object argument) {}

    private record Entry(CallResult<?> answer, long atNanos) {}

    /** Opens a context for the current thread. */
    public static RequestContext open() {
        RequestContext context = new RequestContext();
        CURRENT.set(context);
        return context;
    }

    /** Removes an answer, for example after a write that changed the data. */
    public synchronized <A> void forget(Command<A, ?> command, A argument) {
        entries.remove(new Key(command.name(), argument));
    }

    static @Nullable RequestContext current() {
        return CURRENT.get();
    }

    @SuppressWarnings("unchecked") // The name of a command is unique, so the answer has the type of its command.
    synchronized <A, R> @Nullable CallResult<R> find(Command<A, R> command, A argument, long now) {
        Entry entry = entries.get(new Key(command.name(), argument));
        return entry == null
                ? null
                : new CallResult<>(
                        ((CallResult<R>) entry.answer()).value(),
                        Source.CACHED,
                        Duration.ofNanos(now - entry.atNanos()),
                        0);
    }

    synchronized <A, R> void keep(Command<A, R> command, A argument, CallResult<R> answer, long now) {
        if (!isClosed && entries.size() < MAX_ENTRIES && answer.source() != Source.FALLBACK) {
            entries.put(new Key(command.name(), argument), new Entry(answer, now));
        }
    }

    /** Forgets all answers, and returns to the context that was open before. */
    @Override
    public synchronized void close() {
        isClosed = true;
        entries.clear();
        if (outer == null) {
            CURRENT.remove();
        } else {
            CURRENT.set(outer);
        }
    }
}
