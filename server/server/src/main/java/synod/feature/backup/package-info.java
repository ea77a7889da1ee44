/**
 * Files that move data in and out of ensembles without a running server: backups, and the data folders of ZooKeeper. The
 * formats of the states are in {@code synod.replica.transfer}.
 */
@NullMarked
package synod.feature.backup;

import org.jspecify.annotations.NullMarked;
