package synod.cli.shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import org.jline.reader.impl.history.DefaultHistory;
import synod.cli.client.Tokenizer;
import synod.cli.client.UsageException;

/** History of the shell, without credentials. */
final class ShellHistory extends DefaultHistory {
    @Override
    public void add(Instant time, String line) {
        if (!isSecret(line)) {
            super.add(time, line);
        }
    }

    /** Returns true if a line can contain credentials. Also checks lines with quotes, and lines with a missing quote. */
    static boolean isSecret(String line) {
        List<String> words;
        try {
            words = Tokenizer.of(line);
        } catch (UsageException e) {
            return line.toLowerCase(Locale.ROOT).contains("auth");
        }
        return !words.isEmpty() && words.get(0).toLowerCase(Locale.ROOT).startsWith("addau");
    }

    /** Creates the file so that only its owner can read it, and checks that it is usable. */
    static void prepare(Path file) throws IOException {
        Path folder = file.toAbsolutePath().getParent();
        if (folder != null) {
            Files.createDirectories(folder);
        }
        if (!Files.exists(file)) {
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
                Files.createFile(
                        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            } else {
                Files.createFile(file);
            }
        }
        Files.newByteChannel(file, StandardOpenOption.READ, StandardOpenOption.WRITE)
                .close();
    }
}
