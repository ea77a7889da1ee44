package synod.zab;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * Role of a follower or observer. It connects to the leader, promises its epoch, takes over its history, and then
 * receives its transactions.
 *
 * <p>Until the leader ends the initial history, nothing changes on disk. So a synchronization that breaks off has no
 * effect.
 */
final class Learner {
    private enum Phase {
        CONNECTING,
        WAITING_TO_CONNECT,
        PROMISED,
        RECEIVING,
        STORED,
        SERVING
    }

    /**
     * The result of the election that starts this role.
     *
     * @param asksForSnapshot true if the last synchronization has failed because this server needs a snapshot
     */
    record Assignment(NodeId leader, boolean isObserver, boolean asksForSnapshot) {}

    private final NodeId leader;
    private final Assignment assignment;
    private final MemberVersions members;
    private final ZabSettings settings;
    private final Epochs epochs;
    private final ZabHistory history;

    private Phase phase = Phase.WAITING_TO_CONNECT;
    private long connection;
    private int attempts;

    /** Time of the next attempt to connect, or time after which the learner gives up. */
    private long deadline;

    private long epoch;
    private SyncPlan.Mode mode = SyncPlan.Mode.DIFF;
    private long syncZxid;

    /** Transactions that the leader has sent and that are not logged yet. */
    private final ArrayDeque<Transaction> pending = new ArrayDeque<>();

    /** The end of {@link #pending} that has no commit yet. */
    private final ArrayDeque<Transaction> uncommitted = new ArrayDeque<>();

    /** Last committed transaction of {@link #pending}, or {@link Zxid#UNKNOWN}. */
    private long committedUpTo = Zxid.UNKNOWN;

    /** End of the initial history, which is committed when the leader is established. */
    private long initialEnd;

    private boolean isSnapshotNeeded;
    private @Nullable String failure;
    private @Nullable NodeId successor;

    /** @param connection number of the previous connection of this server */
    Learner(
            long now,
            Assignment assignment,
            MemberVersions members,
            ZabSettings settings,
            Epochs epochs,
            ZabHistory history,
            long connection) {
        this.leader = assignment.leader();
        this.assignment = assignment;
        this.members = members;
        this.settings = settings;
        this.epochs = epochs;
        this.history = history;
        this.connection = connection;
        this.deadline = now;
    }

    /** Returns the reason why this role has ended, or null. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Returns true if only a snapshot of the leader can bring this server into sync. */
    boolean isSnapshotNeeded() {
        return isSnapshotNeeded;
    }

    boolean isServing() {
        return phase == Phase.SERVING;
    }

    long epoch() {
        return epoch;
    }

    long connection() {
        return connection;
    }

    long deadline() {
        return deadline;
    }

    /** Returns true if the message belongs to the present connection. */
    boolean isCurrent(NodeId from, Message message) {
        return from.equals(leader) && message.connection() == connection && failure == null;
    }

    void onTick(long now, Effects<Message, Record, Transaction> out) {
        if (now < deadline) {
            return;
        }
        if (phase == Phase.WAITING_TO_CONNECT) {
            connection++;
            attempts++;
            phase = Phase.CONNECTING;
            deadline = now + settings.initNanos();
            out.send(
                    leader,
                    new Message.LearnerInfo(
                            connection,
                            epochs.accepted(),
                            assignment.isObserver(),
                            members.active().version()));
        } else {
            fail("the leader sends nothing", out);
        }
    }

    /**
     * A server that has just been elected may not know it yet, and Apache's opens its port only afterwards. So the learner tries
     * several times. If it gives up too early, that leader waits for followers until its initLimit ends.
     */
    void onClosed(long now) {
        if (phase == Phase.CONNECTING && attempts < settings.connectAttempts()) {
            phase = Phase.WAITING_TO_CONNECT;
            deadline = now + (settings.connectDelayNanos() << (attempts - 1));
        } else {
            failure = "the connection to the leader has ended";
        }
    }

    /**
     * Leaves a leader that is in an election again. After a restart of its machine, the old connection may never close. A delayed vote from
     * before this leadership names an earlier epoch. While this server connects, it knows no epoch yet, and compares the rounds.
     *
     * @param round the round that has elected the leader
     */
    void onVote(NodeId from, Message.Notification message, long round, Effects<Message, Record, Transaction> out) {
        boolean isConnecting = phase == Phase.WAITING_TO_CONNECT || phase == Phase.CONNECTING;
        boolean isLater = isConnecting
                ? message.vote().round() > round
                : isServing() && message.vote().peerEpoch() >= epoch;
        if (isLater && failure == null && from.equals(leader) && message.state() == ServerState.LOOKING) {
            fail("the leader is in a new election", out);
        }
    }

    // Discovery.

