package synod.it.security.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.shell.ClientCommands;

/** Runs the commands that read from a server. They run in this process, because there are hundreds of calls. */
final class CommandCalls {
    /** The commands that change nothing, or only preview a change. SESSION, FOLDER and ZXID are placeholders. */
    static final List<String> READING = """
            get /vault/value --stat
            ls /vault --long
            tree /
            find / --data marker
            stat /vault
            count /
            du / --depth 5
            acl /vault/value
            quota
            rate-limit
            guard
            history / --each
            history / --json
            undo / --session SESSION
            restore /vault --at ZXID
            export /
            sync
            whoami
            session SESSION
            ephemerals
            status --all --ensemble
            doctor --ensemble
            top --once --by paths --depth 5
            top --once --by watches --depth 5
            top --once --by sessions
            sessions
            sessions --ended
            limits
            token status
            backup save FOLDER/saved
            recover quorum
            member list
            upgrade check
            upgrade status
            balance
            overload
            migrate status
            migrate compare
            mirror log
            mirror status
            mirror diff absent
            expire SESSION
            locks
            locks --json
            locks acl get / --recursive
            locks acl list --hashes
            locks get /safe/value
            locks ls / --recursive
            locks keys
            locks usage
            tx list shop
            tx show shop 1
            """.lines().toList();

    /** The commands that only write, or that talk to no server. A group stands for all of its commands. */
    private static final List<String> OTHERS = List.of("""
            lock, watch, set, create, delete, cp, mv, multi, import, shell, server, ensemble, login, seed, snapshot, detach, journal, sim, lab, bench,
            completion, help, token create, token delete, token forget, token issue, token list, token revoke, backup list, backup verify,
            recover apply, recover diff, recover inspect, recover plan, member add, member demote, member promote, member remove,
            member replace, member transfer, member wait, upgrade finish, migrate adopt, migrate check, migrate export, migrate finish,
            migrate prepare, migrate replace, migrate switch, migrate takeover, mirror add, mirror fence, mirror forget, mirror promote, mirror remove,
            mirror repair, mirror start, mirror stop, mirror switch, mirror write-back, locks acl add, locks acl delete, locks acl remove,
            locks acl set, locks delete, locks set, tx demo, tx forget, tx relocate, tx resolve""".split(",\\s", -1));

    /** The exit code and both outputs of a command. */
    record Run(int code, String text) {}

    private CommandCalls() {}

    /** Fails if there is a command that neither list names. */
    static void assertAllAreListed() {
        assertThat(names(Main.line(Verbs.ALL)))
                .filteredOn(name -> OTHERS.stream().noneMatch(other -> (name + " ").startsWith(other + " ")))
                .filteredOn(name -> READING.stream().noneMatch(call -> (call + " ").startsWith(name + " ")))
                .as("the commands that this test neither calls nor leaves out on purpose")
                .isEmpty();
    }

    private static Stream<String> names(CommandLine group) {
        return group.getSubcommands().values().stream()
                .flatMap(command -> Stream.concat(
                        Stream.of(command.getCommandName()),
                        names(command).map(below -> command.getCommandName() + " " + below)));
    }

    /** Runs a command while the process has further system properties. */
    static Run run(String line, Map<String, String> properties) {
        Properties usual = (Properties) System.getProperties().clone();
        System.getProperties().putAll(properties);
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        System.setOut(new PrintStream(printed, true, UTF_8));
        System.setErr(System.out);
        try {
            return run(List.of(line.split(" ", -1)), printed);
        } finally {
            System.setOut(out);
            System.setErr(err);
            System.setProperties(usual);
        }
    }

    private static Run run(List<String> words, ByteArrayOutputStream printed) {
        Map<String, Function<VerbContext, Object>> inSession = Verbs.ofShell(Verbs.ALL);
        Function<VerbContext, Object> verb = inSession.get(words.getFirst());
        int code;
        try (ClientCommands commands = new ClientCommands(inSession);
                PrintWriter writer = new PrintWriter(printed, true, UTF_8)) {
            ConnectionOptions options = new ConnectionOptions();
            CommandLine command = verb == null
                    ? Main.line(Verbs.ALL.stream()
                            .filter(each -> each.name().equals(words.getFirst()))
                            .toList())
                    : commands.single(
                            verb,
                            options,
                            new SingleCommand(options, InputStream.nullInputStream(), printed, printed, false));
            code = command.setOut(writer)
                    .setErr(writer)
                    .execute(words.stream().skip(verb == null ? 0 : 1).toArray(String[]::new));
        }
        return new Run(code, printed.toString(UTF_8));
    }
}
