package synod.cli.znodes;

import java.util.concurrent.TimeUnit;
import synod.cli.client.VerbContext;
import synod.cli.output.HumanText;
import synod.cli.output.Printer;
import synod.cli.output.TerminalStream;

/** Prints a counter on standard error during long commands. It appears after half a second. */
public final class Progress {
    private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long QUIET_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Printer out;
    private final Printer err;
    private final boolean isShown;
    private final String noun;
    private long next = System.nanoTime() + QUIET_NANOS;
    private boolean isPrinted;

    public Progress(VerbContext context, String noun) {
        this.out = context.out();
        this.err = context.err();
        this.isShown = TerminalStream.isTerminal('e');
        this.noun = noun;
    }

    void at(long count) {
        at(count, -1);
    }

    /** @param total negative if it is unknown */
    public void at(long count, long total) {
        if (isShown && System.nanoTime() - next > 0) {
            // The counter must not land inside a line of the result.
            out.flush();
            err.control("\r");
            err.text(HumanText.count(count) + (total < 0 ? "" : " of " + HumanText.count(total)) + " " + noun + " ...");
            err.flush();
            next = System.nanoTime() + STEP_NANOS;
            isPrinted = true;
        }
    }

    /** Prints a line of the result while the counter runs. */
    public void line(String text) {
        end();
        out.line(text);
    }

    /** Removes the counter from the terminal. */
    public void end() {
        if (isPrinted) {
            isPrinted = false;
            err.control("\r\033[K");
            err.flush();
        }
    }
}
