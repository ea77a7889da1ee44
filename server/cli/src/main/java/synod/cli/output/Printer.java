package synod.cli.output;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Buffered output. Encodes text as UTF-8 in every locale. */
public final class Printer {
    private final OutputStream target;
    private final OutputStream out;

    /** Creates a printer. It does not close the stream. */
    public Printer(OutputStream out) {
        this.target = out;
        this.out = new BufferedOutputStream(out, 1 << 14);
    }

    /** Prints a line. */
    public synchronized void line(String text) {
        bytes((text + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Prints text without an end of line. */
    public synchronized void text(String text) {
        bytes(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Prints a control sequence of this program, which a {@link TerminalStream} must not escape. Other streams get nothing. */
    public synchronized void control(String sequence) {
        flush();
        try {
            if (target instanceof TerminalStream terminal) {
                terminal.control(sequence.getBytes(StandardCharsets.US_ASCII));
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the output", e);
        }
    }

    /** Prints bytes. */
    public synchronized void bytes(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the output", e);
        }
    }

    /** Writes the buffer to the stream. */
    public synchronized void flush() {
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write the output", e);
        }
    }
}
