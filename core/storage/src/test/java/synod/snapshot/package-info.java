/** Tests of the snapshots with a disk in memory, whose files a test can damage. */
@NullMarked
package synod.snapshot;

import org.jspecify.annotations.NullMarked;
