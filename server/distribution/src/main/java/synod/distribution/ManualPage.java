package synod.distribution;

import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The page synod(1), in the format of man(7). It has the texts of {@code --help}, so the two cannot differ. */
final class ManualPage {
    private static final String END = """
            .SH FILES
            .TP
            .I /etc/synod/zoo.cfg
            The configuration of the server of the Debian package.
            .TP
            .I /etc/default/synod
            Its options for Java.
            .TP
            .I /var/lib/synod
            Its data.
            .SH SEE ALSO
            The documentation begins with
            .I README.md
            in
            .IR /usr/share/synod ,
            or in the directory of the tarball.
            """;

    private final StringBuilder page = new StringBuilder();

    private ManualPage() {}

    static String of(CommandLine root, String version, Instant time) {
        ManualPage manual = new ManualPage();
        LocalDate date = LocalDate.ofInstant(time, ZoneOffset.UTC);
        manual.page.append(".TH SYNOD 1 " + date + " \"Synod " + version + "\"\n.nh\n.ad l\n");
        manual.page.append(".SH NAME\nsynod \\- coordination service for the clients of Apache ZooKeeper\n");
        manual.page.append(".SH SYNOPSIS\n.B synod\n.I COMMAND\n.RI [ ARGUMENT ...]\n.SH DESCRIPTION\n");
        manual.describe(root.getCommandSpec());
        manual.page.append(".SH COMMANDS\n");
        manual.addCommandsOf(root);
        return manual.page + END;
    }

    private void addCommandsOf(CommandLine parent) {
        // A command with an alias is in the map twice.
        for (CommandLine command :
                parent.getSubcommands().values().stream().distinct().toList()) {
            CommandSpec spec = command.getCommandSpec();
            if (!spec.usageMessage().hidden()) {
                page.append(".SS " + escape(spec.qualifiedName()) + "\n");
                String synopsis = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
                addText(synopsis.strip().replaceAll("\\s+", " "));
                describe(spec);
                addCommandsOf(command);
            }
        }
    }

    private void describe(CommandSpec spec) {
        UsageMessageSpec usage = spec.usageMessage();
        for (String[] paragraph : List.of(usage.header(), usage.description())) {
            if (paragraph.length > 0) {
                page.append(".PP\n");
                addText(text(paragraph));
            }
        }
        spec.positionalParameters().forEach(parameter -> addArgument(parameter.paramLabel(), parameter));
        for (OptionSpec option : spec.options()) {
            if (!option.usageHelp() && !option.versionHelp()) {
                String value = option.arity().max() == 0 ? "" : "=" + option.paramLabel();
                addArgument(String.join(", ", option.names()) + value, option);
            }
        }
        if (usage.footer().length > 0) {
            page.append(".PP\n.nf\n");
            addText(text(usage.footer()));
            page.append(".fi\n");
        }
        usage.exitCodeList().forEach((code, meaning) -> addItem("Exit code " + code.strip(), meaning));
    }

    private void addArgument(String name, ArgSpec argument) {
        if (!argument.hidden()) {
            addItem(name, text(argument.description()));
        }
    }

    private void addItem(String name, String meaning) {
        page.append(".TP\n\\fB" + escape(name) + "\\fR\n");
        addText(meaning);
    }

    /** Adds lines. The character without width keeps a leading dot or quote from starting a request. */
    private void addText(String text) {
        page.append(text.lines().map(line -> "\\&" + escape(line) + "\n").collect(Collectors.joining()));
    }

    /** The texts of picocli are formats. */
    private static String text(String[] lines) {
        return String.join("\n", lines).replace("%n", "\n").replace("%%", "%").strip();
    }

    /** Keeps characters that man would replace with typographic ones, which a shell does not understand. */
    private static String escape(String text) {
        return text.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga")
                .replace("~", "\\(ti");
    }
}
