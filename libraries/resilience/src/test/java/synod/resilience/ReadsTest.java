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
import org.junit.jupiter.api.Test;
import synod.resilience.CommandStats.Counter;

/** Hedged reads, and fallbacks that hang. */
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
        Breakers.open(command);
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
}
