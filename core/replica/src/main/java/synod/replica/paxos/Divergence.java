package synod.replica.paxos;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.kernel.NodeId;
import synod.paxos.Ballot;
import synod.replica.ReplicaSettings;
import synod.replica.log.LogApplier;
import synod.replica.log.LogNote;
import synod.replica.serving.ServingFacts.Trust;
import synod.replica.wire.peer.PeerMessage;

/**
 * Compares the state with those of the other servers. If it is wrong, this server sends its clients away, and serves none until a
 * {@link StateRepair} has succeeded.
 */
final class Divergence {
    /** A quiet ensemble can need days to reach the next regular slot, but its servers are nearly always at the same one. */
    private static final long PROBE_NANOS = 5_000_000_000L;

    private final DigestComparison digests;
    private final Ports ports;
    private final PaxosLog log;
    private final LogApplier applier;
    private final ServingMonitor serving;
    private final Set<NodeId> linked;
    private long probeAt = Long.MIN_VALUE;
    private boolean isFound;
    private @Nullable StateRepair repair;

    /** The lineage under which the kept digests were computed. */
    private @Nullable Ballot lineageId;

    Divergence(
            ReplicaSettings settings,
            Ports ports,
            PaxosLog log,
            LogApplier applier,
            ServingMonitor serving,
            Set<NodeId> linked) {
        this.linked = linked;
        this.digests = new DigestComparison(settings.self(), settings.log(), ports, ports::note);
        this.ports = ports;
        this.log = log;
        this.applier = applier;
        this.serving = serving;
    }

    /** An earlier replica of this disk had a wrong state. */
    void repairWith(StateRepair begun) {
        repair = begun;
        serving.onTrust(Trust.REPAIRING);
        ports.note(new LogNote.Repair(begun.isCopying() ? LogNote.RepairStep.COPYING : LogNote.RepairStep.COMPARING));
    }

    boolean isFound() {
        return isFound;
    }

    /** Returns true if other servers may copy this state, and compare theirs with it. */
    boolean isTrusted() {
        return repair == null && !isFound;
    }

    /** Returns true if a snapshot of this state could take the place of the copy. */
    boolean awaitsCopy() {
        return repair != null && repair.isCopying();
    }

    void onApplied(long slot) {
        if (repair != null) {
            repair.onApplied(slot, applier.digest());
        } else if (digests.isDue(slot) && !digests().onApplied(slot, applier.digest(), log.membership())) {
            onWrongState();
        }
    }

    void onReported(NodeId from, PeerMessage.StateDigest reported) {
        if (repair != null) {
            repair.onReply(from, new PeerMessage.DigestReply(reported.slot(), reported.digest()));
        } else if (!digests().onReported(from, reported.slot(), reported.digest(), log.membership())) {
            onWrongState();
        }
    }

    /** Forgets the digests of other servers, which may belong to slots that were lost. */
    void forgetReports() {
        digests.forget();
    }

    /** Returns the comparison without the digests of an earlier lineage. After a rollback, their slots can have other values. */
    private DigestComparison digests() {
        Ballot present = log.matching().lineageId();
        if (!Objects.equals(present, lineageId)) {
            lineageId = present;
            digests.forget();
        }
        return digests;
    }

    void onRequest(NodeId from) {
        if (isTrusted()) {
            ports.send(from, new PeerMessage.DigestReply(applier.appliedSlot(), applier.digest()));
        }
    }

    void onReply(NodeId from, PeerMessage.DigestReply reply) {
        if (repair != null) {
            repair.onReply(from, reply);
        } else if (reply.slot() > 0 && !digests().onReported(from, reply.slot(), reply.digest(), log.membership())) {
            onWrongState();
        }
    }

    long deadline() {
        return repair == null || isFound ? Long.MAX_VALUE : repair.deadline();
    }

    void onTick(long now) {
        if (now >= probeAt && isTrusted() && serving.isServing()) {
            probeAt = now + PROBE_NANOS;
            probe();
        }
        if (repair == null || isFound) {
            return;
        }
        switch (repair.verdict()) {
            case OPEN -> repair.onTick(now);
            case WRONG -> onWrongState();
            case RIGHT -> {
                repair = null;
                ports.markWrongState(0);
                ports.note(new LogNote.Repair(LogNote.RepairStep.DONE));
                serving.onTrust(Trust.TRUSTED);
            }
        }
    }

    private void probe() {
        digests().beginProbe(applier.appliedSlot(), applier.digest());
        linked.forEach(peer -> {
            if (log.membership().indexOf(peer) >= 0) {
                ports.send(peer, new PeerMessage.DigestRequest());
            }
        });
    }

    private void onWrongState() {
        if (!isFound) {
            ports.markWrongState(applier.appliedSlot());
            discardState();
        }
    }

    /** Starts again without the snapshots. */
    void discardState() {
        if (!isFound) {
            isFound = true;
            serving.onTrust(Trust.WRONG);
            ports.reopen(true);
        }
    }
}
