/** Tests of the programs behind the scripts of the container image. */
@NullMarked
package synod.cli.container;

import org.jspecify.annotations.NullMarked;
