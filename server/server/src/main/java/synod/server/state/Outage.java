package synod.server.state;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.identity.IdentityStatus;
import synod.server.loop.NodeView;
import synod.server.state.HealthPages.Problem;
import synod.service.zookeeper.WriteLimit;

/** The reason why clients cannot write at this server. {@code doctor}, {@code status} and the console share it. For the event loop only. */
public final class Outage {
    /** The reason of a server without a leader that reaches a majority. */
    public static final String NO_QUORUM = "no-quorum";

    /** The reason of a server that is ready, and so still serves reads. */
    public static final String WRITES_REFUSED = "writes-refused";

    private final HealthPages health;
    private final NodeView node;

    public Outage(HealthPages health, NodeView node) {
        this.health = health;
        this.node = node;
    }

    /** Returns null if this server knows nothing that stops writes. */
    public @Nullable Problem of(PublishedState state) {
        Problem problem = notReady(state);
        return problem == null ? refusal() : problem.in(state.members().identity());
    }

    /** Returns the failure of the readiness check, with the likely cause if a connected majority elects no leader. */
    public @Nullable Problem notReady(PublishedState state) {
        Problem problem = health.ready(state);
        List<NodeId> voters = state.servers().voters();
        if (problem == null
                || !problem.reason().equals(NO_QUORUM)
                || !state.capabilities().contains(Capability.PEER_REPORTS)
                || state.silentVoters().isEmpty()
                || 2 * state.silentVoters().size() >= voters.size()) {
            return problem;
        }
        String cause = "";
        if (state.recoversItself()
                || state.heardPeers().stream().anyMatch(peer -> !peer.isVoting() && voters.contains(peer.id()))) {
            cause = ". A voter that is new or has lost its data waits for the others before it votes";
        } else if (state.members().identity().state() == IdentityStatus.State.IN_DOUBT) {
            cause =
                    ". With synod.durability=replicas, a majority that lost power during writes waits for the other voters";
        }
        return new Problem(NO_QUORUM, problem.text() + cause);
    }

    /** Returns the reason why a ready server refuses writes, or null. */
    public @Nullable Problem refusal() {
        Node replica = node.replica();
        return switch (replica == null
                ? WriteLimit.NONE
                : replica.front().clients().writeLimit()) {
            case NONE -> null;
            case GROWTH -> new Problem(WRITES_REFUSED, "writes that add data are refused, because disk space is low");
            case ALL -> new Problem(WRITES_REFUSED, "writes are refused, because the audit log cannot be written");
        };
    }
}
