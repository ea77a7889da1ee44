/** Commands that move an ensemble from Apache ZooKeeper to Synod, and back. */
@NullMarked
package synod.cli.migration;

import org.jspecify.annotations.NullMarked;
