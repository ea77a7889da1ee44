package synod.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class BackgroundTest {
    /** A server that stops closes this thread first, then its event loop. The loop then refuses the result of a task. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void ignoresRefusedResultOnlyAfterClose(boolean isClosed) throws InterruptedException {
        Background background = new Background();
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        CountDownLatch refusal = new CountDownLatch(1);
        AtomicReference<Throwable> uncaught = new AtomicReference<>();
        background.execute(() -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> uncaught.set(failure));
            threads.add(Thread.currentThread());
            awaitUninterruptibly(refusal);
            throw new RejectedExecutionException("the event loop has ended");
        });
        Thread thread = threads.take();
        if (isClosed) {
            background.close();
        }
        refusal.countDown();
        thread.join();
        background.close();
        assertThat(uncaught.get() == null).isEqualTo(isClosed);
    }

    @Test
    void waitsForItsTasksButNotForEver() {
        Background background = new Background();
        CountDownLatch disk = new CountDownLatch(1);
        AtomicBoolean isWritten = new AtomicBoolean();
        background.execute(() -> awaitUninterruptibly(disk));
        background.execute(() -> isWritten.set(true));
        background.close();
        assertThat(background.awaitEnd(Duration.ZERO)).isFalse();

        disk.countDown();

        assertThat(background.awaitEnd(Duration.ofMinutes(1))).isTrue();
        assertThat(isWritten).isTrue();
    }

    private static void awaitUninterruptibly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException("nothing interrupts this thread", e);
        }
    }
}
