package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.cli.shell.ClientCommands;

@Tag("full")
final class VersionOptionTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final CommandLine line =
            Main.line(Verbs.ALL).setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));

    private void assertPrintsRelease(String words) {
        out.getBuffer().setLength(0);
        assertThat(Main.execute(line, words.strip().split(" ", -1))).as(words).isZero();
        assertThat(out.toString()).as(words).startsWith("synod ").contains("client protocol of ZooKeeper");
    }

    private void assertAllPrintRelease(String path, CommandLine command) {
        List.of("--version", "-V").forEach(option -> assertPrintsRelease(path + " " + option));
        command.getSubcommands().forEach((name, below) -> assertAllPrintRelease(path + " " + name, below));
    }

    @Test
    void everyCommandPrintsTheRelease() {
        assertAllPrintRelease("", line);
        assertPrintsRelease("lock --shared --version");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"set /a x --version", "delete /a --version", "create /a --version 3", "quota set /a --version"})
    void mistakeWithTheVersionOfAZnodeIsNoSuccess(String words) {
        assertThat(Main.execute(line, words.split(" ", -1))).isEqualTo(2);
        assertThat(out.toString()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"quota set", "quota list", "quota remove", "guard add"})
    void actionsPrintTheRelease(String words) {
        assertPrintsRelease(words + " --version");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"./job -h db1", "b -h db1 ./job", "b -hdb1", "-h b ./job", "x --help", "x --version", "x -V"})
    void helpInPlaceOfTheJobOfALockIsNoSuccess(String words) {
        assertThat(Main.execute(line, ("lock " + words).split(" ", -1))).isEqualTo(2);
        assertThat(out.toString()).isEmpty();
        assertThat(err.toString()).contains("no command was run", "synod lock NAME -- COMMAND");
    }

    @Test
    void lockWithoutANamePrintsItsHelp() {
        assertThat(Main.execute(line, "lock", "--help")).isZero();
        assertThat(out.toString()).contains("Runs a command while holding a distributed lock.");
    }

    @Test
    void versionAndHelpCreateNoOtherCommandAndListThemAll() {
        List<Verb> needed = Main.needed(null, List.of("--version"));
        assertThat(needed).map(Verb::name).containsExactly("help");

        try (ClientCommands commands = new ClientCommands(Verbs.ofShell(Verbs.ALL))) {
            String help = Main.line(Verbs.ALL, needed, commands).getUsageMessage();
            assertThat(help).isEqualTo(line.getUsageMessage()).contains("Prints the state of each server.");
        }
        assertThat(Main.needed(null, List.of("help", "top"))).map(Verb::name).containsExactly("top", "help");
    }
}
