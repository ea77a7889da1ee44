package synod.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.Verb;
import synod.cli.Verbs;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.testkit.Ports;

/** Commands without a server. */
final class VerbsTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int run(String verb, String... words) {
        Map<String, Function<VerbContext, Object>> all = Verbs.ofShell(Verbs.ALL);
        try (ClientCommands commands = new ClientCommands(all)) {
            ConnectionOptions options = new ConnectionOptions();
            SingleCommand context = new SingleCommand(options, new ByteArrayInputStream(new byte[0]), out, err, false);
            CommandLine command = commands.single(Objects.requireNonNull(all.get(verb)), options, context);
            return command.execute(words);
        }
    }

    private String err() {
        return err.toString(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            get     | app                              | a path starts with a slash
            set     | /a                               | DATA is missing
            set     | /a x --file y                    | not both
            set     | /a --file /nowhere/at/all        | there is no file /nowhere/at/all
            create  | -e -c /a                         | choose only one
            create  | --acl x /a                       | is not scheme:id:permissions
            delete  | /                                | belongs to the server
            delete  | -r --version 1 /a                | --version cannot be combined
            delete  | --dry-run /a                     | needs --recursive
            tree    | --depth -1 /                     | --depth must be at least 0
            watch   | --list                           | only in the shell
            watch   | --count 0 /a                     | --count must be at least 1
            watch   | app                              | a path starts with a slash
            find    | / --name a/b                     | which has no slash
            guard   | remove app                       | a path starts with a slash
            history | / --page 7                       | --page needs the cursor
            import  | /dev/null --seen 7               | --seen needs the value
            export  | /zookeeper                       | belongs to the servers
            restore | /a --cancel --apply              | --cancel takes only PATH
            undo    | /a                               | name the changes
            undo    | /a --change 0x5 --since 1h       | name the changes
            undo    | /a --change 0x5..0x4             | --change needs a zxid
            undo    | /a --change 0x0                  | --change needs a zxid
            undo    | /a --session 17                  | --session needs an id
            multi   | --file /dev/null                 | there are no operations
            session | 0xyz                             | is not a session id
            status  | a:b                              | "a:b" is not host:port
            status  | --timeout 0                      | --timeout must be a positive number
            ls      | / --server a:b                   | "a:b" is not host:port
            ls      | / --timeout 0                    | --timeout must be a positive number
            ls      | / --auth secret                  | credentials need the format scheme:data
            ls      | / --auth-file /nowhere/at/all    | there is no file
            """)
    void reportsUserErrorsInOneLine(String verb, String words, String expected) {
        assertThat(run(verb, words.split(" "))).isEqualTo(2);
        assertThat(err()).startsWith("synod: ").contains(expected).hasLineCount(1);
    }

    /** A shell has one object for each command, and Picocli resets only the fields that it fills. */
    @Test
    void commandsOfTheShellKeepNoStateBetweenLines() {
        assertThat(Verbs.ofShell(Verbs.ALL).values().stream().flatMap(verb -> stateOf(ClientCommands.typeOf(verb))))
                .isEmpty();
    }

    private static Stream<Field> stateOf(Class<?> type) {
        Stream<Field> own = Stream.of(type.getDeclaredFields())
                .filter(field -> !Modifier.isStatic(field.getModifiers()))
                .flatMap(field -> {
                    if (field.isAnnotationPresent(CommandLine.Mixin.class)) {
                        return stateOf(field.getType());
                    }
                    boolean isFilled = Stream.of(field.getAnnotations())
                            .anyMatch(each -> each.annotationType().getEnclosingClass() == CommandLine.class);
                    boolean isFixed = Modifier.isFinal(field.getModifiers())
                            && (field.getType() == VerbContext.class || field.getType() == String.class);
                    return isFilled || isFixed ? Stream.empty() : Stream.of(field);
                });
        Class<?> parent = type.getSuperclass();
        return parent == null ? own : Stream.concat(own, stateOf(parent));
    }

    @Test
    void reportsErrorsAsJsonWithJsonOption() {
        assertThat(run("get", "--json", "app")).isEqualTo(2);
        assertThat(err())
                .isEqualTo(
                        "{\"error\":\"WrongUsage\",\"code\":null,\"path\":null,\"message\":\"\\\"app\\\" is not a path: a path"
                                + " starts with a slash, for example /app\"}\n");
    }

    @Test
    void reportsAddressesWithoutServer() throws IOException {
        int port = Ports.free();
        assertThat(run("get", "--server", "127.0.0.1:" + port, "/a")).isEqualTo(3);
        assertThat(err())
                .contains("127.0.0.1:" + port + ": no server listens there")
                .contains("synod server");
    }

    @Test
    void retriesServersThatCloseConnectionsUntilTheTimeout() throws IOException {
        try (ServerSocket server = Ports.listen()) {
            Thread closes = new Thread(() -> {
                boolean isOver = false;
                while (!isOver) {
                    try {
                        server.accept().close();
                    } catch (IOException e) {
                        isOver = true;
                    }
                }
            });
            closes.start();
            String address = "127.0.0.1:" + server.getLocalPort();
            assertThat(run("get", "--timeout", "300", "--server", address, "/a"))
                    .isEqualTo(3);
            assertThat(err()).contains(address).contains("synod status " + address);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "get",
                "set",
                "create",
                "delete",
                "ls",
                "tree",
                "find",
                "undo",
                "stat",
                "count",
                "acl",
                "watch",
                "multi",
                "sync",
                "whoami",
                "session",
                "ephemerals",
                "status"
            })
    void describesEveryCommandWithExamplesAndExitCodes(String verb) {
        List<Verb> only =
                Verbs.ALL.stream().filter(each -> each.name().equals(verb)).toList();
        assertThat(Objects.requireNonNull(Main.line(only).getSubcommands().get(verb))
                        .getUsageMessage())
                .contains("Usage: synod " + verb)
                .contains("Example")
                .contains("Exit codes:")
                .contains("For --server, --auth, --tls and others, see synod shell --help")
                .doesNotContain("--tls-trust");
    }
}
