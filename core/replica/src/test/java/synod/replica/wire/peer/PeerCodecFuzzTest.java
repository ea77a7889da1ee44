package synod.replica.wire.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.provider.MethodSource;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;

/**
 * Tests that any bytes from another server are either decoded or refused with {@link MalformedBytesException}. A decoded
 * message must stay the same when it is encoded and decoded again.
 *
 * <p>The usual build tries the recorded inputs. To search for new inputs, run {@code JAZZER_FUZZ=1 mvn -pl core/replica -am test
 * -Dtest=PeerCodecFuzzTest -Dsurefire.failIfNoSpecifiedTests=false}.
 */
@Tag("full")
class PeerCodecFuzzTest {
    static Stream<byte[]> seeds() {
        return Stream.of(
                encoded(new PeerMessage.Submit(Bytes.wrap(new byte[] {1, 2, 3}))),
                encoded(new PeerMessage.Touches(new long[] {1, -1, Long.MAX_VALUE})),
                encoded(new PeerMessage.Barrier(7)),
                encoded(new PeerMessage.BarrierReply(7, 9)),
                encoded(new PeerMessage.SnapshotRequest(5, 0, 1_000)),
                encoded(new PeerMessage.SnapshotChunk(5, 2, 100, Bytes.wrap(new byte[] {4, 5}))),
                encoded(new PeerMessage.StateDigest(5, 77)));
    }

    private static byte[] encoded(PeerMessage message) {
        ByteWriter out = new ByteWriter(64);
        PeerCodec.encode(message, out);
        return out.toBytes().toArray();
    }

    @MethodSource("seeds")
    @FuzzTest(maxDuration = "1h", maxExecutions = 5_000_000)
    void anyBytesAreAMessageOrRefused(byte[] data) {
        PeerMessage message;
        try {
            message = PeerCodec.decode(Bytes.wrap(data));
        } catch (MalformedBytesException e) {
            assertThat(e.getMessage()).isNotEmpty();
            return;
        }
        byte[] again = encoded(message);
        try {
            assertThat(encoded(PeerCodec.decode(Bytes.wrap(again)))).isEqualTo(again);
        } catch (MalformedBytesException e) {
            throw new AssertionError(message + " cannot be read back", e);
        }
    }
}
