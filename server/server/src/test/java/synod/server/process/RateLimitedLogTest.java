package synod.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests of the limits for repeated log lines. */
final class RateLimitedLogTest {
    private static final long INTERVAL = 1_000;

    private final RateLimitedLog limit = new RateLimitedLog(INTERVAL);

    @Test
    void allowsOneLinePerSubjectAndIntervalAndCountsTheOthers() {
        assertThat(limit.allows("a", 0)).isZero();
        assertThat(limit.allows("a", 1)).isEqualTo(-1);
        assertThat(limit.allows("a", INTERVAL - 1)).isEqualTo(-1);
        assertThat(limit.allows("b", 1)).isZero();
        assertThat(limit.allows("a", INTERVAL)).isEqualTo(2);
    }

    @Test
    void allowsABoundedNumberOfSubjectsPerInterval() {
        int allowed = 0;
        for (int round = 0; round < 3; round++) {
            for (int subject = 0; subject < 1_000; subject++) {
                allowed += limit.allows("subject " + subject, round) >= 0 ? 1 : 0;
            }
        }
        assertThat(allowed).isEqualTo(64);
        assertThat(limit.allows("another subject", 3 * INTERVAL)).isZero();
    }
}
