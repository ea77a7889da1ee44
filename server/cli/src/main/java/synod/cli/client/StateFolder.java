package synod.cli.client;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The folder in which commands keep the files of a user. */
public final class StateFolder {
    private StateFolder() {}

    /** Returns the folder of the user of this process. */
    static Path path() {
        return of(System.getenv("XDG_STATE_HOME"), System.getProperty("user.home"));
    }

    /** Returns the folder for a value of {@code XDG_STATE_HOME} and a home folder. */
    public static Path of(@Nullable String state, String home) {
        return (state == null || state.isBlank() ? Path.of(home, ".local", "state") : Path.of(state)).resolve("synod");
    }
}
