package synod.zab;

import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import synod.kernel.Core;
import synod.kernel.Effects;
import synod.kernel.FlexibleQuorums;
import synod.kernel.Membership;
import synod.kernel.NodeId;

/**
 * Server of an ensemble that uses ZAB, the protocol of Apache ZooKeeper. It elects a leader and then leads, follows or
 * observes. The package description explains the protocol.
 */
public final class Zab implements Core<Event, Message, Record, Transaction> {
    private final NodeId self;
    private final MemberVersions members;
    private final ZabSettings settings;
    private final Epochs epochs;
    private final ZabHistory history;
    private final LeaderElection election;

    private @Nullable Leader leader;
    private @Nullable Learner learner;

    /** Number of the last connection. It starts with random bits, so that no earlier incarnation has used it. */
    private long connection;

    /** True if the leader has asked this server to go back to a position that it has forgotten. */
    private boolean needsSnapshot;

    private boolean isStarted;
    private boolean isWithdrawn;

    /**
     * Restores a server.
     *
     * @throws IllegalArgumentException if the quorums of one phase may have no common voter
     */
    public Zab(NodeId self, ZabSettings settings, RestoredHistory restored) {
        if (restored.members().membership().quorums() instanceof FlexibleQuorums) {
            throw new IllegalArgumentException("ZAB needs quorums of which any two have a common voter");
        }
        this.self = self;

        this.settings = settings;
        this.epochs = new Epochs(restored.records());
        this.history = new ZabHistory(restored.snapshotZxid(), restored.records());
        this.members = new MemberVersions(restored, history, settings.isReconfigurable());
        this.election = new LeaderElection(self, members, settings, history.last(), epochs.current());
        this.connection = restored.coin();
    }

    // State for the host.

    /** Returns the role of this server. */
    public ServerState state() {
        return election.state();
    }

    /** Returns the elected leader, or null during an election. */
    public @Nullable NodeId leader() {
        return election.state() == ServerState.LOOKING ? null : election.leader();
    }

    /** Returns true if this server is a candidate in an election, and has the vote of another one in the present round. */
    public boolean isBackedBy(NodeId voter) {
        return election.isBackedBy(voter);
    }

    /** Returns the highest epoch that this server has promised. */
    public long acceptedEpoch() {
        return epochs.accepted();
    }

    /** Returns the epoch of the last leader whose history this server has stored. */
    public long epoch() {
        return epochs.current();
    }

    /** Returns true if this server leads and takes proposals. */
    public boolean isEstablished() {
        return leader != null && leader.isEstablished();
    }

    /** Returns the id of the next proposal. Only for an established leader. */
    public long nextZxid() {
        return leader == null ? Zxid.UNKNOWN : leader.nextZxid();
    }

    /** Returns true if this server leads and takes another proposal now. */
    public boolean hasRoom() {
        return leader != null && leader.hasRoom();
    }

    /** Returns true if this server may serve clients: it is the established leader, or is in sync with it. */
    public boolean isServing() {
        return isEstablished() || (learner != null && learner.isServing());
    }

    /** Returns the last logged transaction, which may not be committed. */
    public long lastLogged() {
        return history.last();
    }

    /** Returns the last delivered transaction. */
    public long deliveredUpTo() {
        return history.deliveredUpTo();
    }

    /** Returns the logged transactions that are not delivered, in order. */
    public List<Transaction> undelivered() {
        return history.between(history.deliveredUpTo(), history.last());
    }

    /** Returns the active members. */
    public ZabMembers members() {
        return members.active();
    }

    /** Returns the newest members that this server knows. They may never become active. */
    public ZabMembers newestMembers() {
        return members.newest();
    }

    /** Returns true if this server leads, and the other one is connected and has its history. */
    public boolean isInSync(NodeId server) {
        return leader != null && leader.isInSync(server);
    }

    /** Returns true if this server leads, and a quorum of the new voters follows it. Observers do not count. */
    public boolean canChangeTo(Membership next) {
        Leader leading = leader;
        return members.isChangeable()
                && leading != null
                && new ZabMembers(nextZxid(), next)
                        .isQuorum(voter ->
                                leading.isInSync(voter) && leading.isFollowing(voter) && !members.isObserver(voter));
    }

    // Limits of the host.

    /**
     * Forgets the oldest delivered transactions. A learner that needs them gets a snapshot.
     *
     * @param cost returns the memory of a transaction
     * @param maxBytes the memory of the delivered transactions that stay
     */
    public void retain(ToLongFunction<Transaction> cost, long maxBytes) {
        history.forget(history.deliveredUpTo(), history.countNewest(cost, maxBytes));
    }

