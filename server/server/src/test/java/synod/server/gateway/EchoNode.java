package synod.server.gateway;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.replica.log.CloseReason;
import synod.server.loop.ClientEvents;
import synod.server.loop.Clients;
import synod.server.net.Sockets;
import synod.service.zookeeper.SaslStep;
import synod.service.zookeeper.watch.Watches;
import synod.tree.Identity;

/**
 * Node for tests. It answers the first frame of a connection with a connect response, and every other frame with a
 * reply that has the same xid. A test can switch the replies off. After the reply to a request of type 99 it closes the
 * connection. A request of type 98 closes all connections at once.
 */
final class EchoNode implements ClientEvents, FourLetterData {
    private final Sockets sockets;
    private Clients clients = new NoClients();
    private final Map<Long, Integer> frames = new LinkedHashMap<>();
    private final List<Runnable> unanswered = new ArrayList<>();
    final List<Long> gone = new ArrayList<>();
    final List<List<Identity>> proved = new ArrayList<>();
    final List<Bytes> received = new ArrayList<>();
    final List<Bytes> late = new ArrayList<>();
    final List<SaslStep> judged = new ArrayList<>();
    final Watches watches = new Watches();
    volatile boolean isServing = true;
    volatile boolean isReadOnly;
    volatile boolean isRecovering;
    volatile boolean isQuiet;
    volatile boolean hasLease = true;
    final List<Long> draining = new ArrayList<>();
    volatile int replyBytes = 16;
    private boolean isFlushAsked;

    EchoNode(Sockets sockets) {
        this.sockets = sockets;
    }

    void connect(Clients to) {
        clients = to;
    }

    @Override
    public void onClientConnected(long connection, Bytes address, List<Identity> proved) {
        frames.put(connection, 0);
        this.proved.add(proved);
    }

    @Override
    public void onClientFrame(long connection, Bytes frame) {
        int count = frames.merge(connection, 1, Integer::sum);
        received.add(frame);
        askFlush();
        if (count == 1) {
            ByteBuffer out = ByteBuffer.allocate(41);
            out.putInt(37).putInt(0).putInt(4000).putLong(0x1234).putInt(16).position(41);
            clients.reply(connection, out.array(), 0, 41);
        } else if (isQuiet) {
            unanswered.add(() -> answer(connection, frame));
        } else {
            answer(connection, frame);
        }
    }

    private void answer(long connection, Bytes frame) {
        ByteBuffer in = ByteBuffer.wrap(frame.toArray());
        ByteBuffer out = ByteBuffer.allocate(4 + replyBytes);
        out.putInt(replyBytes).putInt(in.getInt()).putLong(7).putInt(0);
        clients.reply(connection, out.array(), 0, out.capacity());
        int type = in.getInt();
        if (type == 99) {
            clients.close(connection, CloseReason.SESSION_CLOSED);
        } else if (type == 98) {
            clients.closeAll();
        }
    }

    /** Switches the replies on, and sends those that were left out. */
    void answerLate() {
        isQuiet = false;
        unanswered.forEach(Runnable::run);
        unanswered.clear();
        askFlush();
    }

    @Override
    public void onLateClientFrame(long connection, Bytes frame) {
        late.add(frame);
        onClientFrame(connection, frame);
    }

    @Override
    public void onSaslStep(long connection, SaslStep step) {
        judged.add(step);
    }

    @Override
    public void onClientWritable(long connection) {}

    @Override
    public void onClientDraining(long connection) {
        draining.add(connection);
        if (hasLease) {
            sockets.loop().execute(() -> order(port -> port.resumeSending(connection)));
        }
    }

    void order(Consumer<Clients> order) {
        order.accept(clients);
        askFlush();
    }

    @Override
    public void onClientGone(long connection) {
        gone.add(connection);
        askFlush();
    }

    private void askFlush() {
        if (!isFlushAsked) {
            isFlushAsked = true;
            sockets.loop().executeAfterEventLoopIteration(() -> {
                isFlushAsked = false;
                clients.flush();
            });
        }
    }

    @Override
    public boolean isReadOnly() {
        return isReadOnly;
    }

    @Override
    public boolean isServing() {
        return isServing;
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public long wallMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public String version() {
        return "3.9.5-test";
    }

    @Override
    public String builtOn() {
        return "2026-01-01";
    }

    @Override
    public long startedNanos() {
        return now();
    }

    @Override
    public boolean isDataFull() {
        return false;
    }

    @Override
    public Node node() {
        return new Node(
                "leader",
                "leading - broadcast",
                0x1f,
                5,
                1,
                27,
                2,
                0,
                3,
                3,
                0,
                2,
                2,
                0,
                -1,
                -1,
                -1,
                isRecovering,
                true,
                false);
    }

    @Override
    public BooleanSupplier dump(Consumer<String> lines) {
        List.of("SessionTracker dump:", "Global Sessions(0):").forEach(lines);
        return () -> true;
    }

    @Override
    public Map<String, Number> metrics() {
        return Map.of("synod_answer", 42);
    }

    @Override
    public Watches watches() {
        return watches;
    }

    @Override
    public List<String> digests() {
        return List.of("80: 17", "100: -5");
    }

    @Override
    public String configuration() {
        return "clientPort=1\ntickTime=2000\n";
    }

    @Override
    public long[] directorySizes() {
        return new long[] {10, 20};
    }

    @Override
    public List<String> environment() {
        return List.of("zookeeper.version=3.9.5-test", "os.name=x");
    }

    @Override
    public List<String> session(long session) {
        return List.of("0x" + Long.toHexString(session) + ": unknown here");
    }

    @Override
    public @Nullable String againstSessionWord() {
        return null;
    }

    @Override
    public String migration() {
        return "{}\n";
    }

    @Override
    public List<String> otherPorts(InetAddress reached) {
        return List.of();
    }

    @Override
    public String keeperCommand(String word) {
        return "answer to " + word;
    }

    @Override
    public void resetStats() {}

    @Override
    public Executor background() {
        return Runnable::run;
    }

    /** Receiver for the time before the gateway exists. */
    private static final class NoClients implements Clients {
        @Override
        public void reply(long connection, byte[] buffer, int offset, int length) {}

        @Override
        public void close(long connection, CloseReason reason) {}

        @Override
        public void logIn(long connection, Bytes token) {}

        @Override
        public void setReading(long connection, boolean on) {}

        @Override
        public void closeAll() {}

        @Override
        public void flush() {}
    }
}
