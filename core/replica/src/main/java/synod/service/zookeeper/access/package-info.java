/**
 * The identities of clients, and the check of access lists against them.
 *
 * <p>A check depends only on its arguments, so all servers compute the same result. Proofs of identity are checked elsewhere.
 */
@NullMarked
package synod.service.zookeeper.access;

import org.jspecify.annotations.NullMarked;
