package synod.sim.storm;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import synod.kernel.Bytes;
import synod.tree.Acl;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Requests of a group of clients that do not wait for answers before they send the next one. */
final class StormLoad {
    static final String ZNODE = "/storm";

    private final Storm storm;
    private final List<StormClient> clients;
    private int next;
    private boolean isStopped;

    StormLoad(Storm storm, List<StormClient> clients) {
        this.storm = storm;
        this.clients = clients;
    }

    /** Connects clients, each with an address of its own, and waits until all have a session. */
    static List<StormClient> connect(
            Storm storm, int count, int firstMachine, int timeoutMillis, List<StormServer> servers) {
        List<StormClient> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            StormClient client = new StormClient(storm, firstMachine + i, timeoutMillis, storm.isOn(), servers).at(i);
            clients.add(client);
            client.start();
        }
        storm.runUntil("all clients are connected", () -> clients.stream().allMatch(StormClient::isConnected));
        return clients;
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static ClientRequest read(String path) {
        return new ClientRequest.GetData(bytes(path), false);
    }

    static ClientRequest watch(String path) {
        return new ClientRequest.GetData(bytes(path), true);
    }

    static ClientRequest write(String path, Bytes data) {
        return new ClientRequest.Write(new Request.SetData(bytes(path), data, -1));
    }

    static ClientRequest create(String path) {
        return create(path, "");
    }

    static ClientRequest create(String path, String data) {
        return new ClientRequest.Write(
                new Request.Create(bytes(path), bytes(data), Acl.OPEN, CreateMode.PERSISTENT, -1, false));
    }

    /** Creates znodes, and waits for them. */
    static void create(Storm storm, StormClient client, List<String> paths) {
        int[] open = {paths.size()};
        for (String path : paths) {
            client.send(create(path), result -> open[0]--);
        }
        storm.runUntil("znodes are created", () -> open[0] == 0);
    }

    /** Sends a request at a constant rate, through one client after the other. */
    void start(double perSecond, ClientRequest request, Meter meter) {
        long interval = (long) (Storm.SECOND / perSecond);
        storm.after(interval, () -> {
            if (!isStopped) {
                start(perSecond, request, meter);
                long sent = storm.now();
                meter.onSent();
                nextClient().send(request, result -> meter.onAnswer(sent, result == StormClient.Result.OK));
            }
        });
    }

    StormClient nextClient() {
        return clients.get(next++ % clients.size());
    }

    void stop() {
        isStopped = true;
    }
}
