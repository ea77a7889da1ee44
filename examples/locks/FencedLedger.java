import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import synod.fencing.FencingToken;

/** A file of fixed-length lines that refuses writers with a stale fencing token. It stands for a database or a storage service. */
final class FencedLedger {
    private static final int LINE_BYTES = 64;
    private static final int TOKEN_BYTES = 32;

    private FencedLedger() {}

    /** Appends up to 30 ASCII characters. Returns false if a later leader has written. */
    static boolean append(Path ledger, FencingToken token, String text) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(ledger.toFile(), "rwd")) {
            // The comparison and the write must be one step.
            file.getChannel().lock();
            // A crash may have left a part of a line.
            long end = file.length() - file.length() % LINE_BYTES;
            if (end > 0) {
                byte[] highest = new byte[TOKEN_BYTES];
                file.seek(end - LINE_BYTES);
                file.readFully(highest);
                if (new String(highest, StandardCharsets.US_ASCII).compareTo(token.toString()) > 0) {
                    return false;
                }
            }
            file.seek(end);
            file.writeBytes(String.format("%s %-30.30s\n", token, text));
            return true;
        }
    }
}
