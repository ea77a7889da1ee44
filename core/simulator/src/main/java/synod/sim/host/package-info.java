/**
 * Simulated servers and their network. Every simulation of complete servers uses them: the world, the ensembles with ZAB, the
 * storms and the lab.
 *
 * <p>A {@link synod.sim.host.SimServer} replaces the threads, sockets and files of the module {@code server}. It runs the production
 * node of either protocol. A simulation gives it three things: a {@link synod.sim.host.Machine} for times and faults, a {@link
 * synod.sim.host.ServerOwner} for settings and checks, and a {@link synod.sim.host.SimNetwork} or other {@link synod.sim.host.Peers}.
 */
@NullMarked
package synod.sim.host;

import org.jspecify.annotations.NullMarked;
