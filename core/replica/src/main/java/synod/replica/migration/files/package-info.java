/**
 * Moves the state between the files of the protocols, without a running node: the first files after a switch, the import of the data
 * of Apache ZooKeeper, and the export in its format. All calls block.
 */
@NullMarked
package synod.replica.migration.files;

import org.jspecify.annotations.NullMarked;
