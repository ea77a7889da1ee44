/**
 * One server process: its configuration, its data folder, its exit codes, and {@link synod.server.Main}.
 *
 * <p>The configuration is ZooKeeper's {@code zoo.cfg} with the same keys and defaults. Keys of Synod start with
 * {@code synod.}. An unknown key gets a warning. It stops the start only if it is a likely misspelling of a known key,
 * because a limit without effect is worse than a server that does not start. Only this package reads system properties.
 *
 * <p>The packages {@code runtime} and {@code gateway} do the work after the start.
 */
@NullMarked
package synod.server;

import org.jspecify.annotations.NullMarked;
