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
import synod.replica.DiskReader;
import synod.replica.Node;
import synod.replica.NodeStorage;
import synod.replica.disk.JournalWriter;
import synod.replica.log.ClientPort;
import synod.replica.log.CloseReason;
import synod.replica.log.JournalPort;
import synod.replica.log.ReplyBacklog;
import synod.replica.log.ServerStart;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchPort;
import synod.replica.snapshot.SnapshotPort;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.sim.disk.CrashStyle;
import synod.snapshot.SnapshotInfo;
import synod.zab.Zxid;

/**
 * One incarnation of a server. This class replaces the event loop, which handles inputs in turns, and has the ports that both
 * protocols share. Work that it has planned has no effect after its end.
 */
abstract class SimProcess implements JournalPort, SnapshotPort, ClientPort, SwitchPort {
    private static final int MAX_INBOX = 20_000;

    final SimServer server;
    final ServerSetup setup;

    /** The switch that has selected this protocol, or null. */
    final @Nullable ProtocolSwitch since;

    private final Machine machine;
    private final LongMap<SimConnection> clients = new LongMap<>();
    private @Nullable SimFiles files;
    private @Nullable Node node;
    private List<Consumer<Node>> inbox = new ArrayList<>();
    private int framesInInbox;
    private boolean hasReplies;
    private boolean isTurnPlanned;
    private long tickAt = Long.MAX_VALUE;
    private boolean isReopening;
    private @Nullable ProtocolEnd protocolEnd;
    private boolean isOver;

    SimProcess(SimServer server, ServerSetup setup, @Nullable ProtocolSwitch since) {
        this.server = server;
        this.setup = setup;
        this.since = since;
        this.machine = server.machine;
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
        files = new SimFiles(this, opened);
        return opened;
    }

    final ServerStart drawStart() {
        return new ServerStart(server.id, server.clock(), server.wallMillis(), machine.coin());
    }

    final void install(Node restored) {
        node = restored;
    }

    final long lastSwitch() {
        return since == null ? 0 : since.zxid();
    }

    /** Returns the node; null while the data is loaded. */
    final @Nullable Node node() {
        return node;
    }

    final Node running() {
        return Objects.requireNonNull(node, "the node has not started");
    }

    final SimFiles files() {
        return Objects.requireNonNull(files, "the files are not open");
    }

