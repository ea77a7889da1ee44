/** Tests of the replacements for classes of the JDK. */
@NullMarked
package synod.playground.teavm;

import org.jspecify.annotations.NullMarked;
