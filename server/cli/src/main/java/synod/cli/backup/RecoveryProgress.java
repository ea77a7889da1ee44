package synod.cli.backup;

import java.io.PrintWriter;
import java.util.concurrent.TimeUnit;

/** Prints the state of a server during a forced recovery: each new state, and an unchanged one every ten seconds. */
final class RecoveryProgress {
    private static final long REPEAT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PrintWriter out;
    private final long began;
    private String shownState = "";
    private long shownAt;

    RecoveryProgress(PrintWriter out, long now) {
        this.out = out;
        this.began = now;
    }

    void onNoAnswer(long now) {
        onState("no answer", "the server does not answer, and may be restarting", now);
    }

    /** @param text the reason for the state, which a remedy can follow */
    void onState(String state, String text, long now) {
        if (state.equals(shownState) && now - shownAt < REPEAT_NANOS) {
            return;
        }
        shownState = state;
        shownAt = now;
        // The remedy is for a state that lasts. It can advise the recovery that is running.
        int end = text.indexOf(". ");
        out.println("Recovering for " + TimeUnit.NANOSECONDS.toSeconds(now - began) + " s: "
                + (end < 0 ? text : text.substring(0, end)) + ".");
        out.flush();
    }
}
