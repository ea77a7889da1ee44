/** Compiles the playground and the protocols to JavaScript with TeaVM. Only the build uses this package. */
@NullMarked
package synod.playground.teavm;

import org.jspecify.annotations.NullMarked;
