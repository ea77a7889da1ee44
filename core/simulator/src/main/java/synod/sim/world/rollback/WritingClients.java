package synod.sim.world.rollback;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import synod.kernel.MalformedBytesException;
import synod.sim.host.SimServer;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientRoute;
import synod.sim.world.ReplyHandler;
import synod.sim.world.World;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/** One client for each server. Together they send as many writes as the run has ordered. */
final class WritingClients {
    private static final long MILLISECOND = 1_000_000L;

    private final World world;
    private final HistoryChecker checker;
    private final SplittableRandom random;
    private final List<Client> clients = new ArrayList<>();
    private boolean isPrepared;
    private int ordered;
    private int pending;
    private int maxPending = 1;

    WritingClients(World world, HistoryChecker checker, SplittableRandom random) {
        this.world = world;
        this.checker = checker;
        this.random = random;
    }

    void start() {
        world.nodes().forEach(server -> clients.add(new Client(server)));
        clients.forEach(Client::tick);
    }

    /** Replaces the last order. With one write at a time, each gets a slot of its own. */
    void order(int writes, int atOnce) {
        ordered = writes;
        maxPending = atOnce;
        send();
    }

    boolean isDone() {
        return ordered <= 0;
    }

    private void send() {
        List<Client> idle = new ArrayList<>(clients);
        idle.removeIf(client -> !client.connection.isConnected() || client.connection.pending() > 0);
        while (pending < Math.min(ordered, maxPending) && !idle.isEmpty()) {
            idle.remove(random.nextInt(idle.size())).write();
        }
    }

    private final class Client implements ClientConnection.User {
        private final SimServer server;
        private final ClientConnection connection;
        private boolean wasAccepted;

        Client(SimServer server) {
            this.server = server;
            this.connection =
                    new ClientConnection(world, this, ClientRoute.delayed(world.timeline(), () -> MILLISECOND / 5));
        }

        void tick() {
            world.timeline().after(random.nextLong(50 * MILLISECOND, 150 * MILLISECOND), this::tick);
            if (connection.keepAlive(server.isServing() ? List.of(server) : List.of(), random)) {
                send();
            }
        }

        void write() {
            if (!isPrepared) {
                connection.send(new ClientRequest.Write(Write.preparation()), reply -> isPrepared = true);
                return;
            }
            Write write = checker.newWrite(server);
            boolean hadNewLeader = checker.hasNewLeader(server);
            pending++;
            connection.send(new ClientRequest.Write(write.request()), new ReplyHandler() {
                @Override
                public void onReply(ReplyDecoder reply) throws MalformedBytesException {
                    pending--;
                    if (reply.error() == 0 && reply.readMulti().stream().allMatch(part -> part.error() == 0)) {
                        world.trace(server.id, "has acknowledged " + write);
                        write.zxid = reply.zxid();
                        checker.onAcknowledged(write, hadNewLeader && checker.hasNewLeader(server));
                        ordered--;
                        send();
                    }
                }

                @Override
                public void onLost() {
                    pending--;
                }
            });
        }

        @Override
        public int sessionMillis() {
            return 4_000;
        }

        @Override
        public void onConnected() {
            wasAccepted = true;
        }

        /** A server refuses a client that has seen a later zxid, so its operator restarts it. */
        @Override
        public void onDisconnected() {
            if (!wasAccepted) {
                connection.forgetSession();
            }
            wasAccepted = false;
        }

        @Override
        public String toString() {
            return "client of " + server;
        }
    }
}
