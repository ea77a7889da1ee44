package synod.locking;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A procedure has the same result with a port that blocks and with one that answers later. */
final class PendingTest {
    private static final Refusal BUSY = Refusal.of(Refusal.Kind.BUSY);

    private final Queue<Runnable> answers = new ArrayDeque<>();
    private int calls;

    /** Refuses each second call. */
    private Pending<Integer> call(boolean blocks) {
        int number = ++calls;
        Pending<Integer> result = new Pending<>();
        Runnable answer = number % 2 == 0 ? () -> result.complete(number) : () -> result.refuse(BUSY);
        if (blocks) {
            answer.run();
        } else {
            answers.add(answer);
        }
        return result;
    }

    private <T> Pending<T> finish(Pending<T> result) {
        while (!answers.isEmpty()) {
            assertThat(result.isFinished()).isFalse();
            answers.remove().run();
        }
        return result;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nestedLoopsNeedNoStack(boolean blocks) {
        Pending<Integer> result =
                Pending.repeat(() -> Pending.repeat(() -> call(blocks).recover(refusal -> Pending.again()))
                        .then(number -> number < 200_000 ? Pending.<Integer>again() : Pending.of(number))
                        .map(number -> number + 1));
        assertThat(finish(result).value()).isEqualTo(200_001);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void refusalEndsLoopAndSkipsLaterSteps(boolean blocks) {
        Pending<Integer> result = Pending.repeat(() -> call(blocks)).then(number -> call(blocks));
        assertThat(finish(result).refusal()).isEqualTo(BUSY);
        assertThat(calls).isOne();
    }

    @Test
    void secondResultIsAnError() {
        assertThatThrownBy(() -> Pending.of(1).complete(2)).isInstanceOf(IllegalStateException.class);
    }
}
