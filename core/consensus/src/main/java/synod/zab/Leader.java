package synod.zab;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.Effects;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/**
 * Role of an elected leader. It finds a new epoch (discovery), gives its history to a quorum (synchronization), and is
 * then established: it proposes transactions and commits them (broadcast).
 *
 * <p>The leader acknowledges its own records through messages to itself, which wait for its disk.
 */
final class Leader {

    private static final String NO_VOTER = "this server is no voter any more";

    private final NodeId self;
    private final MemberVersions members;
    private final ZabSettings settings;
    private final Epochs epochs;
    private final ZabHistory history;

    private final Map<NodeId, LearnerLink> links = new TreeMap<>();
    private final ArrayDeque<Transaction> open = new ArrayDeque<>();

    /** The last proposal that each follower, and this server, has acknowledged. */
    private final Map<NodeId, Long> acknowledged = new TreeMap<>();

    /** The last vote of each voter that has looked for a leader during this leadership. */
    private final Map<NodeId, ElectionVote> lastVotes = new TreeMap<>();

    private final EpochDiscovery discovery;

    /** Epoch of this leadership. It is a candidate until a quorum has connected. */
    private long epoch;

    private final Set<NodeId> synced = new TreeSet<>();
    private boolean isEstablished;
    private long committed;

    /** Time by which the next quorum must have answered, until the leader is established. */
    private long quorumDeadline;

    private long nextTick;
    private @Nullable String failure;
    private @Nullable NodeId successor;

    Leader(long now, NodeId self, MemberVersions members, ZabSettings settings, Epochs epochs, ZabHistory history) {
        this.self = self;
        this.members = members;
        this.settings = settings;
        this.epochs = epochs;
        this.history = history;

        this.discovery = new EpochDiscovery(epochs.current(), history.last());
        this.epoch = epochs.accepted() + 1;
        discovery.connected.add(self);
        this.quorumDeadline = now + settings.initNanos();
        this.nextTick = now + settings.tickNanos() / 2;
    }

    /** Returns the reason why this role has ended, or null. */
    @Nullable
    String failure() {
        return failure;
    }

    /** Returns the next leader if this role has ended because the members have changed, otherwise null. */
    @Nullable
    NodeId successor() {
        return successor;
    }

    /** Returns true for this server, and for a connected learner that has the initial history. */
    boolean isInSync(NodeId server) {
        LearnerLink link = links.get(server);
        return server.equals(self) || (link != null && link.phase == LearnerLink.Phase.SYNCED);
    }

    /** Returns true for this server, and for a connected learner that acknowledges proposals. */
    boolean isFollowing(NodeId server) {
        LearnerLink link = links.get(server);
        return server.equals(self) || (link != null && !link.isObserver);
    }

    boolean isEstablished() {
        return isEstablished;
    }

    long epoch() {
        return epoch;
    }

    long deadline() {
        return nextTick;
    }

    /** Starts the discovery. A single voter is a quorum alone. */
    void start(long now, Effects<Message, Record, Transaction> out) {
        checkConnected(now, out);
    }

    /** Closes all connections. */
    void end(Effects<Message, Record, Transaction> out) {
        links.forEach((learner, link) -> close(learner, link, out));
        links.clear();
    }

