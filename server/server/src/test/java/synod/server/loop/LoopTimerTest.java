package synod.server.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.server.net.Sockets;

class LoopTimerTest {
    private final BlockingQueue<Long> runs = new LinkedBlockingQueue<>();

    private void runOnce(long deadline, long now) throws InterruptedException {
        try (Sockets sockets = Sockets.open(Sockets.Kind.AUTO)) {
            LoopTimer[] timer = new LoopTimer[1];
            timer[0] = new LoopTimer(sockets.loop(), () -> {
                timer[0].fired();
                runs.add(deadline);
            });
            sockets.loop().execute(() -> timer[0].set(deadline, now));
            assertThat(runs.poll(30, TimeUnit.SECONDS)).isEqualTo(deadline);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {Long.MIN_VALUE, -1, 0, 999, 1_000})
    void runsAtOnceForEveryTimeInThePast(long deadline) throws InterruptedException {
        runOnce(deadline, 1_000);
    }

    @Test
    void runsLaterForATimeInTheFuture() throws InterruptedException {
        runOnce(2_000_000, 1_000);
    }
}
