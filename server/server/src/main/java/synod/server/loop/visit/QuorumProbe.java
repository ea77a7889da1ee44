package synod.server.loop.visit;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.kernel.MajorityQuorums;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Quorums;
import synod.multipaxos.ChosenMembership;
import synod.multipaxos.Message;
import synod.multipaxos.NodeNumbers;
import synod.multipaxos.ReplicaIdentity;
import synod.replica.wire.peer.PeerMessage;
import synod.server.config.Ensemble;
import synod.server.config.ServerConfiguration;
import synod.server.peers.PeerSecurity;
import synod.server.process.HostEnvironment;

/**
 * Finds out if this member could recover from the other voters. It asks only the first question of a recovery, which changes nothing.
 *
 * <p>The answer is yes if a leader sends heartbeats to this member, if the voters that answer are enough for both a quorum and a recovery,
 * and if they have everything that the remains of its data have.
 */
public final class QuorumProbe extends PeerVisit {
    private final Ensemble ensemble;
    private final Remains remains;
    private volatile String objection = "the other voters have no leader that reaches this server";

    private volatile @Nullable String lastingObjection;

    /** For the event loop only. */
    private final SortedMap<NodeId, Message.IdentityReply> answers = new TreeMap<>();

    public QuorumProbe(Ensemble ensemble, Remains remains) {
        this.ensemble = ensemble;
        this.remains = remains;
    }

    /** Returns null as soon as the answer is yes, a lasting reason against it at once, or another one after a time. */
    public @Nullable String run(
            ServerConfiguration configuration, PeerSecurity security, HostEnvironment environment, Duration patience)
            throws IOException {
        boolean isAnswered = visit(configuration, ensemble, security, environment, 0, patience);
        return isLasting() ? lastingObjection : isAnswered ? null : objection;
    }

    /**
     * Returns true if the other voters have lost data that this member knows. A later probe could miss that, because their slots and
     * starts grow.
     */
    public boolean isLasting() {
        return lastingObjection != null;
    }

    private String lasting(String reason) {
        lastingObjection = reason;
        return reason;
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
        } else if (content instanceof Message.Heartbeat heartbeat) {
            Message.IdentityReply leader = answers.get(from);
            String against = leader == null ? objection : judge(leader, heartbeat.chosenUpTo());
            if (against == null || isLasting()) {
                succeed();
            } else {
                objection = against;
                // Only a voter with all its promises answers.
                sendToAll(new PeerMessage.Paxos(new Message.IdentityRequest(0)));
            }
        }
    }

    private @Nullable String judge(Message.IdentityReply leader, long chosenSlot) {
        if (!remains.fitEnsemble(ensembleOf(leader.diskIds()))) {
            return "the other servers belong to another ensemble than this data";
        }
        if (remains.chosenSlot() > chosenSlot) {
            return lasting("this data has writes that the other servers lack");
        }
        for (NodeId voter : answers.keySet()) {
            if (isBehind(voter)) {
                return lasting("server " + voter.value()
                        + " seems to run on an old copy, because this data knows a later start of it");
            }
        }
        Membership configured = ensemble.list().membership();
        ChosenMembership chosen = leader.membership();
        Membership members = chosen == null ? configured : chosen.membership();
        if (chosen == null && !areVoters(leader.diskIds(), configured)) {
            return "the ensemble has other voters than the server lines of this server";
        }
        long voting = 0;
        for (var answer : answers.entrySet()) {
            int index = members.indexOf(answer.getKey());
            voting |= index >= 0 && answer.getValue().diskIds().equals(leader.diskIds()) ? 1L << index : 0;
        }
        Quorums quorums = members.quorums();
        int self = members.indexOf(ensemble.self());
        boolean isEnough = quorums.isPrepareQuorum(voting)
                && quorums.isAcceptQuorum(voting)
                && (self < 0 || quorums.isRecoveryQuorum(voting, self));
        return isEnough
                ? null
                : "too few other servers vote and reach this one, only "
                        + answers.keySet().stream()
                                .map(id -> Integer.toString(id.value()))
                                .collect(Collectors.joining(", "));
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
