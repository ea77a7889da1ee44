package synod.client.text;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reader for text that a person has typed or a script has written. It skips byte order marks, accepts LF, CRLF and CR, and
 * throws {@link UnreadableTextException} for another encoding than UTF-8.
 */
public final class TypedText implements Closeable {
    /** The limit for logins and settings. A longer file was named by mistake. */
    public static final int SMALL_BYTES = 1 << 20;

    private static final byte[] MARK = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

    private final String name;
    private final InputStream in;
    private final long maxLineBytes;
    private final byte[] buffer = new byte[8192];
    private int position;
    private int end;
    private int number;
    private boolean isAfterReturn;

    /**
     * Reads a stream line by line, so that it can be a pipe that stays open.
     *
     * @param name the source, for messages
     */
    public TypedText(String name, InputStream in, long maxLineBytes) {
        this.name = name;
        this.in = in;
        this.maxLineBytes = maxLineBytes;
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

    /** Returns the text of a file in the format of Java properties. ZooKeeper reads these as ISO 8859-1, so that is valid too. */
    public static String readProperties(Path file) throws IOException {
        byte[] bytes = bytes(file, SMALL_BYTES);
        try {
            return utf8(bytes);
        } catch (CharacterCodingException e) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /**
     * Returns the content of a file without its byte order mark, for a format that allows any encoding that extends ASCII.
     *
     * @throws UnreadableTextException for UTF-16 and UTF-32
     */
    public static byte[] bytes(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return narrow(file.toString(), limited(file.toString(), in, maxBytes));
        }
    }

    /** Returns the next line without its line end, or null at the end of the text. */
    public @Nullable String nextLine() throws IOException {
        if (isAfterReturn && hasMore() && buffer[position] == '\n') {
            position++;
        }
        isAfterReturn = false;
        if (!hasMore()) {
            return null;
        }
        number++;
        try {
            return utf8(narrow(name, restOfLine()));
        } catch (CharacterCodingException e) {
            throw new UnreadableTextException(name + " is not UTF-8 in line " + number
                    + ", but perhaps Windows-1252 or ISO 8859-1: save it as UTF-8, or convert it with iconv");
        }
    }

    private byte[] restOfLine() throws IOException {
        ByteArrayOutputStream line = new ByteArrayOutputStream();
        while (hasMore()) {
            int start = position;
            while (position < end && buffer[position] != '\n' && buffer[position] != '\r') {
                position++;
            }
            line.write(buffer, start, position - start);
            if (line.size() > maxLineBytes) {
                throw new UnreadableTextException(name + " has more than " + maxLineBytes + " bytes in line " + number);
            }
            if (position < end) {
                isAfterReturn = buffer[position++] == '\r';
                break;
            }
        }
        return line.toByteArray();
    }

    private boolean hasMore() throws IOException {
        if (position == end) {
            position = 0;
            end = Math.max(0, in.read(buffer));
        }
        return position < end;
    }

    private static byte[] limited(String name, InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new UnreadableTextException(name + " is too long: it may have at most " + maxBytes + " bytes");
        }
        return bytes;
    }

    /** Removes the mark of UTF-8, and refuses the encodings with more than one byte for an ASCII character. */
    private static byte[] narrow(String name, byte[] bytes) throws UnreadableTextException {
        String wide = wideEncoding(bytes);
        if (wide != null) {
            throw new UnreadableTextException(
                    name + " has the encoding " + wide + ": save it as UTF-8, or convert it with iconv");
        }
        boolean hasMark = bytes.length >= MARK.length && Arrays.equals(bytes, 0, MARK.length, MARK, 0, MARK.length);
        return hasMark ? Arrays.copyOfRange(bytes, MARK.length, bytes.length) : bytes;
    }

    /** Recognises an encoding by its mark, or by the zeros in a first character of ASCII. Returns null for others. */
    private static @Nullable String wideEncoding(byte[] bytes) {
        int first = at(bytes, 0);
        int second = at(bytes, 1);
        if ((first == 0xff && second == 0xfe) || (first > 0 && second == 0)) {
            return at(bytes, 2) == 0 && at(bytes, 3) == 0 ? "UTF-32" : "UTF-16";
        }
        if (first == 0 || (first == 0xfe && second == 0xff)) {
            return second == 0 ? "UTF-32" : "UTF-16";
        }
        return null;
    }

    private static int at(byte[] bytes, int index) {
        return index < bytes.length ? bytes[index] & 0xff : -1;
    }

    private static String utf8(byte[] bytes) throws CharacterCodingException {
        return StandardCharsets.UTF_8
                .newDecoder()
                .decode(ByteBuffer.wrap(bytes))
                .toString();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
