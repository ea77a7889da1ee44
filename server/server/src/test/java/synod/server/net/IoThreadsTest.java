package synod.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Phaser;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.testkit.Await;

// A thread that waits for the state of another one must give it the core.
@SuppressWarnings("ThreadPriorityCheck")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class IoThreadsTest {
    private interface Work {
        int run(int index) throws IOException;
    }

    private static List<IoThreads.Call> calls(int count, Work work) {
        return IntStream.range(0, count)
                .<IoThreads.Call>mapToObj(index -> new IoThreads.Call() {
                    @Override
                    protected int make() throws IOException {
                        return work.run(index);
                    }
                })
                .toList();
    }

    /** Runs a batch whose calls end only when this many threads have one each. Returns those threads. */
    private static Set<Thread> meet(IoThreads threads, int count) {
        Set<Thread> seen = ConcurrentHashMap.newKeySet();
        Phaser all = new Phaser(count);
        threads.makeAll(calls(count, index -> {
            seen.add(Thread.currentThread());
            return all.arriveAndAwaitAdvance();
        }));
        assertThat(seen.remove(Thread.currentThread())).isTrue();
        return seen;
    }

    private static void awaitParked(Thread thread) {
        Await.until(() -> thread.getState() == Thread.State.WAITING);
    }

    @Test
    void idleThreadsParkAndWakeAndEnd() {
        Set<Thread> helpers;
        try (IoThreads threads = new IoThreads(4, 1)) {
            threads.start();
            helpers = meet(threads, 5);
            assertThat(helpers)
                    .extracting(Thread::getName)
                    .containsExactlyInAnyOrder("synod-io-1", "synod-io-2", "synod-io-3", "synod-io-4");
            helpers.forEach(IoThreadsTest::awaitParked);
            assertThat(meet(threads, 5)).isEqualTo(helpers);
        }
        assertThat(helpers).noneMatch(Thread::isAlive);
    }

    @Test
    void callerWaitsForASlowCallAndGetsItsFailure() throws Throwable {
        Thread caller = Thread.currentThread();
        Phaser both = new Phaser(2);
        boolean[] isDone = new boolean[2];
        List<IoThreads.Call> calls = calls(2, index -> {
            both.arrive();
            Await.until(() -> both.getPhase() != 0);
            if (Thread.currentThread() != caller) {
                awaitParked(caller);
                throw new IOException("reset");
            }
            isDone[index] = true;
            return 7;
        });
        try (IoThreads threads = new IoThreads(1, 1)) {
            threads.start();
            threads.makeAll(calls);
            assertThatThrownBy(calls.get(isDone[0] ? 1 : 0)::result).hasMessage("reset");
            assertThat(calls.get(isDone[0] ? 0 : 1).result()).isEqualTo(7);
        }
    }

    @Test
    void eachCallIsMadeOnceAlsoWhileTheThreadsEnd() throws InterruptedException {
        IoThreads threads = new IoThreads(3, 2);
        threads.start();
        Thread closer = new Thread(threads::close);
        for (int batch = 0; batch < 3_000; batch++) {
            int[] made = new int[batch % 40];
            threads.makeAll(calls(made.length, index -> ++made[index]));
            assertThat(IntStream.of(made).allMatch(count -> count == 1)).isTrue();
            if (batch == 2_000) {
                closer.start();
            }
        }
        closer.join();
    }

    @Test
    void smallBatchesGetNoThread() {
        try (IoThreads threads = new IoThreads(3)) {
            assertThat(threads.wouldHelp(7)).isFalse();
            assertThat(threads.wouldHelp(8)).isTrue();
        }
    }
}
