package synod.resilience;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Definition of a command. {@link #calls} or {@link #starts} completes it. */
public final class CommandBuilder<A, R> {
    private static final int MAX_ATTEMPTS = 3;
    private static final int DEFAULT_CONCURRENT = 10;
    private static final int DEFAULT_LAST_GOOD = 1_000;
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(1);

    private final Commands commands;
    private final String name;
    private @Nullable BreakerSettings breaker = BreakerSettings.DEFAULT;
    private @Nullable Duration timeout;
    private boolean mayInterrupt = true;
    private Predicate<Throwable> isNotExecuted = error -> false;
    private boolean isWrite;
    private boolean isIdempotent;
    private boolean hasThreads;
    private int maxConcurrent = DEFAULT_CONCURRENT;
    private @Nullable Integer maxFallbacks;
    private int maxLastGood = DEFAULT_LAST_GOOD;
    private final List<ContextPropagator> propagators = new ArrayList<>();
    private @Nullable Fallback<A, R> fallback;
    private Duration lastGood = Duration.ZERO;
    private @Nullable AsyncCode<A, R> otherServer;
    private boolean isAdaptive;

    /** Code that calls the service and waits for its answer. */
    @FunctionalInterface
    public interface BlockingCode<A, R> {
        /** Returns the answer of the service. */
        R call(A argument) throws Exception;
    }

    /** Code that calls the service and returns at once. */
    @FunctionalInterface
    public interface AsyncCode<A, R> {
        /** Returns the future answer of the service. */
        CompletionStage<R> start(A argument) throws Exception;
    }

    CommandBuilder(Commands commands, String name) {
        this.commands = commands;
        this.name = name;
    }

    /**
     * Sets the time limit for one attempt. After it, the command interrupts code that blocks. The default of 1 second does not
     * interrupt the thread of the caller.
     */
    public CommandBuilder<A, R> timeout(Duration limit) {
        timeout = positive(limit);
        return this;
    }

    /**
     * Keeps the timeout from interrupting the thread of the caller. Use it for code that has its own time limit, or that an
     * interrupt would damage.
     */
    public CommandBuilder<A, R> withoutInterrupt() {
        mayInterrupt = false;
        return this;
    }

    /**
     * Marks a command that changes data. After a failure, {@link CommandException#isOutcomeUnknown} says if it may have run.
     *
     * <p>A write can neither have a fallback nor be hedged.
     */
    public CommandBuilder<A, R> write() {
        isWrite = true;
        return this;
    }

    /**
     * Names the errors of the code that prove that a write had no effect, besides {@link BadRequestException} and {@link
     * RefusedException}. Only the application knows them: a refused connection proves nothing after a redirect, or in a library
     * that repeats requests.
     */
    public CommandBuilder<A, R> notExecutedIf(Predicate<Throwable> isProof) {
        isNotExecuted = isProof;
        return this;
    }

    /**
     * Allows up to two retries. The service must accept the same request more than once.
     *
     * <p>The pause is random, up to 50 ms before the first retry and 100 ms before the second. Each retry needs the {@link RetryBudget}
     * of the service.
     */
    public CommandBuilder<A, R> idempotent() {
        isIdempotent = true;
        return this;
    }

    /** Sets the maximum number of attempts in progress. The default is 10. Further calls fail at once. */
    public CommandBuilder<A, R> maxConcurrent(int calls) {
        maxConcurrent = positive("maxConcurrent", calls);
        return this;
    }

    /** Sets the maximum number of fallbacks in progress. The default is the maximum number of attempts, and at least 10. */
    public CommandBuilder<A, R> maxConcurrentFallbacks(int calls) {
        maxFallbacks = positive("maxConcurrentFallbacks", calls);
        return this;
    }

    /**
     * Adapts the number of attempts in progress, from 4 to 200, to the latency of the service. {@link #maxConcurrent} then has
     * no effect.
     */
    public CommandBuilder<A, R> adaptiveLimit() {
        isAdaptive = true;
        return this;
    }

    /**
     * Sends a read that is late to a second server as well, and uses the first good answer. At most 5 percent of the calls are
     * sent twice.
     *
     * <p>A read is late after the 95th percentile of the latency. No read is hedged for 10 seconds after the adaptive limit has fallen,
     * or after the service has refused a call.
     *
     * <p>If one server can be behind the other, an answer can be older than data that the caller has seen.
     */
    public CommandBuilder<A, R> hedged(AsyncCode<A, R> secondServer) {
        otherServer = secondServer;
        return this;
    }

    /**
     * Runs each attempt on a thread of its own, so that the caller returns at the timeout even if the code ignores the interrupt,
     * as a read from a socket does.
     *
     * <p>The code does not see the thread-local variables of the caller, except those that you {@link #propagate}.
     */
    public CommandBuilder<A, R> onOwnThread() {
        hasThreads = true;
        return this;
    }

    /**
     * Passes a context of the caller to each attempt, hedge and fallback of its call, on whichever thread they run. Call it once for
     * each kind of context. Callers with different contexts share no {@link #fallbackToLastGood last good answer}.
     */
    public CommandBuilder<A, R> propagate(ContextPropagator propagator) {
        propagators.add(propagator);
        return this;
    }

    /** Changes the settings of the circuit breaker. */
    public CommandBuilder<A, R> breaker(BreakerSettings settings) {
        breaker = settings;
        return this;
    }

    /** Removes the circuit breaker, for calls that must always be tried, such as the release of a lock. */
    public CommandBuilder<A, R> withoutBreaker() {
        breaker = null;
        return this;
    }

    /**
     * Supplies a value when the call has failed.
     *
     * <p>It does not run after {@link CallOutcome#BAD_REQUEST} and {@link CallOutcome#CANCELLED}. If it throws an exception, or if
     * {@link #maxConcurrentFallbacks} calls are in it already, the caller gets the {@link CommandException}.
     */
    public CommandBuilder<A, R> fallback(Fallback<A, R> code) {
        fallback = code;
        return this;
    }

    /**
     * Returns the last good answer for the same argument and the same {@link #propagate propagated} contexts when the call has failed.
     * An older answer than {@code maxAge} is not used. The argument needs {@code equals} and {@code hashCode}.
     *
     * <p>The answer must depend on nothing else. So if the code reads the current user from a thread-local variable, propagate that
     * variable, also if the code runs on the thread of the caller.
     *
     * <p>The command keeps the last 1,000 answers. They go before a {@link #fallback(Fallback)}.
     */
    public CommandBuilder<A, R> fallbackToLastGood(Duration maxAge) {
        return fallbackToLastGood(maxAge, DEFAULT_LAST_GOOD);
    }

    /** Does the same as {@link #fallbackToLastGood(Duration)}, and keeps this number of answers. */
    public CommandBuilder<A, R> fallbackToLastGood(Duration maxAge, int maxArguments) {
        maxLastGood = positive("maxArguments", maxArguments);
        lastGood = positive(maxAge);
        return this;
    }

    /**
     * Creates a command from code that blocks. The code runs on the thread of the caller, which {@link #timeout} interrupts. If
     * the code ignores interrupts, give the library that it uses a time limit, or choose {@link #onOwnThread}.
     *
     * <p>A late answer still counts, and the command clears its interrupt.
     */
    public Command<A, R> calls(BlockingCode<A, R> code) {
        if (otherServer != null) {
            throw new IllegalStateException(name + ": a hedged read needs code that does not block");
        }
        Work<A, R> work = hasThreads ? onThread(code) : onCaller(code);
        Command<A, R> command = new Command<>(parts(work, !hasThreads));
        commands.add(command);
        return command;
    }

    /**
     * Creates a command from code that does not block.
     *
     * <p>The timeout cancels the future.
     */
    public AsyncCommand<A, R> starts(AsyncCode<A, R> code) {
        if (hasThreads) {
            throw new IllegalStateException(name + ": code that does not block needs no thread of its own");
        }
        AsyncCommand<A, R> command =
                new AsyncCommand<>(parts(argument -> code.start(argument).toCompletableFuture(), false));
        commands.add(command);
        return command;
    }

    private Work<A, R> onCaller(BlockingCode<A, R> code) {
        if (timeout == null || !mayInterrupt) {
            return argument -> CompletableFuture.completedFuture(code.call(argument));
        }
        Environment environment = commands.environment();
        return argument -> CompletableFuture.completedFuture(
                TimedInterrupt.call(environment, Deadline.currentNanos(), () -> code.call(argument)));
    }

    private Work<A, R> onThread(BlockingCode<A, R> code) {
        Environment environment = commands.environment();
        List<ContextPropagator> chosen = List.copyOf(propagators);
        return argument -> {
            CallerContext context = CallerContext.capture(chosen);
            ThreadCall<R> answer = new ThreadCall<>();
            Duration left = Deadline.remaining();
            long nanos = left == null ? Long.MAX_VALUE / 2 : left.toNanos();
            boolean isRetried = Deadline.isRetriedOutside();
            environment.execute(() -> answer.run(
                    () -> Deadline.call(environment, nanos, isRetried, () -> context.call(() -> code.call(argument)))));
            return answer;
        };
    }

    private void checkOptions() {
        if (isWrite && (fallback != null || !lastGood.isZero())) {
            throw new IllegalStateException(name + ": a write cannot have a fallback, because its outcome matters");
        }
        if (isWrite && otherServer != null) {
            throw new IllegalStateException(name + ": only reads can be hedged");
        }
    }

    private List<KeyedPropagator> contextsOfLastGood() {
        List<KeyedPropagator> contexts = new ArrayList<>();
        for (ContextPropagator propagator : propagators) {
            if (propagator instanceof KeyedPropagator keyed) {
                contexts.add(keyed);
            } else if (!lastGood.isZero()) {
                throw new IllegalStateException(
                        name + ": fallbackToLastGood could give one caller the answer of another, because a"
                                + " propagator does not tell them apart. Wrap it with ContextPropagator.keyedBy, or with ContextPropagator.shared"
                                + " if no answer depends on its context");
            }
        }
        return List.copyOf(contexts);
    }

    private CommandParts<A, R> parts(Work<A, R> work, boolean isBlocking) {
        checkOptions();
        Environment environment = commands.environment();
        int limit = isAdaptive ? AdaptiveLimit.MAX : maxConcurrent;
        Duration timeLimit = timeout == null ? DEFAULT_TIMEOUT : timeout;
        String group = Commands.serviceOf(name);
        CommandSettings settings = new CommandSettings(
                name,
                group,
                breaker,
                timeLimit,
                timeLimit.dividedBy(2),
                isWrite,
                isIdempotent,
                hasThreads,
                limit,
                maxFallbacks != null ? maxFallbacks : Math.max(DEFAULT_CONCURRENT, limit),
                isIdempotent ? MAX_ATTEMPTS : 1,
                isNotExecuted,
                List.copyOf(propagators));
        CommandStats stats = new CommandStats(environment);
        Breaker guard = breaker == null ? null : new Breaker(name, breaker, environment, commands::report);
        AsyncCode<A, R> second = otherServer;
        return new CommandParts<>(
                settings,
                environment,
                work,
                isBlocking,
                guard,
                commands.budget(group),
                new CallPermits(limit, isAdaptive ? new AdaptiveLimit(environment.nanoTime()) : null),
                stats,
                new DeadlineRule(environment, stats),
                fallback == null && lastGood.isZero()
                        ? null
                        : new GuardedFallback<>(
                                environment,
                                stats,
                                fallback,
                                lastGood,
                                maxLastGood,
                                contextsOfLastGood(),
                                settings.maxFallbacks()),
                second == null
                        ? null
                        : new HedgeRule<>(
                                environment,
                                stats,
                                guard,
                                argument -> second.start(argument).toCompletableFuture()));
    }

    private static int positive(String setting, int value) {
        if (value < 1) {
            throw new IllegalArgumentException(setting + " must be positive");
        }
        return value;
    }

    private static Duration positive(Duration duration) {
        if (duration.isNegative() || duration.isZero()) {
            throw new IllegalArgumentException("the duration must be positive");
        }
        return duration;
    }
}
