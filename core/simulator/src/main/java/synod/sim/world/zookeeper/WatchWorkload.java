package synod.sim.world.zookeeper;

import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.wire.zookeeper.ClientRequest;

/** Every fourth client watches the whole tree. {@link RootWatch} compares its events with its reads. */
public final class WatchWorkload implements Workload {

    private final boolean addsReads;

    /** @param addsReads true if the watchers also read the znodes of {@link SessionWorkload}, and not only the keys */
    public WatchWorkload(boolean addsReads) {
        this.addsReads = addsReads;
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            boolean isWatching = mayWatchRoot(client);
            client.script().listen(new RootWatch(world, client, isWatching));
            if (isWatching && addsReads) {
                client.script().offer(3, (key, value) -> read(client, SessionWorkload.shortLived(key)));
            }
        }
    }

    static boolean mayWatchRoot(SimClient client) {
        return client.script().number() % 4 == 1;
    }

    private static void read(SimClient client, String path) {
        client.send(new ClientRequest.Exists(SimRequests.bytes(path), false), reply -> {
            if (reply.error() == 0) {
                long mzxid = reply.readStat().mzxid();
                client.script().report(listener -> listener.onRead(path, mzxid));
            }
        });
    }
}
