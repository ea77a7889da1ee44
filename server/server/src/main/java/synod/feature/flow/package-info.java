/** Flow control, as operators see and set it. */
@NullMarked
package synod.feature.flow;

import org.jspecify.annotations.NullMarked;
