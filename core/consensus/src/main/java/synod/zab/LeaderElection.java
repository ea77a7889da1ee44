package synod.zab;

import java.util.Map;
import java.util.TreeMap;
import synod.kernel.Effects;
import synod.kernel.NodeId;

/**
 * ZooKeeper's fast leader election. Each server proposes the best vote that it knows. The election ends when a quorum has
 * the same vote and no better one arrives for a short time, or when a quorum already follows a leader.
 *
 * <p>The election only finds a suitable leader. Discovery then checks that the leader has the newest history.
 */
final class LeaderElection {
    private record Answered(Message.Notification question, long at) {}

    /** No voter tells a server without a vote of a new leader, so its pauses grow only to this multiple of the shortest. */
    private static final int MAX_NON_VOTER_BACKOFF = 32;

    private final NodeId self;
    private final MemberVersions members;
    private final ZabSettings settings;

    /** Votes of the current round. */
    private final Map<NodeId, Message.Notification> votes = new TreeMap<>();

    /** Votes of the servers that follow or lead, from any round. */
    private final Map<NodeId, Message.Notification> settledVotes = new TreeMap<>();

    /** The notifications of servers without a vote that were answered a moment ago. */
    private final Map<NodeId, Answered> answered = new TreeMap<>();

    private ServerState state = ServerState.LOOKING;
    private long round;
    private boolean hasData;

    /** True in the first election after a start or a leadership. The observers of this server may still wait on connections that are dead. */
    private boolean mayHaveLed = true;

    private ElectionVote firstVote;
    private ElectionVote proposal;

    /** Result of the last election, or before the first one the vote for this server itself. */
    private ElectionVote settledVote;

    private long finalizeAt = Long.MAX_VALUE;
    private long resendAt = Long.MAX_VALUE;
    private long resendNanos;

    LeaderElection(NodeId self, MemberVersions members, ZabSettings settings, long zxid, long currentEpoch) {
        this.self = self;
        this.members = members;
        this.settings = settings;
        this.settledVote = new ElectionVote(self.value(), zxid, 0, currentEpoch);
        this.firstVote = settledVote;
        this.proposal = settledVote;
    }

    ServerState state() {
        return state;
    }

    /** Returns the elected leader. The server must not be {@link ServerState#LOOKING}. */
    NodeId leader() {
        return NodeId.of((int) settledVote.leader());
    }

    /** Returns the present round, or the one that has elected the leader. */
    long round() {
        return round;
    }

    boolean isBackedBy(NodeId voter) {
        Message.Notification known = votes.get(voter);
        return known != null
                && proposal.leader() == self.value()
                && known.vote().equals(proposal);
    }

    long deadline() {
        return Math.min(finalizeAt, resendAt);
    }

    /** Starts the next round. */
    void start(long now, long zxid, long currentEpoch, Effects<Message, Record, Transaction> out) {
        state = ServerState.LOOKING;
        round++;
        hasData = zxid != Zxid.UNKNOWN;
        firstVote = members.active().mayLead(self)
                ? new ElectionVote(self.value(), zxid, round, currentEpoch)
                : ElectionVote.ofObserver(round);
        votes.clear();
        settledVotes.clear();
        resendNanos = settings.resendMinNanos();
        resendAt = now + resendNanos;
        finalizeAt = Long.MAX_VALUE;
        proposal = firstVote;
        propose(now, out);
    }

    /** Leaves the present leadership or round without beginning another. The caller passes on no votes until {@link #start}. */
    void suspend() {
        state = ServerState.LOOKING;
        finalizeAt = Long.MAX_VALUE;
        resendAt = Long.MAX_VALUE;
    }

    /** After a synchronization, the vote names the new epoch. Otherwise later servers would see votes that differ. */
    void onSynchronized(long epoch) {
        if (settledVote.peerEpoch() != epoch) {
            settledVote = settledVote.withPeerEpoch(epoch);
        }
    }

    void onTick(long now, Effects<Message, Record, Transaction> out) {
        if (now >= finalizeAt) {
            settle(proposal);
        } else if (now >= resendAt) {
            resendNanos = Math.min(2 * resendNanos, settings.resendMaxNanos());
            if (!isVoter(self)) {
                resendNanos = Math.min(resendNanos, MAX_NON_VOTER_BACKOFF * settings.resendMinNanos());
            }
            resendAt = now + resendNanos;
            broadcast(out);
        }
    }

    void onNotification(
            long now, NodeId from, Message.Notification received, Effects<Message, Record, Transaction> out) {
        boolean isSenderLooking = received.state() == ServerState.LOOKING;
        if (!isVoter(from)) {
            ZabMembers known = received.members();
            // Two servers without a vote must not answer each other without end.
            if (isSenderLooking
                    && (isVoter(self)
                            || (known != null
                                    && known.version() < members.active().version()))) {
                answerNonVoter(now, from, received, out);
            }
        } else if (state != ServerState.LOOKING) {
            if (isSenderLooking) {
                send(from, settledVote, out);
            }
        } else if (mayLead(received.vote().leader()) && received.vote().zxid() != Zxid.UNKNOWN) {
            if (!isSenderLooking) {
                onSettledVote(from, received);
            } else if (hasData) {
                onVote(now, from, received, out);
            }
        }
    }

