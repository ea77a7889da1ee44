/** Faults on command of a test: a server with a faulty disk and wall clock, and links between servers that can fail. */
@NullMarked
package synod.it.faults;

import org.jspecify.annotations.NullMarked;
