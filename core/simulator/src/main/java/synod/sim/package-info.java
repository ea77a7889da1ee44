/**
 * Deterministic simulations. One seed determines everything that the environment of a server decides: time, random numbers,
 * network, disks and clients. So the same seed repeats a run exactly.
 *
 * <p>A simulation can cause every fault of the fault model. Messages are lost, duplicated, delayed and
 * reordered, and links fail in one or both directions. Nodes crash between any two effects, and processes pause. Disks lose
 * data without an fsync, return damaged data, become full and become slow. Clocks drift. Checkers see the state of all nodes
 * and check the rules after every step.
 *
 * <p>There are no threads, and no real clocks, files or sockets.
 */
@NullMarked
package synod.sim;

import org.jspecify.annotations.NullMarked;
