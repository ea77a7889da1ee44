/**
 * The audit log: one line for each write of a client and each administrative command, in ZooKeeper's format. The event
 * loop adds lines to a queue, and a thread writes them.
 */
@NullMarked
package synod.feature.audit;

import org.jspecify.annotations.NullMarked;
