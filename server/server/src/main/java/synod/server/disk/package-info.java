/**
 * Files of a server, and the threads that write its journal and its snapshots. The event loop passes work to them without
 * blocking, and they answer with a task for the loop.
 *
 * <p>A failed write or fsync ends the process, because the content of the disk is then unknown. If the disk is only full, the
 * journal waits and a snapshot is given up.
 */
@NullMarked
package synod.server.disk;

import org.jspecify.annotations.NullMarked;
