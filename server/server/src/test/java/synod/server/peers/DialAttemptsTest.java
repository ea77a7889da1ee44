package synod.server.peers;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DialAttemptsTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private int begun;
    private final DialAttempts attempts = new DialAttempts(clock.eventLoop(), () -> ++begun > 0);

    @BeforeEach
    void beginFirstAttempt() {
        clock.freezeTime();
        attempts.request();
    }

    private void pass(long millis) {
        clock.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        clock.runScheduledPendingTasks();
    }

    @Test
    void pausesGrowAfterFailures() {
        for (long longest = 10; longest < 1_000; longest *= 2) {
            int before = begun;
            attempts.request();
            attempts.onFailed();
            pass(longest / 2 - 1);
            assertThat(begun).isEqualTo(before);
            pass(longest);
            assertThat(begun).isEqualTo(before + 1);
        }
    }

    @Test
    void secondQuestionWaitsForTheAnswerToTheFirst() {
        attempts.onAsked();
        attempts.request();
        pass(999);
        assertThat(begun).isOne();
        pass(3_600_000);
        assertThat(begun).isEqualTo(2);
    }

    @Test
    void questionOfTheOtherServerEndsAPauseButNoAttempt() {
        attempts.requestWithoutPause();
        assertThat(begun).isOne();
        attempts.onFailed();
        attempts.requestWithoutPause();
        assertThat(begun).isEqualTo(2);
    }
}
