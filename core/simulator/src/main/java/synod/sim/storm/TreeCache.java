package synod.sim.storm;

import java.util.List;
import synod.wire.zookeeper.ClientRequest;

/** A client that keeps copies of many znodes, and reads all of them again after each reconnect, as kazoo's tree cache does. */
final class TreeCache {
    private final Storm storm;
    private final StormClient client;
    private final List<ClientRequest> reads;
    private final Meter meter;
    private int loads;
    private int open;

    /** @param machine the number of its machine */
    TreeCache(Storm storm, int machine, int server, List<String> paths, Meter meter) {
        this.storm = storm;
        this.meter = meter;
        this.reads = paths.stream().map(StormLoad::read).toList();
        this.client = new StormClient(storm, machine, 8_000, false, storm.servers()).at(server);
        client.onConnected(this::load);
    }

    void start() {
        client.start();
    }

    /** Reads everything. Requests that are lost belong to an earlier connection, after which the cache loads again. */
    private void load() {
        loads++;
        int load = loads;
        open = reads.size();
        for (ClientRequest read : reads) {
            meter.onSent();
            long sent = storm.now();
            client.send(read, result -> {
                if (load == loads && result == StormClient.Result.OK) {
                    open--;
                    meter.onAnswer(sent, true);
                }
            });
        }
    }

    boolean isLoaded() {
        return loads > 0 && open == 0;
    }

    int loads() {
        return loads;
    }
}
