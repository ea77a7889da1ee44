package synod.replica.loop;

import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.replica.Node;
import synod.replica.disk.JournalQueue;
import synod.replica.migration.ProtocolEnd;

/**
 * Gives a node its inputs in turns. The first input opens a turn. Each input gets a time that was read after its arrival, because a
 * process can stand still anywhere, and a lease must not begin before its request. After the inputs that are ready, the host calls
 * {@link #endBatch} and {@link #endTurn}, which wake the journal once and flush each connection once.
 *
 * <p>Exceptions of the node pass through this class. The host must then {@link #drop} the node.
 *
 * @param <N> the node
 */
public final class Turns<N extends Node> {
    /** With more requests in a turn, it is faster to work on the next ones while another thread writes. */
    private static final int FEW_WRITES = 64;

    private final LoopHost host;
    private final TurnTimer timer;
    private final FrameQueue frames = new FrameQueue();
    private @Nullable N node;
    private @Nullable JournalQueue journal;

    private long openedAt;
    private long now;
    private long wallMillis;
    private boolean isOpen;
    private int inputs;
    private int clientFrames;
    private boolean hasReplies;

    private boolean isReopening;
    private boolean discardsSnapshots;
    private @Nullable ProtocolEnd protocolEnd;
    private boolean isRetired;

    /** @param now the time until the first turn, in monotonic nanoseconds */
    public Turns(LoopHost host, long now) {
        this.host = host;
        this.timer = new TurnTimer(host::setTimer);
        this.now = now;
    }

    // ---- the node

    /** Opens the turn in which a new node starts, and forgets the last orders of the old one. */
    public void prepare(JournalQueue newJournal) {
        journal = newJournal;
        protocolEnd = null;
        isReopening = false;
        open();
    }

    /** Takes the node that was started after {@link #prepare}. It needs a first {@link #tick}. */
    public void install(N started) {
        node = started;
        started.advance(now, wallMillis);
    }

    /** Gives no more inputs to the node. */
    public void drop() {
        node = null;
    }

    /** Returns the node for reading; null if none is installed. */
    public @Nullable N node() {
        return node;
    }

    /** Returns true after a switch of the protocol. The node then only answers its last clients. */
    public boolean isRetired() {
        return isRetired;
    }

    /** Returns the time of the present input, in monotonic nanoseconds. */
    public long now() {
        return now;
    }

    /** Returns the time of the present input, in milliseconds since 1970. */
    public long wallMillis() {
        return wallMillis;
    }

    // ---- inputs

    private void open() {
        if (isOpen) {
            return;
        }
        isOpen = true;
        inputs = 0;
        clientFrames = 0;
        host.onTurnOpened();
        advance();
        openedAt = now;
        host.onDelay(timer.lateness(now));
    }

    private void advance() {
        now = host.nanos();
        wallMillis = host.wallMillis();
        if (node != null) {
            node.advance(now, wallMillis);
        }
    }

    /** Returns the node to which the caller gives one input now; null if none is installed. */
    public @Nullable N forInput() {
        if (isOpen) {
            advance();
        }
        open();
        inputs++;
        // The waiting frames have arrived before this input.
        takeFrames();
        return node;
    }

    /** Takes a frame of a client of ZooKeeper, without its length. The node gets it before the next other input. */
    public void onClientFrame(long connection, Bytes frame) {
        open();
        inputs++;
        clientFrames++;
        if (frames.add(connection, frame)) {
            advance();
            takeFrames();
        }
    }

    private void takeFrames() {
        while (frames.hasNext()) {
            long connection = frames.connection();
            Bytes frame = frames.take();
            if (node == null) {
                host.refuse(connection);
            } else {
                host.onInput("client frame", connection, frame.length());
                node.front().onFrame(connection, frame);
            }
        }
    }

    /** The timer of the host has fired. */
    public void onTimer() {
        // Open the turn first: it measures the delay of this timer.
        N running = forInput();
        timer.onFired();
        if (running != null && !isReopening && !isRetired && running.deadline() <= now) {
            tick();
        }
    }

