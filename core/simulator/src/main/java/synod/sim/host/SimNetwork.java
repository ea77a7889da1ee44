package synod.sim.host;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import synod.kernel.ByteWriter;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerCodec;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ElectionMessage;

/** Network between the servers of one ensemble. The same paths carry the messages of Multi-Paxos and the byte streams of ZAB. */
public final class SimNetwork implements Peers {
    /** One message out of this many is encoded and decoded, as on a real link. */
    private static final int ENCODED_EVERY = 8;

    private static final long MILLISECOND = 1_000_000L;
    private static final long RELINK_NANOS = MILLISECOND;
    private static final long SECOND = 1_000 * MILLISECOND;

    /** The time between two reads of the parts of a long message. */
    private static final long PART_NANOS = 50 * MILLISECOND;

    private static final long SLOW_READER_NANOS = 200 * MILLISECOND;

    /** The messages of one connection that wait for the bandwidth of a thin link. Those that have not left when it closes are lost. */
    private static final class SendQueue {
        long closedAt = Long.MAX_VALUE;
    }

    /** The way from one server to another. */
    private final class Path implements SimSocket.Path {
        final NodeId from;
        final NodeId to;

        /** The ends at {@link #from} of the connections to {@link #to}. */
        final List<SimSocket> sockets = new ArrayList<>();

        boolean isCut;

        /** True if the two servers refuse a link for Multi-Paxos. */
        boolean isRefused;

        /** The last times at which an election message was sent, and at which one has arrived. */
        long voteSentAt = Long.MIN_VALUE;

        long voteDeliveredAt = Long.MIN_VALUE;

        int inFlight;
        long cloggedUntil;
        long losesUntil;
        long lastArrival;
        LinkCondition condition = LinkCondition.IDEAL;

        /** The time at which the last byte of the sent messages has left the sender. */
        long busyUntil;

        SendQueue queue = new SendQueue();

        Path(NodeId from, NodeId to) {
            this.from = from;
            this.to = to;
        }

        boolean isLinked() {
            return !isCut && !isRefused;
        }

        @Override
        public boolean isCut() {
            return isCut || timeline.now() < losesUntil;
        }

        @Override
        public long occupy(int bytes) {
            if (condition.bytesPerSecond() > 0) {
                busyUntil = Math.max(timeline.now(), busyUntil) + bytes * SECOND / condition.bytesPerSecond();
            }
            return busyUntil;
        }

        @Override
        public long delayNanos() {
            NetworkFaults now = faults.get();
            long delay = now.delayNanos();
            if (now.delaySpread() > 0) {
                delay = (long) (delay * (0.5 + random.nextDouble() * now.delaySpread()));
            }
            if (now.clogMeanNanos() > 0 && random.nextInt(5_000) == 0) {
                cloggedUntil = timeline.now() + random.nextLong(2 * now.clogMeanNanos() + 1);
                log.count("path blocked");
            }
            delay += condition.delayNanos();
            if (condition.jitterNanos() > 0) {
                delay += random.nextLong(condition.jitterNanos());
            }
            return Math.max(delay, cloggedUntil - timeline.now());
        }

        @Override
        public long drainNanos() {
            return happens(faults.get().slowReaderPerMille()) ? random.nextLong(SLOW_READER_NANOS) : delayNanos();
        }
    }

    private final Timeline timeline;
    private final RunLog log;
    private final SplittableRandom random;
    private final Supplier<NetworkFaults> faults;
    private final List<SimServer> servers = new ArrayList<>();
    private final SimElectionPorts electionPorts = new SimElectionPorts();
    private final int size;

    /** The paths, ordered by sender and then by receiver. */
    private final List<Path> paths = new ArrayList<>();

    /** The end of the isolation of each server, by its number. */
    private final long[] isolatedUntil;

    private long carried;
    private long latestArrival;
    private long heldUntil;

    /**
     * Creates a network for the servers 1 to {@code size}.
     *
     * @param faults supplies the faults of the present time
     */
    public SimNetwork(
            Timeline timeline, RunLog log, SplittableRandom random, int size, Supplier<NetworkFaults> faults) {
        this.timeline = timeline;
        this.log = log;
        this.random = random;
        this.faults = faults;
        this.size = size;
        this.isolatedUntil = new long[size + 1];
        for (int from = 1; from <= size; from++) {
            for (int to = 1; to <= size; to++) {
                paths.add(new Path(NodeId.of(from), NodeId.of(to)));
            }
        }
    }

    /** Adds a server. Call this in the order of the numbers, from 1. */
    public void add(SimServer server) {
        servers.add(server);
    }

