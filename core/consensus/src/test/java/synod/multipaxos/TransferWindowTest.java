package synod.multipaxos;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class TransferWindowTest {
    private static final long MILLISECOND = 1_000_000L;
    private static final int PIECE_BYTES = 400_000;
    private static final int PIECES = 10;
    private static final int MAX_BYTES = PIECES * PIECE_BYTES;

    private final TransferWindow window = new TransferWindow(MAX_BYTES, PIECE_BYTES, 50 * MILLISECOND);

    private void arrive(int pieces, int roundTripMillis) {
        for (int i = 0; i < pieces; i++) {
            window.onArrived(window.pieceBytes(), roundTripMillis * MILLISECOND);
        }
    }

    @BeforeEach
    void fill() {
        arrive(20, 40);
        assertThat(window.bytes()).isEqualTo(MAX_BYTES);
    }

    /** Lets one whole window arrive. */
    private static void roundTrip(TransferWindow window, int millis) {
        int pieceBytes = window.pieceBytes();
        for (long left = window.bytes(); left > 0; left -= pieceBytes) {
            window.onArrived(pieceBytes, millis * MILLISECOND);
        }
    }

    @Test
    void anOutageDoesNotCountAsTheSpeedOfTheLink() {
        long retransmit = 100_000_000L;
        TransferWindow window = TransferWindow.forCatchUp(1 << 20, 1 << 20, retransmit);
        window.onArrived(1_000, 100 * retransmit);
        window.onLost();
        window.onLost();
        assertThat(window.timeoutNanos(1_000)).isEqualTo(50 * retransmit);
        assertThat(window.timeoutNanos(1 << 20))
                .as("a large value can really take that long")
                .isGreaterThan(200 * retransmit);
    }

    @Test
    void aCatchUpFillsALongLinkInThreeRoundTrips() {
        TransferWindow opening = TransferWindow.forCatchUp(MAX_BYTES, PIECE_BYTES, 50 * MILLISECOND);

        roundTrip(opening, 150);
        roundTrip(opening, 150);
        roundTrip(opening, 150);

        assertThat(opening.bytes()).isEqualTo(MAX_BYTES);
    }

    @Test
    void pausesOfTheReceiverLeaveItWide() {
        for (int pause = 0; pause < 10; pause++) {
            arrive(PIECES - 1, 200);
            arrive(1, 80);
        }

        assertThat(window.bytes()).isEqualTo(MAX_BYTES);
    }

    @Test
    void aLastingQueueShrinksIt() {
        arrive(3 * PIECES, 200);

        assertThat(window.bytes()).isLessThan(MAX_BYTES / 4);
    }
}
