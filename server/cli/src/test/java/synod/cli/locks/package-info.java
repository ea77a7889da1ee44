/** Tests of the commands for the lock service. */
@NullMarked
package synod.cli.locks;

import org.jspecify.annotations.NullMarked;
