package synod.server.http;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.internal.text.TypedText;
import synod.server.config.AdminAccess;
import synod.server.files.DurableFile;

/** File of {@link AdminTokens}. A running server reads it again after a change. */
public final class TokenFile {
    /** The usual name of the file, in the data folder. */
    public static final String NAME = AdminAccess.TOKEN_FILE;

    private static final Logger log = LoggerFactory.getLogger("admin");

    /** A change takes milliseconds, so a lock that lasts this long is that of a killed process. */
    private static final Duration LOCK_WAIT = Duration.ofSeconds(10);

    private static final Duration LOCK_POLL = Duration.ofMillis(10);

    private final Path path;
    private String text = "";
    private boolean isUnreadable;
    private boolean isUnwritable;
    private volatile AdminTokens tokens = AdminTokens.NONE;

    public TokenFile(Path path) {
        this.path = path;
    }

    public Path path() {
        return path;
    }

    /** Returns the tokens of the last {@link #reload}. Any thread may call it. */
    public AdminTokens tokens() {
        return tokens;
    }

    /** Reads the file again. A missing or unreadable file has no tokens. For one thread, not for the event loop. */
    public void reload() {
        String latest;
        try {
            latest = TypedText.read(path);
        } catch (NoSuchFileException e) {
            latest = "";
        } catch (IOException e) {
            if (!isUnreadable) {
                log.warn("nobody can log in with a token: cannot read {} ({})", path, e.toString());
            }
            isUnreadable = true;
            use("");
            return;
        }
        isUnreadable = false;
        use(latest);
    }

    /**
     * Keeps other writers out from {@link #read} to {@link #write}. The lock is a file that exists only meanwhile: a lasting one could
     * belong to root, and the user of the server could not open it.
     */
    public Closeable lock() throws IOException {
        Path lock = path.resolveSibling(path.getFileName() + ".lock");
        if (!Files.isWritable(path.resolveSibling("."))) {
            // The write reports this, unless the file is a link to another folder.
            return () -> {};
        }
        long start = System.nanoTime();
        while (!create(lock) && System.nanoTime() - start < LOCK_WAIT.toNanos()) {
            LockSupport.parkNanos(LOCK_POLL.toNanos());
        }
        return () -> Files.deleteIfExists(lock);
    }

    private static boolean create(Path lock) throws IOException {
        try {
            Files.createFile(lock);
            return true;
        } catch (FileAlreadyExistsException e) {
            return false;
        }
    }

    /**
     * Reads the file before a change. A missing file has no tokens.
     *
     * @throws IOException if the file is unreadable: a change would delete all its tokens
     */
    public AdminTokens read() throws IOException {
        use(Files.notExists(path) ? "" : TypedText.read(path));
        return tokens;
    }

    private void use(String latest) {
        if (!latest.equals(text)) {
            text = latest;
            tokens = AdminTokens.parse(latest);
            for (String problem : tokens.problems()) {
                log.warn("ignored a token: {} of {}. Create a new one with synod token", problem, path);
            }
        }
    }

    /**
     * Replaces the file in one step. It keeps its owner and mode. Only the user of the server may read a new file.
     *
     * @throws IOException if the folder cannot be written
     */
    public void write(AdminTokens all) throws IOException {
        // The server has created its folder synod, whereas the data folder itself can be a volume of root.
        Path ofServer = path.resolveSibling("synod");
        DurableFile.secret(path)
                .orNewLike(Files.isDirectory(ofServer) ? ofServer : path.resolveSibling("."))
                .replace(all.text());
    }

    /**
     * Marks the tokens that the test accepts as revoked, if the last {@link #reload} has found one. For the thread that reloads.
     *
     * @return false if the file cannot be changed
     */
    boolean markRevoked(Predicate<AdminTokens.Entry> isRevoked) {
        try {
            if (tokens.entries().stream().anyMatch(isRevoked)) {
                try (Closeable _ = lock()) {
                    write(read().withRevoked(isRevoked));
                }
                reload();
            }
            isUnwritable = false;
        } catch (IOException e) {
            if (!isUnwritable) {
                log.warn(
                        "cannot mark a revoked token in {} ({}). Remove its line, or a restore from an older backup makes it valid again",
                        path,
                        e.toString());
            }
            isUnwritable = true;
        }
        return !isUnwritable;
    }

    /** Returns the entry of the token in a header {@code Authorization}, or null. It may be revoked: see {@link AcceptedTokens}. */
    public AdminTokens.@Nullable Entry entryOf(@Nullable String authorization) {
        String secret = AdminTokens.secretOf(authorization);
        return secret == null ? null : tokens.find(secret);
    }
}
