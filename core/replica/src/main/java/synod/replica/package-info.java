/**
 * One whole server without its threads, sockets and files. The simulator runs this package as the production server does.
 *
 * <p>{@link synod.replica.Replica} takes the inputs of the server in batches and connects four parts: the way into the log
 * ({@code log}), the log itself ({@code paxos}), the ZooKeeper service ({@code zookeeper}) and the snapshots ({@code
 * snapshot}). Everything that leaves goes through {@link synod.replica.Ports}.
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
