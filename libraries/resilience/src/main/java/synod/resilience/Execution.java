package synod.resilience;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import synod.resilience.CallResult.Source;
import synod.resilience.CommandStats.Counter;

/** One call of a command: its attempts, the pauses between them, and the fallback. */
final class Execution<A, R> {
    private static final long FIRST_PAUSE_MILLIS = 50;
    private static final long MAX_PAUSE_MILLIS = 2_000;
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A longer pause would keep the caller from a service that has recovered. */
    private static final Duration MAX_RETRY_AFTER = Duration.ofSeconds(30);

    /** Code that still blocks this long after its timeout loses its permit. */
    private static final long ABANDON_NANOS = Duration.ofSeconds(30).toNanos();

    private final CommandParts<A, R> command;
    private final A argument;
    private final Executor runner;
    private final CallerContext context;
    private final @Nullable AnswerKey key;
    private final long startNanos;
    private final long deadlineNanos;
    private final boolean mayRetry;
    private final CompletableFuture<CallResult<R>> result = new CompletableFuture<>();

    private final List<Attempt> running = new ArrayList<>(2);
    private int attempts;
    private @Nullable Failure firstFailure;

    /**
     * Creates a call.
     *
     * @param runner runs later attempts and the fallback, which may block
     */
    Execution(CommandParts<A, R> command, A argument, Executor runner) {
        this.command = command;
        this.argument = argument;
        this.runner = runner;
        this.context = CallerContext.capture(command.settings().propagators());
        GuardedFallback<A, R> fallback = command.fallback();
        this.key = fallback == null ? null : fallback.keyOf(argument);
        this.startNanos = command.environment().nanoTime();
        long left = Deadline.currentNanos();
        this.deadlineNanos = left == Long.MAX_VALUE ? startNanos + Long.MAX_VALUE / 2 : startNanos + left;
        this.mayRetry = command.settings().isIdempotent() && !Deadline.isRetriedOutside();
    }

    /** @param isUnknown the service may have executed a write */
    private record Failure(CallOutcome outcome, @Nullable Throwable error, boolean isUnknown) {}

    /** Starts the first attempt on this thread. */
    CompletableFuture<CallResult<R>> start() {
        command.budget().onCall();
        var unused = result.whenComplete((value, error) -> {
            command.stats().callEnded(command.environment().nanoTime() - startNanos);
            cancelRunning();
        });
        attempt();
        startHedgeLater();
        return result;
    }

    private void cancelRunning() {
        List<Attempt> losers;
        synchronized (this) {
            losers = List.copyOf(running);
        }
        losers.forEach(loser -> loser.fail(CallOutcome.CANCELLED, null));
    }

    private void startHedgeLater() {
        HedgeRule<A, R> rule = command.hedges();
        long delay = rule == null ? -1 : rule.delayNanos();
        if (rule != null && delay >= 0 && !result.isDone()) {
            Runnable timer = command.environment().schedule(delay, () -> {
                if (isWaiting()
                        && !command.permits().isServiceBusy(now())
                        && rule.tryTake()
                        && command.budget().tryTake()) {
                    hedge(rule.otherServer());
                }
            });
            var unused = result.whenComplete((value, error) -> timer.run());
        }
    }

    /** Returns true if a request is in progress, and not only a pause before the next one. */
    private synchronized boolean isWaiting() {
        return !running.isEmpty();
    }

    /** Sends the request to a second server. If that is not possible, the first request goes on alone. */
    private void hedge(Work<A, R> otherServer) {
        long timeout = Math.min(command.settings().timeout().toNanos(), deadlineNanos - now());
        Breaker breaker = command.breaker();
        Breaker.Pass pass = breaker == null ? null : breaker.tryBegin(timeout);
        if (breaker != null && pass == null) {
            return;
        }
        if (command.permits().tryTake(1)) {
            command.stats().count(Counter.HEDGES);
            new Attempt(pass, otherServer, false).start(timeout);
        } else if (breaker != null && pass != null) {
            breaker.giveBack(pass);
        }
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        long limit = command.settings().timeout().toNanos();
        long timeout = Math.min(limit, deadlineNanos - now());
        // The timeout of the command is never too short: otherwise slow answers would lock out all callers.
        boolean isShort = timeout < limit && command.deadlines().isShort(timeout);
        if (timeout <= 0 || (isShort && !command.deadlines().mayTry(timeout))) {
            refuse(CallOutcome.EXPIRED, Counter.SHORT_CIRCUITED);
            return;
        }
        command.permits().abandonOverdue(now());
        Breaker breaker = command.breaker();
        Breaker.Pass pass = breaker == null ? null : breaker.tryBegin(timeout);
        if (breaker != null && pass == null) {
            refuse(CallOutcome.SHORT_CIRCUITED, Counter.SHORT_CIRCUITED);
        } else if (!command.permits().tryTake(breaker == null ? 1 : breaker.allowedShare())) {
            if (breaker != null && pass != null) {
                breaker.giveBack(pass);
            }
            refuse(
                    CallOutcome.REJECTED,
                    command.settings().hasThreads() ? Counter.THREAD_POOL_REJECTED : Counter.SEMAPHORE_REJECTED);
        } else {
            new Attempt(pass, command.work(), isShort).start(timeout);
        }
    }

