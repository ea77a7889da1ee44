package synod.replica.identity;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.kernel.LogLine;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Message;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.ReplicaIdentity;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.replica.identity.IdentityStatus.State;
import synod.replica.identity.data.DataProblem;
import synod.replica.identity.data.Remains;
import synod.replica.identity.links.Scheduler;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;

/**
 * Finds out if a member with incomplete or old data could recover from the other voters. It asks only the first question of a recovery,
 * which changes nothing.
 *
 * <p>The answer is yes if a leader sends heartbeats to this member, if the voters that answer are enough for both a quorum and a recovery, and
 * if they have everything that the remains of its data have, or a later timeline.
 */
final class QuorumProbe extends Probe {
    /** Servers that start together need this time to load their data. The election follows. */
    private static final int START_MILLIS = 15_000;

    private static final int ELECTIONS = 4;
    private static final String AHEAD = "this data has writes that the other servers lack";

    private final DataProblem problem;
    private final Remains remains;
    private final long patienceMillis;
    private final SortedMap<NodeId, Message.IdentityReply> answers = new TreeMap<>();
    private Message.@Nullable Accepted leadersVote;
    private String objection = "the other voters have no leader that reaches this server";

    QuorumProbe(DataDirectory data, DataProblem problem, Remains remains) {
        super(data);
        this.problem = problem;
        this.remains = remains;
        this.patienceMillis = START_MILLIS + ELECTIONS * data.electionTimeoutMillis();
    }

    @Override
    void begin(Scheduler loop) {
        loop.log(LogLine.warn("{}", status().reason()));
        loop.after(patienceMillis, () -> refuse(objection, null));
    }

    private void refuse(String obstacle, @Nullable String veto) {
        end(new StartStep.Refuse(Startup.refusal(problem.cause(), obstacle, problem.advice()), veto));
    }

    @Override
    public String subject() {
        return "a quorum of the other voters";
    }

    @Override
    public boolean needsLaterServers() {
        return false;
    }

    @Override
    public IdentityStatus status() {
        return new IdentityStatus(
                State.PROBING,
                problem.cause() + ". Asking the other voters if they can replace this data",
                Remedy.NONE);
    }

    @Override
    public long ensembleId() {
        return 0;
    }

    @Override
    public void onLinkDown(NodeId peer) {
        answers.remove(peer);
    }

    @Override
    public void onPeerMessage(NodeId from, PeerMessage message) {
        Message content = message instanceof PeerMessage.Paxos paxos ? paxos.message() : null;
        if (content instanceof Message.IdentityReply reply) {
            answers.put(from, reply);
        } else if (content instanceof Message.LeaderVote vote) {
            leadersVote = vote.vote();
        } else if (content instanceof Message.Heartbeat heartbeat) {
            // This server can have learnt a slot from the leader's vote, before the leader.
            long voted =
                    leadersVote != null && leadersVote.ballot().equals(heartbeat.ballot()) ? leadersVote.lastSlot() : 0;
            long lastSlot = Math.max(heartbeat.chosenUpTo(), voted);
            Message.IdentityReply leader = answers.get(from);
            String against = leader == null ? objection : judge(leader, lastSlot, isOutrankedBy(from));
            if (against == null) {
                StartStep.Cause cause = isOutrankedBy(from) ? StartStep.Cause.OUTRANKED : StartStep.Cause.INCOMPLETE;
                end(new StartStep.Quarantine(cause, problem.cause(), problem.advice()));
            } else if (against.equals(AHEAD)) {
                // A later probe could miss this, because the log of the others grows.
                refuse(AHEAD, AHEAD);
            } else {
                objection = against;
                // Only a voter with all its promises answers.
                links().forEachLinked((peer, levels) ->
                        links().sendNow(peer, new PeerMessage.Paxos(new Message.IdentityRequest(0))));
            }
        }
    }

    private boolean isOutrankedBy(NodeId peer) {
        PeerHello said = links().helloOf(peer);
        return said != null
                && !remains.ensembles().isEmpty()
                && remains.ensembles().stream().allMatch(said.standing().cluster()::outranks);
    }

    private @Nullable String judge(Message.IdentityReply leader, long chosenSlot, boolean isLaterTimeline) {
        long ensembleId = ensembleOf(leader.diskIds());
        if (!isLaterTimeline && remains.ensembles().stream().anyMatch(named -> named != ensembleId)) {
            return "the other servers belong to another ensemble than this data";
        }
        if (!isLaterTimeline && remains.chosenSlot() > chosenSlot) {
            return AHEAD;
        }
        Membership configured = lines.membership();
        ChosenMembership chosen = leader.membership();
        Membership members = chosen == null ? configured : chosen.membership();
        if (chosen == null && !areVoters(leader.diskIds(), configured)) {
            return "the ensemble has other voters than the server lines of this server";
        }
        // The members of a later timeline may be a lone rehearsal, or a survivor that still waits for its voters.
        Membership needed = isLaterTimeline ? configured : members;
        Predicate<NodeId> votes = voter ->
                answers.containsKey(voter) && answers.get(voter).diskIds().equals(leader.diskIds());
        return canReplace(needed, self, votes)
                ? null
                : "too few other servers vote and reach this one, only " + IdentityStatus.servers(answers.keySet());
    }

    /** Returns true if some other voters are both a quorum, and enough for the recovery of a server. */
    static boolean canReplace(Membership members, NodeId server, Predicate<NodeId> others) {
        long voting = 0;
        for (Member voter : members.voters()) {
            voting |= others.test(voter.id()) ? 1L << members.indexOf(voter.id()) : 0;
        }
        Quorums quorums = members.quorums();
        int own = members.indexOf(server);
        return quorums.isPrepareQuorum(voting)
                && quorums.isAcceptQuorum(voting)
                && (own < 0 || quorums.isRecoveryQuorum(voting, own));
    }

    private static boolean areVoters(NodeNumbers disks, Membership members) {
        return disks.size() == members.voters().size()
                && members.voters().stream().map(Member::id).allMatch(id -> disks.of(id) != 0);
    }

    private static long ensembleOf(NodeNumbers disks) {
        return disks.isEmpty()
                ? 0
                : new ReplicaIdentity(1, List.of(), disks, new MajorityQuorums(disks.size()), NodeNumbers.NONE, false)
                        .ensembleId();
    }
}
