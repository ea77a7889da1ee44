/**
 * Apache ZooKeeper as the source of a mirror.
 */
@NullMarked
package synod.mirror.apache;

import org.jspecify.annotations.NullMarked;
