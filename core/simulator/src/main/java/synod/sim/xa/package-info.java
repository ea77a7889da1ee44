/**
 * Simulates transaction managers, faulty XA resources and the outcome registry. It runs the production code of {@code
 * synod.transactions.xa} and {@code synod.registry}.
 *
 * <p>A second deployment shares the realm and the names of the resources, and sometimes copies their data.
 *
 * <p>That code blocks in its calls. So the simulation runs other activities inside each call, before and after its effect. A
 * manager can stop at any call while the others do any amount of work. The registry runs without a log here; the simulations of
 * the replica test the log.
 */
@NullMarked
package synod.sim.xa;

import org.jspecify.annotations.NullMarked;
