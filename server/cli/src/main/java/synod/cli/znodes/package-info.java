/**
 * Commands that read and write znodes. Each works on its own, as in {@code synod get}, and inside {@code synod shell}.
 *
 * <p>A command is a class that parses its words, sends requests with a {@link synod.client.Client}, and prints through its
 * {@link synod.cli.client.VerbContext}. It does not need to know if it runs in a shell.
 *
 * <p>Rules: standard output and exit codes are for scripts, and {@code docs/reference/commands.md} describes them. Messages for people go
 * to standard error.
 */
@NullMarked
package synod.cli.znodes;

import org.jspecify.annotations.NullMarked;
