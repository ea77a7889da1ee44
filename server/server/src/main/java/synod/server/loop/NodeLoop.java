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
import synod.members.ServerLine;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.log.CloseReason;
import synod.replica.migration.ProtocolEnd;
import synod.service.zookeeper.SaslStep;
import synod.tree.Identity;

/**
 * Connection between the event loop and the node. It passes every input to the node and carries out the node's orders. A
 * subclass connects the protocol between servers.
 *
 * <p>All inputs of one turn of the event loop form a batch. The first input begins the batch and sets the time. At the
 * end of the turn, this class ends the batch, wakes the journal thread once and flushes every connection that has data
 * to send.
 *
 * <p>Only this class catches exceptions of the node. It writes the last events to a file and ends the process.
 */
abstract class NodeLoop<N extends Node> extends NodeOrders implements ClientEvents, SnapshotEvents {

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
    private final FatalExit fatalExit;
    private final Consumer<byte[]> blackBox;
    private final Restart restart;
    private final LongSupplier wallClock;

    private final StallHistory stalls;
    private final Consumer<ProtocolEnd> switchProtocol;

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
    private boolean isReopening;
    private boolean isStopped;
    private boolean isDiscarding;
    private @Nullable ProtocolEnd protocolEnd;

    private final LoopTimer timer;

    NodeLoop(Context process) {
        super(process.events);
        this.loop = process.loop;
        this.stalls = process.stalls;
        this.switchProtocol = process.switchProtocol;
        this.fatalExit = process.fatalExit;
        this.blackBox = process.blackBox;
        this.restart = process.restart;
        this.wallClock = process.wallClock;
        this.coins = new SplittableRandom(process.seed);
        this.timer = new LoopTimer(loop, this::onTimer);
    }

    /** Sets the receivers of replies and messages. Call it before all other methods. */
    final void connect(Clients toClients, @Nullable ServerLinks toServers) {
        clients = toClients;
        links = toServers;
    }

    /**
     * Installs a restored node and starts it. For the event loop only.
     *
     * @param lastPosition the position of the last durable record of the journal
     */
    final void install(Start<N> start, long lastPosition, JournalThread newJournal, SnapshotThread newSnapshots) {
        try {
            journal = newJournal;
            snapshots = newSnapshots;
            durable = lastPosition;
            protocolEnd = null;
            isReopening = false;
            openTurn();
            N node = start.start(now, wallMillis, coins.nextLong());
            installed = node;
            node.measureWith(nodeEvents.stats().clients());
            node.advance(now, wallMillis);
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
        now = System.nanoTime();
        turnBegan = now;
        stalls.onLate(now, timer.lateness(now));
        wallMillis = wallClock.getAsLong();
        N node = installed;
        if (node != null) {
            node.advance(now, wallMillis);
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
                    close(connection, CloseReason.NOT_SERVING);
                } else {
                    ring.record(now, "client frame", null, connection, frame.length());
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
            if (node != null && !isReopening) {
                now = System.nanoTime();
                stalls.onLate(now, now - turnBegan);
                node.endOfBatch(now);
            }
            ServerLinks servers = links;
            JournalThread writer = journal;
            if (writer != null) {
                // With a single request and no peers, the event loop has nothing else to do during the fsync.
                if (servers == null && turnInputs == 1 && turnFrames == 1 && node != null && !isReopening) {
                    writer.writeOnLoop(durableListener);
                }
                writer.flush();
            }
            if (servers != null) {
                servers.flush();
            }
            if (clients != null) {
                clients.flush();
            }
            if (isReopening) {
                reload();
            } else if (protocolEnd != null) {
                retire(protocolEnd);
            } else if (node != null) {
                node.endOfTurn(System.nanoTime());
                timer.set(node.deadline(), now);
            }
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** Drops the node, closes all connections and starts to restore a new one. */
    private void reload() {
        if (installed == null) {
            return;
        }
        installed = null;
        nodeEvents.onGivenUp();
        if (clients != null) {
            clients.closeAll();
        }
        ServerLinks servers = links;
        if (servers != null) {
            servers.closeAll();
        }
        restart.restart(isDiscarding);
    }

    /** Takes the disks from the node, and starts to switch the protocol. */
    private void retire(ProtocolEnd end) {
        if (!isRetired) {
            isRetired = true;
            journal = null;
            snapshots = null;
            nodeEvents.onGivenUp();
            switchProtocol.accept(end);
        }
    }

    @Override
    public void leave(ProtocolEnd end) {
        ring.record(now, "leave", end.change().to(), end.change().zxid(), 0);
        protocolEnd = end;
    }

    /** Returns the addresses of a member; null for another server, and while no node is installed. */
    public final @Nullable ServerLine lineOf(NodeId server) {
        return installed == null ? null : installed.lineOf(server);
    }

    private void onTimer() {
        // Open the turn first: it measures the delay of this timer.
        N node = node();
        timer.fired();
        if (node == null || isReopening || isRetired) {
            return;
        }
        try {
            if (node.deadline() <= now) {
                ring.record(now, "tick", null, 0, 0);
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
            blackBox.accept(ring.dump(System.nanoTime()));
        }
        fatalExit.stopAfter(failure);
    }

    @Override
    public void onClientConnected(long connection, Bytes address, List<Identity> proved) {
        if (installed == null) {
            close(connection, CloseReason.NOT_SERVING);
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
        now = System.nanoTime();
        wallMillis = wallClock.getAsLong();
        try {
            node.advance(now, wallMillis);
            ring.record(now, "durable", null, position, 1);
            node.onDurable(position);
            node.endOfBatch(now);
            if (clients != null) {
                clients.flush();
            }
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
        ring.record(now, kind, null, number, 0);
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
            JournalThread writer = journal;
            if (writer != null) {
                writer.trimBelow(trimBelow);
            }
            onSnapshotEnded();
            node.onSnapshotSaved(slot);
        });
    }

    @Override
    public void onAbandoned() {
        onLoop("snapshot abandoned", 0, node -> {
            onSnapshotEnded();
            node.onSnapshotAbandoned();
        });
    }

    @Override
    public void reopen(boolean discardSnapshots) {
        ring.record(now, "reopen", null, discardSnapshots ? 1 : 0, 0);
        isReopening = !isRetired;
        isDiscarding = discardSnapshots;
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

    /** Records an order of the node, for the file of the last events. */
    final void record(String kind, @Nullable Object what, long number) {
        ring.record(now, kind, what, number, 0);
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
        return now;
    }

    @Override
    public long wallMillis() {
        return wallMillis;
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
        JournalThread writer = journal;
        if (writer != null) {
            writer.flush();
        }
        installed = null;
        if (clients != null) {
            clients.flush();
            clients.closeAll();
        }
    }
}
