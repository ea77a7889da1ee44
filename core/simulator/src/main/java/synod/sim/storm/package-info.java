/**
 * Overload scenarios in simulated time, each with flow control on and off.
 *
 * <p>The servers run the production replica. Their processors are simulated: each request, answer and event takes a fixed time, so
 * queues grow as in a real server that is too slow for its clients. The simulated processor is about 20 times slower than a real
 * one, so that a run needs fewer clients. A run is always the same, on every machine.
 */
@NullMarked
package synod.sim.storm;

import org.jspecify.annotations.NullMarked;
