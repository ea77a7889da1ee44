/**
 * Locks on keys: strict two-phase locking with shared and exclusive modes. Wound-wait prevents deadlocks (Rosenkrantz,
 * Stearns, Lewis, <i>System Level Concurrency Control for Distributed Database Systems</i>, 1978).
 *
 * <p><b>Rules.</b> W7: a transaction that needs a lock of a younger one <i>wounds</i> it: the younger one aborts. It waits for
 * the lock of an older one. So every transaction waits only for older ones, at all participants, and no cycle can exist. A
 * prepared transaction is never wounded. It needs no more locks, so waiting for it cannot close a cycle either. The oldest
 * request gets the lock first.
 *
 * <p>Locks are not durable. <b>Not included:</b> deadlock detection, time limits and lock hierarchies.
 */
@NullMarked
package synod.transactions.lock;

import org.jspecify.annotations.NullMarked;
