/**
 * Record of a protocol run: the processes, the events of each step, the state of each process after it, and the results of the
 * rules. {@code synod.lab.play} writes it with a {@link synod.lab.trace.Recorder}, and {@code synod.lab.draw} reads the
 * {@link synod.lab.trace.Trace}.
 *
 * <p>Each event is an action of a production core, or a fault or request from the scenario. This package knows neither the
 * protocols nor the layout of the pictures.
 */
@NullMarked
package synod.lab.trace;

import org.jspecify.annotations.NullMarked;
