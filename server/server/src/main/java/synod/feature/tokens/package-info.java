/** The endpoints that issue, list and revoke the tokens of a whole ensemble. The checks of callers are in {@link synod.server.http}. */
@NullMarked
package synod.feature.tokens;

import org.jspecify.annotations.NullMarked;
