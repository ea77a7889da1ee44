/**
 * Snapshots of the replicated state: when they are taken, how they are written while the state changes, how they are loaded,
 * and how a server that is far behind fetches one from a peer.
 */
@NullMarked
package synod.replica.snapshot;

import org.jspecify.annotations.NullMarked;
