/**
 * Clients and master of the lock service.
 *
 * <p>The leader of the log is the master. Only the master answers clients; all other servers refuse their requests. {@link
 * synod.service.locks.master.LockMaster} has the leases of the sessions and the events for them. It loses them with its leadership. A new
 * master gives a full lease to every session in the replicated state, and serves each session when it knows about the
 * change. Only a few calls wait for other sessions, see {@link synod.service.locks.master.FailOver}.
 *
 * <p>The master also records which nodes each client may have in its cache. A change of a node waits until no cache contains the
 * old state, see {@link synod.service.locks.master.CacheInvalidation}.
 *
 * <p><b>Differences from Chubby.</b> A call carries its session instead of a handle, and the state checks the ACLs for each command. So
 * a new master has no handles to rebuild, and a removed permission has an effect at once. Idle sessions stay open, a deletion needs a
 * free lock, and there are no events about locks. The master signs a sequencer only on request, because that costs about as much as the
 * acquisition.
 */
@NullMarked
package synod.service.locks.master;

import org.jspecify.annotations.NullMarked;
