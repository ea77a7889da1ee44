package synod.cli.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import synod.cli.output.HumanText;

/** The next step for a user whose session an ACL has refused. */
public final class AclAdvice {
    private AclAdvice() {}

    /** Returns the end of a message. A user with an admin token would otherwise expect to see as much as in the console. */
    public static String of(VerbContext context) {
        String advice = "add an identity with --auth, or addauth in the shell";
        try {
            return context.options().logins().stream().anyMatch(ConnectionOptions::isToken)
                    ? advice + ". A token works only on the admin port, as in the console and synod du"
                    : advice;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Warns that the printed result is incomplete, unless the count is 0. Returns the exit code, because a script must not take a part for
     * the whole.
     *
     * @param missing the part of each znode that the result lacks
     */
    public static int reportUnreadable(VerbContext context, String missing, int znodes) {
        if (znodes > 0) {
            context.out().flush();
            context.warn("the result leaves out " + missing + " of " + HumanText.count(znodes, "znode", "znodes")
                    + " that you may not read: " + of(context));
        }
        return znodes > 0 ? FailureHandler.REFUSED : 0;
    }
}
