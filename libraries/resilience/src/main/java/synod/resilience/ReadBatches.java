package synod.resilience;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.resilience.CommandStats.Counter;

/**
 * Collects the reads of one millisecond and sends them in one call of a command. Equal reads in a batch share one place.
 *
 * <p>A read joins only a batch that has not left yet. So it is linearizable if the call is: a call in progress may have read
 * the data before a write that the caller has seen. Create one object for each identity, such as a session. Thread-safe.
 *
 * @param <K> type of a key, with {@code equals} and {@code hashCode}
 * @param <V> type of a value
 */
public final class ReadBatches<K, V> {
    private static final long WINDOW_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_KEYS = 128;
    private static final int MAX_BYTES = 256 * 1024;

    private final AsyncCommand<List<K>, List<BatchItem<V>>> command;
    private final Environment environment;
    private final ToIntFunction<K> bytesOf;
    private final UnaryOperator<V> copyOf;
    private @Nullable Batch open;

    /**
     * Creates a collector for batches of at most 128 keys and 256 KiB. A longer key is sent alone.
     *
     * @param command returns one item for each key, in their order
     * @param bytesOf returns the length of a key in the request
     * @param copyOf returns a copy of a value for each caller, or its argument if values are immutable
     * @throws IllegalArgumentException if the command writes, or joins calls in progress
     */
    public ReadBatches(
            AsyncCommand<List<K>, List<BatchItem<V>>> command, ToIntFunction<K> bytesOf, UnaryOperator<V> copyOf) {
        if (command.parts().settings().isWrite() || command.parts().shared() != null) {
            throw new IllegalArgumentException(command.name() + ": a batch needs a read that joins no other call");
        }
        this.command = command;
        this.environment = command.parts().environment();
        this.bytesOf = bytesOf;
        this.copyOf = copyOf;
    }

    /**
     * Adds a read to the next batch. The future fails with the error of this read, or with a {@link CommandException}. The
     * cancellation and the {@link Deadline} of one caller do not affect the others.
     */
    public CompletableFuture<CallResult<V>> start(K key) {
        long left = Deadline.currentNanos();
        if (left <= WINDOW_NANOS) {
            return CompletableFuture.failedFuture(
                    new CommandException(command.name(), CallOutcome.EXPIRED, 0, false, null));
        }
        CompletableFuture<CallResult<V>> result = add(key, bytesOf.applyAsInt(key));
        if (left != Long.MAX_VALUE) {
            Runnable timer = environment.schedule(
                    left,
                    () -> result.completeExceptionally(
                            new CommandException(command.name(), CallOutcome.TIMEOUT, 1, false, null)));
            var unused = result.whenComplete((value, error) -> timer.run());
        }
        return result;
    }

    private synchronized CompletableFuture<CallResult<V>> add(K key, int bytes) {
        if (open == null || !open.hasRoom(key, bytes)) {
            Batch batch = new Batch();
            environment.schedule(WINDOW_NANOS, () -> send(batch));
            open = batch;
        }
        command.parts().stats().count(Counter.COLLAPSED_REQUESTS);
        return open.add(key, bytes);
    }

    private void send(Batch batch) {
        List<K> keys;
        synchronized (this) {
            if (open == batch) {
                open = null;
            }
            keys = List.copyOf(batch.places.keySet());
        }
        var unused = command.start(keys).whenComplete((answer, error) -> {
            if (error != null) {
                batch.answer.completeExceptionally(error);
            } else if (answer.value() == null || answer.value().size() != keys.size()) {
                Exception cause = new IllegalStateException("the answer must have " + keys.size() + " items");
                batch.answer.completeExceptionally(
                        new CommandException(command.name(), CallOutcome.FAILURE, answer.attempts(), false, cause));
            } else {
                batch.answer.complete(answer);
            }
        });
    }

    /** Reads that leave together. */
    private final class Batch {
        private final Map<K, Integer> places = new LinkedHashMap<>();
        private final CompletableFuture<CallResult<List<BatchItem<V>>>> answer = new CompletableFuture<>();
        private long usedBytes;

        boolean hasRoom(K key, int bytes) {
            return places.containsKey(key) || (places.size() < MAX_KEYS && usedBytes + bytes <= MAX_BYTES);
        }

        CompletableFuture<CallResult<V>> add(K key, int bytes) {
            int next = places.size();
            Integer earlier = places.putIfAbsent(Objects.requireNonNull(key), next);
            if (earlier != null) {
                return answer.thenCompose(all -> item(all.joined(), earlier));
            }
            usedBytes += bytes;
            return answer.thenCompose(all -> item(all, next));
        }

        private CompletableFuture<CallResult<V>> item(CallResult<List<BatchItem<V>>> all, int place) {
            BatchItem<V> item = all.value().get(place);
            return item instanceof BatchItem.Found<V> found
                    ? CompletableFuture.completedFuture(all.with(copyOf.apply(found.value())))
                    : CompletableFuture.failedFuture(((BatchItem.Failed<V>) item).error());
        }
    }
}
