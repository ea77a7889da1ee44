@NullMarked
package synod.sim.storm;

import org.jspecify.annotations.NullMarked;
