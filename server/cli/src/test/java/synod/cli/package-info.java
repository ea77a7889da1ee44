/** Tests of the command line. */
@NullMarked
package synod.cli;

import org.jspecify.annotations.NullMarked;
