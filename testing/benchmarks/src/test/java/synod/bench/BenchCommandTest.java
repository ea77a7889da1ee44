package synod.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.bench.load.LoadScenario;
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
    @ValueSource(
            strings = {
                "compare",
                "load",
                "flow",
                "top",
                "history",
                "durability",
                "locks",
                "abuse",
                "capacity",
                "conditions"
            })
    void printsHelpForEachCommand(String name) {
        assertThat(run("--help")).isZero();
        assertThat(run(name + " --help")).isZero();
        assertThat(out.toString(StandardCharsets.UTF_8))
                .contains("\n  " + name + " ", "Usage: bin/synod bench " + name)
                .doesNotContain("${", "null");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    compare --fast        | --fast
                    compare --rounds      | --rounds
                    compare --rounds=0    | at least 1
                    flow --rate -5        | at least 1
                    compare --nodes 3,10  | from 1 to 9
                    flow create           | one of get, set and mix
                    durability disk       | disk
                    comprae               | comprae
                    """)
    void refusesWrongArguments(String words, String reason) {
        assertThat(run(words)).isEqualTo(2);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .startsWith("synod bench: ")
                .contains(reason);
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

    @Test
    void givenOptionsOverrideTheDefaultsOfAQuickRun() throws Exception {
        Files.createDirectories(home.resolve("server/cli/target/lib"));

        Comparison.Settings settings =
                settings("--systems=synod,synod", "--rounds", "3", "set", "--java-options", "-Xmx1g -Da=b", "--quick");

        assertThat(settings.rounds()).isEqualTo(3);
        assertThat(settings.seconds()).isEqualTo(3);
        assertThat(settings.sizes()).containsExactly(1, 3);
        assertThat(settings.scenarios()).containsExactly(LoadScenario.SET);
        assertThat(settings.javaOptions()).containsExactly("-Xmx1g", "-Da=b");
        assertThat(settings.folder()).isEqualTo(home.resolve("target/bench"));
    }

    private Comparison.Settings settings(String... words) {
        CompareCommand command = CommandLine.populateCommand(new CompareCommand(), words);
        command.directories.named = home;
        return command.settings();
    }

    private List<String> systems(String... words) {
        return settings(words).contenders().stream().map(each -> each.kind().id).toList();
    }
}
