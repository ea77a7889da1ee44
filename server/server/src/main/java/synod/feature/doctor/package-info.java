/**
 * Checks of {@code synod doctor}: they find mistakes in the set-up of a server, and propose the correction. The checks see the
 * machine only through {@link synod.feature.doctor.CheckedMachine}. They change nothing and have no durable data. See
 * {@code docs/reference/doctor.md}.
 */
@NullMarked
package synod.feature.doctor;

import org.jspecify.annotations.NullMarked;
