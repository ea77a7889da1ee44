/**
 * Sessions: the replicated table of open sessions, and the timers that expire them.
 *
 * <p>{@link synod.service.zookeeper.session.Sessions} is part of the replicated state. Only commands in the log change it, every snapshot
 * contains it, and its digest is equal on all servers after the same log. An id has a random range and the number of
 * sessions created before. The table has only the hash of a password. {@link synod.service.zookeeper.session.SessionSecrets} draws ranges and
 * passwords on the server of the client (decision 0052).
 *
 * <p>{@link synod.service.zookeeper.session.SessionTimers} is not replicated. Only the leader has it. When a session expires, the leader
 * proposes its end, and the session ends when the log contains that command. The timers stop while the leader has no
 * lease. They start again with full timeouts after every change of the leader, so a session does not expire because no
 * server could receive its messages.
 *
 * <p>{@link synod.service.zookeeper.session.LocalSessions} are known to one server only. An operator can choose them to keep sessions out
 * of the log.
 *
 * <p>Not in this package: the ephemerals of a session, which belong to the tree, and connections, which belong to the
 * replica.
 */
@NullMarked
package synod.service.zookeeper.session;

import org.jspecify.annotations.NullMarked;
