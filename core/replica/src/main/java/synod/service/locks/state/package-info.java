/**
 * Replicated state of the lock service: a tree of small files and directories that also serve as locks, after Google's Chubby.
 *
 * <p>{@link synod.service.locks.state.LockTable} applies the {@link synod.service.locks.state.LockCommand}s of the log. It contains the nodes, the
 * sessions, the holders of locks, and the requests that wait for a lock. All of it is in snapshots and in the digest.
 *
 * <p>This package does not measure time. The master, which is the leader of the log, decides when a session has expired and
 * when a lock delay is over. It writes both into the log. Each command contains the leadership in which a master admitted it,
 * and has no effect in a later one.
 *
 * <p>Open handles, leases and events belong to the master and are not here. {@link synod.service.locks.state.LockRule} lists the rules.
 */
@NullMarked
package synod.service.locks.state;

import org.jspecify.annotations.NullMarked;
