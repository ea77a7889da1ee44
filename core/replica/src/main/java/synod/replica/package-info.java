/**
 * One whole server without its threads, sockets and files. The simulator runs this package as the production server does.
 *
 * <p>A {@link synod.replica.Node} takes the inputs of the server in batches. There is one for each protocol, in the packages {@code
 * paxos} and {@code zab}. Both own a {@link synod.replica.ZooKeeperFront}, and report their {@link synod.replica.Capability
 * capabilities}. {@link synod.replica.Services} lists the other services.
 *
 * <p><b>Durable:</b> the records of the log, in the journal, and snapshots of the state at one slot. <b>Volatile:</b>
 * connections, watches, request batches that are not applied yet, and the leader's session timers.
 *
 * <p><b>Rules</b> besides those of the protocol: the answer to a write leaves after a quorum has the write on disk and this
 * server has applied it. A message leaves after the records that it depends on are durable. A client sees the event of a
 * watch before any answer that shows the change. A session ends by one entry of the log, at one zxid.
 */
@NullMarked
package synod.replica;

import org.jspecify.annotations.NullMarked;
