package synod.client.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

/** The combinations of options that a lock can have. */
final class LockOptionsTest {
    @Test
    void onlyAnExclusiveLockHasAFence() {
        assertThat(LockOptions.EXCLUSIVE.withFence().hasFence()).isTrue();
        assertThatThrownBy(LockOptions.SHARED::withFence).isInstanceOf(IllegalArgumentException.class);
    }
}
