/**
 * Output formats for a {@link synod.lab.trace.Trace}: page, picture, text and JSON. Each format is a pure function of the trace,
 * so that the same run always looks the same. A page contains everything that it needs, and loads nothing.
 *
 * <p>{@link synod.lab.draw.Markup} escapes all texts that come from a scenario. This package knows nothing about protocols.
 */
@NullMarked
package synod.lab.draw;

import org.jspecify.annotations.NullMarked;
