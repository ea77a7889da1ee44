package synod.server.gateway.keeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.clickhouse.data.ClickHouseCityHash;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import net.jpountz.lz4.LZ4Factory;
import synod.testkit.Wire;

/** Writes and reads compressed blocks as ClickHouse's client does. */
public final class ClientBlocks {
    static final int LZ4 = 0x82;

    private static final int BUFFER_BYTES = 1 << 20;

    private ClientBlocks() {}

    /** Returns the blocks of a message. */
    public static byte[] of(byte[] message) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int at = 0; at < message.length; at += BUFFER_BYTES) {
            int plain = Math.min(BUFFER_BYTES, message.length - at);
            out.writeBytes(
                    block(LZ4, plain, LZ4Factory.safeInstance().fastCompressor().compress(message, at, plain)));
        }
        return out.toByteArray();
    }

    /** Returns a block with the right checksum and length. */
    // The server uses the same deprecated class.
    @SuppressWarnings("deprecation")
    static byte[] block(int method, int plainBytes, byte[] data) {
        ByteBuffer block = ByteBuffer.allocate(25 + data.length).order(ByteOrder.LITTLE_ENDIAN);
        block.position(16)
                .put((byte) method)
                .putInt(9 + data.length)
                .putInt(plainBytes)
                .put(data);
        long[] checksum = ClickHouseCityHash.cityHash128(block.array(), 16, 9 + data.length);
        return block.putLong(0, checksum[0]).putLong(8, checksum[1]).array();
    }

    /** Returns the next frame with its length. It must end with a block. */
    public static ByteBuffer readFrame(Wire wire) throws IOException {
        ByteArrayOutputStream frame = new ByteArrayOutputStream();
        frame.writeBytes(readBlock(wire));
        int length = 4 + ByteBuffer.wrap(frame.toByteArray()).getInt();
        while (frame.size() < length) {
            frame.writeBytes(readBlock(wire));
        }
        assertThat(frame.size()).isEqualTo(length);
        return ByteBuffer.wrap(frame.toByteArray());
    }

    private static byte[] readBlock(Wire wire) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(wire.read(25)).order(ByteOrder.LITTLE_ENDIAN);
        byte[] data = wire.read(header.getInt(17) - 9);
        assertThat(header.array()).isEqualTo(Arrays.copyOf(block(LZ4, header.getInt(21), data), 25));
        return LZ4Factory.safeInstance().safeDecompressor().decompress(data, header.getInt(21));
    }
}
