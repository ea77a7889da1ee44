package synod.replica.zab;

import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.InvariantViolationException;
import synod.kernel.NodeId;
import synod.zab.Message;
import synod.zab.Record;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabNote;

/** Applies the {@link ZabMemory limits} that concern the history and the connections of a server. */
final class ZabLimits {
    /** The maximum number of learners that are no members yet. Each can occupy the memory of one packet and one transfer. */
    private static final int MAX_GUESTS = 4;

    private final ZabReplicaSettings settings;
    private final ZabMemory memory;
    private final ZabPorts ports;
    private final Supplier<Zab> core;
    private final LearnerConnections learners;
    private final ZabStorage storage;
    private final LongConsumer drop;
    private final JournalStall stall;

    /** The memory of the transactions that were applied since the history was last shortened. */
    private long appliedBytes;

    private @Nullable LeaderStream paused;
    private long deadline = Long.MAX_VALUE;

    /** The connections of learners that are not read, and the time until which they may stay so without another commit. */
    private List<Long> pausedLearners = List.of();

    private long pausedUntil = Long.MIN_VALUE;

    /** @param drop closes a connection */
    ZabLimits(
            ZabReplicaSettings settings,
            ZabPorts ports,
            Supplier<Zab> core,
            LearnerConnections learners,
            ZabStorage storage,
            LongConsumer drop) {
        this.settings = settings;
        this.memory = settings.memory();
        this.ports = ports;
        this.core = core;
        this.learners = learners;
        this.storage = storage;
        this.drop = drop;
        this.stall = storage.watchJournal(settings.zab());
    }

    /** Returns true if the leader may propose another transaction. */
    boolean hasRoom() {
        return !storage.isBehind() && learners.full().isEmpty();
    }

    /** Returns false for a server that is no member, if too many such servers are connected. */
    boolean admitsLearner(NodeId from) {
        Zab zab = core.get();
        List<NodeId> members = zab.members().membership().all();
        members.addAll(zab.newestMembers().membership().all());
        if (members.contains(from)
                || learners.matching(server -> !members.contains(server)).size() <= MAX_GUESTS) {
            return true;
        }
        ports.note(new ZabReplicaNote.LimitReached(from, ZabReplicaNote.Limit.GUESTS, MAX_GUESTS));
        return false;
    }

    /** Closes the connection of a learner that continues to send requests, although the large ones are refused. */
    void checkForwarded(long connection, long waitingBytes) {
        long limit = memory.forwardedBytes() * 3 / 2 + settings.maxBytes();
        if (waitingBytes > limit) {
            report(connection, ZabReplicaNote.Limit.FORWARDED_HEADERS, limit);
            drop.accept(connection);
        }
    }

    void report(long connection, ZabReplicaNote.Limit limit, long maximum) {
        ports.note(
                new ZabReplicaNote.LimitReached(Objects.requireNonNull(learners.serverOf(connection)), limit, maximum));
    }

    /**
     * Stops reading from servers of Apache ZooKeeper whose requests wait, because these send without a limit in bytes. If the
     * commits stop, the leader may need their acknowledgements, and reads again.
     */
    void paceLearners(long now, @Nullable Leadership leadership) {
        List<Long> wanted =
                leadership == null || now >= pausedUntil ? List.of() : learners.ofApache(leadership::exceedsItsPart);
        for (long connection : pausedLearners) {
            if (!wanted.contains(connection)) {
                ports.setReceiving(connection, true);
            }
        }
        for (long connection : wanted) {
            if (!pausedLearners.contains(connection)) {
                ports.setReceiving(connection, false);
            }
        }
        pausedLearners = wanted;
    }

    void onApplied(long now, Transaction transaction) {
        pausedUntil = now + settings.zab().tickNanos() / 4;
        appliedBytes += cost(transaction);
    }

    static long cost(Transaction transaction) {
        return ZabMemory.cost(transaction.data().length());
    }

    /**
     * Closes the connections of learners that hold up the proposals and read nothing. A learner that synchronizes gets more time:
     * it pauses while it stores the state, and it would have to start again.
     */
    void closeStalledLearners(long now) {
        deadline = Long.MAX_VALUE;
        for (long connection : learners.full()) {
            LearnerOutbox outbox = learners.outbox(connection);
            NodeId server = learners.serverOf(connection);
            if (outbox == null || server == null) {
                continue;
            }
            long tick = settings.zab().tickNanos();
            long due = outbox.progressNanos() + (core.get().isInSync(server) ? tick / 2 : tick);
            if (now >= due) {
                report(connection, ZabReplicaNote.Limit.BACKLOG, memory.backlogBytes());
                drop.accept(connection);
            } else {
                deadline = Math.min(deadline, due);
            }
        }
    }

    /** Returns the next time at which a batch of inputs must end. */
    long deadline(long now) {
        long ofStalled = deadline == Long.MAX_VALUE && !learners.full().isEmpty() ? now : deadline;
        return Math.min(stall.deadline(), pausedLearners.isEmpty() ? ofStalled : Math.min(ofStalled, pausedUntil));
    }

    void onJournalFull() {
        stall.onFull();
    }

    /** Withdraws this server while its journal {@linkplain JournalStall stalls}. Returns true if its role has changed. */
    boolean checkDisk(long now, Effects<Message, Record, Transaction> out) {
        Zab zab = core.get();
        boolean isStalled = stall.check(now, zab);
        if (isStalled == zab.isWithdrawn()) {
            return false;
        }
        if (isStalled) {
            ports.note(new ZabReplicaNote.Withdrawn());
            zab.withdraw(out);
        } else {
            ports.note(new ZabNote.LookingAgain("the disk takes records again"));
            zab.rejoin(now, out);
        }
        return true;
    }

    /** Shortens the history, and reads from the leader only as fast as the disk writes. */
    void endOfBatch(@Nullable LeaderStream stream) {
        long step = memory.retainedBytes() / 4;
        if (appliedBytes >= step) {
            appliedBytes = 0;
            core.get().retain(ZabLimits::cost, memory.retainedBytes() - step);
        }
        LeaderStream wanted = storage.isBehind() ? stream : null;
        if (stream != null && (wanted == stream) != (paused == stream)) {
            ports.setReceiving(stream.connection, wanted == null);
        }
        paused = wanted;
    }

    /**
     * Checks the limits between two batches of inputs.
     *
     * @param itemBytes the memory of the longest transaction
     * @throws InvariantViolationException if a limit is exceeded by more than the items that may do so
     */
    void check(@Nullable Leadership leadership, long itemBytes) {
        require("retained transactions", core.get().deliveredBytes(ZabLimits::cost), memory.retainedBytes());
        require("socket buffers", learners.highest(LearnerOutbox::unsentBytes), memory.socketBytes());
        if (leadership != null) {
            require("open proposals", leadership.earlierOpenBytes(), memory.openBytes());
            // The commits of the open proposals, answers and pings still follow when the backlog is full.
            long late = 2 * (memory.openBytes() + itemBytes);
            require("backlog", learners.highest(LearnerOutbox::excessBytes), late);
        }
    }

    private static void require(String what, long bytes, long limit) {
        if (bytes > limit) {
            throw new InvariantViolationException(what + ": " + bytes + " bytes exceed the limit of " + limit);
        }
    }
}
