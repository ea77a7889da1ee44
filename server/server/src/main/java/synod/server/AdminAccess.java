package synod.server;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Rules for callers at the HTTP port.
 *
 * @param tokenFile the file with the tokens of callers; it may be missing
 * @param isOpen true if everyone may read metrics and use ZooKeeper's reading commands; false if they need a login
 * @param ports the HTTP ports of other servers, by their numbers, if they differ from this one
 * @param hasConsole true if the port serves the web console, and browsers may log in
 * @param againstRootOwners the setting that refuses snapshots to the owners of the root znode; null if there is none
 */
record AdminAccess(
        Path tokenFile,
        boolean isOpen,
        Map<Integer, Integer> ports,
        boolean hasConsole,
        @Nullable String againstRootOwners) {}
