package synod.cli.shell;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Source of the lines for a shell. It can also print messages while the user types. */
interface LineSource extends AutoCloseable {
    /**
     * Reads the next line. Returns null at the end.
     *
     * @param prompt text before the cursor
     */
    @Nullable
    String next(String prompt) throws IOException;

    /** Prints a message above the line that the user types. Thread-safe. */
    void print(String text);

    /**
     * Runs a command so that Ctrl-C interrupts only this command.
     *
     * @return exit code of the command
     */
    int interruptibly(Command command);

    @Override
    void close() throws IOException;

    /** Command of the shell. */
    interface Command {
        /** Runs the command and returns its exit code. */
        int run();
    }
}