    private void refuse(CallOutcome outcome, Counter counter) {
        command.stats().count(counter);
        command.stats().report(outcome);
        onFailure(new Failure(outcome, null, false));
    }

    private long now() {
        return command.environment().nanoTime();
    }

    private void onSuccess(R value) {
        int made;
        synchronized (this) {
            made = attempts;
        }
        GuardedFallback<A, R> fallback = command.fallback();
        if (fallback != null) {
            Callbacks.run(() -> fallback.onSuccess(key, value));
        }
        result.complete(new CallResult<>(value, Source.LIVE, Duration.ZERO, made));
    }

    private void onFailure(Failure failure) {
        Failure first;
        int made;
        synchronized (this) {
            // An earlier refusal must not hide that a write may have happened.
            if (firstFailure == null || (failure.isUnknown() && !firstFailure.isUnknown())) {
                firstFailure = failure;
            }
            first = firstFailure;
            made = attempts;
            if (!running.isEmpty()) {
                // The request to the other server may still succeed.
                return;
            }
        }
        if (failure.outcome() == CallOutcome.CANCELLED) {
            if (first.isUnknown()) {
                // A cancelled future could not say so.
                result.completeExceptionally(new CommandException(
                        command.settings().name(), CallOutcome.CANCELLED, made, true, failure.error()));
            } else {
                result.cancel(false);
            }
            return;
        }
        long pause = mayRetry && made < command.settings().maxAttempts() ? pauseNanos(failure, made) : -1;
        if (pause < 0 || now() + pause - deadlineNanos >= 0) {
            giveUp(first, made);
        } else if (command.budget().tryTake()) {
            command.stats().count(Counter.RETRIES);
            command.environment().schedule(pause, () -> runner.execute(this::attempt));
        } else {
            command.stats().count(Counter.RETRIES_DENIED);
            giveUp(first, made);
        }
    }

    /** Returns the time before the next attempt, or -1 if another attempt cannot help. */
    private long pauseNanos(Failure failure, int made) {
        if (!failure.outcome().isRetryable()
                || (failure.error() instanceof CommandException nested && nested.attempts() > 1)) {
            return -1;
        }
        double chance = command.environment().random();
        if (failure.error() instanceof RefusedException refused) {
            Duration wanted = refused.retryAfter();
            return wanted.isNegative() || wanted.compareTo(MAX_RETRY_AFTER) > 0
                    ? -1
                    : (long) (wanted.toNanos() * (1 + chance / 2));
        }
        long limit = Math.min(MAX_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(made - 1, 10));
        return (long) (limit * NANOS_PER_MILLI * chance);
    }

    private void giveUp(Failure failure, int made) {
        CommandSettings settings = command.settings();
        CommandException error =
                new CommandException(settings.name(), failure.outcome(), made, failure.isUnknown(), failure.error());
        GuardedFallback<A, R> fallback = command.fallback();
        if (fallback == null || failure.outcome() == CallOutcome.BAD_REQUEST) {
            command.stats().count(Counter.EXCEPTIONS_THROWN);
            result.completeExceptionally(error);
            return;
        }
        runner.execute(() -> {
            CallResult<R> value;
            try {
                value = fallback.recover(argument, key, error, context);
            } catch (Error e) {
                result.completeExceptionally(e);
                return;
            }
            if (value == null) {
                command.stats().count(Counter.EXCEPTIONS_THROWN);
                result.completeExceptionally(error);
            } else {
                result.complete(value);
            }
        });
    }

    /** One request to the service. */
    private final class Attempt {
        private final Breaker.@Nullable Pass pass;
        private final Work<A, R> work;
        private final boolean isShort;
        private final long beginNanos = now();
        private final CallPermits.Hold permit =
                command.permits().hold(beginNanos + command.settings().timeout().toNanos() + ABANDON_NANOS);
        private @Nullable Runnable timer;
        private @Nullable CompletableFuture<R> answer;
        private boolean hasEnded;

