package synod.feature.console;

import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import synod.server.files.DurableFile;
import synod.server.http.AdminRole;
import synod.server.http.AdminTokens;
import synod.server.http.TokenFile;

/**
 * Links that log a browser in once. A link contains one half of a new token. The other half is in a file next to the token
 * file, and the server deletes that file when the link is used. Each half has more than 120 random bits.
 */
public final class LoginLinks {
    /** The time in which a link can be used. */
    public static final Duration LIFETIME = Duration.ofMinutes(15);

    private static final String INFIX = ".link-";
    private static final int NAME_LENGTH = 16;

    private final Path tokenFile;

    public LoginLinks(Path tokenFile) {
        this.tokenFile = tokenFile.toAbsolutePath();
    }

    /**
     * Creates a token and a link for it. Earlier links and logins with this name stay valid.
     *
     * @param console the address of the console, without a slash at the end
     * @throws IllegalArgumentException if the name is not allowed for a token
     * @throws IOException if the folder of the token file cannot be written
     */
    public String create(String console, String name, AdminRole role, Instant now) throws IOException {
        TokenFile tokens = new TokenFile(tokenFile);
        try (Closeable _ = tokens.lock()) {
            AdminTokens.Created created = tokens.read().withLogin(name, role);
            String token = created.secret();
            String code = token.substring(0, token.length() / 2);
            deleteExpired(now);
            tokens.write(created.all());
            Path file = fileOf(code);
            DurableFile.secret(file).orNewLike(tokenFile).replace(token.substring(code.length()));
            Files.setLastModifiedTime(file, FileTime.from(now));
            // Browsers do not send the fragment, so the code reaches no log of a proxy.
            return console + "/#/login?code=" + code;
        }
    }

    /** Uses up a link and returns its token; null if the link is wrong, used or expired. Not for an event loop. */
    @Nullable
    String redeem(String code, Instant now) throws IOException {
        Path file = fileOf(code);
        try {
            boolean isExpired = isExpired(file, now);
            String rest = Files.readString(file, StandardCharsets.US_ASCII);
            // Only one of several callers can delete the file.
            Files.delete(file);
            return isExpired ? null : code + rest;
        } catch (NoSuchFileException e) {
            return null;
        }
    }

    private void deleteExpired(Instant now) throws IOException {
        String prefix = tokenFile.getFileName() + INFIX;
        try (DirectoryStream<Path> links = Files.newDirectoryStream(
                tokenFile.resolveSibling("."),
                file -> String.valueOf(file.getFileName()).startsWith(prefix))) {
            for (Path link : links) {
                if (isExpired(link, now)) {
                    Files.deleteIfExists(link);
                }
            }
        }
    }

    private static boolean isExpired(Path file, Instant now) throws IOException {
        return Files.getLastModifiedTime(file).toInstant().plus(LIFETIME).isBefore(now);
    }

    private Path fileOf(String code) {
        return tokenFile.resolveSibling(
                tokenFile.getFileName() + INFIX + AdminTokens.hash("link", code).substring(0, NAME_LENGTH));
    }
}
