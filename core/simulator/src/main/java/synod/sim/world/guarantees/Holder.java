package synod.sim.world.guarantees;

import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import synod.sim.world.ClientConnection;
import synod.sim.world.ClientProfile;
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
    private final int ticks;
    private final boolean watches;

    /** True if the client has a thin link, and watches its own znode instead. */
    private final boolean drains;

    private long holdingSession;
    private long watchingConnection;

    Holder(Clients all, int number, int server, int ticks) {
        SplittableRandom random = all.random();
        List<ClientProfile> profiles = List.of(ClientProfile.values());
        ClientProfile profile =
                random.nextInt(3) == 0 ? ClientProfile.JAVA : profiles.get(random.nextInt(profiles.size()));
        this.all = all;
        this.ticks = ticks;
        this.watches = random.nextBoolean();
        this.drains = watches && all.timers() != null && profile.outlastsABacklog() && random.nextInt(3) == 0;
        this.client = new LibraryClient(all, "holder " + number + " " + profile, ticks, server, profile, drains);
        all.world().count("client " + profile);
        if (watches) {
            client.expectEvents();
        }
        if (random.nextInt(3) == 0) {
            client.link.delayCloses(2L * ticks * all.tickNanos());
        }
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
                    new ClientRequest.AddWatch(
                            SimRequests.bytes(drains ? Clients.lockOf(session) : Clients.counterOf(all.anyServer())),
                            false),
                    ReplyHandler.NONE);
        } else if (all.random().nextInt(60) == 0) {
            die(all.random().nextBoolean());
        } else if (all.random().nextInt(60) == 0) {
            client.moveTo(all.anyServer());
        } else if (watches && all.random().nextInt(60) == 0) {
            client.link.mute();
        } else if (drains && all.random().nextInt(8) == 0) {
            causeBacklog();
        }
    }

    /** Causes so many events that they take twice the session timeout. */
    private void causeBacklog() {
        Request change = SimRequests.setData(Clients.lockOf(holdingSession), "", -1);
        Request changes = new Request.Multi(Collections.nCopies(2 * ticks * ClientLink.FRAMES_PER_TICK, change));
        client.connection.send(new ClientRequest.Write(changes), ReplyHandler.NONE);
    }

    void die(boolean writesFirst) {
        if (writesFirst) {
            Request last = SimRequests.setData(Clients.lockOf(holdingSession), "last", -1);
            client.connection.send(new ClientRequest.Write(last), ReplyHandler.NONE);
        }
        all.world().timeline().after(1_000_000, client::die);
    }
}