    /** Returns all servers, in the order of their numbers. */
    public List<SimServer> servers() {
        return Collections.unmodifiableList(servers);
    }

    private SimServer server(NodeId id) {
        return servers.get(id.value() - 1);
    }

    private Path path(NodeId from, NodeId to) {
        return paths.get((from.value() - 1) * size + to.value() - 1);
    }

    private boolean happens(int perMille) {
        return perMille > 0 && random.nextInt(1_000) < perMille;
    }

    // ---- links

    @Override
    public boolean isStandalone() {
        return size == 1;
    }

    @Override
    public void onStarted(SimServer server) {
        for (SimServer other : servers) {
            if (other != server && other.isUp()) {
                greet(server, other);
                linkUp(other.id, server.id);
                linkUp(server.id, other.id);
            }
        }
    }

    @Override
    public void onEnded(SimServer server, boolean isUnnoticed) {
        electionPorts.onEnded(server.id);
        boolean isSilent = faults.get().silentCuts();
        for (SimServer other : servers) {
            List<SimSocket> sockets = path(server.id, other.id).sockets;
            for (SimSocket socket : sockets) {
                if (isSilent && !isUnnoticed) {
                    socket.vanish();
                } else {
                    socket.close("connection reset");
                }
            }
            sockets.clear();
            if (other != server && !isSilent && !isUnnoticed) {
                linkDown(server.id, other.id);
            }
        }
    }

    /** Lets two servers compare their protocols, ensembles and releases, as they do at the beginning of each link. */
    private void greet(SimServer one, SimServer other) {
        if (!one.isUp() || !other.isUp()) {
            return;
        }
        PaxosReplica first = one.replica();
        PaxosReplica second = other.replica();
        boolean isRefused = first == null || second == null || areOfTwoEnsembles(first, second);
        if (first != null && second != null && (!first.accepts(other.levels()) || !second.accepts(one.levels()))) {
            isRefused = true;
            log.count("connection of another release refused");
            log.trace(one.id, "does not work with the release of " + other.id);
        }
        path(one.id, other.id).isRefused = isRefused;
        path(other.id, one.id).isRefused = isRefused;
    }

    private static boolean areOfTwoEnsembles(PaxosReplica one, PaxosReplica other) {
        return one.ensembleId() != other.ensembleId() && one.ensembleId() != 0 && other.ensembleId() != 0;
    }

    private void linkUp(NodeId from, NodeId to) {
        if (path(from, to).isLinked() && server(from).isUp()) {
            announce(from, to);
        }
    }

    private void announce(NodeId from, NodeId to) {
        server(to).input(replica -> replica.onLinkUp(from, server(from).levels()));
    }

    private void linkDown(NodeId from, NodeId to) {
        server(to).input(replica -> replica.onLinkDown(from));
    }

    /** Directions that are not cut are connected again after a short time. */
    @Override
    public void relink(SimServer from, NodeId peer) {
        discardQueue(path(from.id, peer));
        discardQueue(path(peer, from.id));
        linkDown(peer, from.id);
        linkDown(from.id, peer);
        timeline.after(RELINK_NANOS, () -> {
            greet(from, server(peer));
            linkUp(from.id, peer);
            linkUp(peer, from.id);
        });
    }

    private void discardQueue(Path path) {
        if (path.busyUntil > timeline.now()) {
            log.count("queue of a thin link discarded");
            path.queue.closedAt = timeline.now();
            path.queue = new SendQueue();
            path.lastArrival = Math.max(timeline.now(), path.lastArrival - (path.busyUntil - timeline.now()));
            path.busyUntil = timeline.now();
        }
    }

    // ---- messages

    @Override
    public void send(SimServer from, NodeId to, PeerMessage message) {
        NetworkFaults now = faults.get();
        Path path = path(from.id, to);
        if (!path.isLinked() || isLost(path, now, now.lossPerMille())) {
            return;
        }
        PeerMessage sent = ++carried % ENCODED_EVERY == 0 ? encodedAndDecoded(message) : message;
        transmit(path, message);
        SendQueue queue = path.queue;
        long leavesAt = path.busyUntil;
        Runnable arrival = () -> {
            if (path.isLinked() && leavesAt <= queue.closedAt) {
                log.mix(from.id.value(), to.value());
                server(to).input(replica -> replica.onPeerMessage(from.id, sent));
            }
        };
        carry(path, now, arrival);
        if (happens(now.repeatPerMille())) {
            log.count("message repeated");
            carry(path, now, arrival);
        }
    }

