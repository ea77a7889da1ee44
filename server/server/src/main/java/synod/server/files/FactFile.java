package synod.server.files;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Small text file that a server writes for itself. Each line has a name and a value, and the last one a checksum. */
public final class FactFile {
    private static final Logger log = LoggerFactory.getLogger("disk");
    private static final String CHECKSUM = "checksum ";
    private static final int MAX_BYTES = 16 << 20;

    private final Map<String, String> facts = new LinkedHashMap<>();

    /** Returns the facts of a file; null if it is missing or damaged. */
    public static @Nullable FactFile read(Path file) throws IOException {
        if (!Files.isRegularFile(file)) {
            return null;
        }
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(MAX_BYTES), StandardCharsets.UTF_8);
        }
        String body = text.substring(0, Math.max(0, text.lastIndexOf(CHECKSUM)));
        if (!text.equals(sealed(body))) {
            log.warn("ignored {}, because it is damaged: the server writes it again", file);
            return null;
        }
        FactFile read = new FactFile();
        body.lines()
                .map(line -> line.split(" ", 2))
                .forEach(parts -> read.with(parts[0], parts.length == 2 ? parts[1] : ""));
        return read;
    }

    private static String sealed(String body) {
        CRC32C checksum = new CRC32C();
        checksum.update(body.getBytes(StandardCharsets.UTF_8));
        return body + CHECKSUM + Long.toHexString(checksum.getValue()) + "\n";
    }

    /** Adds a fact, and returns this object. Control characters become question marks. */
    public FactFile with(String name, Object value) {
        facts.put(name, value.toString().replaceAll("\\p{Cntrl}", "?"));
        return this;
    }

    /** Returns a value; empty if there is none. */
    public String text(String name) {
        return facts.getOrDefault(name, "");
    }

    /** Returns a value; 0 if there is none. */
    public long number(String name) {
        return Long.parseLong(facts.getOrDefault(name, "0"));
    }

    public boolean flag(String name) {
        return Boolean.parseBoolean(text(name));
    }

    /** Returns the words of a value. */
    public List<String> words(String name) {
        return text(name).isEmpty() ? List.of() : List.of(text(name).split(" ", -1));
    }

    /** Replaces a file durably. */
    public void write(Path file) throws IOException {
        StringBuilder body = new StringBuilder();
        facts.forEach(
                (name, value) -> body.append(name).append(' ').append(value).append('\n'));
        DurableFile.of(file).replace(sealed(body.toString()));
    }
}
