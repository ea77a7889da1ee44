package synod.resilience;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The limits of fallbacks follow the settings of the user. Nested calls stand for concurrent ones. */
class FallbackLimitsTest {
    private final AtomicReference<Command<Integer, Integer>> command = new AtomicReference<>();

    private static CommandBuilder<Integer, Integer> builder() {
        return Commands.with(new VirtualTime(1)).named("lookup");
    }

    private int get(int argument) {
        return Objects.requireNonNull(command.get()).get(argument);
    }

    /** Answers the arguments below a number, and then opens the breaker. */
    private void failAfter(int answers, CommandBuilder<Integer, Integer> builder) {
        Command<Integer, Integer> created = builder.calls(argument -> argument);
        command.set(created);
        IntStream.range(0, answers).forEach(this::get);
        Breakers.open(created);
    }

    private int concurrentFallbacks(CommandBuilder<Integer, Integer> builder) {
        failAfter(0, builder.fallback((depth, error) -> {
            try {
                return get(depth + 1);
            } catch (CommandException e) {
                assertThat(e).hasStackTraceContaining("see maxConcurrentFallbacks");
                return depth;
            }
        }));
        return get(1);
    }

    @Test
    void limitFollowsThatOfTheAttempts() {
        assertThat(concurrentFallbacks(builder().maxConcurrent(50))).isEqualTo(50);
        assertThat(concurrentFallbacks(builder().adaptiveLimit())).isEqualTo(200);
        assertThat(concurrentFallbacks(builder().maxConcurrent(1))).isEqualTo(10);
    }

    @Test
    void limitCanBeSet() {
        assertThat(concurrentFallbacks(builder().maxConcurrentFallbacks(3).maxConcurrent(50)))
                .isEqualTo(3);
        assertThatThrownBy(() -> builder().maxConcurrentFallbacks(0)).hasMessageContaining("must be positive");
    }

    @Test
    void lastGoodAnswerNeedsNoPermit() {
        failAfter(
                2,
                builder()
                        .maxConcurrentFallbacks(1)
                        .fallbackToLastGood(Duration.ofMinutes(1))
                        .fallback((argument, error) -> get(1)));
        assertThat(get(7)).isEqualTo(1);
    }

    @Test
    void numberOfLastGoodAnswersCanBeSet() {
        failAfter(1_501, builder().fallbackToLastGood(Duration.ofMinutes(1), 1_500));
        assertThat(get(1)).isEqualTo(1);
        assertThatThrownBy(() -> get(0)).isInstanceOf(CommandException.class);
    }

    @Test
    void fallbackCanRethrowItsError() {
        failAfter(0, builder().fallback((argument, error) -> {
            throw error;
        }));
        assertThatThrownBy(() -> get(0)).isInstanceOf(CommandException.class);
    }
}
