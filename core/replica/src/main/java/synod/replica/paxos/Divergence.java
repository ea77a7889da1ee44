package synod.replica.paxos;

import synod.kernel.NodeId;
import synod.replica.ReplicaSettings;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.wire.peer.PeerMessage;

/** Compares the state with those of the other servers. If it is wrong, this server sends its clients away and copies the state. */
final class Divergence {
    private final DigestComparison digests;
    private final Ports ports;
    private final OrderedLog log;
    private final LogApplier applier;
    private final ServingState serving;
    private boolean isFound;

    Divergence(ReplicaSettings settings, Ports ports, OrderedLog log, LogApplier applier, ServingState serving) {
        this.digests = new DigestComparison(settings.self(), settings.log(), ports, ports::note);
        this.ports = ports;
        this.log = log;
        this.applier = applier;
        this.serving = serving;
    }

    boolean isFound() {
        return isFound;
    }

    void onApplied(long slot) {
        if (digests.isDue(slot) && !digests.onApplied(slot, applier.digest(), log.membership())) {
            onWrongState();
        }
    }

    void onReported(NodeId from, PeerMessage.StateDigest reported) {
        if (!digests.onReported(from, reported.slot(), reported.digest(), log.membership())) {
            onWrongState();
        }
    }

    void onWrongState() {
        if (!isFound) {
            isFound = true;
            serving.end();
            ports.reopen(true);
        }
    }
}
