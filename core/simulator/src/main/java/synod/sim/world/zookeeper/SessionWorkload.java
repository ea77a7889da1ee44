package synod.sim.world.zookeeper;

import synod.sim.world.ClientScript;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimClient;
import synod.sim.world.SimRequests;
import synod.sim.world.Workload;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/**
 * Each client writes znodes of its own: counters, containers, an ephemeral and one with a time to live. Every world with clients
 * needs this workload, because its healthy phase waits for their writes.
 */
public final class SessionWorkload implements Workload {

    /** Returns the znode with a time to live of a client. It is created and removed all the time. */
    static String shortLived(int client) {
        return "/t" + client;
    }

    @Override
    public void onCreated(World world) {
        for (SimClient client : world.clients()) {
            if (!client.isReader()) {
                new Writer(client).offer();
            }
        }
    }

    private static final class Writer implements ClientScript.Listener {

        private final SimClient client;
        private final ClientScript script;
        private final ContainerRequests container;
        private boolean hasEphemeral;

        Writer(SimClient client) {
            this.client = client;
            this.script = client.script();
            this.container = new ContainerRequests(client, script.number());
        }

        void offer() {
            CounterRequests counter = new CounterRequests(client, script.number());
            script.offer(1, (key, value) -> counter.run());
            script.offer(1, (key, value) -> createEphemeral());
            script.offer(1, (key, value) -> container.run());
            script.offer(1, (key, value) -> createShortLived());
            script.offer(1, (key, value) -> listRoot());
            script.listen(this);
        }

        private void createEphemeral() {
            if (!hasEphemeral) {
                hasEphemeral = true;
                write(SimRequests.create("/e" + Long.toHexString(client.session()), "", CreateMode.EPHEMERAL));
            }
        }

        private void createShortLived() {
            long ttlMillis = 1L + script.random().nextInt(1_500);
            write(SimRequests.create(shortLived(script.number()), "", CreateMode.PERSISTENT_WITH_TTL, ttlMillis));
        }

        private void listRoot() {
            boolean isWatching = script.random().nextInt(4) == 0;
            client.send(new ClientRequest.GetChildren(SimRequests.bytes("/"), isWatching, false), ReplyHandler.NONE);
        }

        private void write(Request request) {
            client.send(new ClientRequest.Write(request), ReplyHandler.NONE);
        }

        @Override
        public void onSessionEnded(long session) {
            hasEphemeral = false;
        }
    }
}
