/** The decisions about writing the journal and the snapshots. The threads of a server and the simulator both drive these classes. */
@NullMarked
package synod.replica.disk;

import org.jspecify.annotations.NullMarked;