    /** Occupies a path with a limited bandwidth for the bytes of a message. The receiver notices the parts of a long one. */
    private void transmit(Path path, PeerMessage message) {
        if (path.condition.bytesPerSecond() == 0) {
            return;
        }
        ByteWriter out = new ByteWriter(256);
        PeerCodec.encode(message, out);
        long start = Math.max(timeline.now(), path.busyUntil);
        path.occupy(out.length());
        SendQueue queue = path.queue;
        for (long at = start + PART_NANOS; at < path.busyUntil; at += PART_NANOS) {
            timeline.after(at + path.condition.delayNanos() - timeline.now(), () -> {
                if (path.isLinked() && path.queue == queue && path.cloggedUntil <= timeline.now()) {
                    server(path.to).input(replica -> replica.onPeerBytes(path.from));
                }
            });
        }
    }

    @Override
    public void sendToElection(SimServer from, NodeId to, ElectionMessage message) {
        NetworkFaults now = faults.get();
        if (to.value() > size) {
            return;
        }
        Path path = path(from.id, to);
        path.voteSentAt = timeline.now();
        if (!path.isCut && server(to).isUp() && !electionPorts.connect(from, server(to))) {
            log.count("election message without a connection");
        } else if (!path.isCut && !isLost(path, now, now.electionLossPerMille())) {
            carry(path, now, () -> {
                if (!path.isCut) {
                    log.mix(from.id.value(), -to.value());
                    path.voteDeliveredAt = timeline.now();
                    server(to).toNode(node -> node.onElectionMessage(from.id, message));
                }
            });
        }
    }

    /** Returns true if a server has sent election messages to another since a time, and none has arrived. */
    public boolean withholdsVotes(NodeId from, NodeId to, long since) {
        Path path = path(from, to);
        return path.voteSentAt >= since && path.voteDeliveredAt <= since;
    }

    private boolean isLost(Path path, NetworkFaults now, int lossPerMille) {
        if (path.inFlight >= now.pathCapacity() || path.isCut()) {
            return true;
        }
        boolean isLost = happens(lossPerMille);
        if (isLost) {
            log.count("message lost");
        }
        return isLost;
    }

    private void carry(Path path, NetworkFaults now, Runnable arrival) {
        long at = Math.max(timeline.now(), path.busyUntil - Math.max(0, path.cloggedUntil - timeline.now()))
                + path.delayNanos();
        path.lastArrival = now.reorders() ? at : Math.max(at, path.lastArrival);
        latestArrival = Math.max(latestArrival, path.lastArrival);
        path.inFlight++;
        SimServer from = server(path.from);
        SimServer to = server(path.to);
        long fromSince = from.lastSwitch();
        long toSince = to.lastSwitch();
        // A restore takes longer than any connection keeps its messages.
        int rollbacks = from.rollbacks + to.rollbacks;
        timeline.after(path.lastArrival - timeline.now(), () -> {
            path.inFlight--;
            // A switch closes all connections. Without that, a message of an earlier log could reach a later one.
            if (from.lastSwitch() == fromSince
                    && to.lastSwitch() == toSince
                    && from.rollbacks + to.rollbacks == rollbacks) {
                arrival.run();
            }
        });
    }

    private static PeerMessage encodedAndDecoded(PeerMessage message) {
        ByteWriter out = new ByteWriter(256);
        PeerCodec.encode(message, out);
        try {
            return PeerCodec.decode(Bytes.wrap(out.array(), 0, out.length()));
        } catch (MalformedBytesException e) {
            throw new ViolationException("cannot decode an encoded message: " + message + ": " + e.getMessage());
        }
    }

    // ---- byte streams

    @Override
    public SimSocket dial(SimServer from, NodeId to) {
        Path there = path(from.id, to);
        Path back = path(to, from.id);
        SimSocket near = SimSocket.pair(timeline, there, back);
        keep(there, near);
        if (there.isCut() || back.isCut()) {
            timeline.after(there.delayNanos(), () -> near.reset("no route"));
            return near;
        }
        near.carry(() -> {
            keep(back, near.other());
            server(to).accept(near.other());
        });
        return near;
    }

    /** Returns true if a server still waits on a connection that it has dialled, and that a cut has silently destroyed within the given time. */
    public boolean hasDeadStream(NodeId server, long withinNanos) {
        return paths.stream()
                .filter(path -> path.from.equals(server))
                .anyMatch(path -> path.sockets.stream().anyMatch(socket -> socket.isNewlyDead(withinNanos)));
    }

    private static void keep(Path path, SimSocket socket) {
        path.sockets.removeIf(SimSocket::isClosed);
        path.sockets.add(socket);
    }

