/**
 * Measures the lag of a mirror, and its cost for the source.
 */
@NullMarked
package synod.bench.mirror;

import org.jspecify.annotations.NullMarked;
