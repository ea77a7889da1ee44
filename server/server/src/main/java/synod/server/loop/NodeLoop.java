package synod.server.loop;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.disk.SnapshotEvents;
import synod.replica.identity.ServerIdentity;
import synod.replica.identity.Supervisor;
import synod.replica.log.CloseReason;
import synod.replica.log.DivergedException;
import synod.replica.loop.LoopHost;
import synod.replica.loop.Turns;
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
import synod.service.mirror.tasks.MirrorPort;
import synod.service.zookeeper.SaslStep;
import synod.tree.Identity;

/**
 * Connection between Netty's event loop and the node. It passes every input to {@link Turns}, which decides about batches and timers;
 * {@link NodeOrders} carries out the node's orders. A subclass adds the inputs of the protocol between servers.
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
            Supervisor supervisor,
            Consumer<byte[]> blackBox,
            Restart restart,
            Consumer<ProtocolEnd> switchProtocol,
            LongSupplier wallClock,
            long seed) {}

    private final SingleThreadEventLoop loop;
    private final Context process;
    private final NodeOrders orders;
    private final Turns<N> turns;
    private final SplittableRandom coins;
    private final Runnable durableTask = this::onDurable;
    private final LongConsumer durableListener = this::onDurableOnLoop;
    private final AtomicBoolean isDurableScheduled = new AtomicBoolean();
    private volatile long durable;

    private @Nullable ServerLinks links;
    private boolean isFailed;
    private boolean isStopped;

    NodeLoop(Context process) {
        this.loop = process.loop;
        this.process = process;
        this.coins = new SplittableRandom(process.seed);
        this.turns = new Turns<>(new Host(), System.nanoTime());
        this.orders = new NodeOrders(process.events, turns, this::openMirrors, this::onNote);
    }

    /** Returns the port of a new node for its mirrors; null if it can have none. */
    abstract @Nullable MirrorPort openMirrors();

    /** Returns the identity of this server; null if its protocol has none, or it runs alone. */
    @Nullable
    ServerIdentity identity() {
        return null;
    }

    /** Reacts to a note that concerns only this protocol. */
    void onNote(Note note) {}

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
            turns.prepare(newJournal);
            N node = start.start(now(), wallMillis(), coins.nextLong());
            node.front().measureWith(process.events.stats().clients());

            turns.install(node);
            onInstalled();
            turns.tick();
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** Passes on the connections to other servers that exist already. */
    void onInstalled() {}

    /** Opens a turn and returns the node; null if none is installed. */
    final @Nullable N node() {
        try {
            return turns.forInput();
        } catch (Throwable e) {
            fail(e);
            return null;
        }
    }

    private void endTurn() {
        try {
            boolean isIdle = turns.endBatch();
            JournalThread writer = orders.journal();
            if (isIdle && writer != null) {
                writer.writeOnLoop(durableListener);
            }
            turns.endTurn();
            if (!isRetired()) {
                process.events.onServing(isServing());
            }
            process.events.onTurnEnded();
        } catch (Throwable e) {
            fail(e);
        }
    }

    /** Returns true after a switch of the protocol. The node then only answers its last clients. */
    final boolean isRetired() {
        return turns.isRetired();
    }

    @Override
    public final List<String> memberHosts() {
        N installed = current();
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
        N installed = current();
        return installed == null ? null : installed.lineOf(server);
    }

    private void onTimer() {
        try {
            turns.onTimer();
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
        turns.drop();
        if (isStopped) {
            return;
        }
        if (failure instanceof InvariantViolationException) {
            process.blackBox.accept(orders.lastEvents());
        }
        if (failure instanceof DivergedException) {
            ServerIdentity.onOutvoted(identity(), process.supervisor, String.valueOf(failure.getMessage()));
        } else {
            process.fatalExit.stopAfter(failure);
        }
    }

    @Override
    public void onClientConnected(long connection, Bytes address, List<Identity> proved) {
        if (current() == null) {
            orders.close(connection, CloseReason.NOT_SERVING);
        }
        take("client connected", connection, node -> node.front().onConnected(connection, address, proved));
    }

    @Override
    public void onClientFrame(long connection, Bytes frame) {
        try {
            turns.onClientFrame(connection, frame);
        } catch (Throwable e) {
            fail(e);
        }
    }

    @Override
    public void onLateClientFrame(long connection, Bytes frame) {
        take("late client frame", connection, node -> node.front().onLateFrame(connection, frame));
    }

    @Override
    public void onSaslStep(long connection, SaslStep step) {
        take("login step", connection, node -> node.front().clients().onSaslStep(connection, step));
    }

    @Override
    public void onClientWritable(long connection) {
        if (!loop.isShuttingDown()) {
            onLoop("client writable", connection, node -> node.front().clients().onWritable(connection));
        }
    }

    @Override
    public void onClientDraining(long connection) {
        if (!loop.isShuttingDown()) {
            onLoop("client draining", connection, node -> node.front().clients().onDraining(connection));
        }
    }

    @Override
    public void onClientGone(long connection) {
        take("client gone", connection, node -> node.front().onGone(connection));
    }

    /** Reports durable records, on the journal thread. Several reports while the loop is busy become one input. */
    void onDurable(long position) {
        durable = position;
        if (isDurableScheduled.compareAndSet(false, true)) {
            loop.execute(durableTask);
        }
    }

    /** Reports records that the kernel has, on the journal thread. */
    void onWritten(long position) {
        onLoop("written", position, node -> node.onWritten(position));
    }

    /** Reports that the journal waits for space, on the journal thread. */
    void onJournalFull() {
        if (!loop.isShuttingDown()) {
            onLoop("journal full", 0, Node::onJournalFull);
        }
    }

    /** Reports records that the event loop has written at the end of a turn. The replies leave before the next turn. */
    private void onDurableOnLoop(long position) {
        durable = position;
        try {
            turns.onDurableOnLoop(position);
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
        onLoop("snapshot saved", slot, node -> turns.onSnapshotSaved(node, slot, trimBelow));
    }

    @Override
    public void onAbandoned() {
        onLoop("snapshot abandoned", 0, turns::onSnapshotAbandoned);
    }

    /** Returns the status of the node; null if none is installed. For the event loop only. */
    @Nullable
    Status status() {
        N installed = current();
        return installed == null ? null : installed.status();
    }

    /** Returns the node for reading; null if none is installed. For the event loop only. */
    final @Nullable N current() {
        return turns.node();
    }

    /** Returns the feature level of the ensemble; 0 if it has none yet. */
    int featureLevel() {
        N installed = current();
        return installed == null ? FeatureLevel.NONE : installed.featureLevel();
    }

    @Override
    public boolean isServing() {
        N installed = current();
        return installed != null && installed.isServing();
    }

    @Override
    public long now() {
        return turns.now();
    }

    @Override
    public long wallMillis() {
        return turns.wallMillis();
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
        N installed = current();
        return installed == null || installed.isHandedOver();
    }

    /**
     * Ends the node and closes client connections. The journal thread writes the remaining records. For the event
     * loop only.
     */
    void stop() {
        isStopped = true;
        turns.stop();
        orders.closeClients();
    }

    private final class Host implements LoopHost {
        private final Runnable endOfTurn = NodeLoop.this::endTurn;
        private final Runnable timerTask = NodeLoop.this::onTimer;
        private @Nullable ScheduledFuture<?> timer;

        @Override
        public long nanos() {
            return System.nanoTime();
        }

        @Override
        public long wallMillis() {
            return process.wallClock.getAsLong();
        }

        @Override
        public long coin() {
            return coins.nextLong();
        }

        @Override
        public void onTurnOpened() {
            loop.executeAfterEventLoopIteration(endOfTurn);
        }

        @Override
        public void setTimer(long delayNanos) {
            if (timer != null) {
                timer.cancel(false);
                timer = null;
            }
            if (delayNanos == 0) {
                loop.execute(timerTask);
            } else {
                timer = loop.schedule(timerTask, delayNanos, TimeUnit.NANOSECONDS);
            }
        }

        @Override
        public void onDelay(long nanos) {
            process.stalls.onLate(now(), nanos);
        }

        @Override
        public void onInput(String kind, long first, long second) {
            orders.record(kind, null, first, second);
        }

        @Override
        public boolean hasPeers() {
            return links != null;
        }

        @Override
        public void flushPeers() {
            if (links != null) {
                links.flush();
            }
        }

        @Override
        public void flushClients() {
            orders.flushClients();
        }

        @Override
        public void flushReplies() {
            orders.flushRepliesNow();
        }

        @Override
        public void refuse(long connection) {
            orders.close(connection, CloseReason.NOT_SERVING);
        }

        @Override
        public void reload(boolean discardsSnapshots) {
            process.events.onGivenUp();
            orders.closeClients();
            if (links != null) {
                links.closeAll();
            }
            process.restart.restart(discardsSnapshots);
        }

        @Override
        public void switchProtocol(ProtocolEnd end) {
            orders.retire();
            process.events.onGivenUp();
            process.switchProtocol.accept(end);
        }
    }
}
