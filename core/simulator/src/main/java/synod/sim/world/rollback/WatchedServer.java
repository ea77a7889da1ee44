package synod.sim.world.rollback;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.journal.JournalRecord;
import synod.kernel.NodeId;
import synod.replica.Node;
import synod.replica.Status;
import synod.service.zookeeper.tree.Tree;
import synod.sim.host.SimServer;
import synod.sim.host.ViolationException;

/** Follows the history and the disk of one server, and checks that it gives up chosen writes only by a quarantine. */
final class WatchedServer {
    static final long NEVER = Long.MIN_VALUE / 2;

    final SimServer server;
    private final WriteHistory empty;
    private final List<Write> sent;

    /** The writes that this process has received. */
    final List<Write> received = new ArrayList<>();

    /** The records without an fsync. */
    private final ArrayDeque<JournalRecord> pending = new ArrayDeque<>();

    private long forcedUpTo;
    private @Nullable Tree tree;
    private long applied;
    private int emptyDisks;

    DiskFacts disk;
    WriteHistory history;
    long campaignedAt = NEVER;
    long ledAt = NEVER;
    long notServingAt;

    /** The last time at which it served. After a restart, only {@link #joinedAt} counts: the others have never seen its earlier service. */
    long servedAt = NEVER;

    /** The last time at which it served under a leader that was elected after a restore. */
    long joinedAt = NEVER;

    /** The leader at {@link #joinedAt}. */
    @Nullable
    NodeId joinedLeader;

    /** The last election of ZAB that an abandoned epoch could win against the one of this server, before this server could know. */
    long outrankedAt = NEVER;

    boolean isInDoubt;

    /** True if the server has refused its disk, because its peers know a later one. */
    boolean isOutdated;

    WatchedServer(SimServer server, WriteHistory empty, List<Write> sent) {
        this.server = server;
        this.empty = empty;
        this.sent = sent;
        this.history = empty;
        this.disk = new DiskFacts(empty, 0);
    }

    void onEmptyDisk() {
        onDisk(new DiskFacts(empty, ++emptyDisks));
    }

    void onDisk(DiskFacts other) {
        disk = other;
        history = empty;
        isOutdated = false;
        pending.clear();
    }

    boolean hasReplacedDisk() {
        return disk.generation < emptyDisks;
    }

    void onStarted(long position) {
        onForced(position);
        pending.clear();
        forcedUpTo = position;
        Node node = Objects.requireNonNull(server.node());
        history = empty;
        read(node);
        disk.onLoaded(node.appliedSlot(), history);
    }

    void onEnded(long now) {
        servedAt = joinedAt;
        received.forEach(write -> write.closedAt = Math.min(write.closedAt, now));
        received.clear();
        isInDoubt = false;
    }

    void onRecord(JournalRecord entry) {
        pending.addLast(entry);
    }

    void onForced(long position) {
        for (; forcedUpTo < position && !pending.isEmpty(); forcedUpTo++) {
            disk.onDurable(pending.removeFirst());
        }
    }

    void onState(Node node, long now) {
        Status status = node.status();
        notServingAt = status.serving() ? notServingAt : now;
        servedAt = status.serving() ? now : servedAt;
        disk.hasPromises |= server.usesZab() ? status.serving() : status.voting();
        if (server.usesZab()) {
            disk.acceptedRound = status.round();
        }
        if (status.role() == Status.Role.LEADER || status.role() == Status.Role.STANDALONE) {
            ledAt = now;
        }
        if (node.appliedSlot() != applied || node.tree() != tree) {
            read(node);
            // Servers with ZAB reach equal znodes with different running digests.
            disk.onApplied(applied, history, server.usesZab() ? 0 : status.digest());
        }
    }

    private void read(Node node) {
        WriteHistory before = history;
        history = (node.tree() == tree ? history : empty).continuedIn(node.tree(), sent);
        tree = node.tree();
        applied = node.appliedSlot();
        for (WriteHistory known : List.of(before, disk.chosen)) {
            if (!history.agreesWith(known)) {
                throw new ViolationException(server + " knew " + known + " as chosen, and has replaced them by "
                        + history + " without a quarantine");
            }
        }
    }
}
