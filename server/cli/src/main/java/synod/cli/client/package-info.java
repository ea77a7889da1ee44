/**
 * The common parts of the commands that open a session: the options of the connection, the context, and the reports of failures.
 *
 * <p>{@link synod.cli.client.FailureHandler} handles all exceptions, and reads more data from the server if the error message needs it.
 *
 * <p>Deliberately absent: the protocol, which {@link synod.client} implements.
 */
@NullMarked
package synod.cli.client;

import org.jspecify.annotations.NullMarked;
