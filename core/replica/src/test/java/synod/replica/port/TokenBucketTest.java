package synod.replica.port;

import static org.assertj.core.api.Assertions.assertThat;

import org.assertj.core.data.Offset;
import org.junit.jupiter.api.Test;

final class TokenBucketTest {
    private static final double LUCKY = 0.999;
    private static final double UNLUCKY = 0;

    private static TokenBucket bucket(int tokens, long fillMillis, int fillTokens, long freezeMillis) {
        return new TokenBucket(
                new ThrottleSettings.Connects(tokens, fillMillis, fillTokens, freezeMillis, 0.3, 0.2, 0.5, 1, 1),
                1_000);
    }

    @Test
    void refusesNothingWithoutLimit() {
        TokenBucket bucket = new TokenBucket(ThrottleSettings.Connects.free(), 1_000);
        for (int i = 0; i < 1_000; i++) {
            assertThat(bucket.take(3, 1_000, UNLUCKY)).isTrue();
        }
        assertThat(bucket.deficit()).isZero();
    }

    @Test
    void refusesRequestWithoutTokens() {
        TokenBucket bucket = bucket(5, 10, 1, -1);
        assertThat(bucket.take(3, 1_000, UNLUCKY)).isTrue();
        assertThat(bucket.take(3, 1_000, UNLUCKY)).isFalse();
        assertThat(bucket.take(2, 1_000, UNLUCKY)).isTrue();
        assertThat(bucket.take(1, 1_000, UNLUCKY)).isFalse();
        assertThat(bucket.deficit()).isEqualTo(5);
    }

    @Test
    void fillsUpToCapacity() {
        TokenBucket bucket = bucket(4, 10, 2, -1);
        assertThat(bucket.take(4, 1_000, UNLUCKY)).isTrue();
        assertThat(bucket.take(1, 1_009, UNLUCKY)).isFalse();
        assertThat(bucket.take(2, 1_010, UNLUCKY)).isTrue();
        assertThat(bucket.take(1, 1_010, UNLUCKY)).isFalse();
        assertThat(bucket.take(4, 9_000, UNLUCKY)).isTrue();
        assertThat(bucket.take(1, 9_000, UNLUCKY)).isFalse();
    }

    @Test
    void refusesGrowingShareWhileEmpty() {
        TokenBucket bucket = bucket(4, 1_000_000, 1, 100);
        assertThat(bucket.take(4, 1_000, UNLUCKY)).isTrue();
        assertThat(bucket.take(1, 1_101, LUCKY)).isFalse();
        assertThat(bucket.refusedShare()).isEqualTo(0.3);
        // The share does not change before the next interval, and it never exceeds one.
        assertThat(bucket.take(1, 1_150, LUCKY)).isFalse();
        assertThat(bucket.refusedShare()).isEqualTo(0.3);
        for (int i = 1; i <= 5; i++) {
            bucket.take(1, 1_101 + 101 * i, LUCKY);
        }
        assertThat(bucket.refusedShare()).isEqualTo(1);
    }

    @Test
    void refusesSmallerShareWhenNearlyFull() {
        TokenBucket empty = bucket(4, 150, 4, 100);
        assertThat(empty.take(4, 1_000, UNLUCKY)).isTrue();
        assertThat(empty.take(1, 1_101, LUCKY)).isFalse();
        assertThat(empty.refusedShare()).isEqualTo(0.3);
        // The bucket is filled again at 1150 ms. The refused share is smaller now.
        assertThat(empty.take(1, 1_205, 0.05)).isFalse();
        assertThat(empty.refusedShare()).isCloseTo(0.1, Offset.offset(1e-9));
        assertThat(empty.take(1, 1_205, 0.15)).isTrue();
        assertThat(empty.take(1, 1_310, UNLUCKY)).isTrue();
        assertThat(empty.refusedShare()).isZero();
    }
}
