/**
 * The lab, which shows protocol runs as pictures and text. {@link synod.lab.Lab} plays a scenario: an included one from the
 * {@link synod.lab.Library}, or a user's own. {@code synod.lab.play} runs it with the production cores, {@code synod.lab.trace}
 * records the events, and {@code synod.lab.draw} draws them.
 *
 * <p>The same scenario with the same seed gives the same bytes in every format. This package reads and writes no files, except
 * the included scenarios.
 */
@NullMarked
package synod.lab;

import org.jspecify.annotations.NullMarked;
