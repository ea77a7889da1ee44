/**
 * Moves the state of an ensemble in and out, without a running server: the data of ZooKeeper's servers becomes the first
 * state of a new ensemble, and a state is written in ZooKeeper's format.
 *
 * <p>Nothing here is durable. The callers open the files.
 */
@NullMarked
package synod.replica.transfer;

import org.jspecify.annotations.NullMarked;
