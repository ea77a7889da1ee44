/**
 * Checks that nothing disappears that users rely on: the API of the libraries, and the verbs, keys, routes and metrics of the
 * programs. The records are in the folder {@code promises}. The tests see only what a user sees: jars, commands and servers.
 */
@NullMarked
package synod.it.promises;

import org.jspecify.annotations.NullMarked;
