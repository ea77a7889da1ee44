package synod.cli;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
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

    /** Stands for the commands that no other group contains. */
    private static final List<String> OTHERS = List.of();

    private static final List<Group> GROUPS = List.of(
            new Group(
                    "Servers",
                    List.of(
                            "server",
                            "ensemble",
                            "login",
                            "status",
                            "doctor",
                            "seed",
                            "backup",
                            "snapshot",
                            "recover",
                            "detach",
                            "member",
                            "migrate",
                            "mirror",
                            "upgrade",
                            "limits",
                            "ladder",
                            "top",
                            "token")),
            new Group("Znodes and sessions (also in synod shell)", OTHERS),
            new Group("Locks", List.of("lock", "locks", "guard")),
            new Group("Protocols and measurements", List.of("sim", "lab", "tx", "bench")),
            new Group("Command line", List.of("shell", "completion", "help")));

    private record Group(String title, List<String> commands) {}

    @Override
    public String render(Help help) {
        Set<String> others = new LinkedHashSet<>(help.subcommands().keySet());
        GROUPS.forEach(group -> group.commands().forEach(others::remove));
        StringBuilder text = new StringBuilder();
        for (Group group : GROUPS) {
            text.append(String.format("%n%s:%n", group.title()));
            text.append(table(help, group.commands().isEmpty() ? others : group.commands()));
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
