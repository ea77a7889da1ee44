package synod.bench.conditions;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class WriteTimesTest {
    private static final long SECOND = 1_000_000_000;
    private static final long EPOCH = 1L << 32;

    private final WriteTimes times = new WriteTimes(2);

    @Test
    void theWarmUpDoesNotCountAndTheGapConcernsAllClients() {
        times.add(0, 0, 9 * SECOND, EPOCH);
        times.add(1, 0, 9 * SECOND, 2 * EPOCH);
        times.restart(10 * SECOND);
        times.add(0, 10 * SECOND, 13 * SECOND, 2 * EPOCH + 5);
        times.add(1, 10 * SECOND, 15 * SECOND, 4 * EPOCH);
        assertThat(times.slowestSeconds()).isEqualTo(5);
        assertThat(times.gapSeconds()).isEqualTo(3);
        assertThat(times.elections()).isEqualTo(2);
    }

    @Test
    void aWriteFromBeforeAFaultDoesNotShowItsEnd() {
        times.add(0, 6, 7, EPOCH);
        times.add(1, 4, 8, EPOCH);
        assertThat(times.haveAllWrittenSince(5)).isFalse();
        times.add(1, 9, 10, EPOCH);
        assertThat(times.haveAllWrittenSince(5)).isTrue();
    }
}
