package synod.server.loop;

import io.netty.channel.SingleThreadEventLoop;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.disk.JournalWriter;
import synod.replica.disk.SnapshotEvents;
import synod.replica.log.CloseReason;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.migration.ProtocolEnd;
import synod.replica.wire.quorum.ElectionMessage;
import synod.server.disk.JournalThread;
import synod.server.disk.SnapshotThread;
import synod.server.peers.ElectionEvents;
import synod.server.peers.ServerLinks;
import synod.server.process.FatalExit;
import synod.server.process.StallHistory;
import synod.service.zookeeper.SaslStep;
import synod.tree.Identity;

/**
 * Connection between the event loop and the node. It passes every input to the node; {@link NodeOrders} carries out the
 * node's orders. A subclass adds the inputs of the protocol between servers.
 *
 * <p>All inputs of one turn of the event loop form a batch. The first input begins the batch and sets the time. At the
 * end of the turn, this class ends the batch, wakes the journal thread once and flushes every connection that has data
 * to send.
 *
 * <p>Only this class catches exceptions of the node. It writes the last events to a file and ends the process.
 */
abstract class NodeLoop<N extends Node> implements ClientEvents, SnapshotEvents, ElectionEvents {

    /** Restores the node from its disk. */
    interface Restart {
        /** Ends the threads of the old node, restores a new one and installs it. Runs on another thread. */
        void restart(boolean discardSnapshots);
    }

    /**
     * Creates a node from the content of its disk.
     *
     * @param <N> the node
     */
    interface Start<N extends Node> {
        /**
         * Creates the node.
         *
         * @param now monotonic nanoseconds
         * @param wallMillis milliseconds since 1970
         * @param coin 64 random bits
         */
        N start(long now, long wallMillis, long coin);
    }

    /** The parts of the process that a loop needs. */
    record Context(
            SingleThreadEventLoop loop,
            NodeEvents events,
            StallHistory stalls,
            FatalExit fatalExit,
            Consumer<byte[]> blackBox,
            Restart restart,
            Consumer<ProtocolEnd> switchProtocol,
            LongSupplier wallClock,
            long seed) {}

    private final SingleThreadEventLoop loop;
    private final Context process;
    private final NodeOrders orders;
    private final SplittableRandom coins;
    private final Runnable endOfTurn = this::endTurn;
    private final Runnable durableTask = this::onDurable;
    private final LongConsumer durableListener = this::onDurableOnLoop;
    private final AtomicBoolean isDurableScheduled = new AtomicBoolean();
    private volatile long durable;

    private @Nullable ServerLinks links;

    private @Nullable N installed;
    private final FrameQueue frames = new FrameQueue();
    private boolean isTurnOpen;
    private long turnBegan;
    private int turnInputs;
    private int turnFrames;
    private boolean isFailed;
    private boolean isStopped;

    private final LoopTimer timer;

    NodeLoop(Context process) {
        this.loop = process.loop;
        this.process = process;
        this.orders = new NodeOrders(process.events);
        this.coins = new SplittableRandom(process.seed);
        this.timer = new LoopTimer(loop, this::onTimer);
    }

    /** Sets the receivers of replies and messages. Call it before all other methods. */
    final void connect(ServiceClients toClients, @Nullable ServerLinks toServers) {
        orders.connect(toClients);
        links = toServers;
    }

    /** Returns the receiver of the node's orders. */
    final NodeOrders orders() {
        return orders;
    }

