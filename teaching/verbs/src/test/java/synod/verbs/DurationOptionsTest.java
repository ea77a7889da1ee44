package synod.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import synod.cli.Main;
import synod.cli.Verbs;

final class DurationOptionsTest {
    private static final CommandLine PROGRAM = Main.line(Verbs.ALL);

    @ParameterizedTest
    @CsvSource({
        "get, --timeout, 7ms",
        "create, --ttl, 7ms",
        "tx demo, --down, 7ms",
        "member wait, --timeout, 7s",
        "member add, --timeout, 7s",
        "upgrade finish, --timeout, 7s",
        "migrate switch, --timeout, 7s",
        "migrate replace, --wait, 7s",
        "overload, --for, 7s",
        "top, --window, 7s",
        "top, --interval, 7s",
        "lock, --wait, 7s",
        "lock, --lease, 7s",
        "lock, --lock-delay, 7s",
        "locks, --connect-timeout, 7s"
    })
    void aBareNumberKeepsItsUnit(String verb, String name, String meaning) throws Exception {
        CommandLine command = PROGRAM;
        for (String word : verb.split(" ", -1)) {
            command = Objects.requireNonNull(command.getSubcommands().get(word));
        }
        CommandLine.ITypeConverter<?> converter =
                command.getCommandSpec().findOption(name).converters()[0];

        assertThat(converter.convert("7")).isEqualTo(converter.convert(meaning));
        assertThat(((Number) converter.convert("7")).doubleValue()).isEqualTo(7);
    }

    @Test
    void noOptionIsLimitedToOneUnit() {
        List<OptionSpec> options = new ArrayList<>();
        collect(PROGRAM, options);

        assertThat(options)
                .extracting(OptionSpec::paramLabel)
                .contains("DURATION")
                .doesNotContain("SECONDS", "MILLIS");
    }

    private static void collect(CommandLine command, List<OptionSpec> options) {
        options.addAll(command.getCommandSpec().options());
        command.getSubcommands().values().forEach(inner -> collect(inner, options));
    }
}
