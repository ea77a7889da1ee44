package synod.replica.port;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.Bytes;

final class OverdueRequestsTest {
    private static final long SECOND = 1_000_000_000L;

    private final List<Long> passed = new ArrayList<>();
    private final Throttle throttle =
            new Throttle(new ThrottleSettings(-1, 1, 2, 0, true, ThrottleSettings.Connects.free()), new Host(), 0);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void noRequestRunsAfterAnOverdueOneOfItsConnection(boolean closesAtOnce) {
        Client busy = new Client(1, false);
        Client overdue = new Client(2, closesAtOnce);
        busy.send(0);
        busy.send(0);
        overdue.send(0);
        overdue.send(SECOND);
        busy.send(SECOND);
        busy.send(SECOND);
        busy.send(SECOND);
        throttle.onAnswered(0);
        throttle.onAnswered(0);

        throttle.release(5 * SECOND / 2);
        if (!closesAtOnce) {
            throttle.onGone(overdue);
            throttle.release(5 * SECOND / 2);
        }

        assertThat(throttle.overdue()).isEqualTo(1);
        assertThat(passed).containsExactly(1L, 1L, 1L, 1L);
    }

    private final class Client extends StubConnection {
        private final boolean closesAtOnce;
        private int sent;

        Client(long number, boolean closesAtOnce) {
            super(number, new AddressMemory(), 2_000);
            this.closesAtOnce = closesAtOnce;
        }

        void send(long now) {
            sent++;
            throttle.take(this, Bytes.EMPTY, now);
        }

        @Override
        public int outstanding() {
            return sent;
        }

        @Override
        public void closeNow() {
            if (closesAtOnce) {
                throttle.onGone(this);
            }
        }
    }

    private final class Host implements PortHost {
        @Override
        public void pass(long connection, Bytes frame) {
            passed.add(connection);
        }

        @Override
        public void passLate(long connection, Bytes frame) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void forEachConnection(Consumer<LimitedConnection> visitor) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void closeForMemory(long connection, String reason) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void reportWaitForMemory(long connection, int length) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void runAfter(int millis, Runnable task) {
            throw new UnsupportedOperationException();
        }

        @Override
        public double random() {
            return 0;
        }
    }
}
