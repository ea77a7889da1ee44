/**
 * The configuration of a server: its keys, and the parser of {@code zoo.cfg}.
 *
 * <p>A {@link synod.server.config.Key} is declared in the class that reads it. This package has the keys that every server
 * needs. A feature brings its own as a {@link synod.server.config.KeyGroup}, so this package knows no feature.
 */
@NullMarked
package synod.server.config;

import org.jspecify.annotations.NullMarked;
