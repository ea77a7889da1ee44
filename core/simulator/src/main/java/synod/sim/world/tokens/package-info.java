/** Admins who issue and revoke replicated tokens in a simulated world. */
@NullMarked
package synod.sim.world.tokens;

import org.jspecify.annotations.NullMarked;
