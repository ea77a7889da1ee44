package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.bench.system.Contender;

final class BenchCommandTest {
    private static final String APACHE = "testing/benchmarks/target/apache-" + Contender.APACHE_VERSION;

    @TempDir
    Path home;

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    private int run(String words) {
        return BenchCommand.run(words.split(" "), new PrintStream(out, true, StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "compare --help", "grow set -h", "load --help", "micro --help"})
    void printsHelpForEachCommand(String words) {
        assertThat(run(words)).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8)).startsWith("Usage: bin/synod bench compare");
    }

    @Test
    void refusesTreeThatIsTooSmall() {
        assertThat(run("size --znodes 1000,999")).isEqualTo(2);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("not \"999\"");
    }

    @Test
    void refusesUnknownNameInPlan() {
        assertThat(run("load colour=blue")).isEqualTo(2);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains("colour");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    --baseline old                      | old has no built server
                    --systems baseline,synod            | needs --baseline DIR
                    --baseline old --systems apache,new | no system "new"
                    """)
    void saysHowToChooseSystems(String words, String reason) throws Exception {
        Files.createDirectories(home.resolve(APACHE));
        assertThat(run("compare --home " + home + " " + words)).isEqualTo(2);
        assertThat(out.toString(StandardCharsets.UTF_8)).contains(reason);
    }

    @Test
    void measuresBaselineBetweenOtherSystems() throws Exception {
        for (String library : List.of(APACHE, "server/cli/target/lib", "old/server/cli/target/lib")) {
            Files.createDirectories(home.resolve(library));
        }
        String baseline = home.resolve("old").toString();
        assertThat(systems("--baseline", baseline)).containsExactly("apache", "baseline", "synod");
        assertThat(systems("--baseline", baseline, "--systems", "baseline,synod"))
                .containsExactly("baseline", "synod");
        assertThat(systems()).containsExactly("apache", "synod");
        assertThatThrownBy(() -> systems("--baseline", baseline, "--systems", "apache,synod"))
                .hasMessageContaining("add baseline to --systems");
    }

    private List<String> systems(String... words) {
        Options options = Options.parse(List.of(words), Set.of("--baseline", "--systems"), Set.of());
        return BenchCommand.contenders(options, home).stream()
                .map(each -> each.kind().id)
                .toList();
    }
}
