/**
 * The form of znodes in memory and in snapshots. Only the tree uses these classes, and it never hands out its own instances.
 *
 * <p>A znode is one packed array of bytes, and one more object if it has children. The children are in pages, in the
 * order of (hash of the name, name). The order depends only on the names, so a name marks a place in the table even if
 * the table changes. No single operation becomes slow with a million children or with names that collide on purpose.
 * Paths, names and data stay UTF-8 from the client's frame to the snapshot.
 */
@NullMarked
package synod.service.zookeeper.tree.storage;

import org.jspecify.annotations.NullMarked;
