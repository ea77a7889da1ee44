/**
 * The event loop that owns the node, and the life of that node: {@link synod.server.loop.NodeLifecycle} opens, reloads, switches
 * and stops it, and {@link synod.server.loop.NodeView} is the way to it. Other packages ask the view for a capability, and do not
 * depend on the protocol between the servers.
 *
 * <p>The event loop owns the node, the client sockets and the peer sockets. It never blocks. Work that may block has its own
 * thread, which answers with a task for the loop.
 *
 * <p>Every queue has a limit or a reason why it stays short. The class that owns the queue documents it.
 *
 * <p>This package makes no protocol decisions: it stores and sends what the node asks for. The simulator can therefore test all
 * decisions without threads.
 *
 * <p>An {@link synod.kernel.InvariantViolationException} is caught in {@code NodeLoop}, and ends the process.
 */
@NullMarked
package synod.server.loop;

import org.jspecify.annotations.NullMarked;
