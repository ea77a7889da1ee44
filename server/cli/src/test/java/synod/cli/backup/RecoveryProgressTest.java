package synod.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;

/** The lines that a long recovery prints. */
final class RecoveryProgressTest {
    private static final long SECOND_NANOS = 1_000_000_000;

    @Test
    void printsEachNewStateAndRepeatsALastingOne() {
        StringWriter out = new StringWriter();
        RecoveryProgress progress = new RecoveryProgress(new PrintWriter(out), 0);

        progress.onNoAnswer(SECOND_NANOS);
        progress.onNoAnswer(2 * SECOND_NANOS);
        for (int second = 3; second < 20; second++) {
            progress.onState("catching-up", "at slot " + second + ". Wait", second * SECOND_NANOS);
        }

        assertThat(out.toString().lines())
                .containsExactly(
                        "Recovering for 1 s: the server does not answer, and may be restarting.",
                        "Recovering for 3 s: at slot 3.",
                        "Recovering for 13 s: at slot 13.");
    }
}
