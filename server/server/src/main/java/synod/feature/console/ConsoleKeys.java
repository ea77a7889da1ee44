package synod.feature.console;

import synod.server.config.Key;
import synod.server.config.KeyGroup;

/** The configuration key of the web console. */
public final class ConsoleKeys {
    /** The key. True if the admin port serves the console, and browsers may log in. */
    public static final KeyGroup<Boolean> GROUP =
            KeyGroup.of(Key.flag("synod.admin.console", true, "serves the web console at this port"));

    private ConsoleKeys() {}
}
