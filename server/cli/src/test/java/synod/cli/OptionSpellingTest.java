package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import synod.cli.admin.Consent;
import synod.cli.admin.LossConsent;

/** Tests that the help shows the options of each command, that reports have {@code --json}, and the options for consent. */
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

    /** A new command either gets the option, or a place in one of these lists. */
    @Test
    void everyCommandThatReportsHasJson() {
        String runPrograms = "server, ensemble, lock, shell, sim, lab, bench, tx demo, mirror write-back";
        String printFiles = "export, completion, help, login, locks keys, token create, token issue";
        String writeJsonFiles = "recover inspect, recover plan, migrate prepare";
        String onlyChange = """
                import, seed, detach, backup save, journal move, recover apply, recover quorum, snapshot export, \
                snapshot import, token delete, token forget, token revoke, tx forget, tx relocate, tx resolve, \
                migrate adopt, migrate export, migrate finish, migrate replace, migrate switch, migrate takeover, \
                mirror add, mirror fence, mirror forget, mirror promote, mirror remove, mirror repair, mirror start, \
                mirror stop, mirror switch""";

        assertThat(all(Main.line(Verbs.ALL))
                        .filter(command -> command.getSubcommands().isEmpty())
                        .map(CommandLine::getCommandSpec)
                        .filter(command -> command.findOption("--json") == null)
                        .map(command -> command.qualifiedName().substring("synod ".length())))
                .isSubsetOf(String.join(", ", runPrograms, printFiles, writeJsonFiles, onlyChange)
                        .split(", "));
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
