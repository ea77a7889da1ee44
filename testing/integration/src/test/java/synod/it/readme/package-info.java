/** Runs the commands of the README in fresh clones, with other JDKs than that of the build. */
@NullMarked
package synod.it.readme;

import org.jspecify.annotations.NullMarked;
