package synod.client.internal.text;

import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reader for text that a person has typed or a script has written. It skips byte order marks, accepts LF, CRLF and CR, and
 * throws {@link UnreadableTextException} for bytes that are not UTF-8.
 */
public final class TypedText implements Closeable {
    /** The limit for logins and settings. A longer file was named by mistake. */
    public static final int SMALL_BYTES = 1 << 20;

    /** The byte order mark of UTF-8, with one character for each byte. */
    private static final String MARK = "\u00ef\u00bb\u00bf";

    /** No text starts with these bytes if its encoding extends ASCII. A decoder would accept the zeros of UTF-16. */
    private static final Pattern INVALID_START = Pattern.compile("(?s).?\\x00|\\xff\\xfe|\\xfe\\xff");

    /** A crash or an interrupted copy can leave zeros. No encoding has four of them in a row. */
    private static final Pattern ZEROS = Pattern.compile("(?s).?\\x00{4}");

    private final String name;
    private final long maxLineBytes;

    /** Has one character for each byte, so that a bad byte fails its own line and no earlier one. */
    private final BufferedReader lines;

    private long lineBytes;
    private int number;

    /**
     * Reads a stream line by line, so that it can be a pipe that stays open.
     *
     * @param name the source, for messages
     */
    public TypedText(String name, InputStream in, long maxLineBytes) {
        this.name = name;
        this.maxLineBytes = maxLineBytes;
        this.lines = new BufferedReader(new InputStreamReader(in, StandardCharsets.ISO_8859_1) {
            @Override
            public int read(char[] buffer, int offset, int length) throws IOException {
                // The first byte may have been the LF of the line before.
                requireShort(lineBytes - 1);
                int count = super.read(buffer, offset, length);
                lineBytes += count;
                return count;
            }
        });
    }

    /** Returns the text of a small file or a named pipe, with LF as the line end. */
    public static String read(Path file) throws IOException {
        return decode(file.toString(), bytes(file, SMALL_BYTES));
    }

    /** Returns the text of a stream, with LF as the line end. */
    public static String read(String name, InputStream in, int maxBytes) throws IOException {
        return decode(name, limited(name, in, maxBytes));
    }

    /** Returns the text of bytes, with LF at the end of each line. */
    public static String decode(String name, byte[] bytes) throws IOException {
        StringBuilder text = new StringBuilder();
        try (TypedText lines = new TypedText(name, new ByteArrayInputStream(bytes), bytes.length)) {
            for (String line = lines.nextLine(); line != null; line = lines.nextLine()) {
                text.append(line).append('\n');
            }
        }
        return text.toString();
    }

    /**
     * Returns the content of a file without its byte order mark, for a format that allows any encoding that extends ASCII.
     *
     * @throws UnreadableTextException if the file cannot have such an encoding
     */
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            String raw = new String(limited(file.toString(), in, maxBytes), StandardCharsets.ISO_8859_1);
            return content(file.toString(), 1, raw);
        }
    }

    /** Returns the next line without its line end, or null at the end of the text. */
    public @Nullable String nextLine() throws IOException {
        number++;
        lineBytes = 0;
        String raw = lines.readLine();
        if (raw == null) {
            return null;
        }
        requireShort(raw.length());
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(content(name, number, raw)))
                    .toString();
        } catch (CharacterCodingException e) {
            throw notUtf8(name, number);
        }
    }

    private void requireShort(long length) throws UnreadableTextException {
        if (length > maxLineBytes) {
            throw new UnreadableTextException(name + " has more than " + maxLineBytes + " bytes in line " + number);
        }
    }

    private static byte[] limited(String name, InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new UnreadableTextException(name + " is too long: it may have at most " + maxBytes + " bytes");
        }
        return bytes;
    }

    private static byte[] content(String name, int line, String raw) throws UnreadableTextException {
        if (ZEROS.matcher(raw).lookingAt()) {
            throw new UnreadableTextException(name + " has NUL bytes instead of text in line " + line
                    + ", so it is incomplete or damaged: write or copy it again");
        }
        if (INVALID_START.matcher(raw).lookingAt()) {
            throw notUtf8(name, line);
        }
        return raw.substring(raw.startsWith(MARK) ? MARK.length() : 0).getBytes(StandardCharsets.ISO_8859_1);
    }

    private static UnreadableTextException notUtf8(String name, int line) {
        return new UnreadableTextException(name + " is not UTF-8 in line " + line
                + ", but perhaps UTF-16 or Windows-1252: save it as UTF-8, or convert it with iconv");
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