    /** Gives the node a tick in the open turn, whether one is due or not. */
    public void tick() {
        if (node != null) {
            host.onInput("tick", 0, 0);
            node.onTick(host.coin());
        }
    }

    /**
     * The snapshot of a slot is durable. Call it after {@link #forInput} has returned a node.
     *
     * @param trimBelow the position below which no kept snapshot needs the journal
     */
    public void onSnapshotSaved(N running, long slot, long trimBelow) {
        if (journal != null) {
            journal.trimBelow(trimBelow);
        }
        onSnapshotEnded();
        running.onSnapshotSaved(slot);
    }

    /** The snapshot was deleted for lack of space. Call it after {@link #forInput} has returned a node. */
    public void onSnapshotAbandoned(N running) {
        onSnapshotEnded();
        running.onSnapshotAbandoned();
    }

    // ---- orders of the node

    /** The node has replied to a client. */
    public void onReply() {
        hasReplies = true;
    }

    /** The node has many replies, and would send them before the end of the turn. */
    public void flushReplies() {
        // In an ensemble, the messages to the peers would wait for these writes, and that costs as much as it gains.
        if (!host.hasPeers()) {
            host.flushReplies();
        }
    }

    /** The node begins a snapshot. */
    public void onSnapshotBegun() {
        if (journal != null) {
            journal.onSnapshotBegun();
        }
    }

    /** Lets the journal continue, if it waits for the snapshot. */
    public void onSnapshotEnded() {
        if (journal != null) {
            journal.onSnapshotEnded();
        }
    }

    /** The node asks to be restored from its disk, at the end of this turn. */
    public void reopen(boolean discardSnapshots) {
        isReopening = !isRetired;
        discardsSnapshots = discardSnapshots;
    }

    /** The node leaves its protocol, at the end of this turn. */
    public void leave(ProtocolEnd end) {
        protocolEnd = end;
    }

    // ---- the end of a turn

    /**
     * Ends the batch of inputs.
     *
     * @return true if the loop has nothing else to do during an fsync. Before {@link #endTurn}, the host may then write the journal
     *     itself, and report that to {@link #onDurableOnLoop}
     */
    public boolean endBatch() {
        isOpen = false;
        if (frames.hasNext()) {
            advance();
            takeFrames();
        }
        N running = node;
        if (running == null || isReopening) {
            return false;
        }
        advance();
        host.onDelay(now - openedAt);
        if (!isRetired && protocolEnd == null && running.advanceTimers()) {
            // The timer was set for that work, and would now fire in vain.
            timer.onFired();
            tick();
        }
        running.endOfBatch(now);
        host.onBatchEnded();
        boolean hasOnlyFewWrites =
                clientFrames > 0 && clientFrames <= FEW_WRITES && inputs == clientFrames && !hasReplies;
        return hasOnlyFewWrites && !host.hasPeers() && journal != null && !isReopening;
    }

    /** Gives the node a second batch within the turn, so that the replies leave before the inputs that have arrived during the fsync. */
    public void onDurableOnLoop(long position) {
        N running = node;
        if (running != null) {
            advance();
            host.onInput("durable", position, 1);
            running.onDurable(position);
            running.endOfBatch(now);
            host.onBatchEnded();
            flushClients();
        }
    }

    /** Sends the records, the messages and the replies of this turn, in this order, and sets the timer. */
    public void endTurn() {
        if (journal != null) {
            journal.flush();
        }
        host.flushPeers();
        flushClients();
        if (!isOpen && frames.hasNext()) {
            throw new InvariantViolationException("a frame of a client waits outside of a turn");
        }
        N running = node;
        if (running == null) {
            return;
        }
        if (isReopening) {
            node = null;
            host.reload(discardsSnapshots);
        } else if (protocolEnd == null) {
            running.endOfTurn(host.nanos());
            timer.set(running.deadline(), now);
        } else if (!isRetired) {
            isRetired = true;
            journal = null;
            host.switchProtocol(protocolEnd);
        }
    }

    private void flushClients() {
        hasReplies = false;
        host.flushClients();
    }

    /** Drops the node, and sends its last records and replies. */
    public void stop() {
        if (journal != null) {
            journal.flush();
        }
        node = null;
        flushClients();
    }
}