    /** Returns the memory of the delivered transactions that this server keeps. */
    public long deliveredBytes(ToLongFunction<Transaction> cost) {
        return history.between(history.base(), history.deliveredUpTo()).stream()
                .mapToLong(cost)
                .sum();
    }

    /** Ends a running synchronization whose transactions need too much memory, and asks for a snapshot in the next one. */
    public void preferSnapshot(long now, Effects<Message, Record, Transaction> out) {
        if (learner != null) {
            learner.preferSnapshot(out);
            changeRole(now, out);
        }
    }

    /**
     * Takes the epoch of the leader whose synchronization begins, but keeps the own history. The host must know that it contains the whole
     * history of that leader, which is what an epoch in a vote claims. This server then outranks that leader, unless the epoch gets a transaction.
     *
     * @return false if a change of the members is open, with which this server might win each election and never find its quorum
     */
    public boolean adoptEpoch(Effects<Message, Record, Transaction> out) {
        return learner != null && !members.isChanging() && learner.adoptEpoch(out);
    }

    /**
     * Ends the role of this server, and keeps it out of elections until {@link #rejoin}. For the others it is down. Otherwise a server
     * whose disk takes nothing could win each election, because votes do not wait for the disk.
     */
    public void withdraw(Effects<Message, Record, Transaction> out) {
        if (leader != null) {
            leader.end(out);
            leader = null;
        }
        if (learner != null) {
            learner.fail("this server withdraws", out);
            endLearning(learner);
        }
        election.suspend();
        isWithdrawn = true;
    }

    /** Begins an election after {@link #withdraw}. */
    public void rejoin(long now, Effects<Message, Record, Transaction> out) {
        isWithdrawn = false;
        election.start(now, history.last(), epochs.current(), out);
    }

    /** Returns true between {@link #withdraw} and {@link #rejoin}. */
    public boolean isWithdrawn() {
        return isWithdrawn;
    }

    /**
     * Replaces the unknown history of a server without data by an empty one, and begins a new round of the election. The host
     * must know that no voter has data. A {@link Record.Truncated} with zxid 0 tells a later start that the history is known.
     *
     * @throws IllegalStateException if this server has a history or a leader
     */
    public void beginEmpty(long now, Effects<Message, Record, Transaction> out) {
        if (history.last() != Zxid.UNKNOWN || election.state() != ServerState.LOOKING) {
            throw new IllegalStateException("this server has a history or a leader");
        }
        history.beginEmpty(out);
        isStarted = true;
        rejoin(now, out);
    }

    // Events.

    @Override
    public void step(long now, Event event, Effects<Message, Record, Transaction> out) {
        if (!isStarted) {
            isStarted = true;
            election.start(now, history.last(), epochs.current(), out);
        }
        switch (event) {
            case Event.Received received -> onMessage(now, received.from(), received.message(), out);
            case Event.Propose propose -> onPropose(now, propose, out);
            case Event.Tick _ -> onTick(now, out);
            case Event.SnapshotSaved saved -> history.forget(saved.zxid(), settings.retainedTransactions());
        }
        changeRole(now, out);
    }

    @Override
    public long deadline() {
        if (!isStarted) {
            return Long.MIN_VALUE;
        }
        if (leader != null) {
            return leader.deadline();
        }
        return learner != null ? learner.deadline() : election.deadline();
    }

    private void onTick(long now, Effects<Message, Record, Transaction> out) {
        if (leader != null) {
            leader.onTick(now, out);
        } else if (learner != null) {
            learner.onTick(now, out);
        } else {
            election.onTick(now, out);
        }
    }

    private void onPropose(long now, Event.Propose event, Effects<Message, Record, Transaction> out) {
        if (leader != null) {
            leader.onPropose(now, event.data(), event.members(), out);
        } else {
            out.note(new ZabNote.ProposalDropped(event.data()));
        }
    }

    /** Starts the role that the election has decided, or a new election if a role has ended. */
    private void changeRole(long now, Effects<Message, Record, Transaction> out) {
        Leader leading = leader;
        Learner learning = learner;
        if (leading != null) {
            if (leading.isEstablished()) {
                election.onSynchronized(leading.epoch());
            }
            if (leading.failure() != null) {
                leading.end(out);
                leader = null;
                look(now, leading.failure(), leading.successor(), out);
            }
        } else if (learning != null) {
            learning.checkRole(self, out);
            if (learning.failure() != null) {
                endLearning(learning);
                look(now, learning.failure(), learning.successor(), out);
            }
        }
        if (leader == null && learner == null && election.state() != ServerState.LOOKING) {
            out.note(new ZabNote.Elected(election.leader()));
            if (election.state() == ServerState.LEADING) {
                leader = new Leader(now, self, members, settings, epochs, history);
                leader.start(now, out);
            } else {
                boolean isObserver = election.state() == ServerState.OBSERVING;
                learner = new Learner(
                        now,
                        new Learner.Assignment(election.leader(), isObserver, needsSnapshot),
                        members,
                        settings,
                        epochs,
                        history,
                        connection);
                learner.onTick(now, out);
            }
        }
    }

