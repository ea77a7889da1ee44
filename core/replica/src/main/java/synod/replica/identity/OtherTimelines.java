package synod.replica.identity;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.identity.IdentityFacts.LaterTimeline;
import synod.replica.identity.data.StopMark;
import synod.replica.identity.links.LinkOwner.Answer;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerHello;

/**
 * The recent answers of servers whose timeline replaces that of this server, or is replaced by it.
 * {@code docs/internals/decisions/0083-a-server-gives-up-data-for-two-reasons.md} has the rules that use them.
 */
final class OtherTimelines {
    private record Received(Answer answer, long at) {}

    private final NodeId self;
    private final ServerList file;
    private final SortedMap<NodeId, Received> answers = new TreeMap<>();

    OtherTimelines(NodeId self, ServerList file) {
        this.self = self;
        this.file = file;
    }

    void onAnswer(long now, Answer answer) {
        answers.values().removeIf(old -> now - old.at >= QuorumLoss.FRESH_NANOS);
        answers.put(answer.hello().from(), new Received(answer, now));
    }

    private Stream<Answer> recent(long now) {
        return answers.values().stream()
                .filter(each -> now - each.at < QuorumLoss.FRESH_NANOS)
                .map(Received::answer);
    }

    private List<NodeId> servers(long now, Predicate<Answer> condition) {
        return recent(now)
                .filter(condition)
                .map(answer -> answer.hello().from())
                .toList();
    }

    /** Returns the servers with a timeline that replaces that of the node. */
    List<NodeId> later(long now, PaxosReplica node) {
        return servers(now, answer -> answer.outranks(node.ensembleId()));
    }

    LaterTimeline laterTimeline(long now, PaxosReplica node) {
        List<Answer> working = recent(now)
                .filter(answer -> answer.outranks(node.ensembleId()) && answer.isOfWorkingQuorum())
                .toList();
        for (Answer one : working) {
            // Two recoveries of one log must not add up to a quorum.
            List<NodeId> side = working.stream()
                    .filter(other -> other.hello().ensembleId() == one.hello().ensembleId())
                    .map(other -> other.hello().from())
                    .toList();
            // Commands may have overtaken the file, or an operator may have put the new members into it.
            if (QuorumProbe.canReplace(node.membership(), self, side::contains)
                    || (!file.voters().isEmpty() && QuorumProbe.canReplace(file.membership(), self, side::contains))) {
                return LaterTimeline.REPLACING;
            }
        }
        return working.isEmpty() ? LaterTimeline.NONE : LaterTimeline.WORKING;
    }

    /**
     * Returns true if a later timeline names this process as one from its preview. A server of 0.3.0 names none, so it is taken at its word.
     *
     * @param previewers the servers that this process has described its copy to since it last had a quorum
     */
    boolean hasConsent(long now, PaxosReplica node, List<NodeId> previewers) {
        return servers(now, answer -> answer.outranks(node.ensembleId()) && answer.mayNameReceiver()).stream()
                .anyMatch(previewers::contains);
    }

    /** Returns the servers that work in a quorum of a timeline which the node has replaced, if the node is its first voter. */
    List<NodeId> stillWorking(long now, PaxosReplica node) {
        Membership members = node.membership();
        return members.indexOf(self) < 0
                ? List.of()
                : servers(now, answer -> {
                    PeerHello said = answer.hello();
                    return answer.isIntended()
                            && said.standing().hasQuorum()
                            && node.log().cluster().outranks(said.ensembleId());
                });
    }

    StartStep quarantine(long now, PaxosReplica node) {
        return new StartStep.Quarantine(
                StartStep.Cause.OUTRANKED,
                "a later timeline has replaced that of this server, at " + IdentityStatus.servers(later(now, node)));
    }

    /** Returns the step that records a state on disk. */
    StartStep stopFor(IdentityState state, long now, PaxosReplica node) {
        return state == IdentityState.SUPERSEDED
                ? new StartStep.Stop(
                        StopMark.SUPERSEDED,
                        "a later timeline has a working quorum, at " + IdentityStatus.servers(later(now, node)))
                : new StartStep.Stop(
                        StopMark.SUSPENDED,
                        "the timeline that this server was to replace has a working quorum, at "
                                + IdentityStatus.servers(stillWorking(now, node)));
    }
}
