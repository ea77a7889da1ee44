package synod.cli.incidents;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import synod.cli.CommandRun;
import synod.cli.LocalServers;
import synod.client.Client;
import synod.server.Server;
import synod.testkit.Await;
import synod.testkit.FourLetters;
import synod.testkit.Wire;
import synod.testkit.ZooCfg;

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

    private final LocalServers servers = new LocalServers();
    private final Map<Integer, Server> running = new TreeMap<>();
    private final List<Wire> sockets = new ArrayList<>();

    /**
     * @param listsClientPorts false to leave the client ports out of the server lines
     * @param settings returns further lines for a server
     */
    Site(Path folder, int size, boolean listsClientPorts, IntFunction<String> settings) throws IOException {
        List<ZooCfg> files = servers.prepare(folder, size, listsClientPorts);
        for (int id = 1; id <= size; id++) {
            ZooCfg file = files.get(id - 1)
                    .with(ZooCfg.SUPER_USER, ZooCfg.SLOW_ELECTIONS)
                    .with("minSessionTimeout=1000", "maxSessionTimeout=60000", settings.apply(id));
            running.put(id, servers.start(file));
        }
        servers.awaitServing();
    }

    String address(int id) {
        return servers.address(id);
    }

    int adminPort(int id) {
        return servers.adminPort(id);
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
            if (FourLetters.ask(servers.clientPort(id), "srvr").contains("Mode: follower")) {
                ids.add(id);
            }
        }
        return ids;
    }

    void stop(int id) {
        servers.stop(Objects.requireNonNull(running.remove(id)));
    }

    Client connect(int id) throws InterruptedException {
        return LocalServers.connect(address(id));
    }

    /** Opens a session whose client never sends anything again, and returns its id. */
    long openFrozenSession(int id, int timeoutMillis) throws IOException {
        Wire wire = new Wire(servers.clientPort(id));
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
        CommandRun run = CommandRun.of(List.of(line.split(" ", -1)));
        return new Result(run.code(), run.text().replaceAll(" +", " "));
    }

    /** Repeats a command until it prints a text, and returns its output as one line. */
    static String awaitText(String line, String part) {
        return Await.text(() -> run(line).flat(), part);
    }

    @Override
    public void close() throws IOException {
        closeSockets();
        servers.close();
    }
}
