package synod.cli.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import synod.cli.output.HumanText;

/**
 * The maximum length of an input that a command keeps in its memory.
 *
 * @param maxBytes the limit, which follows the heap
 */
public record InputLimit(long maxBytes) {
    /** The longest array is a little shorter than 2 GiB, and a request needs several. */
    private static final long MAX_REQUEST_BYTES = 1L << 29;

    /** Returns the limit for the data of one request, which is copied several times. */
    public static InputLimit ofRequest() {
        return new InputLimit(Math.min(MAX_REQUEST_BYTES, Runtime.getRuntime().maxMemory() / 6));
    }

    /** Returns the limit for a file with many znodes. */
    public static InputLimit ofSubtree() {
        return new InputLimit(Runtime.getRuntime().maxMemory() / 2);
    }

    /** Reads a file, which may be a pipe. */
    public byte[] read(String file) throws IOException {
        Path path = Path.of(file);
        try (InputStream in = Files.newInputStream(path)) {
            check(file, Files.size(path));
            return read(file, in);
        } catch (NoSuchFileException e) {
            throw new UsageException("there is no file " + HumanText.inline(file));
        }
    }

    /** Reads a stream to its end, but not further than the limit. */
    byte[] read(String name, InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(Math.toIntExact(maxBytes + 1));
        check(name, bytes.length);
        return bytes;
    }

    /** @throws UsageException if the input is too long */
    public void check(String name, long bytes) {
        if (bytes > maxBytes) {
            throw new UsageException(
                    name + " is longer than " + maxBytes + " bytes, the limit for the heap of this command:"
                            + " split it, or raise the heap with SYNOD_OPTS=-Xmx. The server's jute.maxbuffer limits one znode");
        }
    }
}
