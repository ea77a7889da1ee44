/**
 * Snapshots: files that contain the whole state at one slot. A snapshot is complete or does not exist.
 *
 * <p><b>Durability.</b> A snapshot is written under a temporary name, followed by an fsync, a rename and an fsync of
 * the folder. Only then does it count. Two snapshots are kept, so one damaged file is not a disaster. The journal is
 * trimmed only below the older one. A file is also kept while a peer reads it.
 *
 * <p><b>Checks.</b> Every block contains its index and a CRC32C. The footer contains the length, the number of blocks
 * and a checksum of all blocks. A snapshot is offered only after all of it was read and is good. A transfer is checked
 * block by block, and completely before the snapshot is installed.
 *
 * <p><b>Not in this package:</b> the meaning of the state, and the decision when to take a snapshot.
 */
@NullMarked
package synod.snapshot;

import org.jspecify.annotations.NullMarked;
