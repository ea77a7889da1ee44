package synod.feature.audit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.server.files.DataModes;
import synod.server.files.DurableFile;

/**
 * File of an audit log. At its maximum length it gets the extension {@code .1}, and older files move up to {@code .9}. If a line
 * cannot be written, for example because the disk is full, this class tries again until it can. For one thread.
 */
final class AuditFile implements Consumer<String> {
    private static final Logger log = LoggerFactory.getLogger("audit");
    /** The number of files, with the one in use. */
    static final int FILES = 10;

    /** The usual length of all files together. */
    static final long MAX_TOTAL_BYTES = FILES * (100L << 20);

    private static final int OLD_FILES = FILES - 1;
    private static final int RETRY_MILLIS = 1_000;

    private final Path path;
    private final long maxBytes;
    private @Nullable OutputStream out;
    private long length;

    AuditFile(Path path) {
        this(path, MAX_TOTAL_BYTES / FILES);
    }

    /** @param maxBytes the length at which the next file begins */
    AuditFile(Path path, long maxBytes) {
        this.path = path;
        this.maxBytes = maxBytes;
    }

    @Override
    public void accept(String line) {
        byte[] bytes = (line + '\n').getBytes(StandardCharsets.UTF_8);
        boolean hasFailed = false;
        while (!write(bytes, hasFailed)) {
            hasFailed = true;
            try {
                Thread.sleep(RETRY_MILLIS);
            } catch (InterruptedException e) {
                // Continue: the line must not be lost.
                log.debug("the audit log was interrupted", e);
            }
        }
    }

    private boolean write(byte[] bytes, boolean hasFailed) {
        try {
            OutputStream open = open();
            open.write(bytes);
            length += bytes.length;
            if (hasFailed) {
                log.info("writing the audit log again");
            }
            return true;
        } catch (IOException e) {
            if (!hasFailed) {
                log.error("cannot write the audit log {} ({}): trying again every second", path, e.toString());
            }
            close();
            return false;
        }
    }

    private OutputStream open() throws IOException {
        if (out != null && length >= maxBytes) {
            close();
            for (int i = OLD_FILES - 1; i >= 0; i--) {
                if (Files.exists(old(i))) {
                    Files.move(old(i), old(i + 1), StandardCopyOption.REPLACE_EXISTING);
                }
            }
            if (Files.exists(old(1))) {
                // The operator may have restricted the readers of the log.
                DurableFile.of(path).orNewLike(old(1)).replace("");
            }
        }
        OutputStream open = out;
        if (open == null) {
            // The lines have the names of protected znodes. A link can lead to a stream, such as /dev/stdout.
            IntStream.range(0, FILES)
                    .mapToObj(this::old)
                    .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
                    .forEach(DataModes::restrict);
            open = DataModes.output(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            out = open;
            length = Files.size(path);
        }
        return open;
    }

    /** Returns the name of a file; 0 is the one in use. */
    private Path old(int number) {
        return number == 0 ? path : path.resolveSibling(path.getFileName() + "." + number);
    }

    private void close() {
        OutputStream open = out;
        out = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                log.debug("cannot close the audit log", e);
            }
        }
    }
}
