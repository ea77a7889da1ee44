/**
 * Types that all protocol cores and state machines share: node ids, immutable bytes, quorums, and the interfaces {@link
 * synod.kernel.Core}, {@link synod.kernel.Effects} and {@link synod.kernel.StateMachine}.
 *
 * <p>A core is a single-threaded object. An event goes in, and effects come out. Time and random bits are part of the
 * events, so a recorded list of events can be repeated exactly.
 *
 * <p>This package uses no threads, clocks, random sources, files, sockets or loggers, and no collection whose iteration
 * order differs between processes.
 */
@NullMarked
package synod.kernel;

import org.jspecify.annotations.NullMarked;
