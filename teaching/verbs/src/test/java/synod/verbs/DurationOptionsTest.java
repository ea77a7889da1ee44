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
        "get, --timeout, 700ms",
        "create, --ttl, 700ms",
        "tx demo, --down, 700ms",
        "member wait, --timeout, 700s",
        "member add, --timeout, 700s",
        "upgrade finish, --timeout, 700s",
        "migrate switch, --timeout, 700s",
        "migrate replace, --wait, 700s",
        "overload, --for, 700s",
        "top, --window, 700s",
        "top, --interval, 700s",
        "lock, --wait, 700s",
        "lock, --lease, 700s",
        "lock, --lock-delay, 700s",
        "locks, --connect-timeout, 700s"
    })
    void aBareNumberKeepsItsUnit(String verb, String name, String meaning) throws Exception {
        CommandLine command = PROGRAM;
        for (String word : verb.split(" ", -1)) {
            command = Objects.requireNonNull(command.getSubcommands().get(word));
        }
        CommandLine.ITypeConverter<?> converter =
                command.getCommandSpec().findOption(name).converters()[0];

        assertThat(converter.convert("700")).isEqualTo(converter.convert(meaning));
        assertThat(((Number) converter.convert("700")).doubleValue()).isEqualTo(700);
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