    private void endLearning(Learner learning) {
        connection = learning.connection();
        needsSnapshot = learning.isSnapshotNeeded();
        learner = null;
    }

    private void look(
            long now, @Nullable String reason, @Nullable NodeId successor, Effects<Message, Record, Transaction> out) {
        out.note(new ZabNote.LookingAgain(String.valueOf(reason)));
        if (successor == null) {
            election.start(now, history.last(), epochs.current(), out);
        } else {
            election.designate(successor);
        }
    }

    // Messages.

    private void onMessage(long now, NodeId from, Message message, Effects<Message, Record, Transaction> out) {
        switch (message) {
            case Message.Ack ack -> {
                if (leader != null) {
                    leader.onAck(now, from, ack, out);
                }
            }
            case Message.FromLeader order -> {
                if (learner != null && learner.isCurrent(from, order)) {
                    onLeaderMessage(now, learner, from, order, out);
                }
            }
            case Message.Ping ping -> onPing(now, from, ping, out);
            case Message.Notification vote -> onNotification(now, from, vote, out);
            case Message.LearnerInfo info -> onLearnerInfo(now, from, info, out);
            case Message.EpochAck ack -> {
                if (leader != null) {
                    leader.onEpochAck(now, from, ack, out);
                }
            }
            case Message.Closed closed -> onClosed(now, from, closed);
        }
    }

    private void onLeaderMessage(
            long now,
            Learner learning,
            NodeId from,
            Message.FromLeader message,
            Effects<Message, Record, Transaction> out) {
        switch (message) {
            case Message.Proposal proposal -> learning.onProposal(now, proposal.transaction(), out);
            case Message.Commit commit -> learning.onCommit(now, commit.zxid(), commit.nextLeader(), out);
            case Message.Inform inform -> {
                learning.onProposal(now, inform.transaction(), out);
                // A faulty proposal ends the connection.
                if (learning.isCurrent(from, inform)) {
                    learning.onCommit(now, inform.transaction().zxid(), inform.nextLeader(), out);
                }
            }
            case Message.LeaderInfo info -> learning.onLeaderInfo(now, info, out);
            case Message.Diff diff -> learning.onSync(now, SyncPlan.Mode.DIFF, diff.zxid(), out);
            case Message.Trunc trunc -> learning.onSync(now, SyncPlan.Mode.TRUNC, trunc.zxid(), out);
            case Message.Snap snap -> learning.onSync(now, SyncPlan.Mode.SNAP, snap.zxid(), out);
            case Message.NewLeader end -> learning.onNewLeader(now, end, out);
            case Message.UpToDate _ -> acceptHistory(now, learning, out);
        }
    }

    private void onNotification(
            long now, NodeId from, Message.Notification message, Effects<Message, Record, Transaction> out) {
        if (isWithdrawn) {
            return;
        }
        if (learner != null) {
            learner.onVote(from, message, election.round(), out);
            changeRole(now, out);
        } else if (leader != null) {
            leader.onVote(from, message);
            changeRole(now, out);
        }
        ZabMembers committed = message.members();
        if (committed != null && election.state() == ServerState.LOOKING && members.activate(committed, out)) {
            election.start(now, history.last(), epochs.current(), out);
        }
        election.onNotification(now, from, message, out);
    }

    private void onLearnerInfo(
            long now, NodeId from, Message.LearnerInfo message, Effects<Message, Record, Transaction> out) {
        if (leader != null) {
            leader.onLearnerInfo(now, from, message, out);
        } else {
            // A refusal promises nothing.
            out.sendAhead(from, new Message.Closed(message.connection()));
        }
    }

    private void acceptHistory(long now, Learner synchronizing, Effects<Message, Record, Transaction> out) {
        synchronizing.onUpToDate(now, out);
        if (synchronizing.isServing()) {
            election.onSynchronized(synchronizing.epoch());
            out.note(new ZabNote.InSync(synchronizing.epoch()));
        }
    }

    private void onPing(long now, NodeId from, Message.Ping message, Effects<Message, Record, Transaction> out) {
        if (leader != null) {
            leader.onPing(now, from, message);
        } else if (learner != null && learner.isCurrent(from, message)) {
            learner.onPing(now, message, out);
        }
    }

    private void onClosed(long now, NodeId from, Message.Closed message) {
        if (leader != null) {
            leader.onClosed(from, message.connection());
        } else if (learner != null && learner.isCurrent(from, message)) {
            learner.onClosed(now);
        }
    }
}
