package synod.sim.host;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import synod.kernel.Bytes;
import synod.replica.port.AddressMemory;
import synod.replica.port.LimitedConnection;
import synod.replica.port.PortHost;
import synod.replica.port.RequestLimits;
import synod.replica.port.RequestMemory;

/** The port for clients of ZooKeeper's protocol. It drives the {@link RequestLimits} of a server with simulated sockets. */
final class SimClientPort implements PortHost {
    private static final long MILLISECOND = 1_000_000L;

    private final SimProcess process;
    private final SimServer server;
    private final HostLimits settings;
    private final RequestLimits limits;
    private final Map<Long, ClientSocket> sockets = new LinkedHashMap<>();
    private final Set<ClientSocket> withUnreadBytes = new LinkedHashSet<>();

    /** The connections share this many addresses, as far as the memory is concerned. */
    private final List<AddressMemory> addresses =
            List.of(new AddressMemory(), new AddressMemory(), new AddressMemory());

    SimClientPort(SimProcess process, HostLimits settings) {
        this.process = process;
        this.server = process.server;
        this.settings = settings;
        this.limits = new RequestLimits(settings.requests(), settings.throttle(), this, server.clock());
    }

    // ---- the network

    void onFrame(long connection, Bytes frame) {
        ClientSocket socket = sockets.computeIfAbsent(
                connection, number -> new ClientSocket(this, number, addresses.get((int) (number % addresses.size()))));
        socket.add(frame);
        long nanos = frame.length() > settings.requests().smallBytes() ? server.machine.stallInsideFrameNanos() : 0;
        if (nanos > 0 && socket.delayEndOfLastFrame()) {
            process.after(nanos, () -> {
                socket.deliverLateBytes();
                planRead();
            });
        }
        withUnreadBytes.add(socket);
        planRead();
    }

    /** Plans one read of each socket that is readable. */
    void planRead() {
        for (ClientSocket socket : withUnreadBytes) {
            if (!socket.isReadPlanned && socket.isReadable()) {
                socket.isReadPlanned = true;
                process.whenAwake(() -> read(socket));
            }
        }
    }

    private void read(ClientSocket socket) {
        socket.isReadPlanned = false;
        if (socket.isReadable()) {
            socket.read();
        }
        if (socket.isDrained()) {
            withUnreadBytes.remove(socket);
        } else {
            planRead();
        }
    }

    /** Ends a connection after the present work of the loop, and then tells the node. Returns false if it is not one of this port. */
    boolean close(long connection) {
        ClientSocket socket = sockets.get(connection);
        if (socket != null && socket.close()) {
            withUnreadBytes.remove(socket);
            process.input(node -> {
                sockets.remove(connection);
                limits.onGone(socket);
                node.front().onGone(connection);
            });
        }
        return socket != null;
    }

    void closeNow(ClientSocket socket) {
        close(socket.number());
        memory().forget(socket);
        process.reset(socket.number());
    }

    // ---- the node

    void onReplies(long connection, Bytes frames) {
        ClientSocket socket = sockets.get(connection);
        if (socket != null) {
            socket.onReplies(frames);
        }
    }

    void setReading(long connection, boolean on) {
        ClientSocket socket = sockets.get(connection);
        if (socket != null) {
            socket.setReading(on);
            if (on) {
                memory().onResumedByReplica();
            }
        }
    }

    /** Ends a turn, after its replies. */
    void flush() {
        limits.endOfTurn(process.turns.now());
        planRead();
        if (!settings.equals(HostLimits.WIDE)) {
            check();
        }
    }

    private void check() {
        RequestMemory.Sizes sizes = settings.requests();
        long bytes = memory().bytes();
        // A read closes connections beyond twice the limit and one frame. Reservations can follow until the next read.
        if (bytes > 3 * sizes.limitBytes() + 2L * sizes.maxFrameBytes()) {
            throw new ViolationException(server + " has " + bytes + " bytes of requests, beyond its last limit");
        }
        if (bytes != 0 && sockets.values().stream().allMatch(ClientSocket::isIdle)) {
            throw new ViolationException(server + " counts " + bytes + " bytes of requests, but has no request");
        }
        server.owner.onRequestsChecked();
    }

    // ---- for the sockets

    RequestMemory memory() {
        return limits.memory();
    }

    boolean admits(Bytes frame, boolean isConnect) {
        if (isConnect && !limits.throttle().admitsConnect(frame, server.clock())) {
            count("connect request throttled");
            return false;
        }
        if (!limits.throttle().admits(frame.length())) {
            count("large request throttled");
            return false;
        }
        return true;
    }

    void onRequest(ClientSocket socket, Bytes frame) {
        limits.onRequest(socket, frame, server.clock());
    }

    void onAnswered(ClientSocket socket, int length) {
        limits.onAnswered(socket, length);
    }

    boolean hasKeepalives() {
        return process.setup.replica().zookeeper().protocol().hasKeepalives();
    }

    boolean isWritable(long connection) {
        return process.backlog().isWritable(connection);
    }

    void count(String effect) {
        server.owner.count(effect);
    }

    // ---- for the limits

    @Override
    public void pass(long connection, Bytes frame) {
        process.turns.onClientFrame(connection, frame);
    }

    @Override
    public void passLate(long connection, Bytes frame) {
        count("late request");
        process.take(node -> node.front().onLateFrame(connection, frame));
    }

    @Override
    public void forEachConnection(Consumer<LimitedConnection> visitor) {
        sockets.values().forEach(visitor);
    }

    @Override
    public void closeForMemory(long connection, String reason) {
        ClientSocket socket = sockets.get(connection);
        if (socket != null) {
            count("connection closed for memory");
            server.owner.trace(server.id, "closes connection " + connection + ": " + reason);
            closeNow(socket);
        }
    }

    @Override
    public void reportWaitForMemory(long connection, int length) {
        server.owner.trace(server.id, "has no memory for " + length + " bytes of connection " + connection);
    }

    @Override
    public void runAfter(int millis, Runnable task) {
        process.after(millis * MILLISECOND, () -> process.whenAwake(task));
    }

    @Override
    public double random() {
        return (server.machine.coin() >>> 11) * 0x1.0p-53;
    }
}
