package synod.server.config;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import synod.client.internal.text.TypedText;

/** Passes a file to {@link Properties} one entry at a time, because messages name the line of a key, and the keys that are set twice. */
public final class PropertiesText {
    /** Key with its value. {@code origin} is its place for messages, as in {@code line 7}. */
    public record Entry(String key, String value, String origin) {}

    private PropertiesText() {}

    /**
     * Returns the text of a file. The encoding is UTF-8, or ZooKeeper's ISO 8859-1 if the bytes are not valid UTF-8.
     *
     * @throws IOException if the file cannot be read or is too long
     */
    public static String read(Path file) throws IOException {
        byte[] bytes = TypedText.bytes(file, TypedText.SMALL_BYTES);
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException e) {
            return new String(bytes, StandardCharsets.ISO_8859_1);
        }
    }

    /**
     * Returns all entries in order, including repeated keys. It ignores blanks of any script before a line and around a value,
     * because an editor does not show them.
     *
     * @throws ConfigurationException if an escape sequence is invalid
     */
    public static List<Entry> parse(String text) {
        List<String> lines = text.lines().map(String::stripLeading).toList();
        List<Entry> entries = new ArrayList<>();
        int end = 0;
        while (end < lines.size()) {
            int start = end++;
            if (lines.get(start).startsWith("#") || lines.get(start).startsWith("!")) {
                continue;
            }
            while (end < lines.size() && continues(lines.get(end - 1))) {
                end++;
            }
            String origin = "line " + (start + 1);
            Properties one = load(String.join("\n", lines.subList(start, end)), origin);
            for (String key : one.stringPropertyNames()) {
                entries.add(new Entry(key, one.getProperty(key, "").strip(), origin));
            }
        }
        return entries;
    }

    private static boolean continues(String line) {
        return line.replace("\\\\", "").endsWith("\\");
    }

    private static Properties load(String text, String origin) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IllegalArgumentException e) {
            throw new ConfigurationException(
                    origin + ": \\u must be followed by four hexadecimal digits; a backslash itself is written \\\\");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }
}