        /** @param isShort the deadline of the caller leaves less time than the service usually needs */
        Attempt(Breaker.@Nullable Pass pass, Work<A, R> work, boolean isShort) {
            this.isShort = isShort;
            this.pass = pass;
            this.work = work;
        }

        void start(long timeoutNanos) {
            synchronized (Execution.this) {
                attempts++;
                running.add(this);
            }
            command.stats().attemptStarted();
            if (!command.isBlocking()) {
                Runnable started = command.environment()
                        .schedule(timeoutNanos, () -> fail(CallOutcome.TIMEOUT, new TimeoutException()));
                synchronized (this) {
                    timer = started;
                }
            }
            CompletableFuture<R> future;
            try {
                future = Deadline.call(
                        command.environment(), timeoutNanos, mayRetry, () -> context.call(() -> work.start(argument)));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                future = CompletableFuture.failedFuture(e);
            } catch (Exception e) {
                future = CompletableFuture.failedFuture(command.isBlocking() ? Failures.ofBlockingCode(e) : e);
            } catch (Error e) {
                // The caller gets the error as it is, but the attempt must still return its permits.
                end(CallOutcome.FAILURE);
                result.completeExceptionally(e);
                future = CompletableFuture.failedFuture(e);
            }
            boolean isLate;
            synchronized (this) {
                answer = future;
                isLate = hasEnded;
            }
            if (command.settings().hasThreads()) {
                // The thread is busy until the code returns, also after a timeout.
                var unused = future.whenComplete((value, error) -> permit.end());
            }
            if (isLate) {
                cancel(future);
            }
            var unused = future.whenComplete((value, error) -> {
                if (error != null) {
                    Throwable cause = Failures.unwrap(error);
                    fail(Failures.outcome(cause), cause);
                } else if (end(CallOutcome.SUCCESS)) {
                    onSuccess(value);
                }
            });
        }

        /** The future can be of a class of the application, which may refuse this. */
        private void cancel(CompletableFuture<R> future) {
            Callbacks.run(() -> future.cancel(true));
        }

        void fail(CallOutcome outcome, @Nullable Throwable error) {
            if (end(outcome) && !result.isDone()) {
                onFailure(new Failure(outcome, error, Failures.leavesOutcomeUnknown(command.settings(), error)));
            }
        }

        /** Returns permits and counts the outcome. Returns false if the attempt had an outcome already. */
        private boolean end(CallOutcome outcome) {
            Runnable started;
            CompletableFuture<R> future;
            synchronized (this) {
                if (hasEnded) {
                    return false;
                }
                hasEnded = true;
                started = timer;
                future = answer;
            }
            if (started != null) {
                started.run();
            }
            synchronized (Execution.this) {
                running.remove(this);
            }
            long nanos = now() - beginNanos;
            command.permits().record(now(), nanos, outcome);
            if (!command.settings().hasThreads()) {
                permit.end();
            }
            command.stats().attemptEnded(outcome, nanos);
            command.deadlines().record(outcome, nanos);
            tellBreaker(outcome, nanos);
            if (future != null && !future.isDone()) {
                cancel(future);
            }
            count(outcome);
            return true;
        }

        private void tellBreaker(CallOutcome outcome, long nanos) {
            Breaker breaker = command.breaker();
            if (breaker == null || pass == null) {
                return;
            }
            // A caller with too little time must not open the breaker for the others.
            if (outcome.isCounted() && !(isShort && outcome == CallOutcome.TIMEOUT)) {
                boolean isSlow = nanos >= command.settings().slowAfter().toNanos();
                breaker.end(pass, outcome.isFailed(), isSlow || outcome == CallOutcome.TIMEOUT);
            } else {
                breaker.giveBack(pass);
            }
        }

        private void count(CallOutcome outcome) {
            switch (outcome) {
                case SUCCESS -> command.stats().count(Counter.SUCCESS);
                case BAD_REQUEST -> command.stats().count(Counter.BAD_REQUESTS);
                case FAILURE, REFUSED -> command.stats().count(Counter.FAILURE);
                case TIMEOUT -> command.stats().count(Counter.TIMEOUT);
                case REJECTED -> command.stats().count(Counter.SEMAPHORE_REJECTED);
                case SHORT_CIRCUITED, EXPIRED -> command.stats().count(Counter.SHORT_CIRCUITED);
                case CANCELLED -> {
                    // Hystrix has no counter for it.
                }
            }
        }
    }
}
