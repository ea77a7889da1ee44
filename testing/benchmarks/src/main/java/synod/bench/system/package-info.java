/**
 * Systems under test: starts their servers and measures their use of the machine.
 *
 * <p>All systems have the same settings, except those that a system needs to start. Closing an {@link
 * synod.bench.system.RunningEnsemble} stops its processes and deletes its folder. The same happens when the benchmark exits, unless it
 * is killed.
 */
@NullMarked
package synod.bench.system;

import org.jspecify.annotations.NullMarked;
