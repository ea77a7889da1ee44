/**
 * The move from Apache ZooKeeper and back: the readers and writers of its files, the conversion between them and backups, and the
 * switch of the protocol.
 */
@NullMarked
package synod.feature.migration;

import org.jspecify.annotations.NullMarked;
