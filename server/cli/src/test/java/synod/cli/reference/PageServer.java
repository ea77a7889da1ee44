package synod.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.testkit.Await.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.output.JsonText;
import synod.cli.shell.ClientCommands;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.Features;
import synod.server.Server;
import synod.server.data.DataFolder;
import synod.server.process.HostEnvironment;
import synod.testkit.Http;
import synod.testkit.Ports;

/** A server in this process, with a lock port. The tests of one page share it. */
final class PageServer implements AutoCloseable {
    final int lockPort = Ports.free();

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private final Path login;
    private final Server server;

    PageServer(Path folder, String more) throws IOException {
        login = Files.writeString(folder.resolve("super.auth"), "digest:super:test\n");
        String text = """
            clientPort=0
            clientPortAddress=127.0.0.1
            admin.serverPort=0
            admin.serverAddress=127.0.0.1
            4lw.commands.whitelist=*
            DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=
            synod.locks.address=127.0.0.1
            """ + "synod.locks.port=" + lockPort + "\ndataDir=" + folder + "\n" + more;
        server = Server.start(
                Features.ALL.parser().parse(text, "test", new TreeMap<>(), DataFolder::readMyId),
                Features.ALL,
                (code, line, cause) -> fatalErrors.add(line),
                HostEnvironment.real());
    }

    /** Starts a standalone server, and waits until it serves clients. */
    static PageServer serving(Path folder, String more) throws IOException {
        PageServer started = new PageServer(folder, more);
        patiently().until(started.server::isServing);
        return started;
    }

    static ConditionFactory patiently() {
        return await().dontCatchUncaughtExceptions()
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1));
    }

    String address() {
        return "127.0.0.1:" + server.clientPort();
    }

    Client connect() throws InterruptedException {
        return Client.connect(Servers.parse(address()), Transport.PLAIN, 40_000, List.of(), new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        });
    }

    Http admin() {
        return Http.at(server.adminPort()).as("digest super:test");
    }

    /** Runs a command as the super user, requires success, and returns the printed objects. */
    List<Map<String, @Nullable Object>> json(String line) {
        return json(0, line + " --server " + address() + " --auth-file " + login);
    }

    /** Runs a command with {@code --json}, and returns the objects of both outputs. A plus sign is a space within a word. */
    static List<Map<String, @Nullable Object>> json(int exitCode, String line) {
        List<String> words = Stream.of((line + " --json").split(" ", -1))
                .map(word -> word.replace('+', ' '))
                .toList();
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        Map<String, Function<VerbContext, Object>> inSession = Verbs.ofShell(Verbs.ALL);
        Function<VerbContext, Object> verb = inSession.get(words.get(0));
        int code;
        try (ClientCommands commands = new ClientCommands(inSession);
                PrintWriter writer = new PrintWriter(printed, true, StandardCharsets.UTF_8)) {
            ConnectionOptions options = new ConnectionOptions();
            CommandLine command = verb == null
                    ? Main.line(Verbs.ALL.stream()
                            .filter(each -> each.name().equals(words.get(0)))
                            .toList())
                    : commands.single(
                            verb,
                            options,
                            new SingleCommand(options, InputStream.nullInputStream(), printed, printed, false));
            code = command.setOut(writer)
                    .setErr(writer)
                    .execute(words.stream().skip(verb == null ? 0 : 1).toArray(String[]::new));
        }
        String text = printed.toString(StandardCharsets.UTF_8);
        assertThat(code).as(line + ": " + text).isEqualTo(exitCode);
        return text.lines()
                .filter(each -> each.startsWith("{"))
                .map(JsonText::parse)
                .toList();
    }

    @Override
    public void close() {
        server.close();
        assertThat(fatalErrors).isEmpty();
    }
}
