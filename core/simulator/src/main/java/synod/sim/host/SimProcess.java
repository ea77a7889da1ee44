package synod.sim.host;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.Bytes;
import synod.kernel.LongMap;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.DiskReader;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.JournalPort;
import synod.replica.log.ReplyBacklog;
import synod.replica.log.ServerStart;
import synod.replica.loop.Turns;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchPort;
import synod.replica.snapshot.SnapshotPort;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.snapshot.SnapshotInfo;
import synod.zab.Zxid;

/**
 * One incarnation of a server. It drives the {@link Turns} of a server with virtual time, in the place of the event loop's thread, and
 * has the ports that both protocols share. Work that it has planned has no effect after its end.
 */
abstract class SimProcess implements JournalPort, SnapshotPort, ClientPort, SwitchPort {
    private static final int MAX_INBOX = 20_000;

    final SimServer server;
    final ServerSetup setup;

    /** The switch that has selected this protocol, or null. */
    final @Nullable ProtocolSwitch since;

    final Turns<Node> turns;
    final SimClientPort port;

    boolean hasOrderedReload;

    /** True if a damaged or restored disk has a seed, but no longer the record that its server has founded the ensemble with it. */
    private boolean hasLostItsFounding;

    private final Machine machine;
    private final HostLimits limits;
    private final SimLoop loop;
    private final LongMap<SimConnection> clients = new LongMap<>();
    private @Nullable SimFiles files;

    /** The work that waits for the loop. */
    private List<Runnable> inbox = new ArrayList<>();

    /** True from the input that wakes the loop until the loop has nothing more to do. */
    private boolean isAwake;

    private boolean isOver;

    SimProcess(SimServer server, ServerSetup setup, @Nullable ProtocolSwitch since) {
        this.server = server;
        this.setup = setup;
        this.since = since;
        this.machine = server.machine;
        this.loop = server.keptLoop == null ? new SimLoop(this) : server.keptLoop;
        this.turns = loop.turns;
        loop.process = this;
        this.limits = server.owner.limits(server);
        this.port = new SimClientPort(this, limits);
    }

    // ---- start and end

    /**
     * Restores the node from the disk, with {@link #open} and {@link #install}.
     *
     * @param hasNewFiles true for the first start of files that a switch has written
     */
    abstract NodeStorage load(boolean hasNewFiles);

    final NodeStorage open(DiskReader reader) {
        NodeStorage opened = NodeStorage.open(server.disk(), server.disk(), setup.journal(), reader);
        opened.opened().findings().forEach(finding -> server.owner.trace(server.id, "finds " + finding));
        opened.damagedSnapshots().forEach(damaged -> server.owner.trace(server.id, "finds " + damaged));
        files = new SimFiles(this, opened, limits.journalBytes());
        turns.prepare(files);
        return opened;
    }

    final ServerStart drawStart() {
        return new ServerStart(server.id, server.clock(), server.wallMillis(), machine.coin());
    }

    final void install(Node restored) {
        turns.install(restored);
    }

    /** Runs the first turn. */
    final void begin() {
        whenAwake(() -> {
            if (machine.hasTimer()) {
                turns.tick();
            }
        });
    }

    final long lastSwitch() {
        return since == null ? 0 : since.zxid();
    }

    /** Returns the node; null while the data is loaded. */
    final @Nullable Node node() {
        return turns.node();
    }

    final Node running() {
        return Objects.requireNonNull(node(), "the node has not started");
    }

    final SimFiles files() {
        return Objects.requireNonNull(files, "the files are not open");
    }

    /** Cancels all planned work, and returns the connected clients. */
    @SuppressWarnings("ReferenceEquality") // A connection has no identity but its object.
    final List<SimConnection> end() {
        isOver = true;
        List<SimConnection> gone = new ArrayList<>();
        clients.forEach(gone::add);
        // A client can have left without a close.
        gone.removeIf(client -> clients.find(client.connection()) != client);
        return gone;
    }

    final boolean isOver() {
        return isOver;
    }

    /** Plans work of this process. */
    final void after(long nanos, Runnable work) {
        server.timeline.after(nanos, () -> {
            if (!isOver) {
                server.guarded(work);
            }
        });
    }

    // ---- inputs

    /** Gives an input to the node, as soon as the loop runs. */
    final void input(Consumer<Node> input) {
        whenAwake(() -> take(input));
    }

    /** Gives an input to the node. For the loop only. */
    final void take(Consumer<Node> input) {
        input.accept(Objects.requireNonNull(turns.forInput(), "the node has not started"));
    }

    boolean isTimerDue() {
        return loop.isTimerDue;
    }

    /** Gives work to the loop. */
    final void whenAwake(Runnable work) {
        if (node() == null) {
            return;
        }
        if (inbox.size() > MAX_INBOX) {
            throw new ViolationException(server + " has " + inbox.size() + " waiting inputs");
        }
        inbox.add(work);
        wake();
    }

    /** Gives the answer of the snapshot thread to a later turn. */
    final void answerLater(Consumer<Node> answer) {
        after(machine.blockNanos(), () -> input(answer));
    }

    final void frame(long connection, Bytes frame) {
        if (clients.find(connection) != null) {
            port.onFrame(connection, frame);
        }
    }

    final void attach(SimConnection client) {
        clients.put(client.connection(), client);
    }

