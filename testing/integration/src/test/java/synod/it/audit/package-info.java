/**
 * Checks a running cluster from the outside. Clients under load record every request and its result. Afterwards every
 * acknowledged write must exist, no refused write may have had an effect, and all results must fit one order. An operation
 * whose outcome is unknown may have taken effect once or not at all.
 *
 * <p>If a connection breaks, the client abandons its session. It opens a new one when the ephemeral znode of the old session
 * is gone, because no request of the old session can take effect after that. This keeps the number of unknown outcomes small.
 */
@NullMarked
package synod.it.audit;

import org.jspecify.annotations.NullMarked;
