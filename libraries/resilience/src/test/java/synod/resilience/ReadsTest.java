package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.resilience.CallResult.Source;
import synod.resilience.CommandStats.Counter;

/** Hedged reads, shared reads, the request context, and fallbacks that hang. */
class ReadsTest {
    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);
    private final List<CompletableFuture<String>> first = new ArrayList<>();
    private final List<CompletableFuture<String>> second = new ArrayList<>();

    private static CompletableFuture<String> added(List<CompletableFuture<String>> answers) {
        CompletableFuture<String> answer = new CompletableFuture<>();
        answers.add(answer);
        return answer;
    }

    /** Returns a command with 100 usual answers after 20 ms. */
    private AsyncCommand<String, String> hedged() {
        return hedged(commands.named("hedged"));
    }

    private AsyncCommand<String, String> hedged(CommandBuilder<String, String> builder) {
        AsyncCommand<String, String> command =
                builder.hedged(argument -> added(second)).starts(argument -> added(first));
        for (int i = 0; i < 100; i++) {
            CompletableFuture<CallResult<String>> result = command.start("x");
            time.advance(Duration.ofMillis(20));
            first.get(i).complete("usual");
            assertThat(result).isCompleted();
        }
        assertThat(second).isEmpty();
        first.clear();
        return command;
    }

    @Test
    void r32_hedgesAreLateAndRare() {
        AsyncCommand<String, String> command = hedged();
        CompletableFuture<CallResult<String>> result = command.start("x");
        time.advance(Duration.ofMillis(19));
        assertThat(second).isEmpty();
        time.advance(Duration.ofMillis(2));
        assertThat(second).hasSize(1);
        second.get(0).complete("other");
        assertThat(result).isCompletedWithValueMatching(answer -> answer.value().equals("other"));

        for (int i = 0; i < 100; i++) {
            assertThat(command.start("x")).isNotDone();
            time.advance(Duration.ofMillis(50));
            first.get(first.size() - 1).complete("late");
        }
        assertThat(second.size()).isBetween(2, 201 / 20);

        int before = second.size();
        Objects.requireNonNull(command.breaker()).forceOpen();
        assertThat(Objects.requireNonNull(command.parts().hedges()).tryTake()).isFalse();
        assertThat(second).hasSize(before);
        assertThatThrownBy(() -> commands.<String, String>named("write")
                        .write()
                        .hedged(argument -> added(second))
                        .starts(argument -> added(first)))
                .isInstanceOf(IllegalStateException.class);
    }

    @Test
    void r33_loserIsCancelled() {
        AsyncCommand<String, String> command = hedged();
        CompletableFuture<CallResult<String>> result = command.start("x");
        time.advance(Duration.ofMillis(30));
        assertThat(command.parts().permits().running()).isEqualTo(2);
        second.get(0).complete("other");
        assertThat(result).isCompleted();
        assertThat(first.get(0)).isCancelled();
        assertThat(command.parts().permits().running()).isZero();

        result = command.start("x");
        time.advance(Duration.ofMillis(30));
        second.get(1).completeExceptionally(new IOException("error of the second server"));
        assertThat(result).isNotDone();
        first.get(1).completeExceptionally(new IOException("error of the first server"));
        assertThatThrownBy(result::get).hasRootCauseMessage("error of the second server");
        assertThat(command.parts().permits().running()).isZero();
    }

    @Test
    void r32_noHedgeAfterTheLimitHasFallen() {
        AsyncCommand<String, String> command =
                hedged(commands.<String, String>named("a").adaptiveLimit());
        assertThat(command.start("x")).isNotDone();
        first.get(0).completeExceptionally(new RefusedException("busy", Duration.ZERO));
        assertThat(late(command)).isNotDone();
        assertThat(second).isEmpty();
        assertThat(command.parts()
                        .permits()
                        .isServiceBusy(time.nanoTime() + Duration.ofSeconds(10).toNanos()))
                .isFalse();
    }

    @Test
    void r32_noHedgeAfterARefusalAlsoWithAFixedLimit() {
        AsyncCommand<String, String> command = hedged();
        assertThat(command.start("x")).isNotDone();
        first.get(0).completeExceptionally(new RefusedException("busy", Duration.ZERO));
        assertThat(late(command)).isNotDone();
        assertThat(second).isEmpty();
    }

    private CompletableFuture<CallResult<String>> late(AsyncCommand<String, String> command) {
        CompletableFuture<CallResult<String>> result = command.start("x");
        time.advance(Duration.ofMillis(30));
        return result;
    }

    /** The version of an answer is its length. */
    @Test
    void r34_oldAnswerIsNotUsed() {
        SeenVersion seen = new SeenVersion(0);
        AsyncCommand<String, String> command =
                hedged(commands.<String, String>named("a").notOlderThan(seen, String::length));
        CompletableFuture<CallResult<String>> result = late(command);
        seen.advance(6);
        second.get(0).complete("12345");
        assertThat(result).isNotDone();
        first.get(0).complete("123456");
        assertThat(result).isCompletedWithValueMatching(answer -> answer.value().equals("123456"));
        assertThat(command.parts().stats().total(Counter.FAILURE)).isZero();

        result = late(command);
        first.get(1).completeExceptionally(new IOException("lost"));
        second.get(1).complete("12345");
        assertThat(result).isDone();
        assertThatThrownBy(result::get).hasRootCauseMessage("lost");

        // Now the second server is ahead of the first one.
        result = late(command);
        second.get(2).complete("1234567");
        assertThat(result).isCompletedWithValueMatching(answer -> answer.value().equals("1234567"));
        result = command.start("x");
        first.get(3).complete("123456");
        assertThatThrownBy(result::get).hasRootCauseMessage("the answer is older than version 7");
        assertThat(command.parts().permits().running()).isZero();
    }

    @Test
    void r35_equalReadsMakeOneCall() throws Exception {
        List<CompletableFuture<List<String>>> answers = new ArrayList<>();
        AsyncCommand<String, List<String>> command = commands.<String, List<String>>named("list")
                .joinEqualReads(ArrayList::new)
                .starts(argument -> {
                    answers.add(new CompletableFuture<>());
                    return answers.get(answers.size() - 1);
                });
        List<CompletableFuture<CallResult<List<String>>>> results = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            results.add(command.start("/app"));
        }
        assertThat(answers).hasSize(1);
        answers.get(0).complete(new ArrayList<>(List.of("a")));
        assertThat(results.get(0).get().source()).isEqualTo(Source.LIVE);
        for (CompletableFuture<CallResult<List<String>>> result : results) {
            assertThat(result.get().value()).containsExactly("a");
            result.get().value().add("b");
        }
        assertThat(results.get(999).get().source()).isEqualTo(Source.JOINED);
        assertThat(command.parts().stats().total(Counter.COLLAPSED_REQUESTS)).isEqualTo(999);
        assertThat(command.start("/app")).as("the next read is new").isNotDone();
        assertThat(answers).hasSize(2);
    }

    private record UserPath(String user, String path) {}

    @Test
    void r37_callerThatGivesUpDoesNotAffectTheOthers() {
        AsyncCommand<String, String> command = commands.<String, String>named("shared")
                .joinEqualReads(value -> value)
                .starts(argument -> added(first));
        CompletableFuture<CallResult<String>> starter = command.start("x");
        CompletableFuture<CallResult<String>> other = command.start("x");
        CompletableFuture<CallResult<String>> third = command.start("x");
        starter.cancel(true);
        other.cancel(true);
        first.get(0).complete("good");
        assertThat(third).isCompletedWithValueMatching(answer -> answer.value().equals("good"));
    }

    @Test
    void r39_readsOfDifferentUsersAreNotShared() {
        AsyncCommand<UserPath, String> command = commands.<UserPath, String>named("private")
                .joinEqualReads(value -> value)
                .starts(argument -> added(first));
        assertThat(command.start(new UserPath("alice", "/app"))).isNotDone();
        assertThat(command.start(new UserPath("bob", "/app"))).isNotDone();
        assertThat(first).hasSize(2);
    }

    @Test
    void r40_requestContextSeesItsOwnWrites() {
        AtomicInteger value = new AtomicInteger();
        Command<String, Integer> read =
                commands.<String, Integer>named("value.read").cached().calls(argument -> value.get());
        assertThat(read.get("x")).isZero();
        try (RequestContext context = RequestContext.open()) {
            assertThat(read.call("x").source()).isEqualTo(Source.LIVE);
            value.set(1);
            time.advance(Duration.ofSeconds(1));
            assertThat(read.call("x")).isEqualTo(new CallResult<>(0, Source.CACHED, Duration.ofSeconds(1), 0));
            context.forget(read, "x");
            assertThat(read.get("x")).isEqualTo(1);
            value.set(2);
        }
        assertThat(read.get("x")).isEqualTo(2);
    }

    @Test
    void r42_fallbackThatHangsBlocksTenCallers() throws Exception {
        Commands real = Commands.create();
        CountDownLatch inFallback = new CountDownLatch(10);
        CountDownLatch release = new CountDownLatch(1);
        Command<String, String> command = real.<String, String>named("hangs")
                .maxConcurrent(100)
                .maxConcurrentFallbacks(10)
                .fallback((argument, error) -> {
                    inFallback.countDown();
                    release.await();
                    return "late";
                })
                .calls(argument -> {
                    throw new IOException("lost");
                });
        ExecutorService threads = Executors.newFixedThreadPool(10);
        try {
            List<Future<String>> hanging = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                hanging.add(threads.submit(() -> command.get("x")));
            }
            inFallback.await();
            assertThatThrownBy(() -> command.get("x")).hasRootCauseMessage("lost");
            assertThat(command.parts().stats().total(Counter.FALLBACK_REJECTION))
                    .isEqualTo(1);
            release.countDown();
            for (Future<String> caller : hanging) {
                assertThat(caller.get()).isEqualTo("late");
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void joinedCallerSeesTheAgeOfAFallback() {
        AsyncCommand<String, String> command = commands.<String, String>named("a")
                .joinEqualReads(value -> value)
                .fallbackToLastGood(Duration.ofMinutes(1))
                .starts(argument -> added(first));
        assertThat(command.start("x")).isNotDone();
        first.get(0).complete("old");
        time.advance(Duration.ofSeconds(30));
        assertThat(command.start("x")).isNotDone();
        CompletableFuture<CallResult<String>> joined = command.start("x");
        first.get(1).completeExceptionally(new IOException("lost"));
        time.advance(Duration.ZERO);
        assertThat(joined).isCompletedWithValue(new CallResult<>("old", Source.FALLBACK, Duration.ofSeconds(30), 1));
    }

    /** The first caller may change its value while another thread still copies the answer. */
    @Test
    void firstCallerOfAJoinedReadGetsACopyToo() {
        List<String> answer = new ArrayList<>(List.of("a"));
        AsyncCommand<String, List<String>> command = commands.<String, List<String>>named("a")
                .joinEqualReads(ArrayList::new)
                .starts(argument -> CompletableFuture.completedFuture(answer));
        assertThat(command.get("x")).isEqualTo(answer).isNotSameAs(answer);
    }
}
