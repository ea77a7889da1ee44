package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
import synod.testkit.Ports;
import synod.testkit.ZooCfg;

/** Servers in this process. {@link #close} stops them, and fails the test if one has had a fatal error. */
public final class LocalServers implements AutoCloseable {
    private final List<String> fatalErrors = new CopyOnWriteArrayList<>();
    private final List<Server> running = new ArrayList<>();
    private final Map<Integer, Integer> clientPorts = new TreeMap<>();
    private final Map<Integer, Integer> adminPorts = new TreeMap<>();

    /**
     * Prepares a standalone server or an ensemble. The servers keep their ports after a restart, and know each other's admin ports.
     *
     * @param listsClientPorts false to leave the client ports out of the {@code server.N} entries
     */
    public List<ZooCfg> prepare(Path folder, int size, boolean listsClientPorts) throws IOException {
        List<String> common = new ArrayList<>();
        for (int id = 1; size > 1 && id <= size; id++) {
            common.add(ZooCfg.serverLine(id) + (listsClientPorts ? ";" + address(id) : ""));
        }
        common.add(IntStream.rangeClosed(1, size)
                .mapToObj(id -> id + ":" + adminPort(id))
                .collect(Collectors.joining(",", "synod.admin.serverPorts=", "")));
        List<ZooCfg> files = new ArrayList<>();
        for (int id = 1; id <= size; id++) {
            files.add(ZooCfg.member(folder.resolve(Integer.toString(id)), id)
                    .with("clientPort=" + clientPort(id), "admin.serverPort=" + adminPort(id))
                    .with(common));
        }
        return files;
    }

    /** Returns the client port of a prepared server. */
    public int clientPort(int id) {
        return clientPorts.computeIfAbsent(id, unused -> Ports.free());
    }

    public int adminPort(int id) {
        return adminPorts.computeIfAbsent(id, unused -> Ports.free());
    }

    public String address(int id) {
        return "127.0.0.1:" + clientPort(id);
    }

    public Server start(ZooCfg file) throws IOException {
        return start(file, Features.ALL, HostEnvironment.real());
    }

    public Server start(ZooCfg file, Features features, HostEnvironment environment) throws IOException {
        Server server = Server.start(
                features.parser().parse(file.text(), "test", new TreeMap<>(), DataFolder::readMyId),
                features,
                (code, line, cause) -> fatalErrors.add(line),
                environment);
        running.add(server);
        return server;
    }

    /** Returns the servers in the order of their starts. */
    public List<Server> running() {
        return List.copyOf(running);
    }

    public void awaitServing() {
        Await.until(() -> !fatalErrors.isEmpty() || running.stream().allMatch(Server::isServing));
        assertThat(fatalErrors).isEmpty();
    }

    public void stop(Server server) {
        running.remove(server);
        server.close();
    }

    /** Opens a session that ignores all events. */
    public static Client connect(String address) throws InterruptedException {
        Client.Listener deaf = new Client.Listener() {
            @Override
            public void onEvent(Event event) {}

            @Override
            public void onState(Client.State state, String detail) {}
        };
        return Client.connect(Servers.parse(address), Transport.PLAIN, Cluster.SESSION_MILLIS, List.of(), deaf);
    }

    @Override
    public void close() {
        running.parallelStream().forEach(Server::close);
        assertThat(fatalErrors).isEmpty();
    }
}
