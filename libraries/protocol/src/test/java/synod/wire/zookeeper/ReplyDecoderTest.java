package synod.wire.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.tree.ErrorCode;
import synod.tree.EventType;
import synod.tree.Identity;
import synod.tree.Reply;
import synod.tree.Stat;

/** Tests that the decoder reads the frames of the encoder, and refuses short or damaged frames. */
class ReplyDecoderTest {
    private static final Stat STAT = new Stat(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11);
    private static final int XID = 7;
    private static final long ZXID = 0x500000009L;

    private final ByteWriter out = new ByteWriter(1);
    private final ReplyDecoder decoder = new ReplyDecoder();

    private void wrapWritten() throws MalformedBytesException {
        decoder.wrap(frame());
        out.reset();
    }

    private Bytes frame() {
        return out.toBytes().slice(4, out.length() - 4);
    }

    @Test
    void readsHeaders() throws MalformedBytesException {
        ReplyEncoder.failed(out, XID, ZXID, ErrorCode.NO_NODE);
        wrapWritten();
        assertThat(decoder.xid()).isEqualTo(XID);
        assertThat(decoder.zxid()).isEqualTo(ZXID);
        assertThat(decoder.error()).isEqualTo(-101);
    }

    @Test
    void readsConnectReplies() throws MalformedBytesException {
        Bytes password = Bytes.wrap(new byte[] {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16});
        ConnectRequest request = new ConnectRequest(0, 0, 0, 0, null, false, true);
        ReplyEncoder.connected(out, request, 4_000, 12, password, true);
        assertThat(ConnectReply.decode(frame())).isEqualTo(new ConnectReply(4_000, 12, password, true));
        assertThat(ConnectReply.decode(frame()).isGranted()).isTrue();
        out.reset();
        ReplyEncoder.refusedSession(out, new ConnectRequest(0, 0, 0, 0, null, false, false));
        assertThat(ConnectReply.decode(frame()).isGranted()).isFalse();
        assertThatThrownBy(() -> ConnectReply.decode(frame().slice(0, out.length() - 5)))
                .isInstanceOf(MalformedBytesException.class);
    }

    @Test
    void readsEvents() throws MalformedBytesException {
        ReplyEncoder.event(out, EventType.DATA_CHANGED, Jute.utf8("/ä"), ZXID);
        wrapWritten();
        assertThat(decoder.xid()).isEqualTo(Xid.NOTIFICATION);
        assertThat(decoder.readEvent()).isEqualTo(new ReplyDecoder.WatchEvent(3, "/ä"));
    }

    @Test
    void readsListsAndBuffers() throws MalformedBytesException {
        ReplyEncoder.whoAmI(out, XID, ZXID, List.of(Identity.of("ip", "::1"), Identity.of("digest", "ann:hash")));
        wrapWritten();
        assertThat(decoder.readList(in -> in.readString() + "=" + in.readString()))
                .containsExactly("ip=::1", "digest=ann");
        ReplyEncoder.sasl(out, XID, ZXID, null);
        wrapWritten();
        assertThat(decoder.readBuffer()).isNull();
        ReplyEncoder.sasl(out, XID, ZXID, Bytes.EMPTY);
        wrapWritten();
        assertThat(decoder.readBuffer()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void readsTheResultsOfAMulti() throws MalformedBytesException {
        ReplyEncoder.written(
                out,
                XID,
                ZXID,
                new Reply.Multi(List.of(
                        new Reply.Created(Jute.utf8("/a"), null),
                        new Reply.Created(Jute.utf8("/b"), STAT),
                        new Reply.DataSet(STAT),
                        new Reply.Deleted(),
                        new Reply.Checked(),
                        Reply.Failed.of(ErrorCode.BAD_VERSION))));
        wrapWritten();
        assertThat(decoder.readMulti())
                .containsExactly(
                        new ReplyDecoder.PartResult(0, "/a", null),
                        new ReplyDecoder.PartResult(0, "/b", STAT),
                        new ReplyDecoder.PartResult(0, null, STAT),
                        new ReplyDecoder.PartResult(0, null, null),
                        new ReplyDecoder.PartResult(0, null, null),
                        new ReplyDecoder.PartResult(-103, null, null));
    }

    @Test
    void refusesEveryFrameThatIsCut() throws MalformedBytesException {
        ReplyEncoder.written(
                out,
                XID,
                ZXID,
                new Reply.Multi(List.of(new Reply.Created(Jute.utf8("/b"), STAT), new Reply.DataSet(STAT))));
        Bytes whole = frame();
        decoder.wrap(whole);
        assertThat(decoder.readMulti()).hasSize(2);
        for (int length = 0; length < whole.length(); length++) {
            Bytes cut = whole.slice(0, length);
            assertThatThrownBy(() -> {
                        decoder.wrap(cut);
                        decoder.readMulti();
                    })
                    .isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void refusesLengthsThatTheFrameCannotHold() throws MalformedBytesException {
        for (int length : new int[] {2, Integer.MAX_VALUE, -2, Integer.MIN_VALUE}) {
            out.reset();
            ReplyEncoder.allChildrenNumber(out, XID, ZXID, length);
            out.writeByte(0);
            decoder.wrap(frame());
            assertThatThrownBy(decoder::readString).isInstanceOf(MalformedBytesException.class);
        }
        for (int count : new int[] {1, 1 << 30, Integer.MAX_VALUE}) {
            out.reset();
            ReplyEncoder.allChildrenNumber(out, XID, ZXID, count);
            out.writeByte(0);
            decoder.wrap(frame());
            assertThatThrownBy(() -> decoder.readList(ReplyDecoder::readInt))
                    .isInstanceOf(MalformedBytesException.class);
        }
    }

    @Test
    void refusesUnknownResultsOfAMulti() throws MalformedBytesException {
        int start = ReplyEncoder.beginMultiRead(out, XID, ZXID);
        ReplyEncoder.multiHeader(out, 77, false, 0);
        ReplyEncoder.endMultiRead(out, start);
        wrapWritten();
        assertThatThrownBy(decoder::readMulti).isInstanceOf(MalformedBytesException.class);
    }
}
