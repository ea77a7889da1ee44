/** Tests of the routes below {@code /api/v1}. */
@NullMarked
package synod.api;

import org.jspecify.annotations.NullMarked;
