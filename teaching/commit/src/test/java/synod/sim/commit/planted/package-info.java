/** Tests that the simulations of the commit protocols find bugs. */
@NullMarked
package synod.sim.commit.planted;

import org.jspecify.annotations.NullMarked;