    void onLeaderInfo(long now, Message.LeaderInfo message, Effects<Message, Record, Transaction> out) {
        if (phase != Phase.CONNECTING) {
            reject(ZabRule.IN_SEQUENCE, "epoch " + message.epoch() + " in phase " + phase, out);
            return;
        }
        epoch = message.epoch();
        if (epoch < epochs.accepted()) {
            fail("the leader has the epoch " + epoch + ", but this server has promised " + epochs.accepted(), out);
            return;
        }
        long currentEpoch = Message.EpochAck.ALREADY_PROMISED;
        if (epoch > epochs.accepted()) {
            currentEpoch = epochs.current();
            epochs.accept(epoch, out);
        }
        phase = Phase.PROMISED;
        deadline = now + settings.initNanos();
        if (assignment.asksForSnapshot()) {
            // The leader must not count this answer, because it hides the transactions of this server.
            out.send(leader, new Message.EpochAck(connection, Message.EpochAck.ALREADY_PROMISED, Zxid.UNKNOWN));
            return;
        }
        out.send(leader, new Message.EpochAck(connection, currentEpoch, history.last()));
    }

    // Synchronization.

    void onSync(long now, SyncPlan.Mode kind, long zxid, Effects<Message, Record, Transaction> out) {
        if (phase != Phase.PROMISED) {
            reject(ZabRule.IN_SEQUENCE, kind + " in phase " + phase, out);
            return;
        }
        phase = Phase.RECEIVING;
        deadline = now + settings.initNanos();
        mode = kind;
        syncZxid = zxid;
    }

    void onNewLeader(long now, Message.NewLeader message, Effects<Message, Record, Transaction> out) {
        if (phase != Phase.RECEIVING || message.epoch() != epoch) {
            reject(ZabRule.IN_SEQUENCE, "NEWLEADER " + message.epoch() + " in phase " + phase, out);
            return;
        }
        List<Transaction> committed = takeCommitted();
        long start = mode == SyncPlan.Mode.DIFF ? history.last() : syncZxid;
        if (!committed.isEmpty() && !Zxid.isNext(start, committed.get(0).zxid())) {
            reject(ZabRule.CONTIGUOUS, committed.get(0) + " after " + Zxid.text(start), out);
            return;
        }
        if (mode == SyncPlan.Mode.TRUNC && !history.contains(syncZxid)) {
            isSnapshotNeeded = true;
            fail("this server cannot go back to " + Zxid.text(syncZxid) + " and needs a snapshot", out);
            return;
        }
        initialEnd = committed.isEmpty()
                ? start
                : committed.get(committed.size() - 1).zxid();
        List<Transaction> initial = withOpenOnes(committed);
        ZabMembers newest = message.members();
        if (newest != null) {
            members.announce(newest, out);
        }
        if (mode == SyncPlan.Mode.SNAP) {
            history.replace(syncZxid, initial, out);
        } else {
            long common = history.commonEnd(start, initial);
            if (common != history.last()) {
                history.truncate(common, out);
            }
            for (Transaction transaction : initial) {
                if (transaction.zxid() > common) {
                    history.append(transaction, out);
                }
            }
        }
        epochs.enter(epoch, out);
        phase = Phase.STORED;
        deadline = now + settings.initNanos();
        out.send(leader, new Message.Ack(connection, Zxid.of(epoch, 0)));
    }

    /**
     * Adds the open proposals that this server has in its history already. It may have acknowledged them over an earlier
     * connection, and Apache's leader still counts that answer. So they must stay on disk.
     */
    private List<Transaction> withOpenOnes(List<Transaction> committed) {
        List<Transaction> initial = new ArrayList<>(committed);
        long known = history.commonEnd(initialEnd, List.copyOf(pending));
        for (Transaction transaction : pending) {
            if (transaction.zxid() <= known) {
                initial.add(transaction);
            }
        }
        return initial;
    }

    /** Removes the committed transactions from {@link #pending}. A snapshot may contain the first of them already. */
    private List<Transaction> takeCommitted() {
        List<Transaction> committed = new ArrayList<>();
        while (!pending.isEmpty() && pending.element().zxid() <= committedUpTo) {
            Transaction transaction = pending.remove();
            if (mode != SyncPlan.Mode.SNAP || transaction.zxid() > syncZxid) {
                committed.add(transaction);
            }
        }
        return committed;
    }

