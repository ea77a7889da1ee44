/** Puts a bug into a copy of the sources, compiles it in memory, and requires that a simulation finds it. */
@NullMarked
package synod.testkit.planted;

import org.jspecify.annotations.NullMarked;
