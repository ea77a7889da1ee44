/** Runs the commands of the README in fresh clones. */
@NullMarked
package synod.it.readme;

import org.jspecify.annotations.NullMarked;
