package synod.cli.client;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Checks the name of a file with a secret. A name that leads to no file may be the secret itself, so no message contains it. */
public final class SecretFile {
    private SecretFile() {}

    /**
     * Returns the file, whose name is then safe to print.
     *
     * @param source the option or variable that has the name
     * @throws UsageException if there is no such file
     */
    public static Path named(String source, String name) {
        if (!exists(name)) {
            throw new UsageException(source + ": there is no file with this name that this user can see."
                    + " Give the path of the file, not its content");
        }
        return Path.of(name);
    }

    private static boolean exists(String name) {
        try {
            return Files.exists(Path.of(name));
        } catch (InvalidPathException e) {
            return false;
        }
    }
}