    /** An Apache observer that does not know this server as a voter answers each answer, so an immediate repetition gets none. */
    private void answerNonVoter(
            long now, NodeId from, Message.Notification received, Effects<Message, Record, Transaction> out) {
        answered.values().removeIf(old -> now - old.at() >= settings.resendMinNanos() / 2);
        Answered last = answered.get(from);
        if (last == null || !last.question().equals(received)) {
            answered.put(from, new Answered(received, now));
            send(from, settledVote.withRound(round), out);
        }
    }

    private void onVote(
            long now, NodeId from, Message.Notification received, Effects<Message, Record, Transaction> out) {
        ElectionVote vote = received.vote();
        if (vote.round() < round) {
            if (isVoter(self)) {
                send(from, proposal, out);
            }
            return;
        }
        if (vote.round() > round) {
            round = vote.round();
            votes.clear();
            firstVote = firstVote.withRound(round);
            proposal = vote.beats(firstVote) ? vote : firstVote;
            propose(now, out);
        } else if (vote.beats(proposal)) {
            improve(vote);
            propose(now, out);
        }
        votes.put(from, received);
        checkQuorum(now);
    }

    private void improve(ElectionVote vote) {
        if (proposal.beats(vote)) {
            throw ZabRule.VOTES_IMPROVE.broken(vote + " after " + proposal);
        }
        proposal = vote;
    }

    private void propose(long now, Effects<Message, Record, Transaction> out) {
        finalizeAt = Long.MAX_VALUE;
        if (hasData) {
            votes.put(self, new Message.Notification(ServerState.LOOKING, proposal));
        }
        broadcast(out);
        checkQuorum(now);
    }

    /** Waits a short time after a quorum has agreed, because a better vote may be on its way. */
    private void checkQuorum(long now) {
        boolean isAgreed = members.active().isQuorum(voter -> {
            Message.Notification other = votes.get(voter);
            return other != null && other.vote().equals(proposal);
        });
        if (!isAgreed) {
            finalizeAt = Long.MAX_VALUE;
        } else if (finalizeAt == Long.MAX_VALUE) {
            finalizeAt = now + settings.finalizeNanos();
        }
    }

    /** Joins a leader that a quorum follows, if that leader confirms that it leads. */
    private void onSettledVote(NodeId from, Message.Notification received) {
        ElectionVote vote = received.vote();
        if (vote.round() == round) {
            votes.put(from, received);
            if (isFollowed(votes, vote)) {
                settle(vote);
                return;
            }
        }
        settledVotes.put(from, received);
        if (isFollowed(settledVotes, vote)) {
            round = vote.round();
            settle(vote);
        }
    }

    private boolean isFollowed(Map<NodeId, Message.Notification> known, ElectionVote vote) {
        boolean hasQuorum = members.active().isQuorum(voter -> {
            Message.Notification other = known.get(voter);
            return other != null
                    && (other.state() == ServerState.LOOKING
                            ? other.vote().equals(vote)
                            : other.vote().isSameLeadership(vote));
        });
        return hasQuorum && isConfirmed(known, vote);
    }

    /** Without this check, the servers could elect a leader that has crashed, again and again (ZOOKEEPER-569). */
    private boolean isConfirmed(Map<NodeId, Message.Notification> known, ElectionVote vote) {
        if (vote.leader() == self.value()) {
            return vote.round() == round;
        }
        Message.Notification leader = known.get(NodeId.of((int) vote.leader()));
        return leader != null && leader.state() == ServerState.LEADING;
    }

    /** Takes the leader that the last one has named at a change of the members, without an election. */
    void designate(NodeId leader) {
        settle(new ElectionVote(leader.value(), settledVote.zxid(), settledVote.round(), settledVote.peerEpoch()));
    }

    private void settle(ElectionVote vote) {
        settledVote = vote;
        mayHaveLed = vote.leader() == self.value();
        if (members.isObserver(self)) {
            state = ServerState.OBSERVING;
        } else {
            state = vote.leader() == self.value() ? ServerState.LEADING : ServerState.FOLLOWING;
        }
        finalizeAt = Long.MAX_VALUE;
        resendAt = Long.MAX_VALUE;
        votes.clear();
        settledVotes.clear();
    }

    private void broadcast(Effects<Message, Record, Transaction> out) {
        for (NodeId voter : members.voters()) {
            if (!voter.equals(self)) {
                send(voter, proposal, out);
            }
        }
        if (mayHaveLed && isVoter(self)) {
            for (NodeId observer : members.active().membership().observers()) {
                if (!isVoter(observer)) {
                    send(observer, proposal, out);
                }
            }
        }
    }

    private void send(NodeId to, ElectionVote vote, Effects<Message, Record, Transaction> out) {
        // A vote may name a transaction that is not durable yet. Votes only suggest a leader: discovery compares the
        // histories again, with messages that wait for the disk.
        out.sendAhead(to, new Message.Notification(state, vote, members.isChangeable() ? members.active() : null));
    }

    private boolean isVoter(NodeId server) {
        return members.voters().contains(server);
    }

    private boolean mayLead(long number) {
        return number >= 0 && number <= NodeId.MAX_VALUE && members.mayLead(NodeId.of((int) number));
    }
}
