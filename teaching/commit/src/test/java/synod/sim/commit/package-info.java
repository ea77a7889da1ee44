/** Tests for the numbered items of the conformance list of atomic commitment, and random runs of the protocols. */
@NullMarked
package synod.sim.commit;

import org.jspecify.annotations.NullMarked;
