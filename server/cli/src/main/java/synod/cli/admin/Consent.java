package synod.cli.admin;

import java.io.Console;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Option;

/**
 * The options of a command that previews a change before it applies it. A command either calls {@link #ask} after its preview, or checks
 * {@link #isGiven} and ends its preview with {@link #howToApply}. A command that loses data uses {@link LossConsent} instead.
 */
public final class Consent {
    @Option(names = "--apply", description = "Applies the change without prompting.")
    private boolean isApplied;

    @Option(names = "--dry-run", description = "Only prints the preview, even with --apply.")
    private boolean isDryRun;

    /** Returns true if the command line says to apply the change. */
    public boolean isGiven() {
        return isApplied && !isDryRun;
    }

    public boolean isDryRun() {
        return isDryRun;
    }

    /**
     * Returns true to apply the change, and false for a dry run. Prompts if the command line does not decide.
     *
     * @throws AdminException if the operator declines, or cannot be asked
     */
    // Newer versions of Java always have a console. Without a terminal, its answer is empty, which means no.
    @SuppressWarnings("SystemConsoleNull")
    public boolean ask(PrintWriter preview) {
        preview.flush();
        if (isDryRun || isGiven()) {
            return isGiven();
        }
        Console console = System.console();
        if (console == null) {
            throw noTerminal();
        }
        String answer = console.readLine("Go on? [y/N] ");
        if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).startsWith("y")) {
            throw new AdminException(AdminException.FAILED, "nothing has changed");
        }
        return true;
    }

    public static AdminException noTerminal() {
        return new AdminException(AdminException.USAGE, "there is no terminal to ask for confirmation: add --apply");
    }

    /**
     * Returns the last line of a preview.
     *
     * @param effect a summary such as {@code " (2 create)"}, or nothing
     * @param options the options that limit the change to what the preview has shown
     */
    public static String howToApply(String effect, String options) {
        return "synod: nothing was changed. To do this" + effect + ", use " + options + " --apply";
    }
}
