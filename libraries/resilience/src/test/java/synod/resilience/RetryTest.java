package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Rules for retries, on virtual time. */
class RetryTest {
    private final VirtualTime time = new VirtualTime(1);
    private final Commands commands = Commands.with(time);
    private final List<Long> attempts = new ArrayList<>();

    private AsyncCommand<String, String> failing(Commands owner, VirtualTime clock, String name) {
        return owner.<String, String>named(name).idempotent().withoutBreaker().starts(argument -> {
            attempts.add(clock.nanoTime());
            return CompletableFuture.failedFuture(new IOException("lost"));
        });
    }

    @Test
    void r26_allCommandsOfAServiceShareTheBudget() {
        List<AsyncCommand<String, String>> all =
                List.of(failing(commands, time, "db.read"), failing(commands, time, "db.list"));
        List<Long> calls = new ArrayList<>();
        for (int i = 0; i < 6_000; i++) {
            calls.add(time.nanoTime());
            assertThat(all.get(i % 2).start("x")).isNotNull();
            time.advance(Duration.ofMillis(10));
        }
        assertThat(attempts.size()).as("retries happen").isGreaterThan(calls.size() * 105 / 100);
        long window = Duration.ofSeconds(10).toNanos();
        for (long from = 0; from < Duration.ofSeconds(50).toNanos(); from += window / 20) {
            long start = from;
            long inWindow = attempts.stream()
                    .filter(at -> at >= start && at < start + window)
                    .count();
            // 1,000 calls earn 100 retries. 10 are free, and one more can fall on each end of the window.
            assertThat(inWindow).isLessThanOrEqualTo(1_000 + 100 + 10 + 2);
        }
    }

    @Test
    void r27_aQuietTimeSavesNothingUp() {
        RetryBudget budget = new RetryBudget(time);
        for (int i = 0; i < 1_000; i++) {
            budget.onCall();
        }
        assertThat(budget.left()).isEqualTo(100);
        time.advance(Duration.ofMillis(9_999));
        assertThat(budget.left()).isEqualTo(100);
        time.advance(Duration.ofHours(1));
        assertThat(budget.left()).isZero();
        assertThat(budget.tryTake()).as("the free retry of this second").isTrue();
        assertThat(budget.tryTake()).isFalse();
    }

    @Test
    void r28_retriesOfManyClientsAreSpread() {
        for (int client = 0; client < 1_000; client++) {
            VirtualTime clock = new VirtualTime(client);
            assertThat(failing(Commands.with(clock), clock, "db.read").start("x"))
                    .isNotDone();
            clock.advance(Duration.ofSeconds(1));
        }
        int[] slots = new int[5];
        for (long at : attempts) {
            if (at > 0) {
                slots[(int) (at / Duration.ofMillis(10).toNanos())]++;
            }
        }
        for (int count : slots) {
            assertThat(count).isBetween(1, 3 * 1_000 / slots.length);
        }
    }

    @Test
    void r29_noRetryComesBeforeTheServiceWantsIt() {
        for (int client = 0; client < 200; client++) {
            VirtualTime clock = new VirtualTime(client);
            List<Long> at = new ArrayList<>();
            AsyncCommand<String, String> command = Commands.with(clock)
                    .<String, String>named("busy")
                    .idempotent()
                    .starts(argument -> {
                        at.add(clock.nanoTime());
                        return CompletableFuture.failedFuture(new RefusedException("busy", Duration.ofSeconds(2)));
                    });
            assertThat(command.start("x")).isNotDone();
            clock.advance(Duration.ofSeconds(3));
            assertThat(at).hasSizeGreaterThanOrEqualTo(2);
            assertThat(at.get(1))
                    .isBetween(
                            Duration.ofSeconds(2).toNanos(),
                            Duration.ofSeconds(3).toNanos());
        }
    }

    @Test
    void r31_onlyTheOuterCommandRetries() {
        AtomicInteger outerCalls = new AtomicInteger();
        AtomicInteger innerCalls = new AtomicInteger();
        Command<String, String> inner = commands.<String, String>named("inner")
                .idempotent()
                .calls(argument -> {
                    innerCalls.incrementAndGet();
                    throw new IOException("lost");
                });
        Command<String, String> outer = commands.<String, String>named("outer")
                .idempotent()
                .calls(argument -> {
                    outerCalls.incrementAndGet();
                    return inner.get(argument);
                });
        assertThatThrownBy(() -> outer.get("x")).hasRootCauseMessage("lost");
        assertThat(outerCalls).hasValue(2);
        assertThat(innerCalls).hasValue(2);
        time.advance(Duration.ofSeconds(1));
        assertThatThrownBy(() -> inner.get("x")).hasRootCauseMessage("lost");
        assertThat(innerCalls).as("alone, the inner one retries").hasValue(4);
    }
}
