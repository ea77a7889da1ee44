package synod.server.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Encodes the text of an answer piece by piece, so that the heap never holds all of it. */
final class AnswerBytes implements Consumer<CharSequence> {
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

    @Override
    public void accept(CharSequence text) {
        // Without the exact length, Netty reserves three bytes for each character.
        int length = ByteBufUtil.utf8Bytes(text);
        free -= length;
        if (free < 0) {
            throw new TooLongException();
        }
        if (length > 0) {
            ByteBuf piece = allocator.buffer(length);
            pieces.add(piece);
            ByteBufUtil.reserveAndWriteUtf8(piece, text, length);
        }
    }
}
