package synod.cli.output;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Passes UTF-8 to a terminal, after {@link HumanText#escaped}. All output of a verb passes here, so no name or value controls the
 * terminal. Bytes that are not UTF-8 become replacement characters.
 */
public final class TerminalStream extends OutputStream {
    private static final int PIECE_BYTES = 4096;

    private final OutputStream out;
    private final CharsetDecoder decoder =
            StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);

    /** Between two writes, it holds the first bytes of an incomplete character. */
    private final ByteBuffer pending = ByteBuffer.allocate(PIECE_BYTES);

    private final CharBuffer text = CharBuffer.allocate(PIECE_BYTES);

    private TerminalStream(OutputStream out) {
        this.out = out;
    }

    /** Returns a stream that escapes for a terminal, and the stream itself for a pipe or a file. */
    public static OutputStream of(OutputStream out, boolean isTerminal) {
        return isTerminal ? new TerminalStream(out) : out;
    }

    /** Returns true if a standard stream is a terminal: i, o or e. The script {@code bin/synod} passes these letters. */
    public static boolean isTerminal(char stream) {
        return System.getProperty("synod.terminals", "").indexOf(stream) >= 0;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            int count = Math.min(length - done, pending.remaining());
            pending.put(bytes, offset + done, count).flip();
            decoder.decode(pending, text.clear(), false);
            pending.compact();
            out.write(HumanText.escaped(text.flip().toString()).getBytes(StandardCharsets.UTF_8));
            done += count;
        }
    }

    /** Writes a control sequence of this program. */
    synchronized void control(byte[] sequence) throws IOException {
        out.write(sequence);
    }

    @Override
    public void flush() throws IOException {
        out.flush();
    }
}
