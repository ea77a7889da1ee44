package synod.cli;

import java.util.Collection;
import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Prints the commands of {@code synod --help} in groups. */
final class CommandList implements IHelpSectionRenderer {
    private static final int NAME_WIDTH = 14;
    private static final int WIDTH = 80;
    private static final int INDENT = 2;

    private final List<Verb> verbs;

    CommandList(List<Verb> verbs) {
        this.verbs = verbs;
    }

    @Override
    public String render(Help help) {
        StringBuilder text = new StringBuilder();
        for (Verb.Group group : Verb.Group.values()) {
            List<String> names = verbs.stream()
                    .filter(verb -> verb.group() == group)
                    .map(Verb::name)
                    .toList();
            text.append(String.format("%n%s:%n", group.title())).append(table(help, names));
        }
        return text.toString();
    }

    private static TextTable table(Help help, Collection<String> names) {
        TextTable table = TextTable.forColumns(
                help.colorScheme(),
                new Column(NAME_WIDTH, INDENT, Column.Overflow.SPAN),
                new Column(WIDTH - NAME_WIDTH, 0, Column.Overflow.WRAP));
        for (String name : names) {
            Help command = help.subcommands().get(name);
            if (command != null) {
                UsageMessageSpec usage = command.commandSpec().usageMessage();
                String[] summary = usage.header().length == 0 ? usage.description() : usage.header();
                table.addRowValues(name, summary.length == 0 ? "" : summary[0]);
            }
        }
        return table;
    }
}
