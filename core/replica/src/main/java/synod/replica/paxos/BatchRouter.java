package synod.replica.paxos;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import synod.kernel.ByteReader;
import synod.kernel.Bytes;
import synod.kernel.MalformedBytesException;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.replica.log.AppliedBatches;
import synod.replica.log.LogNote;
import synod.replica.log.LogSettings;
import synod.replica.log.OutgoingBatches;
import synod.replica.log.PeerPort;
import synod.replica.log.RequestBatch;
import synod.replica.wire.peer.PeerMessage;

/**
 * Brings this server's request batches to the leader and, on the leader, the batches of all servers into the queue for the
 * log.
 *
 * <p>A batch can get lost: the link breaks, the receiver does not lead yet, or its queue is full. The leader then misses a
 * number in the stream of that server and takes none of the later batches. Two things repair this:
 *
 * <ul>
 *   <li>The leader sends {@link PeerMessage.SendAgain} to all servers when it begins to take requests, and to a single
 *       server when it misses a batch of it.
 *   <li>A server whose oldest batch is not applied for {@link LogSettings#retransmitNanos} sends its newest batch again.
 *       A leader that lacks any of them notices the gap. New requests do not postpone this.
 * </ul>
 *
 * <p>A slow link or a full log looks like a loss. So a server has only a limited number of bytes on their way, and the
 * intervals of both repairs grow while they have no effect. After congestion, {@link BacklogPacer} limits them further.
 */
public final class BatchRouter {
    private static final int MAX_DOUBLINGS = 3;

    /** A batch gets one more interval for each {@link LogSettings#requestBatchBytes}, up to this number. */
    private static final int MAX_INTERVALS = 10;

    /** A server of which a batch is missing. */
    private static final class Gap {
        long askAt = Long.MIN_VALUE;
        int questions;
    }

    private final NodeId self;
    private final LogSettings settings;
    private final PeerPort ports;
    private final Consumer<Note> notes;
    private final OutgoingBatches outgoingBatches;
    private final ProposalQueue proposals;
    private final AppliedBatches appliedBatches;
    private final PaxosLog log;
    private final BacklogPacer pacer = new BacklogPacer();

    /** The batches that went to the leader and are not applied yet, and the later ones that wait for them. */
    private final ArrayDeque<RequestBatch> submitted = new ArrayDeque<>();

    private final ArrayDeque<RequestBatch> unsent = new ArrayDeque<>();
    private long submittedBytes;

    /** On the leader: servers of which a batch is missing. */
    private final TreeMap<NodeId, Gap> missing = new TreeMap<>();

    private boolean leads;

    /** The number of the oldest batch that is not applied, and since when it is the oldest; 0 if there is none. */
    private long oldest;

    private long oldestSince;
    private int repetitions;

    public BatchRouter(
            NodeId self,
            LogSettings settings,
            PeerPort ports,
            Consumer<Note> notes,
            PaxosLog log,
            OutgoingBatches outgoingBatches,
            AppliedBatches appliedBatches) {
        this.self = self;
        this.settings = settings;
        this.ports = ports;
        this.notes = notes;
        this.log = log;
        this.outgoingBatches = outgoingBatches;
        this.proposals = new ProposalQueue(self, settings.commandBytes(), settings.waitingBytes());
        this.appliedBatches = appliedBatches;
    }

    /** The batches that wait for room in the log; empty unless this server leads. */
    public ProposalQueue proposals() {
        return proposals;
    }

    BacklogPacer pacer() {
        return pacer;
    }

    public boolean leads() {
        return leads;
    }

    /** This server leads and takes requests from now on. */
    public void onElected() {
        leads = true;
    }

    public void onSteppedDown() {
        leads = false;
        proposals.reset();
        missing.clear();
    }

    /** Sends a batch to the leader, or queues it if this server leads. */
    public void send(RequestBatch requestBatch) {
        if (leads) {
            proposals.offer(requestBatch, appliedBatches);
        } else {
            unsent.addLast(requestBatch);
            submitWhileRoom();
        }
    }

    private void submitWhileRoom() {
        while (!pacer.isPacing() && !unsent.isEmpty() && submittedBytes <= settings.submittedBytes()) {
            submitNext();
        }
    }

    private void submitFlight() {
        if (!unsent.isEmpty()) {
            outgoingBatches.withdraw();
            unsent.clear();
            outgoingBatches.forEachPending(unsent::addLast);
        }
        long flightBytes = Math.min(pacer.nextFlightBytes(), settings.submittedBytes());
        while (!unsent.isEmpty()
                && (submitted.isEmpty() || submittedBytes + unsent.getFirst().encodedLength() <= flightBytes)) {
            submitNext();
        }
        pacer.onFlightSent(submittedBytes);
        if (unsent.isEmpty()) {
            pacer.stop();
        }
    }