    void onTick(long now, Effects<Message, Record, Transaction> out) {
        if (now < nextTick) {
            return;
        }
        nextTick = now + settings.tickNanos() / 2;

        Iterator<Map.Entry<NodeId, LearnerLink>> each = links.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<NodeId, LearnerLink> entry = each.next();
            LearnerLink link = entry.getValue();
            boolean isSlow = link.phase == LearnerLink.Phase.SYNCED && now > link.oldestSentAt() + settings.syncNanos();
            if (now > link.deadline || isSlow) {
                close(entry.getKey(), link, out);
                each.remove();
                continue;
            }

            if (link.isForwarding()) {
                toLearner(entry.getKey(), new Message.Ping(link.connection, history.last()), out);
            }
        }
        if (!isEstablished && now > quorumDeadline) {
            failure = "no quorum has followed in time";
        }
        checkQuorum();
    }

    private void checkQuorum() {
        if (isEstablished && !members.isQuorum(server -> isFollowing(server) && !hasVoted(server))) {
            failure = "the quorum is lost";
        }
    }

    private boolean hasVoted(NodeId server) {
        LearnerLink link = links.get(server);
        return link != null && link.hasVoted;
    }

    void onClosed(NodeId from, long connection) {
        LearnerLink link = links.get(from);
        if (link != null && link.connection == connection) {
            links.remove(from);
            checkQuorum();
        }
    }

    void onVote(NodeId from, Message.Notification message) {
        if (message.state() != ServerState.LOOKING || !members.voters().contains(from)) {
            return;
        }
        // A new connection to the election port repeats the last vote, even if its sender has followed since.
        boolean isRepeated = message.vote().equals(lastVotes.put(from, message.vote()));
        if (!isRepeated && message.vote().peerEpoch() >= epoch) {
            onFollowerInElection(from);
        }
        if (!isEstablished) {
            yieldToLongerHistory(from, message.vote());
        }
    }

    /**
     * After a restart of a follower's machine, its old connection may never close, and the follower can help to elect another leader. The
     * connection stays, because the vote may only be delayed.
     */
    private void onFollowerInElection(NodeId follower) {
        LearnerLink link = links.get(follower);
        if (link != null) {
            link.hasVoted = true;
        }
        checkQuorum();
    }

    /**
     * Gives up for a voter that has refused the synchronization and taken this epoch; see {@link Zab#adoptEpoch}. That voter needs
     * this server as a follower. Without it, the others could hold one futile election after another, and miss each other in turn.
     */
    private void yieldToLongerHistory(NodeId from, ElectionVote vote) {
        boolean hasAdopted =
                discovery.newToEpoch.contains(from) && vote.leader() == from.value() && vote.peerEpoch() == epoch;
        // Apache ZooKeeper names the start of an empty epoch, which is no transaction.
        boolean isLonger = vote.zxid() > history.last() && Zxid.counter(vote.zxid()) != 0;
        if (hasAdopted && isLonger && members.active().mayLead(from)) {
            failure = from + " has a newer history";
        }
    }

    // Discovery.

    void onLearnerInfo(long now, NodeId from, Message.LearnerInfo message, Effects<Message, Record, Transaction> out) {
        LearnerLink link = new LearnerLink(message.connection(), message.isObserver(), message.membersVersion());
        if (!acceptsMembersOf(link)) {
            close(from, link, out);
            return;
        }
        link.deadline = now + settings.initNanos() + settings.syncNanos();
        links.put(from, link);
        if (discovery.isEpochFixed
                && message.acceptedEpoch() > epoch
                && members.active().membership().contains(from)) {
            // A failed leader has given that epoch to this member, which could otherwise never join again.
            epochs.accept(message.acceptedEpoch(), out);
            failure = from + " has promised a higher epoch";
            return;
        }
        if (discovery.isEpochFixed) {
            out.send(from, new Message.LeaderInfo(link.connection, epoch));
            return;
        }
        epoch = Math.max(epoch, message.acceptedEpoch() + 1);
        if (!link.isObserver) {
            discovery.connected.add(from);
        }
        checkConnected(now, out);
    }

    /**
     * A learner with newer members may have transactions that were committed without the voters of this leader. One with
     * older members must not skip a version, and must not help to establish a leader. It learns the version in an election.
     */
    private boolean acceptsMembersOf(LearnerLink link) {
        long version = members.active().version();
        boolean mayBeOlder = !members.isChangeable() || (isEstablished && !members.isChanging());
        return link.membersVersion == version || (link.membersVersion < version && mayBeOlder);
    }

    private void checkConnected(long now, Effects<Message, Record, Transaction> out) {
        if (!members.isQuorum(discovery.connected::contains)) {
            return;
        }
        discovery.isEpochFixed = true;
        quorumDeadline = now + settings.initNanos();
        epochs.accept(epoch, out);
        discovery.promised.add(self);
        links.forEach((learner, link) -> out.send(learner, new Message.LeaderInfo(link.connection, epoch)));
        checkPromised(now, out);
    }

    void onEpochAck(long now, NodeId from, Message.EpochAck message, Effects<Message, Record, Transaction> out) {
        LearnerLink link = current(now, from, message);
        if (link == null) {
            return;
        }
        if (!discovery.isEpochFixed || link.phase != LearnerLink.Phase.CONNECTED) {
            reject(from, link, message + " in phase " + link.phase, out);
            return;
        }
        if (!acceptsMembersOf(link)) {
            disconnect(from, link, out);
            return;
        }
        link.phase = LearnerLink.Phase.PROMISED;
        link.peerZxid = message.zxid();
        if (message.currentEpoch() != Message.EpochAck.ALREADY_PROMISED) {
            discovery.newToEpoch.add(from);
        }
        if (discovery.isComplete) {
            synchronize(now, from, link, out);
            return;
        }
        if (message.currentEpoch() == Message.EpochAck.ALREADY_PROMISED) {
            return;
        }
        boolean isNewer = discovery.isNewer(message.currentEpoch(), message.zxid());
        if (isNewer && members.active().mayLead(from)) {
            failure = from + " has a newer history";
            return;
        }
        if (message.zxid() != Zxid.UNKNOWN && !link.isObserver) {
            discovery.promised.add(from);
            checkPromised(now, out);
        }
    }

    private void checkPromised(long now, Effects<Message, Record, Transaction> out) {
        if (!members.isQuorum(discovery.promised::contains)) {
            return;
        }
        discovery.isComplete = true;
        quorumDeadline = now + settings.initNanos();
        committed = history.last();
        if (members.newest().version() == 0) {
            // The version makes these members newer than those in the file of a server that joins.
            members.announce(new ZabMembers(Zxid.of(epoch, 0), members.active().membership()), out);
        }
        epochs.enter(epoch, out);
        out.send(self, new Message.Ack(Message.NO_CONNECTION, Zxid.of(epoch, 0)));
        links.forEach((learner, link) -> {
            if (link.phase == LearnerLink.Phase.PROMISED) {
                synchronize(now, learner, link, out);
            }
        });
    }

    // Synchronization.

    /**
     * Sends the committed history, then the open proposals. From now on, the learner receives everything new. All this is
     * one step, so no transaction is missing between them (ZOOKEEPER-962).
     */
    private void synchronize(long now, NodeId learner, LearnerLink link, Effects<Message, Record, Transaction> out) {
        SyncPlan plan = SyncPlan.of(history, committed, link.peerZxid);
        toLearner(
                learner,
                switch (plan.mode()) {
                    case DIFF -> new Message.Diff(link.connection, plan.zxid());
                    case TRUNC -> new Message.Trunc(link.connection, plan.zxid());
                    case SNAP -> new Message.Snap(link.connection, plan.zxid());
                },
                out);
        for (Transaction transaction : plan.transactions()) {
            toLearner(learner, new Message.Proposal(link.connection, transaction), out);
            toLearner(learner, new Message.Commit(link.connection, transaction.zxid()), out);
        }
        link.phase = LearnerLink.Phase.SYNCING;
        link.initialEnd = committed;
        // The learner removes open proposals from its history and logs them again. So its earlier answers are void.
        acknowledged.remove(learner);
        for (Transaction proposal : open) {
            if (!link.isObserver) {
                propose(now, learner, link, proposal, out);
            }
        }
        toLearner(
                learner,
                new Message.NewLeader(link.connection, epoch, members.isChangeable() ? members.newest() : null),
                out);
    }

    void onAck(long now, NodeId from, Message.Ack message, Effects<Message, Record, Transaction> out) {
        long zxid = message.zxid();
        if (from.equals(self)) {
            if (Zxid.epoch(zxid) == epoch && discovery.isComplete) {
                count(zxid, self, out);
            }
            return;
        }
        LearnerLink link = current(now, from, message);
        if (link == null) {
            return;
        }
        if (Zxid.counter(zxid) != 0 && zxid <= link.initialEnd) {
            // Older followers of Apache ZooKeeper answer each transaction of the initial history (ZOOKEEPER-4685).
            return;
        }
        if (link.phase == LearnerLink.Phase.SYNCING && zxid == Zxid.of(epoch, 0)) {
            link.phase = LearnerLink.Phase.SYNCED;
            link.syncedAt = now;
            if (isEstablished) {
                toLearner(from, new Message.UpToDate(link.connection), out);
            }
            count(zxid, from, out);
        } else if (link.phase != LearnerLink.Phase.SYNCED) {
            reject(from, link, "answer to " + Zxid.text(zxid) + " in phase " + link.phase, out);
        } else if (Zxid.counter(zxid) != 0) {
            if (link.acknowledge(zxid)) {
                count(zxid, from, out);
            } else {
                reject(from, link, "answer to " + Zxid.text(zxid) + " out of order", out);
            }
        }
    }

    private void count(long zxid, NodeId server, Effects<Message, Record, Transaction> out) {
        if (!isFollowing(server)) {
            return;
        }
        if (Zxid.counter(zxid) == 0) {
            synced.add(server);
            if (!isEstablished && members.isQuorum(synced::contains)) {
                establish(out);
            }
            return;
        }
        acknowledged.put(server, zxid);
        while (!open.isEmpty() && hasQuorum(open.element())) {
            commit(open.remove(), out);
        }
    }

    private boolean hasQuorum(Transaction proposal) {
        return members.isQuorum(voter -> hasAcknowledged(voter, proposal));
    }

    private boolean hasAcknowledged(NodeId server, Transaction proposal) {
        return acknowledged.getOrDefault(server, Zxid.UNKNOWN) >= proposal.zxid();
    }

    /** A quorum has the initial history, so all of it is committed. */
    private void establish(Effects<Message, Record, Transaction> out) {
        isEstablished = true;
        history.deliver(committed, out);
        members.activate(members.newest(), out);
        if (!members.active().mayLead(self)) {
            failure = NO_VOTER;
        }
        out.note(new ZabNote.Established(epoch));
        links.forEach((learner, link) -> {
            if (link.phase == LearnerLink.Phase.SYNCED) {
                toLearner(learner, new Message.UpToDate(link.connection), out);
            }
        });
        checkQuorum();
    }

    // Broadcast.

    long nextZxid() {
        long last = history.last();
        return Zxid.of(epoch, Zxid.epoch(last) == epoch ? Zxid.counter(last) + 1 : 1);
    }

    /** Nothing is proposed during a change of the members. So the new voters know the change when they acknowledge more. */
    boolean hasRoom() {
        return isEstablished && failure == null && !members.isChanging() && open.size() < settings.windowTransactions();
    }

    void onPropose(long now, Bytes data, @Nullable Membership newMembers, Effects<Message, Record, Transaction> out) {
        long next = nextZxid();
        if (Zxid.counter(next) > settings.maxCounter()) {
            failure = "the epoch has no more zxids";
        }
        if (!hasRoom()) {
            out.note(new ZabNote.ProposalDropped(data));
            return;
        }
        if (history.deliveredUpTo() != committed) {
            throw ZabRule.PRIMARY_INTEGRITY.broken(
                    "delivered " + Zxid.text(history.deliveredUpTo()) + ", committed " + Zxid.text(committed));
        }
        Transaction transaction = new Transaction(next, data, newMembers);
        history.append(transaction, out);
        open.add(transaction);
        links.forEach((learner, link) -> {
            if (link.isForwarding() && !link.isObserver) {
                propose(now, learner, link, transaction, out);
            }
        });
        out.send(self, new Message.Ack(Message.NO_CONNECTION, transaction.zxid()));
    }

    private void propose(
            long now,
            NodeId learner,
            LearnerLink link,
            Transaction transaction,
            Effects<Message, Record, Transaction> out) {
        link.onProposalSent(transaction.zxid(), now);
        toLearner(learner, new Message.Proposal(link.connection, transaction), out);
    }

    private void commit(Transaction transaction, Effects<Message, Record, Transaction> out) {
        if (!hasQuorum(transaction)) {
            throw ZabRule.COMMIT_NEEDS_QUORUM.broken(transaction + " has the answers " + acknowledged);
        }
        NodeId next = transaction.members() == null ? null : nextLeader(transaction);
        committed = transaction.zxid();
        links.forEach((learner, link) -> {
            if (link.isForwarding()) {
                toLearner(
                        learner,
                        link.isObserver
                                ? new Message.Inform(link.connection, transaction, next)
                                : new Message.Commit(link.connection, transaction.zxid(), next),
                        out);
            }
        });
        history.deliver(committed, out);
        members.activateDelivered(out);
        if (next != null && !next.equals(self)) {
            successor = next;
            failure = NO_VOTER;
        }
    }

    /** Returns this server if it stays a voter, and otherwise a new voter that has the whole history. */
    private NodeId nextLeader(Transaction change) {
        ZabMembers next = members.newest();
        return next.mayLead(self)
                ? self
                : acknowledged.keySet().stream()
                        .filter(server -> next.mayLead(server) && hasAcknowledged(server, change))
                        .findFirst()
                        .orElseThrow();
    }

    // Connections.

    private @Nullable LearnerLink current(long now, NodeId from, Message message) {
        LearnerLink link = links.get(from);
        if (link == null || link.connection != message.connection()) {
            return null;
        }
        link.hasVoted = false;
        // The rest of initLimit ends with the synchronization, as in ZooKeeper.
        boolean isUpToDate = isEstablished && link.phase == LearnerLink.Phase.SYNCED;
        link.deadline = Math.max(isUpToDate ? now : link.deadline, now + settings.syncNanos());
        return link;
    }

    void onPing(long now, NodeId from, Message.Ping message) {
        LearnerLink link = current(now, from, message);
        if (link != null && link.phase == LearnerLink.Phase.SYNCING) {
            // The host reports progress of the transfer as a ping. After the last byte, the learner needs time for its
            // disk.
            link.deadline = Math.max(link.deadline, now + settings.initNanos());
            quorumDeadline = Math.max(quorumDeadline, link.deadline);
        }
    }

    private void reject(NodeId from, LearnerLink link, String details, Effects<Message, Record, Transaction> out) {
        out.note(new ZabNote.PeerError(from, ZabRule.IN_SEQUENCE, details));
        disconnect(from, link, out);
    }

    private void disconnect(NodeId learner, LearnerLink link, Effects<Message, Record, Transaction> out) {
        links.remove(learner);
        close(learner, link, out);
        checkQuorum();
    }

    private static void close(NodeId learner, LearnerLink link, Effects<Message, Record, Transaction> out) {
        toLearner(learner, new Message.Closed(link.connection), out);
    }

    /**
     * Sends a message without waiting for the own disk. This is safe: the answer of this server counts only when its own
     * disk has the history, and the promise of the epoch was durable before the learner answered it.
     */
    private static void toLearner(NodeId learner, Message message, Effects<Message, Record, Transaction> out) {
        out.sendAhead(learner, message);
    }
}
