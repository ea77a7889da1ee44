package synod.sim.host;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.Bytes;

/** A simulated connection must be no kinder and no harsher than TCP. */
final class SimSocketTest {
    private final Timeline timeline = new Timeline();
    private final List<String> received = new ArrayList<>();
    private long delayNanos = 1;
    private boolean isCut;

    private SimSocket connect() {
        SimSocket.Path path = new SimSocket.Path() {
            @Override
            public long delayNanos() {
                return delayNanos;
            }

            @Override
            public boolean isCut() {
                return isCut;
            }
        };
        SimSocket socket = SimSocket.pair(timeline, path, path);
        socket.other().listen(new SimSocket.Receiver() {
            @Override
            public void onBytes(Bytes bytes) {
                received.add(bytes.length() + " bytes");
            }

            @Override
            public void onClosed(String reason) {
                received.add(reason);
            }
        });
        return socket;
    }

    private static Bytes bytes(int length) {
        return Bytes.wrap(new byte[length]);
    }

    @Test
    void laterBytesAndTheEndDoNotOvertakeSlowBytes() {
        SimSocket socket = connect();
        delayNanos = 50;
        socket.write(bytes(1));
        delayNanos = 1;
        socket.write(bytes(2));
        socket.close("closed");
        socket.write(bytes(3));
        timeline.runUntil(100);

        assertThat(received).containsExactly("1 bytes", "2 bytes", "closed");
    }

    @Test
    void nothingArrivesAfterALoss() {
        SimSocket socket = connect();
        isCut = true;
        socket.write(bytes(1));
        timeline.runUntil(10);
        isCut = false;
        socket.write(bytes(2));
        socket.close("closed");
        timeline.runUntil(20);

        assertThat(received).isEmpty();
    }
}
