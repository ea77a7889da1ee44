/**
 * The data folder of a server: its layout, its lock, and the free space of its disks.
 */
@NullMarked
package synod.server.data;

import org.jspecify.annotations.NullMarked;
