package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class AddressDelaysTest {
    private static final long MINUTE = 60_000_000_000L;

    /** Item 55. */
    @Test
    void onlyAddressesWithManyWrongLoginsWait() {
        AddressDelays delays = new AddressDelays();
        for (int i = 0; i < AddressDelays.FREE; i++) {
            assertThat(delays.isDelayed("10.0.0.1", i)).isFalse();
            delays.onFailure("10.0.0.1", i);
        }
        assertThat(delays.isDelayed("10.0.0.1", AddressDelays.FREE)).isTrue();
        assertThat(delays.isDelayed("10.0.0.2", AddressDelays.FREE)).isFalse();
        assertThat(delays.isDelayed("10.0.0.1", MINUTE)).isFalse();
    }
}
