package synod.cli.client;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** The folder in which commands keep the files of a user. */
public final class StateFolder {
    private StateFolder() {}

    /** Returns the folder of the user of this process. */
    public static Path path() {
        return of(System.getenv(), Path.of(System.getProperty("user.home")));
    }

    /**
     * Returns the folder for an environment. {@code HOME} counts only if the account has no home directory, as in many containers,
     * because under {@code sudo} it can name that of another user.
     */
    static Path of(Map<String, String> environment, Path accountHome) {
        String state = environment.getOrDefault("XDG_STATE_HOME", "");
        if (!state.isBlank()) {
            return Path.of(state, "synod");
        }
        String home = environment.getOrDefault("HOME", "");
        return (home.isBlank() || Files.isDirectory(accountHome) ? accountHome : Path.of(home))
                .resolve(".local/state/synod");
    }
}
