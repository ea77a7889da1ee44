/** Commands for mirrors, for the change stream, and for the write-back to Apache ZooKeeper. */
@NullMarked
package synod.cli.mirror;

import org.jspecify.annotations.NullMarked;
