/**
 * The command {@code bin/synod}, with one class per subcommand. Each class parses its options, calls the code that does the
 * work, and prints the result for a person or a script.
 *
 * <p>Rules: an error of the user gives one sentence and exit code 2, never a stack trace.
 *
 * <p>The package {@code synod.cli.shell} contains the commands of a ZooKeeper client.
 *
 * <p>Durable: nothing. Deliberately absent: code that other programs could use.
 */
@NullMarked
package synod.cli;

import org.jspecify.annotations.NullMarked;
