/**
 * The shell, which runs commands in one session. It gets its commands from {@code synod.cli.Verbs}.
 *
 * <p>Durable: the history of the shell.
 */
@NullMarked
package synod.cli.shell;

import org.jspecify.annotations.NullMarked;
