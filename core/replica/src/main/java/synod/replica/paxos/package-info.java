/**
 * The ordered log on Multi-Paxos. This is the only package of the replica that knows the protocol: its core, its messages,
 * and its records in the journal.
 */
@NullMarked
package synod.replica.paxos;

import org.jspecify.annotations.NullMarked;
