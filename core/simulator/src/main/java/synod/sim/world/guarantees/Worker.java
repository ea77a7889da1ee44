package synod.sim.world.guarantees;

import java.util.List;
import synod.check.ClientHistory;
import synod.sim.world.ClientConnection;
import synod.sim.world.ReplyHandler;
import synod.sim.world.SimRequests;
import synod.sim.world.World;
import synod.tree.CreateMode;
import synod.tree.ErrorCode;
import synod.tree.Paths;
import synod.tree.Request;
import synod.wire.zookeeper.ClientRequest;
import synod.wire.zookeeper.ReplyDecoder;

/** A busy client. It reads the counters of the others, looks for the znodes of the holders, and may write a counter of its own. */
final class Worker {
    final LibraryClient client;

    private final Clients all;
    private final World world;
    private final ClientConnection connection;
    private final int home;
    private final boolean writes;
    private final boolean syncs;
    private long value;
    private boolean hasCounter;

    /** The session of the last write, if its result is unknown; otherwise 0. */
    private long doubtfulSession;

    /** A write or a sync would keep a client from reading at a server that lags. So not every worker sends them. */
    enum Role {
        WRITER,
        RIVAL,
        READER
    }

    Worker(Clients all, Role role, int home) {
        this.all = all;
        this.world = all.world();
        this.home = home;
        this.writes = role == Role.WRITER;
        this.syncs = role != Role.READER;
        this.client = new LibraryClient(all, role + " " + home, all.random().nextInt(5, 21), home);
        this.connection = client.connection;
        client.repeat(all.tickNanos() / 2, this::step);
    }

    private void step() {
        if (connection.server() != world.nodes().get(home) && all.random().nextInt(30) == 0) {
            client.moveTo(home);
        } else if (syncs && !writes && all.random().nextInt(4) > 0) {
            lookForHolders();
        } else {
            useCounter();
            if (writes && all.random().nextInt(12) == 0) {
                int next = all.random().nextBoolean() ? home : all.anyServer();
                world.timeline().after(all.random().nextLong(all.tickNanos() / 4), () -> client.moveTo(next));
            }
        }
    }

    /** Sends one read or write. */
    void useCounter() {
        if (!writes) {
            read(all.anyServer(), syncs, false);
        } else if (!hasCounter) {
            Request create = SimRequests.create(Clients.counterOf(home), "0", CreateMode.PERSISTENT);
            connection.send(
                    new ClientRequest.Write(create),
                    reply -> hasCounter = reply.error() == 0 || reply.error() == ErrorCode.NODE_EXISTS.code());
        } else if (doubtfulSession != 0) {
            read(home, doubtfulSession != connection.session(), true);
        } else if (all.random().nextBoolean()) {
            read(home, false, false);
        } else {
            write();
        }
    }

    private void write() {
        String counter = Clients.counterOf(home);
        long written = ++value;
        long askedAt = world.now();
        doubtfulSession = connection.session();
        connection.send(
                new ClientRequest.Write(SimRequests.setData(counter, Long.toString(written), -1)), new ReplyHandler() {
                    @Override
                    public void onReply(ReplyDecoder reply) {
                        doubtfulSession = reply.error() == 0 ? 0 : doubtfulSession;
                        all.history()
                                .wrote(
                                        counter,
                                        written,
                                        askedAt,
                                        reply.error() == 0 ? world.now() : ClientHistory.NEVER);
                    }

                    @Override
                    public void onLost() {
                        all.history().wrote(counter, written, askedAt, ClientHistory.NEVER);
                    }
                });
    }

    private void read(int server, boolean isSynced, boolean isOwn) {
        String counter = Clients.counterOf(server);
        long askedAt = world.now();
        Runnable get = () -> connection.send(new ClientRequest.GetData(SimRequests.bytes(counter), false), reply -> {
            if (reply.error() == 0 || reply.error() == ErrorCode.NO_NODE.code()) {
                long found = reply.error() == 0 ? Long.parseLong(reply.readString()) : 0;
                boolean isLeaseWrong = world.readsRelyOnClocks() && Episodes.hasSuspended(world);
                boolean isFresh = isSynced || (world.areReadsLinearizable() && !isLeaseWrong);
                all.history().read(counter, new ClientHistory.Read(found, isFresh, isOwn, askedAt, world.now()));
                doubtfulSession = 0;
            }
        });
        if (isSynced) {
            afterSync(get);
        } else {
            get.run();
        }
    }

    private void afterSync(Runnable read) {
        connection.send(new ClientRequest.Sync(Paths.ROOT), reply -> {
            if (reply.error() == 0) {
                read.run();
            }
        });
    }

    private void lookForHolders() {
        long askedAt = world.now();
        List<Long> known = List.copyOf(all.holders());
        afterSync(() -> connection.send(new ClientRequest.GetChildren(Paths.ROOT, false, false), reply -> {
            if (reply.error() != 0) {
                return;
            }
            List<String> children = reply.readList(ReplyDecoder::readString);
            for (long session : known) {
                if (children.contains(Clients.lockOf(session).substring(1))) {
                    all.history().seenAlive(session, askedAt);
                } else {
                    all.history().seenEnded(session, world.now());
                    all.holders().remove(session);
                }
            }
        }));
    }
}
