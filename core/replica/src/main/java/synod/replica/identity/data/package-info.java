/**
 * Decides whether the parts of a data directory are complete and belong together, and quarantines them. The host collects the
 * {@link synod.replica.identity.data.DataFacts}, stores the stamps, and supplies the
 * {@link synod.replica.identity.data.DataVolumes}.
 */
@NullMarked
package synod.replica.identity.data;

import org.jspecify.annotations.NullMarked;