    /**
     * Installs a restored node and starts it. For the event loop only.
     *
     * @param lastPosition the position of the last durable record of the journal
     */
    final void install(Start<N> start, long lastPosition, JournalThread newJournal, SnapshotThread newSnapshots) {
        try {
            orders.begin(newJournal, newSnapshots);
            durable = lastPosition;
            openTurn();
            N node = start.start(now(), wallMillis(), coins.nextLong());
            installed = node;
            node.measureWith(process.events.stats().clients());
            node.advance(now(), wallMillis());
            onInstalled();
            node.onTick(coins.nextLong());
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** Passes on the connections to other servers that exist already. */
    void onInstalled() {}

    private void openTurn() {
        if (isTurnOpen) {
            return;
        }
        isTurnOpen = true;
        turnInputs = 0;
        turnFrames = 0;
        turnBegan = System.nanoTime();
        process.stalls.onLate(turnBegan, timer.lateness(turnBegan));
        orders.setTime(turnBegan, process.wallClock.getAsLong());
        N node = installed;
        if (node != null) {
            node.advance(now(), wallMillis());
        }
        loop.executeAfterEventLoopIteration(endOfTurn);
    }

    /** Opens a turn and returns the node; null if none is installed. */
    final @Nullable N node() {
        openTurn();
        turnInputs++;
        takeFrames();
        return installed;
    }

    /** Passes the waiting frames to the node. They arrived before the current input, so they go first. */
    private void takeFrames() {
        try {
            while (frames.hasNext()) {
                long connection = frames.connection();
                Bytes frame = frames.take();
                N node = installed;
                if (node == null) {
                    orders.close(connection, CloseReason.NOT_SERVING);
                } else {
                    orders.record("client frame", null, connection, frame.length());
                    node.onClientFrame(connection, frame);
                }
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    private void endTurn() {
        isTurnOpen = false;
        takeFrames();
        try {
            N node = installed;
            if (node != null && !orders.isReopening()) {
                orders.setTime(System.nanoTime(), wallMillis());
                process.stalls.onLate(now(), now() - turnBegan);
                node.endOfBatch(now());
            }
            ServerLinks servers = links;
            JournalThread writer = orders.journal();
            if (writer != null) {
                // Without peers, the event loop then has nothing else to do during the fsync.
                if (servers == null && hasOnlyFewWrites() && node != null && !orders.isReopening()) {
                    writer.writeOnLoop(durableListener);
                }
                writer.flush();
            }
            if (servers != null) {
                servers.flush();
            }
            orders.flushClients();
            ProtocolEnd end = orders.protocolEnd();
            if (orders.isReopening()) {
                reload();
            } else if (end != null) {
                retire(end);
            } else if (node != null) {
                node.endOfTurn(System.nanoTime());
                timer.set(node.deadline(), now());
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    private boolean hasOnlyFewWrites() {
        return JournalWriter.isTurnOfFewWrites(turnInputs, turnFrames, orders.hasReplies());
    }

    /** Drops the node, closes all connections and starts to restore a new one. */
    private void reload() {
        if (installed == null) {
            return;
        }
        installed = null;
        process.events.onGivenUp();
        orders.closeClients();
        ServerLinks servers = links;
        if (servers != null) {
            servers.closeAll();
        }
        process.restart.restart(orders.isDiscarding());
    }

    /** Takes the disks from the node, and starts to switch the protocol. */
    private void retire(ProtocolEnd end) {
        if (!orders.isRetired()) {
            orders.retire();
            process.events.onGivenUp();
            process.switchProtocol.accept(end);
        }
    }

    /** Returns true after a switch of the protocol. The node then only answers its last clients. */
    final boolean isRetired() {
        return orders.isRetired();
    }

    @Override
    public final List<String> memberHosts() {
        return installed == null
                ? List.of()
                : ServerList.of(installed.membership()).servers().stream()
                        .map(line -> line.peerAddress().host())
                        .toList();
    }

    @Override
    public final void onElectionMessage(NodeId from, ElectionMessage message) {
        take("election", from.value(), node -> node.onElectionMessage(from, message));
    }

    @Override
    public final @Nullable ServerLine lineOf(NodeId server) {
        return installed == null ? null : installed.lineOf(server);
    }

    private void onTimer() {
        // Open the turn first: it measures the delay of this timer.
        N node = node();
        timer.fired();
        if (node == null || orders.isReopening() || orders.isRetired()) {
            return;
        }
        try {
            if (node.deadline() <= now()) {
                orders.record("tick", null, 0, 0);
                node.onTick(coins.nextLong());
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** Ends the process after an error of the node. */
    final void fail(Throwable failure) {
        if (isFailed) {
            return;
        }
        isFailed = true;
        installed = null;
        if (isStopped) {
            return;
        }
        if (failure instanceof InvariantViolationException) {
            process.blackBox.accept(orders.lastEvents());
        }
        process.fatalExit.stopAfter(failure);
    }

    @Override
    public void onClientConnected(long connection, Bytes address, List<Identity> proved) {
        if (installed == null) {
            orders.close(connection, CloseReason.NOT_SERVING);
        }
        take("client connected", connection, node -> node.onClientConnected(connection, address, proved));
    }

    @Override
    public void onClientFrame(long connection, Bytes frame) {
        openTurn();
        turnInputs++;
        turnFrames++;
        if (frames.add(connection, frame)) {
            takeFrames();
        }
    }

    @Override
    public void onLateClientFrame(long connection, Bytes frame) {
        take("late client frame", connection, node -> node.onLateClientFrame(connection, frame));
    }

    @Override
    public void onSaslStep(long connection, SaslStep step) {
        take("login step", connection, node -> node.onSaslStep(connection, step));
    }

    @Override
    public void onClientWritable(long connection) {
        if (!loop.isShuttingDown()) {
            onLoop("client writable", connection, node -> node.onClientWritable(connection));
        }
    }

    @Override
    public void onClientGone(long connection) {
        take("client gone", connection, node -> node.onClientGone(connection));
    }

    /** Reports durable records, on the journal thread. Several reports while the loop is busy become one input. */
    void onDurable(long position) {
        durable = position;
        if (isDurableScheduled.compareAndSet(false, true)) {
            loop.execute(durableTask);
        }
    }

    /** Reports records that the event loop has written at the end of a turn. The replies leave before the next turn. */
    private void onDurableOnLoop(long position) {
        N node = installed;
        if (node == null) {
            return;
        }
        durable = position;
        orders.setTime(System.nanoTime(), process.wallClock.getAsLong());
        try {
            node.advance(now(), wallMillis());
            orders.record("durable", null, position, 1);
            node.onDurable(position);
            node.endOfBatch(now());
            orders.flushClients();
        } catch (Throwable e) {
            fail(e);
        }
    }

    private void onDurable() {
        // Clear the flag before reading the position. A later position then schedules another task.
        isDurableScheduled.set(false);
        take("durable", durable, node -> node.onDurable(durable));
    }

    final void onLoop(String kind, long number, Consumer<? super N> input) {
        loop.execute(() -> take(kind, number, input));
    }

    /** Passes an input to the node. Use it for rare inputs only, because it allocates a closure. */
    void take(String kind, long number, Consumer<? super N> input) {
        N node = node();
        if (node == null) {
            return;
        }
        orders.record(kind, null, number, 0);
        try {
            input.accept(node);
        } catch (Throwable e) {
            fail(e);
        }
    }

    @Override
    public void onBlockWritten() {
        onLoop("block written", 0, Node::onSnapshotBlockWritten);
    }

    @Override
    public void onSaved(long slot, long trimBelow) {
        onLoop("snapshot saved", slot, node -> {
            JournalThread writer = orders.journal();
            if (writer != null) {
                writer.trimBelow(trimBelow);
            }
            orders.onSnapshotEnded();
            node.onSnapshotSaved(slot);
        });
    }

    @Override
    public void onAbandoned() {
        onLoop("snapshot abandoned", 0, node -> {
            orders.onSnapshotEnded();
            node.onSnapshotAbandoned();
        });
    }

    /** Returns the status of the node; null if none is installed. For the event loop only. */
    @Nullable
    Status status() {
        return installed == null ? null : installed.status();
    }

    /** Returns the node for reading; null if none is installed. For the event loop only. */
    final @Nullable N current() {
        return installed;
    }

    /** Returns the id of this node's ensemble; 0 if it is unknown. */
    long ensembleId() {
        return installed == null ? 0 : installed.ensembleId();
    }

    /** Returns the feature level of the ensemble; 0 if it has none yet. */
    int featureLevel() {
        return installed == null ? FeatureLevel.NONE : installed.featureLevel();
    }

    @Override
    public boolean isServing() {
        Status status = status();
        return status != null && status.serving();
    }

    @Override
    public long now() {
        return orders.now();
    }

    @Override
    public long wallMillis() {
        return orders.wallMillis();
    }

    @Override
    public boolean isReadOnly() {
        Status status = status();
        return status != null && status.readOnly();
    }

    /** Hands leadership over to another voter before a clean stop. For the event loop only. */
    void handOver() {
        take("hand over", 0, Node::handOver);
    }

    /** Asks the leader to raise the feature level, see {@link Node#finishUpgrade}. For the event loop only. */
    void finishUpgrade() {
        take("finish upgrade", 0, Node::finishUpgrade);
    }

    /** Returns true after {@link #handOver} if another server leads or no other voter exists. For the event loop only. */
    boolean isHandedOver() {
        return installed == null || installed.isHandedOver();
    }

    /**
     * Ends the node and closes client connections. The journal thread writes the remaining records. For the event
     * loop only.
     */
    void stop() {
        isStopped = true;
        JournalThread writer = orders.journal();
        if (writer != null) {
            writer.flush();
        }
        installed = null;
        orders.flushClients();
        orders.closeClients();
    }
}
