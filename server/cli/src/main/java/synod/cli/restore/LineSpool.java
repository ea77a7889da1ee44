package synod.cli.restore;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps lines in bounded memory, and the rest in a temporary file. The lines can contain secrets, so only its owner may read the file, and
 * on Unix it loses its name before the first write. All methods throw {@link UncheckedIOException} if the file fails.
 */
final class LineSpool implements AutoCloseable {
    private static final int HELD_CHARS = 1 << 20;

    /** The lines after those in the file. */
    private final List<String> held = new ArrayList<>();

    private long chars;
    private @Nullable SeekableByteChannel file;

    /** @param line must not contain a line break */
    void add(String line) {
        held.add(line);
        chars += line.length();
        if (chars > HELD_CHARS) {
            try {
                spill();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    private void spill() throws IOException {
        if (file == null) {
            file = Files.newByteChannel(
                    Files.createTempFile("synod-export", null),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        Writer out = Channels.newWriter(file, StandardCharsets.UTF_8);
        for (String line : held) {
            out.append(line).append('\n');
        }
        out.flush();
        held.clear();
        chars = 0;
    }

    /** Passes on all lines in their order. No line may be added afterwards. */
    void forEach(Consumer<String> lines) {
        if (file != null) {
            try {
                new BufferedReader(Channels.newReader(file.position(0), StandardCharsets.UTF_8))
                        .lines()
                        .forEach(lines);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        held.forEach(lines);
    }

    @Override
    public void close() {
        try {
            if (file != null) {
                file.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
