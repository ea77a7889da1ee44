/**
 * The ports at which a feature plugs into a server: its keys, routes and metrics, and the capabilities that it needs.
 *
 * <p>Each subpackage is one feature, with one line in {@code synod.server.Features}. A feature imports no other feature. Features
 * share facts through {@link synod.feature.FeatureContext}.
 */
@NullMarked
package synod.feature;

import org.jspecify.annotations.NullMarked;
