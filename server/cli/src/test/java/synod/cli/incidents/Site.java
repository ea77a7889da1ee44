package synod.cli.incidents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import picocli.CommandLine;
import synod.cli.Main;
import synod.cli.Verbs;
import synod.cli.client.ConnectionOptions;
import synod.cli.client.SingleCommand;
import synod.cli.client.VerbContext;
import synod.cli.shell.ClientCommands;
import synod.client.Client;
import synod.client.Event;
import synod.client.Servers;
import synod.client.Transport;
import synod.server.Features;
import synod.server.Server;
import synod.server.data.DataFolder;
import synod.server.process.HostEnvironment;
import synod.testkit.Await;
import synod.testkit.Cluster;
import synod.testkit.FourLetters;
import synod.testkit.Ports;
import synod.testkit.Wire;

/** Servers in this process, and the command line of an operator. */
final class Site implements AutoCloseable {
    /** The login of the super user. */
    static final String SUPER = "digest:super:test";

    /** The exit code of a command, and both of its outputs with single spaces. */
    record Result(int code, String text) {
        /** Returns the text without the line breaks of a paragraph. */
        String flat() {
            return text.replaceAll("\\s+", " ");
        }
    }

    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private final Map<Integer, Server> running = new TreeMap<>();
    private final List<Integer> clientPorts = new ArrayList<>();
    private final List<Integer> adminPorts = new ArrayList<>();
    private final List<Wire> sockets = new ArrayList<>();

    /**
     * @param listsClientPorts false to leave the client ports out of the server lines
     * @param settings returns further lines for a server
     */
    Site(Path folder, int size, boolean listsClientPorts, IntFunction<String> settings) throws IOException {
        StringBuilder common = new StringBuilder("""
            clientPortAddress=127.0.0.1
            admin.serverAddress=127.0.0.1
            DigestAuthenticationProvider.superDigest=super:D/InIHSb7yEEbrWz8b9l71RjZJU=
            minSessionTimeout=1000
            maxSessionTimeout=60000
            synod.heartbeatMillis=300
            synod.electionTimeoutMillis=3000
            """);
        for (int id = 1; id <= size; id++) {
            clientPorts.add(Ports.free());
            adminPorts.add(Ports.free());
            String client = listsClientPorts ? ";" + address(id) : "";
            common.append(
                    size == 1
                            ? ""
                            : "server." + id + "=127.0.0.1:" + Ports.free() + ":" + Ports.free() + client + "\n");
        }
        common.append(IntStream.rangeClosed(1, size)
                .mapToObj(id -> id + ":" + adminPorts.get(id - 1))
                .collect(Collectors.joining(",", "synod.admin.serverPorts=", "\n")));
        for (int id = 1; id <= size; id++) {
            Path home = Files.createDirectories(folder.resolve(Integer.toString(id)));
            Files.writeString(home.resolve("myid"), Integer.toString(id));
            String text = common + "dataDir=" + home + "\nclientPort=" + clientPorts.get(id - 1) + "\nadmin.serverPort="
                    + adminPorts.get(id - 1) + "\n" + settings.apply(id);
            running.put(
                    id,
                    Server.start(
                            Features.ALL.parser().parse(text, "test", new TreeMap<>(), DataFolder::readMyId),
                            Features.ALL,
                            (code, line, cause) -> fatalErrors.add(line),
                            HostEnvironment.real()));
        }
        Await.until(() -> running.values().stream().allMatch(Server::isServing));
    }

    String address(int id) {
        return "127.0.0.1:" + clientPorts.get(id - 1);
    }

    int adminPort(int id) {
        return adminPorts.get(id - 1);
    }

    String adminAddress(int id) {
        return "127.0.0.1:" + adminPort(id);
    }

    /** Returns the numbers of the servers that do not lead. */
    List<Integer> followers() {
        return Await.await().until(this::presentFollowers, ids -> ids.size() == running.size() - 1);
    }

    private List<Integer> presentFollowers() throws IOException {
        List<Integer> ids = new ArrayList<>();
        for (int id : running.keySet()) {
            if (FourLetters.ask(clientPorts.get(id - 1), "srvr").contains("Mode: follower")) {
                ids.add(id);
            }
        }
        return ids;
    }

    void stop(int id) {
        Objects.requireNonNull(running.remove(id)).close();
    }

    Client connect(int id) throws InterruptedException {
        Client.Listener deaf = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        return Client.connect(Servers.parse(address(id)), Transport.PLAIN, Cluster.SESSION_MILLIS, List.of(), deaf);
    }

    /** Opens a session whose client never sends anything again, and returns its id. */
    long openFrozenSession(int id, int timeoutMillis) throws IOException {
        Wire wire = new Wire(clientPorts.get(id - 1));
        sockets.add(wire);
        return wire.openSession(timeoutMillis);
    }

    /** Closes the connections of all frozen sessions. */
    void closeSockets() throws IOException {
        for (Wire socket : sockets) {
            socket.close();
        }
    }

    /** Runs a command line. */
    static Result run(String line) {
        List<String> words = List.of(line.split(" ", -1));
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
        return new Result(code, printed.toString(StandardCharsets.UTF_8).replaceAll(" +", " "));
    }

    /** Repeats a command until it prints a text, and returns its output as one line. */
    static String awaitText(String line, String part) {
        return Await.text(() -> run(line).flat(), part);
    }

    @Override
    public void close() throws IOException {
        closeSockets();
        running.values().parallelStream().forEach(Server::close);
        assertThat(fatalErrors).isEmpty();
    }
}