    final void onClosedByClient(long connection) {
        if (clients.remove(connection) != null) {
            // The loop first reads the frames that have arrived before the end.
            input(node -> {
                if (!port.close(connection)) {
                    node.front().onGone(connection);
                }
            });
        }
    }

    /** The port has closed a connection without a word of the node. */
    final void reset(long connection) {
        SimConnection client = clients.remove(connection);
        if (client != null) {
            client.closedByServer(connection, CloseReason.NOT_SERVING);
        }
    }

    /** Takes a connection at the quorum port. */
    abstract void accept(SimSocket socket);

    // ---- the loop

    private void wake() {
        if (!isAwake) {
            isAwake = true;
            after(machine.wakeUpNanos(), this::run);
        }
    }

    private void run() {
        if (server.isPaused()) {
            afterPause(this::run);
            return;
        }
        List<Runnable> ready = inbox;
        inbox = new ArrayList<>();
        for (int i = 0; i < ready.size(); i++) {
            ready.get(i).run();
            if (loop.isTurnOpen && server.pausesAfterInput()) {
                // The inputs that arrive meanwhile belong to the same turn.
                inbox.addAll(0, ready.subList(i + 1, ready.size()));
                afterPause(this::run);
                return;
            }
        }
        endOpenTurn();
    }

    private void afterPause(Runnable step) {
        after(server.pausedUntil() - server.timeline.now(), step);
    }

    /** The end of a turn can open the next one, which then ends before any other input. */
    private void endOpenTurn() {
        if (isOver) {
            return;
        }
        if (!loop.isTurnOpen) {
            isAwake = false;
            if (!inbox.isEmpty()) {
                wake();
            }
            return;
        }
        loop.isTurnOpen = false;
        if (turns.endBatch() && files().appendOnLoop()) {
            server.owner.count("fsync on the event loop");
            after(files().drawFsyncNanos(), () -> {
                files().force(turns::onDurableOnLoop);
                endTurn();
            });
        } else {
            endTurn();
        }
    }

    private void endTurn() {
        turns.endTurn();
        endOpenTurn();
    }

    /** Checks the rules of the protocol that hold at the end of each batch. */
    void check() {}

    // ---- effects

    @Override
    public final void persist(JournalRecord entry) {
        server.effect();
        server.longestRecordBytes =
                Math.max(server.longestRecordBytes, entry.body().length());
        server.owner.onPersist(server, entry);
        files().persist(entry);
    }

    @Override
    public final void beginSnapshot(SnapshotInfo info) {
        server.effect();
        server.owner.count("snapshot");
        turns.onSnapshotBegun();
        files().snapshots.begin(info);
    }

    @Override
    public final void writeSnapshot(Bytes block) {
        server.effect();
        files().snapshots.write(block);
    }

    @Override
    public final void commitSnapshot() {
        server.effect();
        after(machine.fsyncNanos(), files().snapshots::commit);
    }

    @Override
    public final void abortSnapshot() {
        server.effect();
        turns.onSnapshotEnded();
        files().snapshots.abort();
    }

    @Override
    public final void markWrongState(long slot) {
        throw new ViolationException(server + " has a different state than the majority at slot " + slot);
    }

    @Override
    public final void reopen(boolean discardSnapshots) {
        server.effect();
        if (discardSnapshots && !hasLostItsFounding) {
            throw new ViolationException(server + " has a different state than the majority");
        }
        hasOrderedReload = true;
        turns.reopen(discardSnapshots);
    }

    @Override
    public final void leave(ProtocolEnd end) {
        turns.leave(end);
        server.owner.trace(
                server.id,
                "leaves at " + Zxid.text(end.change().zxid()) + " for "
                        + end.change().to()
                        + (end.state() == null ? ", without the state" : "")
                        + (end.isNamed() ? "" : ", as an empty disk"));
        server.owner.onLeft(server, end);
    }

    @Override
    public final void sendToElection(NodeId to, ElectionMessage message) {
        server.effect();
        server.peers.sendToElection(server, to, message);
    }

    @Override
    public final void reply(long connection, byte[] buffer, int offset, int length) {
        server.effect();
        turns.onReply();
        Bytes frames = Bytes.copyOf(buffer, offset, length);
        port.onReplies(connection, frames);
        SimConnection client = clients.find(connection);
        if (client != null) {
            server.owner.onReply(server, running());
            client.receive(frames, connection);
        }
    }

    @Override
    public final void flushReplies() {
        turns.flushReplies();
    }

    @Override
    public final void resumeSending(long connection) {
        SimConnection client = clients.find(connection);
        if (client != null) {
            client.resumeSending(connection);
        }
    }

    @Override
    public final void close(long connection, CloseReason reason) {
        server.effect();
        port.close(connection);
        SimConnection client = clients.remove(connection);
        if (client != null) {
            client.closedByServer(connection, reason);
        }
    }

    @Override
    public final void logIn(long connection, Bytes token) {
        throw new IllegalStateException("simulated clients do not log in");
    }

    @Override
    public final void setReading(long connection, boolean on) {
        server.effect();
        port.setReading(connection, on);
        SimConnection client = clients.find(connection);
        if (client != null) {
            client.setReading(connection, on);
        }
    }

    @Override
    public final ReplyBacklog backlog() {
        return server.owner.backlog(server);
    }

    @Override
    public void note(Note note) {
        hasLostItsFounding |= note instanceof ConsensusNote.SeedRejected
                && (server.mayLoseDisk() || server.machine.hasRestoredDisk());
        server.owner.onNote(server, note);
    }
}
