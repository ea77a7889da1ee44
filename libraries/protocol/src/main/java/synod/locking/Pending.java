package synod.locking;

import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of an operation: a value or a refusal, now or later. It has one consumer, and belongs to one thread.
 *
 * <p>Unlike a {@code CompletableFuture}, it catches no exception, and its loops need constant memory.
 */
public final class Pending<T> {
    /** The value of an operation that returns nothing. */
    public enum Done {
        DONE
    }

    /** A result that is finished without a value and without a refusal asks for another round of {@link #repeat}. */
    private boolean isFinished;

    private @Nullable T value;
    private @Nullable Refusal refusal;
    private @Nullable Runnable consumer;

    /** Creates a result that a port finishes later. */
    public Pending() {}

    /** Returns a finished result with a value. */
    public static <T> Pending<T> of(T value) {
        return new Pending<T>().finish(value, null);
    }

    /** Returns the finished result of an operation that returns nothing. */
    public static Pending<Done> done() {
        return of(Done.DONE);
    }

    /** Returns a finished result with a refusal. */
    public static <T> Pending<T> refused(Refusal refusal) {
        return new Pending<T>().finish(null, refusal);
    }

    /** Continues the innermost {@link #repeat} with its next round, like {@code continue}. */
    public static <T> Pending<T> again() {
        return new Pending<T>().finish(null, null);
    }

    /** Runs rounds until one has another result than {@link #again}. */
    public static <T> Pending<T> repeat(Supplier<Pending<T>> round) {
        Pending<T> result = new Pending<>();
        result.loop(round.get(), round);
        return result;
    }

    private void loop(Pending<T> first, Supplier<Pending<T>> round) {
        Pending<T> next = first;
        while (next.isFinished && next.value == null && next.refusal == null) {
            next = round.get();
        }
        Pending<T> last = next;
        if (last.isFinished) {
            finish(last.value, last.refusal);
        } else {
            last.whenFinished(() -> loop(last, round));
        }
    }

    /** Finishes with a value, and runs the consumer. */
    public void complete(T result) {
        finish(result, null);
    }

    /** Finishes with a refusal, and runs the consumer. */
    public void refuse(Refusal result) {
        finish(null, result);
    }

    private Pending<T> finish(@Nullable T newValue, @Nullable Refusal newRefusal) {
        if (isFinished) {
            throw new IllegalStateException("the result is finished already");
        }
        isFinished = true;
        value = newValue;
        refusal = newRefusal;
        if (consumer != null) {
            consumer.run();
        }
        return this;
    }

    private void whenFinished(Runnable action) {
        if (consumer != null) {
            throw new IllegalStateException("the result has a consumer already");
        }
        consumer = action;
        if (isFinished) {
            action.run();
        }
    }

    /** Continues with one function after a value, and with the other one after a refusal. */
    public <U> Pending<U> handle(Function<T, Pending<U>> onValue, Function<Refusal, Pending<U>> onRefusal) {
        if (isFinished) {
            if (value != null) {
                return onValue.apply(value);
            }
            return refusal == null ? again() : onRefusal.apply(refusal);
        }
        Pending<U> result = new Pending<>();
        whenFinished(() -> {
            Pending<U> next = handle(onValue, onRefusal);
            next.whenFinished(() -> result.finish(next.value, next.refusal));
        });
        return result;
    }

    /** Continues after a value. A refusal passes. */
    public <U> Pending<U> then(Function<T, Pending<U>> onValue) {
        return handle(onValue, Pending::refused);
    }

    /** Converts a value. A refusal passes. */
    public <U> Pending<U> map(Function<T, U> conversion) {
        return then(result -> of(conversion.apply(result)));
    }

    /** Continues after a refusal. A value passes. */
    public Pending<T> recover(Function<Refusal, Pending<T>> onRefusal) {
        return handle(Pending::of, onRefusal);
    }

    /** Returns true if the result is known. */
    public boolean isFinished() {
        return isFinished;
    }

    /** Returns the refusal; null if there is none so far. */
    public @Nullable Refusal refusal() {
        return refusal;
    }

    /** Returns the value of a result that has one. */
    public T value() {
        return Objects.requireNonNull(value, "the result has no value");
    }
}