    /** Cancels all planned work, and returns the connected clients. */
    final List<SimConnection> end() {
        isOver = true;
        List<SimConnection> gone = new ArrayList<>();
        clients.forEach(gone::add);
        return gone;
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

    final void input(Consumer<Node> input) {
        if (node == null) {
            return;
        }
        if (inbox.size() > MAX_INBOX) {
            throw new ViolationException(server + " has " + inbox.size() + " waiting inputs");
        }
        inbox.add(input);
        planTurn();
    }

    /** Gives the answer of the snapshot thread to a later turn. */
    final void answerLater(Consumer<Node> answer) {
        after(machine.blockNanos(), () -> input(answer));
    }

    final void frame(long connection, Bytes frame) {
        framesInInbox++;
        input(own -> own.onClientFrame(connection, frame));
    }

    final void attach(SimConnection client) {
        clients.put(client.connection(), client);
    }

    /** Returns false if the connection is not open. */
    final boolean detach(long connection) {
        return clients.remove(connection) != null;
    }

    /** Takes a connection at the quorum port. */
    abstract void accept(SimSocket socket);

    // ---- the loop

    final void planTurn() {
        if (!isTurnPlanned) {
            continueAfter(machine.wakeUpNanos(), this::turn);
        }
    }

    /** The loop does nothing else until the step. */
    private void continueAfter(long nanos, Runnable step) {
        isTurnPlanned = true;
        after(nanos, () -> {
            isTurnPlanned = false;
            step.run();
        });
    }

    private void turn() {
        if (server.isPaused()) {
            continueAfter(server.pausedUntil() - server.timeline.now(), this::turn);
            return;
        }
        Node own = running();
        own.advance(server.clock(), server.wallMillis());
        List<Consumer<Node>> inputs = inbox;
        int frames = framesInInbox;
        hasReplies = false;
        inbox = new ArrayList<>();
        framesInInbox = 0;
        for (Consumer<Node> input : inputs) {
            input.accept(own);
        }
        boolean isDue = machine.hasTimer() && own.deadline() <= server.clock();
        if (isDue) {
            own.onTick(machine.coin());
        }
        long pause = machine.pauseInsideTurnNanos();
        if (pause > 0) {
            server.pause(pause);
            continueAfter(server.pausedUntil() - server.timeline.now(), () -> endBatch(0, 0));
        } else {
            endBatch(inputs.size() + (isDue ? 1 : 0), frames);
        }
    }

    private void endBatch(int inputs, int frames) {
        finishBatch();
        if (JournalWriter.isTurnOfFewWrites(inputs, frames, hasReplies)
                && server.peers.isStandalone()
                && !isReopening
                && files().appendOnLoop()) {
            server.owner.count("fsync on the event loop");
            continueAfter(files().drawFsyncNanos(), () -> {
                files().force(this::onDurableOnLoop);
                endTurn();
            });
        } else {
            endTurn();
        }
    }

    /** The node gets a second batch within the turn, before the inputs that have arrived during the fsync. */
    private void onDurableOnLoop(long position) {
        running().advance(server.clock(), server.wallMillis());
        running().onDurable(position);
        finishBatch();
    }

    private void finishBatch() {
        running().endOfBatch(server.clock() + machine.workNanos());
        check();
        server.owner.onTurn(server, running());
    }

    /** Checks the rules of the protocol that hold at the end of each batch. */
    void check() {}

    private void endTurn() {
        if (!inbox.isEmpty()) {
            planTurn();
        }
        if (!isReopening && protocolEnd == null) {
            running().endOfTurn(server.clock() + machine.workNanos());
        }
        planTick();
        files().fsync();
        if (isReopening) {
            server.owner.count("reopened");
            files().close();
            server.end(CrashStyle.KEPT, true);
            server.start();
        } else if (protocolEnd != null) {
            switchProtocol(protocolEnd);
        }
    }

    private void planTick() {
        long deadline = running().deadline();
        if (!machine.hasTimer() || deadline == Long.MAX_VALUE) {
            return;
        }
        long nanos = machine.nanosUntil(deadline);
        long at = server.timeline.now() + nanos;
        if (at < tickAt || tickAt <= server.timeline.now()) {
            tickAt = at;
            after(nanos, () -> {
                if (tickAt == at) {
                    tickAt = Long.MAX_VALUE;
                    planTurn();
                }
            });
        }
    }

    private void switchProtocol(ProtocolEnd end) {
        files().close();
        setup.protocols().writeNext(server, setup, end);
        // The new files must survive a loss of power at once.
        server.end(machine.crashStyle(), false);
        server.start(end.isNamed());
    }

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
        files().journal.onSnapshotBegun();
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
        files().journal.onSnapshotEnded();
        files().snapshots.abort();
    }

    @Override
    public final void markWrongState(long slot) {
        throw new ViolationException(server + " has a different state than the majority at slot " + slot);
    }

    @Override
    public final void reopen(boolean discardSnapshots) {
        server.effect();
        if (discardSnapshots) {
            throw new ViolationException(server + " has a different state than the majority");
        }
        isReopening = true;
    }

    @Override
    public final void leave(ProtocolEnd end) {
        protocolEnd = end;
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
        hasReplies = true;
        SimConnection client = clients.find(connection);
        if (client != null) {
            server.owner.onReply(server, running());
            client.receive(Bytes.copyOf(buffer, offset, length), connection);
        }
    }

    @Override
    public final void close(long connection, CloseReason reason) {
        server.effect();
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
        server.owner.onNote(server, note);
    }
}