    void onUpToDate(long now, Effects<Message, Record, Transaction> out) {
        if (phase != Phase.STORED) {
            reject(ZabRule.IN_SEQUENCE, "UPTODATE in phase " + phase, out);
            return;
        }
        phase = Phase.SERVING;
        deadline = now + settings.syncNanos();
        // The leader is established, so the whole initial history is committed.
        deliver(initialEnd, out);
        members.activateAnnounced(epoch, out);
        out.send(leader, new Message.Ack(connection, Zxid.of(epoch, 0)));
        for (Transaction transaction : pending) {
            if (transaction.zxid() > history.last()) {
                log(transaction, out);
            } else if (!assignment.isObserver()) {
                out.send(leader, new Message.Ack(connection, transaction.zxid()));
            }
            // New members must be durable before the answer to a later proposal.
            deliver(Math.min(transaction.zxid(), committedUpTo), out);
        }
        pending.clear();
        uncommitted.clear();
    }

    private void deliver(long zxid, Effects<Message, Record, Transaction> out) {
        history.deliver(zxid, out);
        members.activateDelivered(out);
    }

    /** Ends this role if the active members have another leader, or another role for this server. */
    void checkRole(NodeId self, Effects<Message, Record, Transaction> out) {
        if (phase != Phase.SERVING || failure != null) {
            return;
        }
        if (successor != null || !members.active().mayLead(leader)) {
            fail("the new members have another leader", out);
        } else if (members.isObserver(self) != assignment.isObserver()) {
            successor = leader;
            fail("this server has a new role", out);
        }
    }

    /** Returns the next leader if this role has ended because the members have changed, otherwise null. */
    @Nullable
    NodeId successor() {
        return successor;
    }

    // Broadcast.

    void onProposal(long now, Transaction transaction, Effects<Message, Record, Transaction> out) {
        long previous = pending.isEmpty() ? history.last() : pending.getLast().zxid();
        // The first transaction of a synchronization follows a position that only NEWLEADER confirms.
        boolean isFirst = phase == Phase.RECEIVING && pending.isEmpty();
        if (!isReceiving() || (!isFirst && !Zxid.isNext(previous, transaction.zxid()))) {
            reject(ZabRule.IN_SEQUENCE, transaction + " after " + Zxid.text(previous) + " in phase " + phase, out);
            return;
        }
        hear(now);
        if (phase == Phase.SERVING) {
            log(transaction, out);
        } else {
            pending.add(transaction);
            uncommitted.add(transaction);
        }
    }

    void onCommit(long now, long zxid, @Nullable NodeId nextLeader, Effects<Message, Record, Transaction> out) {
        long expected = phase == Phase.SERVING ? history.nextToDeliver() : nextPending();
        if (!isReceiving() || zxid != expected) {
            reject(
                    ZabRule.IN_SEQUENCE,
                    "commit of " + Zxid.text(zxid) + " instead of " + Zxid.text(expected) + " in phase " + phase,
                    out);
            return;
        }
        hear(now);
        if (phase == Phase.SERVING) {
            deliver(zxid, out);
            if (nextLeader != null
                    && !nextLeader.equals(leader)
                    && members.active().mayLead(nextLeader)) {
                successor = nextLeader;
            }
        } else {
            committedUpTo = zxid;
            uncommitted.poll();
        }
    }

    void onPing(long now, Message.Ping message, Effects<Message, Record, Transaction> out) {
        hear(now);
        if (phase == Phase.SERVING) {
            // The answer says nothing about the disk. A slow disk must not end the connection.
            out.sendAhead(leader, message);
        }
    }

    private long nextPending() {
        return uncommitted.isEmpty() ? Zxid.UNKNOWN : uncommitted.element().zxid();
    }

    private void log(Transaction transaction, Effects<Message, Record, Transaction> out) {
        history.append(transaction, out);
        if (!assignment.isObserver()) {
            out.send(leader, new Message.Ack(connection, transaction.zxid()));
        }
    }

    private boolean isReceiving() {
        return phase == Phase.RECEIVING || phase == Phase.STORED || phase == Phase.SERVING;
    }

    private void hear(long now) {
        deadline = Math.max(deadline, now + settings.syncNanos());
    }

    boolean adoptEpoch(Effects<Message, Record, Transaction> out) {
        if (phase != Phase.PROMISED || failure != null) {
            return false;
        }
        epochs.enter(epoch, out);
        return true;
    }

    /** Ends a synchronization with transactions. The next one asks for a snapshot. */
    void preferSnapshot(Effects<Message, Record, Transaction> out) {
        if (phase == Phase.RECEIVING && mode != SyncPlan.Mode.SNAP && failure == null) {
            isSnapshotNeeded = true;
            fail(
                    "the missing transactions exceed the limit that follows from -Xmx, so this server asks for a snapshot",
                    out);
        }
    }

    private void reject(ZabRule rule, String details, Effects<Message, Record, Transaction> out) {
        out.note(new ZabNote.PeerError(leader, rule, details));
        fail("the leader has violated " + rule.id(), out);
    }

    void fail(String reason, Effects<Message, Record, Transaction> out) {
        failure = reason;
        // The end of a connection promises nothing.
        out.sendAhead(leader, new Message.Closed(connection));
    }
}
