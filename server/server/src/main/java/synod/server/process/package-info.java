/**
 * The parts of the process that all threads share: its exit, its background threads, its memory and its stalls, and the
 * disks and the clock that tests replace.
 *
 * <p>A broken rule leaves a file with the last events next to the data. Nothing else is stored.
 */
@NullMarked
package synod.server.process;

import org.jspecify.annotations.NullMarked;
