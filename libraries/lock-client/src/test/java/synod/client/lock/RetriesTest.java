package synod.client.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The backoff, and the reads of an observation. */
@Timeout(120)
class RetriesTest {
    @Test
    void backoffStartsAgainAfterASuccessOrALongAttempt() {
        long now = System.nanoTime();
        RetryPauses pauses = new RetryPauses();
        assertThat(pauses.nextMillis(now)).isLessThan(500);
        assertThat(pauses.nextMillis(now)).isGreaterThanOrEqualTo(500);
        pauses.reset();
        assertThat(pauses.nextMillis(now)).isLessThan(500);
        assertThat(pauses.nextMillis(now + TimeUnit.MINUTES.toNanos(1))).isLessThan(500);
    }

    @Test
    void failedReadIsRetried() throws Exception {
        AtomicInteger count = new AtomicInteger();
        CompletableFuture<String> seen = new CompletableFuture<>();
        Observation.Reader<String> reader = () -> {
            if (count.incrementAndGet() == 1) {
                throw new LockServiceException(LockServiceException.Reason.OTHER, "the first read fails");
            }
            return "state";
        };
        try (ClientTasks reads = new ClientTasks("reads")) {
            new Observation<>("/file", reader, seen::complete, reads).refresh();
            assertThat(seen.get()).isEqualTo("state");
        }
    }

    @Test
    void waitingEventsShareOneRead() throws Exception {
        AtomicInteger count = new AtomicInteger();
        CompletableFuture<Integer> total = new CompletableFuture<>();
        try (ClientTasks reads = new ClientTasks("reads")) {
            Observation<Integer> observation = new Observation<>("/file", count::incrementAndGet, state -> {}, reads);
            reads.add(() -> {
                observation.refresh();
                observation.refresh();
                reads.add(() -> total.complete(count.get()));
            });
            assertThat(total.get()).isEqualTo(1);
        }
    }
}
