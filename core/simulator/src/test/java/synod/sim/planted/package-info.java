/**
 * Tests that the simulations find bugs. Each test edits a copy of the sources, compiles it and runs a simulation with it. The
 * main code contains nothing for these tests.
 */
@NullMarked
package synod.sim.planted;

import org.jspecify.annotations.NullMarked;
