package synod.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.Verb;
import synod.cli.Verbs;

/** Compares the commands in the documentation with those of the program. */
final class CommandsPageTest {
    private static final Path DOCS = Path.of("../../docs");

    /** These commands read their options themselves. */
    private static final List<String> OWN_PARSERS = List.of("bench", "sim");

    /** A command in a block or between backticks, up to a comment, a redirection or the command that it runs. */
    private static final Pattern USE =
            Pattern.compile("(?m)(?:^|`|\\$ |-u synod )(?:bin/)?synod ([a-z][^`#>|\\n]*?)(?= -- |[`#>|\\n])");

    @Test
    void referenceHasEveryCommand() throws IOException {
        String firstColumns = Files.readString(DOCS.resolve("reference/commands.md"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .map(line -> line.split("\\|", -1)[1])
                .collect(Collectors.joining());
        assertThat(Main.line(Verbs.ALL).getSubcommands().keySet())
                .allSatisfy(name -> assertThat(firstColumns).containsPattern("`" + name + "[ `]"));
    }

    @Test
    void referenceHasOnlyExistingCommandsAndOptions() throws IOException {
        String page = Files.readString(DOCS.resolve("reference/commands.md"));
        CommandLine program = Main.line(Verbs.ALL);
        List<String> rows = page.substring(0, page.indexOf("## Connect"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .toList();
        assertThat(rows).isNotEmpty();
        for (String row : rows) {
            List<String> names = found("`([a-z]+)", row.split("\\|", -1)[1]);
            assertThat(Verbs.ALL).extracting(Verb::name).containsAll(names);
            Stream<String> options = program.getSubcommands().entrySet().stream()
                    .filter(verb -> names.contains(verb.getKey()))
                    .flatMap(verb -> options(verb.getValue()));
            assertThat(found("[` ](--?[a-z][a-z-]*)", row)).as(row).isSubsetOf(options.toList());
        }
    }

    private static List<String> found(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    /** Returns the options of a command and of its subcommands. */
    private static Stream<String> options(CommandLine command) {
        return Stream.concat(
                command.getCommandSpec().optionsMap().keySet().stream(),
                command.getSubcommands().values().stream().flatMap(CommandsPageTest::options));
    }

    @Test
    void pagesUseOnlyExistingCommandsAndOptions() throws IOException {
        CommandLine program = Main.line(Verbs.ALL);
        int uses = 0;
        try (Stream<Path> files = Files.walk(DOCS)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                for (MatchResult use :
                        USE.matcher(Files.readString(page)).results().toList()) {
                    check(program, List.of(use.group(1).split(" +", -1)), page + ": " + use.group());
                    uses++;
                }
            }
        }
        assertThat(uses).isGreaterThan(100);
    }

    private static void check(CommandLine program, List<String> words, String place) {
        CommandLine command = program;
        for (String word : words) {
            if (command.getSubcommands().containsKey(word)) {
                command = command.getSubcommands().get(word);
            } else if (word.startsWith("--") && !OWN_PARSERS.contains(words.get(0))) {
                assertThat(command.getCommandSpec().optionsMap().keySet())
                        .as(place)
                        .contains(word);
            }
        }
        assertThat(command).as(place).isNotSameAs(program);
    }
}
