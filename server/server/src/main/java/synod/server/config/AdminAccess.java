package synod.server.config;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rules for callers at the HTTP port.
 *
 * @param tokenFile the file with the tokens of callers; it may be missing
 * @param isOpen true if everyone may read metrics and use ZooKeeper's reading commands; false if they need a login
 * @param ports the HTTP ports of other servers, by their numbers, if they differ from this one
 * @param againstRootOwners the setting that refuses snapshots to the owners of the root znode; null if there is none
 */
public record AdminAccess(
        Path tokenFile,
        boolean isOpen,
        Map<Integer, Integer> ports,
        @Nullable String againstRootOwners) {
    /** The name of the file with the tokens in {@code dataDir}, unless a key names another file. */
    public static final String TOKEN_FILE = "admin-tokens";
}
