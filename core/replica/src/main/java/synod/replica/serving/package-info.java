/**
 * Decides which clients a server takes. {@link synod.replica.serving.ServingRules} maps the present {@link
 * synod.replica.serving.ServingState} and the {@link synod.replica.serving.ServingFacts} to the next state, and a {@link
 * synod.replica.serving.ServingReport} shows the result. This package has no mutable state, and knows no part of the server.
 */
@NullMarked
package synod.replica.serving;

import org.jspecify.annotations.NullMarked;
