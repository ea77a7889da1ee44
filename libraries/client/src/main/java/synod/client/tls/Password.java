package synod.client.tls;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import synod.client.internal.text.TypedText;
import synod.client.internal.text.UnreadableTextException;

/**
 * Password of a key store: a text, or a file that is read whenever the store is opened. {@link #toString} does not contain
 * the password.
 */
public final class Password {
    private final String key;
    private final String text;
    private final @Nullable Path file;

    private Password(String key, String text, @Nullable Path file) {
        this.key = key;
        this.text = text;
        this.file = file;
    }

    /**
     * Returns a password that the configuration contains.
     *
     * @param key configuration key or option, for messages
     * @param text password, empty for none
     */
    public static Password of(String key, String text) {
        return new Password(key, text, null);
    }

    /** Returns a password that is in a file. Spaces and line ends at the end of the file do not belong to it. */
    public static Password inFile(String key, Path file) {
        return new Password(key, "", file);
    }

    /** Returns the configuration key or option, for messages. */
    String key() {
        return key;
    }

    /**
     * Returns the characters of the password.
     *
     * @throws TlsConfigurationException if the file cannot be read
     */
    public char[] read() {
        return (file == null ? text : line(file).stripTrailing()).toCharArray();
    }

    /** Returns the password as ZooKeeper reads it: blanks at the end of the file's line belong to it. */
    char[] readWithBlanks() {
        return (file == null ? text : line(file)).toCharArray();
    }

    private String line(Path from) {
        if (!Files.exists(from)) {
            // The name may be the password itself.
            throw new TlsConfigurationException(key + ": there is no file with this name that this user can see."
                    + " Give the path of the file, not its content");
        }
        try {
            return TypedText.read(from).replaceFirst("\n\\z", "");
        } catch (UnreadableTextException e) {
            throw new TlsConfigurationException(key + ": " + e.getMessage());
        } catch (IOException e) {
            throw new TlsConfigurationException(key + ": the file " + from + " cannot be read ("
                    + e.getClass().getSimpleName() + "); correct the path or its permissions");
        }
    }

    @Override
    public String toString() {
        return "***";
    }
}
