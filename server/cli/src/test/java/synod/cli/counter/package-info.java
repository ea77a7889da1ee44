/**
 * A replicated counter with a key, a route, a metric and a verb. No main code knows it.
 */
@NullMarked
package synod.cli.counter;

import org.jspecify.annotations.NullMarked;
