/**
 * Threads, disks and connections of one server: the event loop that owns the replica, the journal thread, the snapshot
 * thread, and the connections to the other servers.
 *
 * <p>The event loop owns the replica, the client sockets and the peer sockets. It never blocks. Work that may block has
 * its own thread, which answers with a task for the loop.
 *
 * <p>Every queue has a limit or a reason why it stays short. The class that owns the queue documents it. If a client
 * sends too much, the server stops reading its connection. If a peer does not read, the server closes the connection.
 *
 * <p>This package makes no protocol decisions: it stores and sends what the replica asks for. The simulator can
 * therefore test all decisions without threads.
 *
 * <p>A failed write or fsync ends the process. So does an {@link synod.kernel.InvariantViolationException}, which is
 * caught in {@code ReplicaLoop}.
 */
@NullMarked
package synod.server.loop;

import org.jspecify.annotations.NullMarked;
