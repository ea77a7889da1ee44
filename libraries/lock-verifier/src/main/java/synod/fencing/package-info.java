/**
 * Checks sequencers of the lock service without a server. This library needs only the JDK.
 *
 * <p>A protected resource checks each sequencer with a {@link synod.fencing.SequencerVerifier}. It stores the highest
 * {@link synod.fencing.FencingToken} together with its data, and refuses lower ones.
 */
@NullMarked
package synod.fencing;

import org.jspecify.annotations.NullMarked;