    private void submitNext() {
        RequestBatch next = unsent.removeFirst();
        submitted.addLast(next);
        submittedBytes += next.encodedLength();
        submit(next);
    }

    private void submit(RequestBatch requestBatch) {
        NodeId current = log.leader();
        if (current != null && !current.equals(self)) {
            ports.send(current, new PeerMessage.Submit(requestBatch.encoded()));
            pacer.onTransmitted();
        }
    }

    /** Forgets the batches that are applied, and sends those for which this makes room. */
    private void onProgress(long firstPending) {
        while (!unsent.isEmpty() && (firstPending == 0 || unsent.getFirst().sequence() < firstPending)) {
            // It went to an earlier leader.
            unsent.removeFirst();
        }
        while (!submitted.isEmpty()
                && (firstPending == 0 || submitted.getFirst().sequence() < firstPending)) {
            submittedBytes -= submitted.removeFirst().encodedLength();
        }
        submitWhileRoom();
    }

    /** Sends every batch again that is not applied yet. A leader also asks the other servers for theirs. */
    public void sendAll() {
        outgoingBatches.withdraw();
        submitted.clear();
        unsent.clear();
        submittedBytes = 0;
        repetitions = 0;
        pacer.onResending();
        if (leads) {
            proposals.reset();
            missing.clear();
            for (NodeId peer : peers()) {
                ports.send(peer, new PeerMessage.SendAgain());
            }
        }
        outgoingBatches.forEachPending(this::send);
    }

    private List<NodeId> peers() {
        List<NodeId> peers = new ArrayList<>();
        log.membership().voters().forEach(voter -> peers.add(voter.id()));
        peers.addAll(log.membership().observers());
        peers.remove(self);
        return peers;
    }

    /** Takes a batch of another server, if this server leads. */
    public void onSubmit(NodeId from, Bytes encoded) {
        if (!leads) {
            // If this server is about to lead, it asks for the batch as soon as it can take it.
            notes.accept(new LogNote.PeerIgnored(from, "a request batch for a leader, which this node is not"));
            return;
        }
        try {
            ByteReader in = new ByteReader(encoded);
            RequestBatch requestBatch = RequestBatch.decode(in);
            in.end();
            AppliedBatches.Verdict verdict = proposals.offer(requestBatch, appliedBatches);
            if (verdict == AppliedBatches.Verdict.EARLY) {
                missing.computeIfAbsent(from, peer -> new Gap());
            } else if (verdict == AppliedBatches.Verdict.NEXT && !missing.isEmpty()) {
                missing.remove(from);
            }
        } catch (MalformedBytesException e) {
            notes.accept(new LogNote.PeerIgnored(from, "not a request batch: " + e.getMessage()));
        }
    }

    /** Ends a batch of inputs: notes progress, and asks for missing batches once there is room for them. */
    public void endOfBatch(long now) {
        long first = outgoingBatches.firstPending();
        if (first != oldest) {
            oldest = first;
            oldestSince = now;
            repetitions = 0;
        }
        onProgress(first);
        if (pacer.mayStartFlight() && submitted.isEmpty()) {
            submitFlight();
        }
        if (pacer.delaysRetransmission()) {
            oldestSince = now;
        }
        askForMissing(now);
    }

    private void askForMissing(long now) {
        if (missing.isEmpty() || !proposals.hasRoom()) {
            return;
        }
        missing.forEach((peer, gap) -> {
            if (now >= gap.askAt) {
                gap.askAt = now + (settings.retransmitNanos() << Math.min(gap.questions++, MAX_DOUBLINGS));
                ports.send(peer, new PeerMessage.SendAgain());
            }
        });
    }

    /** Sends the newest batch again if the oldest one has not been applied for long. */
    public void onTick(long now) {
        if (now >= deadline()) {
            oldestSince = now;
            if (++repetitions >= MAX_DOUBLINGS) {
                // The link has passed the flight several times, so the leader holds it. That is no lag of this server.
                pacer.stop();
            }
            long newest = submitted.getLast().sequence();
            outgoingBatches.withdraw();
            outgoingBatches.forEachPending(batch -> {
                if (batch.sequence() == newest) {
                    submit(batch);
                }
            });
        }
    }

    /** Returns when {@link #onTick} is due. */
    public long deadline() {
        if (leads || oldest == 0 || submitted.isEmpty() || pacer.delaysRetransmission()) {
            return Long.MAX_VALUE;
        }
        long intervals =
                Math.min(1 + submitted.getLast().encodedLength() / settings.requestBatchBytes(), MAX_INTERVALS);
        return oldestSince
                + log.status().roundNanos()
                + Math.max(intervals, 1L << Math.min(repetitions, MAX_DOUBLINGS)) * settings.retransmitNanos();
    }
}
