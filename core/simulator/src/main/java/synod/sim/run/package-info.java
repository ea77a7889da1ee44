/** Implementation of {@code bin/synod sim}: runs many seeds, replays one seed with its trace, or searches all states. */
@NullMarked
package synod.sim.run;

import org.jspecify.annotations.NullMarked;
