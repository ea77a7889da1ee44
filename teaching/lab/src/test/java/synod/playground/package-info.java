/** Tests of the exercises, on the JVM. */
@NullMarked
package synod.playground;

import org.jspecify.annotations.NullMarked;
