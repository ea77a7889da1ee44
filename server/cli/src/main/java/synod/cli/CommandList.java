package synod.cli;

import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.IHelpSectionRenderer;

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
            text.append(String.format("%n%s:%n", group.title())).append(table(help, group));
        }
        return text.toString();
    }

    private TextTable table(Help help, Verb.Group group) {
        TextTable table = TextTable.forColumns(
                help.colorScheme(),
                new Column(NAME_WIDTH, INDENT, Column.Overflow.SPAN),
                new Column(WIDTH - NAME_WIDTH, 0, Column.Overflow.WRAP));
        for (Verb verb : verbs) {
            if (verb.group() == group && verb.command() != null) {
                table.addRowValues(verb.name(), verb.summary().get());
            }
        }
        return table;
    }
}
