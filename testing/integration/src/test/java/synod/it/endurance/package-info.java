/** A long run of an ensemble, which shows whether its use of memory, descriptors, threads and disk levels off. */
@NullMarked
package synod.it.endurance;

import org.jspecify.annotations.NullMarked;
