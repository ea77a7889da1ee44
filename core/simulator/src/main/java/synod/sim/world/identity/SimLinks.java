package synod.sim.world.identity;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.ByteReader;
import synod.kernel.ByteWriter;
import synod.kernel.HostPort;
import synod.kernel.LogLine;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.replica.identity.links.Endpoint;
import synod.replica.identity.links.IpAddress;
import synod.replica.identity.links.LinkHost;
import synod.replica.identity.links.LinkTable;
import synod.replica.identity.links.PeerChannel;
import synod.replica.identity.links.PeerWire;
import synod.replica.identity.links.Scheduler;
import synod.replica.members.list.ServerLine;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;
import synod.sim.host.ViolationException;

/** The peer port, the sockets and the resolver of one process. */
final class SimLinks implements LinkHost, Scheduler {
    static final int PORT = 2888;

    private final SimHost host;
    private final IdentityWorld world;
    private final Consumer<Runnable> loop;
    private final Map<String, IpAddress> lastAddresses = new TreeMap<>();
    private final List<Wire> wires = new ArrayList<>();
    private @Nullable LinkTable table;
    private long suspendedNanos;

    /** @param loop runs a task on the event loop */
    SimLinks(SimHost host, Consumer<Runnable> loop) {
        this.host = host;
        this.world = host.world;
        this.loop = loop;
    }

    void start(LinkTable links) {
        table = links;
        links.prepare();
        links.start();
    }

    /** Returns the machines at the other end of the admitted connections. */
    List<SimHost> peers() {
        return wires.stream()
                .filter(wire -> wire.channel.isOpen())
                .map(wire -> wire.remote)
                .toList();
    }

    /** @param isSilent true if the other ends learn of it only when they send */
    void end(boolean isSilent) {
        table = null;
        for (Wire wire : List.copyOf(wires)) {
            wire.isClosed |= isSilent;
            wire.close();
        }
    }

    /** Lets the clock miss some time. The peers close their ends meanwhile, which this process learns when it sends. */
    void suspend(long nanos) {
        suspendedNanos += nanos;
        for (Wire wire : wires) {
            Wire far = wire.other;
            wire.hasGap = true;
            far.other = far;
            far.receive(far::close);
        }
    }

    @Override
    public long now() {
        return world.timeline.now() + 1 - suspendedNanos;
    }

    @Override
    public long coin() {
        return world.random.nextLong();
    }

    @Override
    public void after(long millis, Runnable task) {
        later(millis * IdentityWorld.MILLISECOND, task);
    }

    private void later(long nanos, Runnable task) {
        world.timeline.after(nanos, () -> {
            if (table != null) {
                loop.accept(task);
            }
        });
    }

    @Override
    public void log(LogLine line) {
        host.log(line);
    }

    @Override
    public void lookUp(String name, Consumer<LinkHost.Lookup> then) {
        later(0, () -> {
            IpAddress found = world.resolve(host, name);
            if (found != null) {
                lastAddresses.put(name, found);
                SimHost reached = world.hostAt(found);
                host.hasWrongAddress |= reached != null && !reached.name.equals(name);
            }
            then.accept(found == null ? LinkHost.Lookup.MISSING : LinkHost.Lookup.FOUND);
        });
    }

    @Override
    public List<IpAddress> addressesOf(String name) {
        IpAddress last = lastAddresses.get(name);
        return last == null ? List.of() : List.of(last);
    }

    @Override
    public void onMoved(String name, IpAddress address) {
        lastAddresses.put(name, address);
    }

    @Override
    public void readServerLines(Consumer<@Nullable String> then) {
        after(1, () -> then.accept(host.files.lines.text()));
    }

    @Override
    public Endpoint listener() {
        ServerLine own = host.linesInUse.find(host.number);
        boolean isEverywhere =
                own != null && ServerLine.isEverywhere(own.peerAddress().host());
        return new Endpoint(isEverywhere ? IpAddress.WILDCARD : host.address, PORT);
    }

    @Override
    public void connect(NodeId peer, HostPort named, Runnable onFailure) {
        SimHost target = world.hostAt(addressesOf(named.host()).get(0));
        SimLinks listening = target == null ? null : target.links;
        if (target == null || !world.connects(host, target)) {
            after(1_000, onFailure);
        } else if (listening == null) {
            after(1, onFailure);
        } else {
            long delay = target.inboundDelayNanos + world.random.nextLong(5 * IdentityWorld.MILLISECOND);
            Wire near = new Wire(target, peer, delay);
            Wire far = listening.new Wire(host, null, delay);
            near.other = far;
            far.other = near;
            later(delay, near.channel::onConnected);
            listening.later(delay, far.channel::onConnected);
        }
    }

    /** One end of a TCP connection. */
    private final class Wire implements PeerWire {
        private final SimHost remote;
        private final IpAddress remoteAddress;
        private final long delay;
        private final PeerChannel channel;
        private Wire other = this;
        private boolean isClosed;

        /** True once a partition has swallowed bytes. The connection is reset by the first bytes after it. */
        private boolean hasGap;

        Wire(SimHost remote, @Nullable NodeId dialled, long delay) {
            this.remote = remote;
            this.remoteAddress = remote.address;
            this.delay = delay;
            this.channel = new PeerChannel(Objects.requireNonNull(table), this, dialled);
            wires.add(this);
        }

        private void carry(Runnable arrival) {
            if (isClosed) {
                return;
            }
            if (!world.connects(host, remote)) {
                hasGap = true;
            } else if (hasGap || other.isClosed) {
                later(2 * delay, this::close);
            } else {
                other.receive(arrival);
            }
        }

        private void receive(Runnable arrival) {
            later(delay, () -> {
                if (!isClosed) {
                    arrival.run();
                }
            });
        }

        @Override
        public void send(PeerHello hello) {
            ByteWriter out = new ByteWriter(PeerHello.LENGTH);
            hello.encode(out);
            try {
                PeerHello decoded = PeerHello.decode(new ByteReader(out.toBytes()));
                carry(() -> other.channel.onHello(decoded));
            } catch (MalformedBytesException e) {
                throw new ViolationException("cannot decode " + hello + ": " + e.getMessage());
            }
        }

        @Override
        public void send(PeerMessage message) {
            carry(() -> {
                if (other.channel.onBytes()
                        && !remote.loses.test(message)
                        && !(remote.stallsSnapshots && message instanceof PeerMessage.SnapshotChunk)) {
                    world.checker.onMessage(host, remote);
                    other.channel.onMessage(message);
                }
            });
        }

        @Override
        public void flush() {
            // Each message has left at once.
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                wires.remove(this);
                later(0, channel::onClosed);
                if (world.connects(host, remote)) {
                    other.receive(other::close);
                }
            }
        }

        @Override
        public void closeAfterHello() {
            close();
        }

        @Override
        public IpAddress remoteHost() {
            return remoteAddress;
        }

        @Override
        public IpAddress localHost() {
            return host.address;
        }

        @Override
        public @Nullable String objectionToHost() {
            boolean isKnown = Stream.concat(
                            table == null ? Stream.empty() : table.memberHosts().stream(),
                            host.linesInUse.servers().stream()
                                    .map(line -> line.peerAddress().host()))
                    .anyMatch(remote.name::equals);
            return world.hasCertificates && !isKnown ? "its certificate names the host of no server line" : null;
        }

        @Override
        public String toString() {
            return remote.name;
        }
    }
}
