/** Tests of the routes below {@code /api/v1}. */
@NullMarked
package synod.feature.console;

import org.jspecify.annotations.NullMarked;
