package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import synod.cli.admin.Consent;
import synod.cli.admin.LossConsent;

/** Tests that the help shows the options of each command, and the options for consent. */
final class OptionSpellingTest {
    private static Stream<CommandLine> all(CommandLine command) {
        return Stream.concat(
                Stream.of(command), command.getSubcommands().values().stream().flatMap(OptionSpellingTest::all));
    }

    /** {@code --accept-loss} is the exception, which the previews offer beside {@code --apply}. */
    @Test
    void noOptionIsHidden() {
        assertThat(all(Main.line(Verbs.ALL))
                        .flatMap(command -> command.getCommandSpec().options().stream())
                        .filter(OptionSpec::hidden)
                        .map(OptionSpec::longestName))
                .containsOnly("--accept-loss");
    }

    @Test
    void applyConsentsAndADryRunWins() {
        assertThat(CommandLine.populateCommand(new Consent()).isGiven()).isFalse();
        assertThat(CommandLine.populateCommand(new Consent(), "--apply").isGiven())
                .isTrue();
        assertThat(CommandLine.populateCommand(new Consent(), "--apply", "--dry-run")
                        .isGiven())
                .isFalse();
        for (String name : List.of("--apply", "--accept-loss")) {
            assertThat(CommandLine.populateCommand(new LossConsent(), name, "5f0c")
                            .code())
                    .isEqualTo("5f0c");
        }
    }
}
