package synod.server.gateway.keeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.server.net.MalformedFrameException;

final class KeeperFramingTest {
    private static KeeperFraming traced(boolean hasLongXids) {
        return new KeeperFraming(
                Unpooled.buffer()
                        .writeInt(45)
                        .writeInt(12)
                        .writeBoolean(hasLongXids)
                        .writeZero(42),
                1 << 20);
    }

    private static ByteBuf toClient(KeeperFraming framing, ByteBuf frames) {
        byte[] bytes = ByteBufUtil.getBytes(frames);
        return Unpooled.wrappedBuffer(framing.toClient(bytes, 0, bytes.length).toArray());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 17, 1_000})
    void translatesRequestsHoweverTheyAreCut(int readBytes) throws MalformedFrameException {
        ByteBuf sent = Unpooled.buffer();
        sent.writeInt(16).writeLong(7).writeInt(4).writeInt(0x0a0a0a0a).writeByte(1);
        sent.writeCharSequence("trace\n12\n\n1\n", StandardCharsets.US_ASCII);
        sent.writeInt(12).writeLong(-2).writeInt(11).writeByte(0);
        sent.writeInt(12).writeLong(Long.MAX_VALUE).writeInt(-11).writeByte(0);
        KeeperFraming framing = traced(true);
        ByteBuf passed = Unpooled.buffer();
        while (sent.isReadable()) {
            passed.writeBytes(framing.toServer(sent.readSlice(Math.min(readBytes, sent.readableBytes()))));
        }
        int alias = passed.getInt(passed.writerIndex() - 8);
        assertThat(ByteBufUtil.hexDump(passed))
                .isEqualTo(
                        "0000000c00000007000000040a0a0a0a" + "00000008fffffffe0000000b" + "0000000840000000fffffff5");

        ByteBuf replies = Unpooled.buffer().writeInt(37).writeZero(37);
        ByteBuf expected = Unpooled.buffer().writeInt(37).writeInt(12).writeZero(33);
        for (int xid : new int[] {-1, 7, -2, alias}) {
            replies.writeInt(16).writeInt(xid).writeLong(5).writeInt(0);
            expected.writeInt(20)
                    .writeLong(xid == alias ? Long.MAX_VALUE : xid)
                    .writeLong(5)
                    .writeInt(0);
        }
        assertThat(ByteBufUtil.hexDump(toClient(framing, replies))).isEqualTo(ByteBufUtil.hexDump(expected));
    }

    @Test
    void tracingAloneKeepsTheXids() throws MalformedFrameException {
        KeeperFraming framing = traced(false);
        ByteBuf frame =
                Unpooled.buffer().writeInt(8).writeInt(Integer.MAX_VALUE).writeInt(-11);
        assertThat(ByteBufUtil.hexDump(framing.toServer(frame.copy().writeByte(0))))
                .isEqualTo(ByteBufUtil.hexDump(frame));
        ByteBuf reply =
                Unpooled.buffer().writeInt(16).writeInt(Integer.MAX_VALUE).writeZero(12);
        assertThat(toClient(framing, Unpooled.buffer().writeInt(37).writeZero(37))
                        .getInt(4))
                .isEqualTo(12);
        assertThat(ByteBufUtil.hexDump(toClient(framing, reply))).isEqualTo(ByteBufUtil.hexDump(reply));
    }

    @Test
    void refusesShortFramesAndEndlessTraces() {
        assertThatThrownBy(() ->
                        traced(true).toServer(Unpooled.buffer().writeInt(11).writeZero(12)))
                .isInstanceOf(MalformedFrameException.class);
        ByteBuf endless =
                Unpooled.buffer().writeInt(12).writeZero(12).writeByte(1).writeZero(9_000);
        assertThatThrownBy(() -> traced(true).toServer(endless))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining("trace");
    }
}
