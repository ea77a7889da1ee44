package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.resilience.CallResult.Source;
import synod.resilience.CommandStats.Counter;

/** Outcomes, timeouts, limits and fallbacks of commands, on virtual time. */
class CommandTest {
    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);

    private static CommandException error(CompletableFuture<?> result) {
        ExecutionException error = catchThrowableOfType(ExecutionException.class, result::get);
        assertThat(error).hasCauseInstanceOf(CommandException.class);
        return (CommandException) Objects.requireNonNull(error.getCause());
    }

    @Test
    void returnsTheAnswer() {
        Command<String, Integer> length =
                commands.<String, Integer>named("text.length").calls(String::length);
        assertThat(length.get("four")).isEqualTo(4);
        assertThat(length.call("four")).isEqualTo(new CallResult<>(4, Source.LIVE, Duration.ZERO, 1));
    }

    @Test
    void timeoutEndsTheWait() {
        CompletableFuture<String> answer = new CompletableFuture<>();
        AsyncCommand<String, String> command = commands.<String, String>named("slow.read")
                .timeout(Duration.ofMillis(300))
                .starts(argument -> answer);
        CompletableFuture<CallResult<String>> result = command.start("x");
        time.advance(Duration.ofMillis(299));
        assertThat(result).isNotDone();
        time.advance(Duration.ofMillis(1));
        assertThat(error(result).outcome()).isEqualTo(CallOutcome.TIMEOUT);
        assertThat(answer).isCancelled();
        assertThat(command.parts().permits().running()).isZero();
    }

    @Test
    void r05_onlyAnswersAndFailuresCount() {
        List<Throwable> errors = List.of(
                new BadRequestException("wrong"),
                new RefusedException("busy", Duration.ZERO),
                new CancellationException());
        AtomicInteger calls = new AtomicInteger();
        AsyncCommand<String, String> command = commands.<String, String>named("mixed")
                .breaker(BreakerSettings.DEFAULT.opensAt(1, 50, 100))
                .starts(argument ->
                        CompletableFuture.failedFuture(errors.get(calls.getAndIncrement() % errors.size())));
        for (int i = 0; i < 100; i++) {
            assertThat(command.start("x")).isCompletedExceptionally();
        }
        assertThat(calls).hasValue(100);
        assertThat(Objects.requireNonNull(command.breaker()).state()).isEqualTo(BreakerState.CLOSED);
    }

    @Test
    void openBreakerFailsAtOnce() {
        AtomicInteger calls = new AtomicInteger();
        Command<String, String> command = commands.<String, String>named("broken")
                .calls(argument -> {
                    calls.incrementAndGet();
                    throw new IOException("connection lost");
                });
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> command.get("x")).isInstanceOf(CommandException.class);
        }
        assertThat(calls).hasValue(20);
        assertThatThrownBy(() -> command.get("x")).hasMessage("broken: the circuit breaker is open");
        time.advance(Duration.ofSeconds(7));
        assertThatThrownBy(() -> command.get("x")).hasRootCauseMessage("connection lost");
        assertThat(calls).hasValue(21);
    }

    @Test
    void r18_vitalCallsPassWithoutABreaker() {
        AtomicInteger calls = new AtomicInteger();
        Command<String, String> release = commands.<String, String>named("lock.release")
                .withoutBreaker()
                .calls(argument -> {
                    calls.incrementAndGet();
                    throw new IOException("connection lost");
                });
        for (int i = 0; i < 100; i++) {
            assertThatThrownBy(() -> release.get("x")).isInstanceOf(CommandException.class);
        }
        assertThat(calls).hasValue(100);
    }

    private Command<String, String> outer(String name, long timeoutMillis, Command<String, String> inner) {
        return commands.<String, String>named(name)
                .timeout(Duration.ofMillis(timeoutMillis))
                .calls(inner::get);
    }

    @Test
    void r19_callWithoutEnoughTimeDoesNotStart() {
        AtomicInteger calls = new AtomicInteger();
        Command<String, String> command = commands.<String, String>named("usual")
                .calls(argument -> {
                    calls.incrementAndGet();
                    time.advance(Duration.ofMillis(50));
                    return argument;
                });
        for (int i = 0; i < 10; i++) {
            command.get("x");
        }
        CommandException error = catchThrowableOfType(
                CommandException.class, () -> outer("hasty", 10, command).get("x"));
        assertThat(error).cause().hasMessage("usual: too little time left before the deadline");
        assertThat(calls).hasValue(10);
        assertThat(outer("patient", 100, command).get("x")).isEqualTo("x");
    }

    @Test
    void r20_timeoutOfAWriteLeavesTheOutcomeUnknown() {
        AsyncCommand<String, String> write =
                commands.<String, String>named("write").write().starts(argument -> new CompletableFuture<>());
        CompletableFuture<CallResult<String>> result = write.start("x");
        time.advance(Duration.ofSeconds(1));
        assertThat(error(result).isOutcomeUnknown()).isTrue();
        assertThat(error(result)).hasMessage("write: timed out, outcome unknown");
    }

    @Test
    void r21_eleventhCallIsRejected() {
        commands.onBreakerChange(change -> {
            throw new IllegalStateException("a listener that fails");
        });
        List<CompletableFuture<String>> answers = new ArrayList<>();
        AsyncCommand<String, String> command = commands.<String, String>named("full")
                .breaker(BreakerSettings.DEFAULT.opensAt(3, 50, 100))
                .starts(argument -> {
                    CompletableFuture<String> answer = new CompletableFuture<>();
                    answers.add(answer);
                    return answer;
                });
        List<CompletableFuture<CallResult<String>>> results = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            results.add(command.start("x"));
        }
        assertThat(error(command.start("x")).outcome()).isEqualTo(CallOutcome.REJECTED);
        assertThat(answers).hasSize(10);
        assertThat(command.parts().stats().total(Counter.SEMAPHORE_REJECTED)).isEqualTo(1);

        answers.get(0).complete("good");
        answers.get(1).completeExceptionally(new BadRequestException("wrong"));
        answers.get(2).completeExceptionally(new RefusedException("busy", Duration.ZERO));
        results.get(3).cancel(false);
        Thread.UncaughtExceptionHandler before = Thread.currentThread().getUncaughtExceptionHandler();
        List<Throwable> reported = new ArrayList<>();
        Thread.currentThread().setUncaughtExceptionHandler((thread, error) -> reported.add(error));
        try {
            answers.get(4).completeExceptionally(new IOException("lost"));
            answers.get(5).completeExceptionally(new IOException("lost"));
        } finally {
            Thread.currentThread().setUncaughtExceptionHandler(before);
        }
        assertThat(reported).hasSize(1);
        assertThat(command.parts().permits().running()).isEqualTo(4);
        time.advance(Duration.ofSeconds(1));
        assertThat(command.parts().permits().running()).isZero();
        assertThat(answers.get(3)).isCancelled();
    }

    @Test
    void r22_fullThreadsReject() {
        AtomicInteger started = new AtomicInteger();
        Command<String, String> command = commands.<String, String>named("threads")
                .onOwnThread()
                .maxConcurrent(1)
                .calls(argument -> {
                    started.incrementAndGet();
                    return argument;
                });
        // The thread of the first call has not run yet.
        CompletableFuture<CallResult<String>> first = new Execution<>(command.parts(), "x", time::execute).start();
        CommandException error = catchThrowableOfType(CommandException.class, () -> command.get("y"));
        assertThat(error.outcome()).isEqualTo(CallOutcome.REJECTED);
        assertThat(command.parts().stats().total(Counter.THREAD_POOL_REJECTED)).isEqualTo(1);
        time.advance(Duration.ZERO);
        assertThat(first).isCompletedWithValueMatching(result -> result.value().equals("x"));
        assertThat(started).hasValue(1);
        assertThat(command.get("z")).isEqualTo("z");
    }

    @Test
    void cancelledThreadIsBusyUntilItsCodeReturns() throws Exception {
        CountDownLatch started = new CountDownLatch(1);
        CountDownLatch interrupted = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        ThreadCall<String> call = new ThreadCall<>();
        Environment.system()
                .execute(() -> call.run(() -> {
                    started.countDown();
                    try {
                        new CountDownLatch(1).await();
                    } catch (InterruptedException e) {
                        interrupted.countDown();
                        release.await();
                    }
                    return "late";
                }));
        started.await();
        call.cancel(true);
        interrupted.await();
        assertThat(call).isNotDone();
        release.countDown();
        assertThat(call.get()).isEqualTo("late");
    }

    @Test
    void r30_onlyIdempotentCommandsAreRepeated() {
        List<Exception> errors =
                List.of(new IOException("lost"), new RefusedException("busy", Duration.ZERO), new TimeoutException());
        for (Exception error : errors) {
            // One retry in a second is free.
            time.advance(Duration.ofSeconds(1));
            String name = error.getClass().getSimpleName();
            AtomicInteger calls = new AtomicInteger();
            Command<String, String> once = commands.<String, String>named("once." + name)
                    .calls(argument -> {
                        calls.incrementAndGet();
                        throw error;
                    });
            assertThatThrownBy(() -> once.get("x")).isInstanceOf(CommandException.class);
            assertThat(calls).as(name).hasValue(1);
            Command<String, String> twice = commands.<String, String>named("twice." + name)
                    .idempotent()
                    .calls(argument -> {
                        calls.incrementAndGet();
                        throw error;
                    });
            assertThatThrownBy(() -> twice.get("x")).isInstanceOf(CommandException.class);
            assertThat(calls).as(name).hasValueGreaterThan(2);
        }
    }

    @Test
    void r41_lastGoodAnswerHasAnAge() {
        AtomicInteger calls = new AtomicInteger();
        Command<String, String> command = commands.<String, String>named("kept")
                .fallbackToLastGood(Duration.ofSeconds(60))
                .calls(argument -> {
                    if (calls.incrementAndGet() > 1) {
                        throw new IOException("lost");
                    }
                    return "good";
                });
        assertThat(command.call("x").source()).isEqualTo(Source.LIVE);
        time.advance(Duration.ofSeconds(60));
        assertThat(command.call("x")).isEqualTo(new CallResult<>("good", Source.FALLBACK, Duration.ofSeconds(60), 1));
        assertThatThrownBy(() -> command.get("y")).isInstanceOf(CommandException.class);
        time.advance(Duration.ofMillis(1));
        assertThatThrownBy(() -> command.get("x")).hasRootCauseMessage("lost");
    }

    @Test
    void r43_writeCannotHaveAFallback() {
        assertThatThrownBy(() -> commands.<String, String>named("write")
                        .write()
                        .fallback((argument, error) -> "done")
                        .calls(argument -> argument))
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> commands.<String, String>named("write")
                        .write()
                        .fallbackToLastGood(Duration.ofSeconds(1))
                        .calls(argument -> argument))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void writeThatTimesOutAfterARefusalHasAnUnknownOutcome() {
        ArrayDeque<Exception> errors =
                new ArrayDeque<>(List.of(new RefusedException("busy", Duration.ZERO), new TimeoutException()));
        Command<String, String> write = commands.<String, String>named("write")
                .write()
                .idempotent()
                .calls(argument -> {
                    throw errors.remove();
                });
        assertThatThrownBy(() -> write.get("x")).hasMessage("write: timed out, outcome unknown (2 attempts)");
    }
}
