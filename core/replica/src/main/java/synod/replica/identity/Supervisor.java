package synod.replica.identity;

import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.replica.identity.data.StopMark;
import synod.replica.wire.peer.PeerHello;

/** The part of a process that outlives its node. */
public interface Supervisor {
    /**
     * Stops the node soon, without a handover of its leadership, and takes a step. Only the first step of a node counts.
     *
     * @return false if the node continues, because this host does not take the step
     */
    boolean stopFor(StartStep step);

    ReplacedLogs replacedLogs();

    /** Returns the reason why the last forced recovery of this process has failed, or null. */
    default @Nullable String failedRecovery() {
        return null;
    }

    /** Returns the mark that the data had when the node started, or null. */
    default @Nullable StopMark stopMark() {
        return null;
    }

    /** Returns the incarnation that a peer had in the preview of the recovery that began this timeline, as {@link PeerHello.Standing#previewed}. */
    default long previewed(NodeId peer) {
        return PeerHello.Standing.NOT_PREVIEWED;
    }
}
