package synod.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the text of an answer piece by piece, so that the heap never holds all of it. */
final class AnswerBytes extends OutputStream {
    /** Ends the writing of a text that is too long. */
    private static final class TooLongException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private final ByteBufAllocator allocator;
    private final List<ByteBuf> pieces = new ArrayList<>();
    private long free;

    private AnswerBytes(ByteBufAllocator allocator, long maxBytes) {
        this.allocator = allocator;
        this.free = maxBytes;
    }

    /** Returns a text as UTF-8; null if it is longer than {@code maxBytes}. */
    static @Nullable ByteBuf of(Routes.Text text, ByteBufAllocator allocator, long maxBytes) {
        AnswerBytes bytes = new AnswerBytes(allocator, Math.min(maxBytes, Integer.MAX_VALUE));
        try {
            text.writeTo(bytes);
            ByteBuf[] all = bytes.pieces.toArray(ByteBuf[]::new);
            bytes.pieces.clear();
            return Unpooled.wrappedUnmodifiableBuffer(all);
        } catch (TooLongException tooLong) {
            return null;
        } finally {
            bytes.pieces.forEach(ByteBuf::release);
        }
    }

    void write(String text) {
        // Without the exact length, Netty reserves three bytes for each character.
        int length = ByteBufUtil.utf8Bytes(text);
        ByteBufUtil.reserveAndWriteUtf8(newPiece(length), text, length);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        newPiece(length).writeBytes(bytes, offset, length);
    }

    @Override
    public void write(int value) {
        newPiece(1).writeByte(value);
    }

    private ByteBuf newPiece(int length) {
        free -= length;
        if (free < 0) {
            throw new TooLongException();
        }
        ByteBuf piece = allocator.buffer(length);
        pieces.add(piece);
        return piece;
    }
}