    /** Resets one random byte stream. Returns false if there is none. */
    public boolean breakStream() {
        List<SimSocket> open = paths.stream()
                .flatMap(path -> path.sockets.stream())
                .filter(socket -> !socket.isClosed())
                .toList();
        if (!open.isEmpty()) {
            reset(open.get(random.nextInt(open.size())));
        }
        return !open.isEmpty();
    }

    private static void reset(SimSocket socket) {
        socket.reset("connection reset");
        socket.other().reset("connection reset");
    }

    // ---- lasting conditions

    /** Sets the properties of both directions between two servers. {@link #heal} does not change them. */
    public void setLink(NodeId one, NodeId other, LinkCondition condition) {
        path(one, other).condition = condition;
        path(other, one).condition = condition;
    }

    /** Holds back all bytes from and to a server for a time. None is lost, and no connection breaks. */
    public void hold(NodeId server, long nanos) {
        for (SimServer other : servers) {
            path(server, other.id).cloggedUntil = timeline.now() + nanos;
            path(other.id, server).cloggedUntil = timeline.now() + nanos;
        }
    }

    /** Lets no byte pass between two servers for a time. They get no notification. */
    public void interrupt(NodeId one, NodeId other, long nanos, boolean losesBytes) {
        long until = timeline.now() + nanos;
        for (Path path : List.of(path(one, other), path(other, one))) {
            if (losesBytes) {
                path.losesUntil = Math.max(path.losesUntil, until);
            } else {
                path.cloggedUntil = Math.max(path.cloggedUntil, until);
            }
        }
    }

    /** Returns the time at which the thin links of a server have carried all bytes so far. */
    public long busyUntil(NodeId server) {
        return paths.stream()
                .filter(path -> path.from.equals(server) || path.to.equals(server))
                .mapToLong(path -> path.busyUntil)
                .max()
                .orElse(0);
    }

    // ---- partitions

    /** Returns true if neither direction between two servers is cut. */
    public boolean connects(NodeId one, NodeId other) {
        return !path(one, other).isCut() && !path(other, one).isCut();
    }

    /**
     * Cuts the paths between a group of servers and the others, in one or both directions.
     *
     * @param group has the bit {@code 1 << n} for the server with the number n
     * @param silent true if the servers get no notification
     */
    public void partition(long group, boolean oneWay, boolean silent) {
        for (Path path : paths) {
            if (isIn(group, path.from) != isIn(group, path.to) && (!oneWay || isIn(group, path.from))) {
                setCut(path, true, silent);
            }
        }
    }

    /** Cuts one direction between two servers until {@link #heal}. */
    public void cut(NodeId from, NodeId to, boolean silent) {
        setCut(path(from, to), true, silent);
    }

    /** Cuts all paths of a server until {@link #heal}. */
    public void isolate(NodeId server) {
        isolatedUntil[server.value()] = Long.MAX_VALUE;
        for (SimServer other : servers) {
            if (!other.id.equals(server)) {
                setCut(path(server, other.id), true, false);
                setCut(path(other.id, server), true, false);
            }
        }
    }

    /** Cuts all paths of a server for a time. */
    public void isolate(NodeId server, long nanos) {
        isolate(server);
        long end = timeline.now() + nanos;
        isolatedUntil[server.value()] = end;
        timeline.after(nanos, () -> {
            for (SimServer other : servers) {
                if (isolatedUntil[server.value()] == end && isolatedUntil[other.id.value()] <= end) {
                    setCut(path(server, other.id), false, false);
                    setCut(path(other.id, server), false, false);
                }
            }
        });
    }

    /** Returns the time at which the last message from before the last {@link #heal} arrives. */
    public long heldUntil() {
        return heldUntil;
    }

    /** Repairs all paths. */
    public void heal() {
        heldUntil = latestArrival;
        for (Path path : paths) {
            isolatedUntil[path.from.value()] = 0;
            path.cloggedUntil = 0;
            path.losesUntil = 0;
            path.busyUntil = 0;
            // Old messages on a clogged path must not delay new ones.
            path.lastArrival = 0;
            setCut(path, false, false);
        }
    }

    private void setCut(Path path, boolean isCut, boolean silent) {
        if (path.isCut == isCut) {
            return;
        }
        path.isCut = isCut;
        if (silent) {
            return;
        }
        greet(server(path.to), server(path.from));
        if (path.isLinked()) {
            announce(path.from, path.to);
        } else {
            linkDown(path.from, path.to);
        }
        if (isCut) {
            path.sockets.forEach(SimNetwork::reset);
        }
    }

    private static boolean isIn(long group, NodeId server) {
        return (group & (1L << server.value())) != 0;
    }
}
