package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command line without the module {@code verbs}. */
@Tag("full")
final class TeachingVerbsTest {
    @Test
    void helpListsThem() {
        assertThat(Main.line(Verbs.ALL).getUsageMessage())
                .containsPattern("(?s)sim +Simulates.*lab +Runs a protocol.*bench +Runs benchmarks");
    }

    @ParameterizedTest
    @ValueSource(strings = {"sim all --seeds 1", "lab", "bench --help", "tx demo --crash list"})
    void eachNamesTheMissingModule(String words) {
        StringWriter err = new StringWriter();
        assertThat(Main.line(Verbs.ALL).setErr(new PrintWriter(err, true)).execute(words.split(" ", -1)))
                .isEqualTo(2);
        assertThat(err.toString()).contains("needs the jars of teaching/verbs");
    }
}
