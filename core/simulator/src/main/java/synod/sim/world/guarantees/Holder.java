package synod.sim.world.guarantees;

import synod.sim.world.ClientConnection;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimRequests;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;

/** An idle client that owns an ephemeral znode. Some watch a counter, so that their server has a reason to send. In the end it dies. */
final class Holder {

    final LibraryClient client;

    private final Clients all;
    private final boolean watches;
    private long holdingSession;
    private long watchingConnection;

    Holder(Clients all, int number, int server, int ticks) {
        this.all = all;
        this.watches = all.random().nextInt(3) == 0;
        this.client = new LibraryClient(all, "holder " + number, ticks, server);
        client.repeat(all.tickNanos(), this::step);
    }

    private void step() {
        ClientConnection connection = client.connection;
        long session = connection.session();
        if (session != holdingSession) {
            Request create = SimRequests.create(Clients.lockOf(session), "", CreateMode.EPHEMERAL);
            connection.send(new ClientRequest.Write(create), reply -> {
                holdingSession = session;
                if (reply.error() == 0 || reply.error() == ErrorCode.NODE_EXISTS.code()) {
                    all.holders().add(session);
                }
            });
        } else if (watches && watchingConnection != connection.connection()) {
            watchingConnection = connection.connection();
            connection.send(
                    new ClientRequest.AddWatch(SimRequests.bytes(Clients.counterOf(all.anyServer())), false),
                    ReplyHandler.NONE);
        } else if (all.random().nextInt(60) == 0) {
            die(all.random().nextBoolean());
        } else if (all.random().nextInt(60) == 0) {
            client.moveTo(all.anyServer());
        }
    }

    void die(boolean writesFirst) {
        if (writesFirst) {
            Request last = SimRequests.setData(Clients.lockOf(holdingSession), "last", -1);
            client.connection.send(new ClientRequest.Write(last), ReplyHandler.NONE);
        }
        all.world().timeline().after(1_000_000, client::die);
    }
}
