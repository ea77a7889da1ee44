/** Changes of the members of an ensemble, as operators ask for them. */
@NullMarked
package synod.feature.members;

import org.jspecify.annotations.NullMarked;
