package synod.resilience;

import java.io.InterruptedIOException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Classifies the errors of the code of a command. */
final class Failures {
    /** A chain of causes can be a circle. */
    private static final int MAX_CAUSES = 16;

    private Failures() {}

    /** Removes the wrappers of futures. */
    static Throwable unwrap(Throwable error) {
        Throwable cause = error.getCause();
        return cause != null && (error instanceof CompletionException || error instanceof ExecutionException)
                ? unwrap(cause)
                : error;
    }

    /**
     * Returns the error of code that has run on this thread. An interrupt closes the socket or the channel in which a thread waits, and
     * callers who give up must not open the breaker for the others.
     */
    static Exception ofBlockingCode(Exception error) {
        if (!Thread.currentThread().isInterrupted()
                || error instanceof BadRequestException
                || error instanceof RefusedException
                || error instanceof CommandException) {
            return error;
        }
        InterruptedException interrupted = new InterruptedException("the caller was interrupted");
        interrupted.initCause(error);
        return interrupted;
    }

    static CallOutcome outcome(Throwable error) {
        if (error instanceof CommandException nested) {
            return nested.outcome();
        }
        if (error instanceof BadRequestException) {
            return CallOutcome.BAD_REQUEST;
        }
        if (error instanceof RefusedException) {
            return CallOutcome.REFUSED;
        }
        if (error instanceof CancellationException || error instanceof InterruptedException) {
            return CallOutcome.CANCELLED;
        }
        return hasCause(error, Failures::isTimeout) ? CallOutcome.TIMEOUT : CallOutcome.FAILURE;
    }

    /** Returns true if the error or one of its causes passes the test. */
    private static boolean hasCause(@Nullable Throwable error, Predicate<Throwable> test) {
        return Stream.iterate(error, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .anyMatch(test);
    }

    /** The timeouts of java.net.http, JDBC and other libraries share no class, only the end of their names. */
    private static boolean isTimeout(Throwable error) {
        for (Class<?> type = error.getClass(); type != null; type = type.getSuperclass()) {
            if (type == InterruptedIOException.class || type.getName().endsWith("TimeoutException")) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns true if an attempt that has started may have changed data. The refusal of a nested command proves nothing, because
     * the code may have written before it.
     */
    static boolean leavesOutcomeUnknown(CommandSettings settings, @Nullable Throwable error) {
        if (hasCause(error, cause -> cause instanceof CommandException nested && nested.isOutcomeUnknown())) {
            return true;
        }
        if (!settings.mayWrite() || error instanceof BadRequestException || error instanceof RefusedException) {
            return false;
        }
        try {
            return error == null || !settings.isNotExecuted().test(error);
        } catch (Throwable e) {
            Callbacks.report(e);
            return true;
        }
    }
}
