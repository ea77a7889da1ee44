package synod.server.security;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.security.URIParameter;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.security.auth.login.Configuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;

/** Reader for a JAAS configuration. Java parses it. */
public final class JaasFile {
    /** The property that names the file. */
    public static final String PROPERTY = "java.security.auth.login.config";

    private static final Logger log = LoggerFactory.getLogger("sasl");
    private static final Pattern LINE = Pattern.compile("[Ll]ine (\\d+)");
    private static final int MAX_BYTES = 16 << 20;

    private JaasFile() {}

    /**
     * Reads a file.
     *
     * @param given a path, or a URL that starts with {@code file:}
     * @throws SaslConfigurationException if the file cannot be used
     */
    public static Configuration read(String given) {
        // The value starts with "=" if the option was written as -Dname==file.
        String place = given.startsWith("=") ? given.substring(1) : given;
        try {
            return parse(path(place));
        } catch (UnreadableTextException e) {
            throw new SaslConfigurationException(PROPERTY + ": " + e.getMessage());
        } catch (IOException e) {
            throw new SaslConfigurationException(
                    PROPERTY + ": cannot read the file " + place + ": correct the path or the permissions");
        } catch (URISyntaxException | IllegalArgumentException e) {
            throw new SaslConfigurationException(PROPERTY + ": " + place + " is not the path of a file");
        } catch (NoSuchAlgorithmException e) {
            throw new SaslConfigurationException(PROPERTY + ": " + place + " is not a valid JAAS configuration"
                    + line(e) + ". See the chapter about SASL in docs/operate/security.md");
        }
    }

    private static Path path(String place) throws URISyntaxException {
        if (!place.startsWith("file:")) {
            return Path.of(place);
        }
        URI url = new URI(place);
        return url.isOpaque() ? Path.of(url.getSchemeSpecificPart()) : Path.of(url);
    }

    private static Configuration parse(Path file) throws IOException, NoSuchAlgorithmException {
        byte[] content = TypedText.bytes(file, MAX_BYTES);
        if (new String(content, StandardCharsets.UTF_8).indexOf('\ufffd') >= 0) {
            // ZooKeeper starts with such a file, and clients with the same file log in.
            log.warn("{} is not UTF-8, so a name or password with other characters than ASCII may not match", file);
        }
        if (content.length == Files.size(file)) {
            return parseUnchanged(file);
        }
        // Java parses only files, and takes a byte order mark for a part of the first section's name.
        Path copy;
        try {
            copy = Files.createTempFile("synod-jaas", null);
        } catch (IOException e) {
            throw new SaslConfigurationException(PROPERTY + ": " + file
                    + " starts with a byte order mark: remove it, or make java.io.tmpdir writable (" + e + ")");
        }
        try {
            // Only its owner can read a temporary file.
            return parseUnchanged(Files.write(copy, content));
        } finally {
            Files.delete(copy);
        }
    }

    private static Configuration parseUnchanged(Path file) throws NoSuchAlgorithmException {
        return Configuration.getInstance(
                "JavaLoginConfig", new URIParameter(file.toAbsolutePath().toUri()));
    }

    /** Returns the number of the invalid line, without its text, which can contain a password. */
    private static String line(Throwable problem) {
        for (Throwable cause = problem; cause != null; cause = cause.getCause()) {
            Matcher line = LINE.matcher(String.valueOf(cause.getMessage()));
            if (line.find()) {
                return ": line " + line.group(1) + " is invalid";
            }
        }
        return "";
    }
}
