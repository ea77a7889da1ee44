/** The decisions of the event loop: when a turn begins and ends, and what leaves in which order. A server and the simulator both drive them. */
@NullMarked
package synod.replica.loop;

import org.jspecify.annotations.NullMarked;
