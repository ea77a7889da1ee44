package synod.verbs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.UserErrorException;
import synod.cli.Verb;
import synod.cli.Verbs;
import synod.testkit.Ports;

@Tag("full")
final class MainTest {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    private int run(String... words) {
        CommandLine line = Main.line(Verbs.ALL);
        line.setOut(new PrintWriter(out, true));
        line.setErr(new PrintWriter(err, true));
        return line.execute(words);
    }

    @Test
    void printsHelpWithoutArguments() {
        assertThat(run()).isZero();
        assertThat(out.toString())
                .contains("server", "ensemble", "status", "sim", "lab", "bench", "completion", "Examples:");
    }

    @Test
    void lockPassesArgumentsWithAtSignUnchanged(@TempDir Path folder) throws IOException {
        String argument = "@" + Files.writeString(folder.resolve("body.json"), "secret");
        assertThat(commandOf(lock("lock", "a", "--", "curl", argument))).containsExactly("curl", argument);
    }

    private static CommandLine.ParseResult lock(String... words) {
        return Main.line(Verbs.ALL).parseArgs(words).subcommand();
    }

    private static List<String> commandOf(CommandLine.ParseResult lock) {
        return lock.commandSpec().positionalParameters().get(1).getValue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pg_dump -h db1",
                "backup --help",
                "backup -V",
                "backup --version",
                "backup --shared",
                "backup --wait 7 files",
                "backup --unknown",
                "git checkout -- file",
                "backup --"
            })
    void lockTakesNoOptionsFromItsCommand(String command) {
        for (String before : List.of("--lease 5 a", "a --lease 5", "a --lease 5 --", "--lease 5 -- a")) {
            CommandLine.ParseResult lock = lock(("lock " + before + " " + command).split(" ", -1));
            assertThat(commandOf(lock)).containsExactly(command.split(" ", -1));
            assertThat(lock.matchedOptions())
                    .map(option -> option.longestName())
                    .containsExactly("--lease");
        }
    }

    @Test
    void lockNeedsACommand() {
        assertThat(run("lock", "a")).isEqualTo(2);
        assertThat(err.toString()).contains("COMMAND");
    }

    @CommandLine.Command(name = "greet", description = "Greets.")
    static final class GreetVerb implements Callable<Integer> {
        @Override
        public Integer call() {
            return 42;
        }
    }

    @Test
    void newVerbNeedsOnlyItsLineInTheList() {
        List<Verb> verbs = new ArrayList<>(Verbs.ALL);
        verbs.add(Verb.of("greet", Verb.Group.LOCKS, GreetVerb.class));
        CommandLine line = Main.line(verbs).setOut(new PrintWriter(out, true)).setErr(new PrintWriter(err, true));

        assertThat(line.execute("greet")).isEqualTo(42);
        assertThat(line.getUsageMessage()).containsPattern("(?s)Locks:.*greet +Greets.*Protocols and");
        assertThat(line.execute("completion", "bash")).isZero();
        assertThat(out.toString()).contains("greet");
        assertThat(line.execute("greeet")).isEqualTo(2);
        assertThat(err.toString()).contains("did you mean synod greet?");
    }

    @Test
    void listsEveryCommandOnce() {
        run("--help");
        List<String> listed = out.toString()
                .lines()
                .dropWhile(line -> !line.equals("Run servers:"))
                .takeWhile(line -> !line.equals("Examples:"))
                .filter(line -> line.matches("  [a-z][a-z-]* .*"))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
        List<String> present =
                new ArrayList<>(Main.line(Verbs.ALL).getSubcommands().keySet());
        assertThat(listed).containsExactlyInAnyOrderElementsOf(present);
        assertThat(out.toString())
                .containsSubsequence(
                        "\nDiagnose:",
                        "\n  doctor ",
                        "\nBack up and recover:",
                        "\n  seed ",
                        "\nChange the ensemble:",
                        "\n  member ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"server", "ensemble", "login", "status", "sim", "lab", "tx", "completion", "detach"})
    void describesEveryCommandWithExamples(String verb) {
        assertThat(run(verb, "--help")).isZero();
        assertThat(out.toString()).contains("Usage: synod " + verb).containsIgnoringCase("example");
    }

    @Test
    void everyCommandOfAGroupHasHelp() {
        CommandLine line = Main.line(Verbs.ALL).setOut(new PrintWriter(out));
        line.getSubcommands()
                .forEach((name, group) -> group.getSubcommands()
                        .keySet()
                        .forEach(command -> assertThat(line.execute(name, command, "--help"))
                                .as(name + " " + command)
                                .isZero()));
    }

    @Test
    void errorOfACommandInAGroupIsReported() throws Exception {
        CommandLine line = Main.line(Verbs.ALL).setErr(new PrintWriter(new StringWriter()));
        CommandLine create = line.parseArgs("token", "create", "me", "--role", "viewer")
                .asCommandLineList()
                .get(2);

        assertThat(line.getExecutionExceptionHandler()
                        .handleExecutionException(new UserErrorException("wrong"), create, line.getParseResult()))
                .isEqualTo(CommandLine.ExitCode.USAGE);
    }

    @Test
    void limitsHelpToEightyColumns() {
        List<String> tooLong = new ArrayList<>();
        collectLongLines(Main.line(Verbs.ALL), tooLong);
        assertThat(tooLong).isEmpty();
    }

    private static void collectLongLines(CommandLine verb, List<String> tooLong) {
        for (String line : verb.getCommandSpec().usageMessage().footer()) {
            if (line.length() > 79) {
                tooLong.add(verb.getCommandName() + ": " + line);
            }
        }
        verb.getSubcommands().values().forEach(below -> collectLongLines(below, tooLong));
    }

    @Test
    void printsVersion() {
        assertThat(run("--version")).isZero();
        assertThat(out.toString())
                .startsWith("synod ")
                .contains("ZooKeeper 3.9.5")
                .doesNotContain("${");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            frobnicate                    | unknown command "frobnicate"; synod --help lists all commands
            gte                           | unknown command "gte"; did you mean synod get?
            member lsit                   | unknown command "lsit"; did you mean synod member list?
            locks acl lsit                | did you mean synod locks acl list?
            upgrade frobnicate            | synod upgrade has check, finish, status
            --frobnicate                  | Unknown option
            sim chess                     | "chess" cannot be simulated
            sim paxos --seeds 0           | --seeds must be at least 1
            sim                           | SUBJECT
            lab no-such-thing             | neither an included scenario
            lab 2pc-commit --format pdf   | "pdf" is not a format
            lab --random --protocol 9pc   | expected one of 2pc,
            ensemble --servers 12         | --servers must be 1 to 9, not 12
            ensemble --base-port 65000    | --base-port must leave room
            completion fish               | bash and zsh, not fish
            """)
    void reportsUserErrors(String words, String expected) {
        assertThat(run(words.split(" "))).isEqualTo(2);
        assertThat(err.toString()).contains(expected).doesNotContain("\tat ");
    }

    @Test
    void refusesPortsInUseForAnEnsemble() throws IOException {
        try (ServerSocket taken = Ports.listen(Ports.rows(0, 100, 200, 1000))) {
            int port = taken.getLocalPort();
            assertThat(run("ensemble", "--base-port", Integer.toString(port))).isEqualTo(2);
            assertThat(err.toString()).contains("port " + port + " is in use");
        }
    }

    @Test
    void refusesAnotherNumberOfServersForExistingData(@TempDir Path folder) throws IOException {
        for (int number = 1; number <= 3; number++) {
            Files.createDirectories(folder.resolve(number + "/synod"));
        }
        assertThat(run("ensemble", "--servers", "5", "--dir", folder.toString()))
                .isEqualTo(2);
        assertThat(err.toString()).contains("contains the data of 3 servers, not 5: use --servers 3");
    }

    @Test
    void completesCommandNames() {
        assertThat(run("completion", "bash")).isZero();
        assertThat(out.toString()).contains("ensemble", "status", "complete -F", "tree", "--recursive", "shell");
    }
}
