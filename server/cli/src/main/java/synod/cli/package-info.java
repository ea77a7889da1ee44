/**
 * The command {@code bin/synod}, with one class per subcommand. Each class parses its options, calls the code that does the
 * work, and prints the result for a person or a script.
 *
 * <p>Rules: an error of the user gives one sentence and exit code 2, never a stack trace.
 *
 * <p>{@link synod.cli.Verbs} lists all commands. Those of a feature are in a package below this one.
 *
 * <p>Durable: nothing. Deliberately absent: code that other programs could use.
 */
@NullMarked
package synod.cli;

import org.jspecify.annotations.NullMarked;
