/**
 * The web console with the logins of browsers, and the routes that show one server: its state, events, settings and busiest
 * clients. The console is JavaScript modules in the resources, and uses only the routes of the admin port. Nothing here is durable.
 *
 * <p>There is no bundler, so the build needs no Node. A login is an entry in the memory of one server, because the server could not end
 * a signed cookie. A request needs the cookie and a key in a header: browsers send cookies to all ports of a host, so the cookie alone
 * must be worthless. The pages below {@code /learn/} run in a sandbox with another origin, and cannot use the login.
 */
@NullMarked
package synod.feature.console;

import org.jspecify.annotations.NullMarked;
