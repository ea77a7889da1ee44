package synod.server.gateway.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.kernel.ByteWriter;
import synod.server.net.MalformedFrameException;

final class CompressedBlocksTest {
    private static final HexFormat HEX = HexFormat.of();

    /** The first request of a session of ClickHouse 26.7, and the block that it sent. */
    private static final String REQUEST = "00000022000000010000000400000015"
            + HEX.formatHex("/keeper/feature_flags".getBytes(StandardCharsets.US_ASCII)) + "00";

    private static final String RECORDED = "5b331ad82102b38940e312b355256dd8" + "823100000026000000f017" + REQUEST;

    private static String read(byte[] stream, int readBytes) throws MalformedFrameException {
        CompressedBlocks blocks = new CompressedBlocks(100_000);
        ByteBuf in = Unpooled.wrappedBuffer(stream);
        ByteBuf plain = Unpooled.buffer();
        while (in.isReadable()) {
            blocks.add(in.readSlice(Math.min(readBytes, in.readableBytes())));
            while (blocks.nextBytes() > 0 && blocks.isComplete()) {
                plain.writeBytes(blocks.take());
            }
        }
        assertThat(blocks.arrivedBytes() + blocks.otherBytes())
                .as("held at the end")
                .isZero();
        return ByteBufUtil.hexDump(plain);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 24, 64, 66, 1_000})
    void readsTheRecordedBlockHoweverItIsCut(int readBytes) throws MalformedFrameException {
        assertThat(read(HEX.parseHex(RECORDED.repeat(5)), readBytes)).isEqualTo(REQUEST.repeat(5));
    }

    @Test
    void writesBlocksLikeTheRecordedOne() {
        ByteWriter out = new ByteWriter(16);
        CompressedBlocks.write(out, HEX.parseHex("ff" + REQUEST + "ff"), 1, REQUEST.length() / 2);
        byte[] written = out.toBytes().toArray();
        // Two compressors may choose different matches.
        assertThat(written).isEqualTo(ClientBlocks.of(HEX.parseHex(REQUEST)));
        assertThat(HEX.formatHex(ClientBlocks.block(ClientBlocks.LZ4, 38, HEX.parseHex("f017" + REQUEST))))
                .isEqualTo(RECORDED);
    }

    @Test
    void readsABlockWithoutCompression() throws MalformedFrameException {
        assertThat(read(ClientBlocks.block(0x02, 38, HEX.parseHex(REQUEST)), 100))
                .isEqualTo(REQUEST);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            90 31000000 26000000 | false | has the method 0x90; only LZ4 and none are supported
            82 31000000 00000000 | false | has 0 plain bytes; 1 to 100000 are allowed
            82 31000000 a1860100 | true  | has 100001 plain bytes; 1 to 100000 are allowed
            82 31000000 ffffffff | false | has 4294967295 plain bytes; 1 to 100000 are allowed
            82 09000000 26000000 | false | has the length 9, which does not fit 38 plain bytes
            82 40000000 26000000 | false | has the length 64, which does not fit 38 plain bytes
            82 ffffffff 26000000 | false | has the length 4294967295, which does not fit 38 plain bytes
            02 31000000 26000000 | false | has the length 49, which does not fit 38 plain bytes
            """)
    void refusesAHeaderBeforeTheDataArrives(String header, boolean isAboveSetting, String fault) {
        byte[] start = HEX.parseHex("00".repeat(16) + header.replace(" ", ""));
        MalformedFrameException refusal = catchThrowableOfType(MalformedFrameException.class, () -> read(start, 100));
        assertThat(refusal).hasMessage("a compressed block " + fault);
        assertThat(refusal.isTooLong()).isEqualTo(isAboveSetting);
    }

    @Test
    void aHeaderAnnouncesTheMemoryOfItsBlock() throws MalformedFrameException {
        CompressedBlocks blocks = new CompressedBlocks(1 << 30);
        blocks.add(Unpooled.wrappedBuffer(HEX.parseHex("00".repeat(16) + "8200000800" + "00001000")));
        assertThat(blocks.nextBytes()).isEqualTo(1 << 20);
        assertThat(blocks.arrivedBytes()).isEqualTo(25);
        assertThat(blocks.isComplete()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15, 21, 25, 64})
    void refusesAWrongChecksum(int at) {
        byte[] block = HEX.parseHex(RECORDED);
        block[at] ^= 1;
        assertThatThrownBy(() -> read(block, 100)).hasMessage("a compressed block has a wrong checksum");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            3  | 4061626364           | has damaged LZ4 data
            5  | 4061626364           | has 4 plain bytes, but its header says 5
            20 | f0ffffff             | has damaged LZ4 data
            20 | 1a610900506161616161 | has damaged LZ4 data
            """)
    void refusesDamagedDataWithARightChecksum(int plainBytes, String data, String fault) {
        assertThatThrownBy(() -> read(ClientBlocks.block(ClientBlocks.LZ4, plainBytes, HEX.parseHex(data)), 100))
                .hasMessage("a compressed block " + fault);
    }

    @Test
    void randomDamageGivesTheAnnouncedLengthOrARefusal() {
        byte[] good = ClientBlocks.of(HEX.parseHex(REQUEST.repeat(20)));
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 3_000; i++) {
            byte[] data = Arrays.copyOfRange(good, 25, good.length - random.nextInt(2));
            data[random.nextInt(data.length)] = (byte) random.nextInt(256);
            try {
                assertThat(read(ClientBlocks.block(ClientBlocks.LZ4, 760, data), 1_000))
                        .hasSize(2 * 760);
            } catch (MalformedFrameException e) {
                refused++;
            }
        }
        assertThat(refused).isBetween(1, 2_999);
    }
}
