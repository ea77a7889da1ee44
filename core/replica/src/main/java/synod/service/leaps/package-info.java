/** The distances by which zxids and tokens jump when one ensemble takes the place of another. */
@NullMarked
package synod.service.leaps;

import org.jspecify.annotations.NullMarked;
