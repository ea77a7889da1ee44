/**
 * The web console with the logins of browsers, and the routes that show one server: its state, events, settings and busiest
 * clients. The console is JavaScript modules in the resources, and uses only the routes of the admin port. Nothing here is durable.
 */
@NullMarked
package synod.feature.console;

import org.jspecify.annotations.NullMarked;
