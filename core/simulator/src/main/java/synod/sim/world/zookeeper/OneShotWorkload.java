package synod.sim.world.zookeeper;

import synod.sim.world.ClientScript;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** Clients change a few znodes, and follow them with {@link OneShotWatches}, as the recipes for locks and elections do. */
public final class OneShotWorkload implements Workload {
    private static final String PARENT = "/watched";

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            ClientScript script = client.script();
            if (!client.isReader()) {
                script.offer(4, (key, value) -> change(client, path(key), value));
            }
            // The events of a persistent watch look the same.
            if (!WatchWorkload.mayWatchRoot(client)) {
                OneShotWatches watches = new OneShotWatches(world, client, PARENT);
                script.listen(watches);
                script.offer(
                        2,
                        (key, value) ->
                                watches.exists(path(key), script.random().nextBoolean()));
                script.offer(
                        1,
                        (key, value) ->
                                watches.getData(path(key), script.random().nextBoolean()));
                script.offer(
                        2,
                        (key, value) -> watches.getChildren(
                                script.random().nextBoolean() ? PARENT : path(key),
                                script.random().nextBoolean()));
            }
        }
    }

    private static String path(int key) {
        return PARENT + "/" + key % 2;
    }

    private static void change(SimClient client, String path, String value) {
        Request request = switch (client.script().random().nextInt(5)) {
            case 0 -> SimRequests.create(path, value, CreateMode.PERSISTENT);
            case 1 -> SimRequests.create(path, value, CreateMode.EPHEMERAL);
            case 2 -> SimRequests.delete(path);
            default -> SimRequests.setData(path, value, -1);
        };
        client.send(new ClientRequest.Write(request), reply -> {
            if (request instanceof Request.Create && reply.error() == ErrorCode.NO_NODE.code()) {
                client.send(
                        new ClientRequest.Write(SimRequests.create(PARENT, "", CreateMode.PERSISTENT)),
                        ReplyHandler.NONE);
            }
        });
    }
}
