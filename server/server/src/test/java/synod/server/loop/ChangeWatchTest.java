package synod.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Actions that follow a version, on a loop with a manual clock. */
final class ChangeWatchTest {
    private static final long INTERVAL = 100;
    private static final long NO_TIMER = -1;

    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final List<Long> runs = new ArrayList<>();
    private long version;
    private final ChangeWatch watch =
            new ChangeWatch(loop.eventLoop(), INTERVAL, () -> version, () -> runs.add(version));

    @BeforeEach
    void start() {
        loop.freezeTime();
        watch.run();
    }

    private void change() {
        version++;
        watch.check();
    }

    private void pass(long nanos) {
        loop.advanceTimeBy(nanos, TimeUnit.NANOSECONDS);
        loop.runScheduledPendingTasks();
    }

    @Test
    void withoutAChangeNoTimerIsSet() {
        watch.check();
        assertThat(loop.runScheduledPendingTasks()).isEqualTo(NO_TIMER);
        assertThat(runs).containsExactly(0L);
    }

    @Test
    void aChangeAfterAQuietTimeIsFollowedAtOnce() {
        pass(10 * INTERVAL);
        change();
        pass(0);
        assertThat(runs).containsExactly(0L, 1L);
    }

    @Test
    void changesWithinAnIntervalShareOneRunThatNeedsNoFurtherTurn() {
        change();
        pass(INTERVAL - 1);
        change();
        pass(1);
        assertThat(runs).containsExactly(0L, 2L);
        assertThat(loop.runScheduledPendingTasks()).isEqualTo(NO_TIMER);
    }
}
