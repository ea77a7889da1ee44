package synod.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import synod.cli.Main;
import synod.cli.Verb;
import synod.cli.Verbs;
import synod.testkit.GeneratedTable;

/** Generates the tables of {@code docs/reference/commands.md} from the commands, and checks their use on all pages. */
final class CommandsPageTest {
    private static final Path DOCS = Path.of("../../docs");

    /** These commands read their options themselves. */
    private static final List<String> OWN_PARSERS = List.of("bench", "sim");

    /** A command in a block or between backticks, up to a comment, a redirection or the command that it runs. */
    private static final Pattern USE =
            Pattern.compile("(?m)(?:^|`|\\$ |-u synod )(?:bin/)?synod ([a-z][^`#>|\\n]*?)(?= -- |[`#>|\\n])");

    private static final String REFERENCE = "docs/reference/commands.md";

    /** The page explains these options once, like those for the connection. */
    private static final List<String> COMMON = List.of("--help", "--version", "--admin", "--locks");

    private static List<OptionSpec> connectionOptions(CommandLine program) {
        CommandSpec shell =
                Objects.requireNonNull(program.getSubcommands().get("shell")).getCommandSpec();
        return Objects.requireNonNull(shell.mixins().get("connection")).options().stream()
                .filter(option -> !option.hidden())
                .toList();
    }

    @Test
    void referenceHasTheDeclaredCommands() throws IOException {
        CommandLine program = Main.line(Verbs.ALL);
        List<String> common = new ArrayList<>(COMMON);
        connectionOptions(program).forEach(option -> common.add(option.longestName()));
        for (Verb.Group group : Verb.Group.values()) {
            GeneratedTable table = new GeneratedTable("Command", "Description", "Options");
            for (Verb verb : Verbs.ALL) {
                CommandLine command = program.getSubcommands().get(verb.name());
                if (verb.group() == group && command != null) {
                    addRows(table, command.getCommandSpec(), common);
                }
            }
            table.check(REFERENCE, group.name().toLowerCase(Locale.ROOT));
        }
    }

    private static void addRows(GeneratedTable table, CommandSpec command, List<String> common) {
        UsageMessageSpec usage = command.usageMessage();
        if (usage.hidden()) {
            return;
        }
        // With a value, --version means the version of a znode.
        String options = command.options().stream()
                .filter(option -> !option.hidden())
                .filter(option -> !common.contains(option.longestName())
                        || (option.longestName().equals("--version") && !option.versionHelp()))
                .map(option -> "`" + option.longestName() + "`")
                .sorted()
                .collect(Collectors.joining(", "));
        String parameters = command.positionalParameters().stream()
                .filter(parameter -> !parameter.hidden())
                .map(parameter -> parameter.arity().min() == 0
                        ? " [" + parameter.paramLabel() + "]"
                        : " " + parameter.paramLabel())
                .collect(Collectors.joining());
        String name = command.qualifiedName().substring("synod ".length());
        String[] summary = usage.header().length == 0 ? usage.description() : usage.header();
        table.add(List.of("`" + name + parameters + "`", summary[0], options));
        command.subcommands().values().stream()
                .map(CommandLine::getCommandSpec)
                .distinct()
                .sorted(Comparator.comparing(CommandSpec::name))
                .forEach(below -> addRows(table, below, common));
    }

    @Test
    void referenceHasTheDeclaredConnectionOptions() throws IOException {
        GeneratedTable table = new GeneratedTable("Option", "Meaning");
        connectionOptions(Main.line(Verbs.ALL)).stream()
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .forEach(option -> table.add(List.of(
                        "`" + option.longestName() + (option.arity().max() == 0 ? "" : " " + option.paramLabel()) + "`",
                        String.join(" ", option.description()))));
        table.check(REFERENCE, "connection");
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
