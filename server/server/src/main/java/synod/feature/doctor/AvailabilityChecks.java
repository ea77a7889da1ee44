package synod.feature.doctor;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.kernel.Health;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.identity.IdentityStatus;
import synod.replica.identity.IdentityStatus.Remedy;
import synod.server.state.HealthPages.Problem;
import synod.server.state.Outage;
import synod.server.state.PublishedState;

/** Checks whether a running server takes writes, and whether all voters take part. */
public final class AvailabilityChecks {
    static final Problem FENCED = new Problem("fenced", "this ensemble is fenced, so it refuses writes");

    /** The outage of a server that is ready, so that mirrors reach it, but serves no clients. */
    public static final Problem AWAITS_MIRRORS = new Problem(
            "awaits-mirrors",
            "after its recovery or restore, this ensemble serves no clients until its mirrors have connected");

    private AvailabilityChecks() {}

    /** Returns the finding for an outage, if there is one. */
    public static DoctorReport of(@Nullable Problem outage) {
        return new DoctorReport(List.of(CheckArea.AVAILABILITY), outage == null ? List.of() : List.of(finding(outage)));
    }

    static DoctorReport of(@Nullable Problem outage, PublishedState state, NodeId self) {
        if (outage != null) {
            // The health check says only who is silent. The state also knows who has lost data, or is refused.
            IdentityStatus own = state.members().identity();
            boolean knowsMore = outage.reason().equals(Outage.NO_QUORUM)
                    && List.of(
                                    Remedy.FIND_DATA,
                                    Remedy.RECOVER,
                                    Remedy.CORRECT_LINES,
                                    Remedy.UPGRADE_PEERS,
                                    Remedy.CHECK_LINKS,
                                    Remedy.REJOIN)
                            .contains(own.remedy());
            return of(knowsMore ? new Problem(outage.reason(), own.reason(), outage.state(), outage.remedy()) : outage);
        }
        List<NodeId> voters = state.servers().voters();
        List<DoctorFinding> findings = new ArrayList<>();
        for (NodeId voter : voters) {
            String trouble = voter.equals(self)
                    ? trouble(state.health().own().state(), !state.recoversItself(), true)
                    : trouble(state, voter);
            if (trouble != null) {
                findings.add(degraded("Server " + voter.value() + " " + trouble + "."));
            }
        }
        if (findings.isEmpty() && voters.size() >= 3 && voters.contains(self) && Objects.equals(state.mayFail(), 0)) {
            findings.add(degraded("A voter is lagging, or two voters cannot reach each other."));
        }
        return new DoctorReport(List.of(CheckArea.AVAILABILITY), findings);
    }

    private static @Nullable String trouble(PublishedState state, NodeId voter) {
        if (state.silentVoters().contains(voter)) {
            return "is unreachable";
        }
        Health.Peer peer = state.health().of(voter);
        return peer == null ? null : trouble(peer.state(), peer.isVoting(), peer.isInSync());
    }

    private static @Nullable String trouble(PeerState state, boolean isVoting, boolean isInSync) {
        if (state.hasBadDisk()) {
            return "has a full or unresponsive disk";
        }
        if (!isVoting) {
            return "is recovering, and does not vote yet";
        }
        return isInSync ? null : "is lagging";
    }

    private static DoctorFinding degraded(String problem) {
        return FindingKind.DEGRADED.of(problem, "Do not stop another voter until synod status --ensemble succeeds.");
    }

    private static DoctorFinding finding(Problem outage) {
        String remedy = outage.remedy().isEmpty() ? "" : outage.remedy() + ".";
        return switch (outage.reason()) {
            case Outage.NO_QUORUM ->
                FindingKind.NO_QUORUM.of(
                        "This server has no quorum: " + outage.text() + outage.stateSuffix() + ".",
                        !remedy.isEmpty()
                                ? remedy
                                : "Start the missing voters, and check the network between the servers. If their data is lost, see docs/operate/recovery.md.");
            case "writes-stopped", "disk", Outage.WRITES_REFUSED ->
                FindingKind.WRITES_STOPPED.of(
                        "Clients cannot write: " + outage.text() + ".",
                        "Free or repair the disks, and start any missing voters.");
            case "awaits-mirrors" ->
                FindingKind.NOT_SERVING.of(
                        "After its recovery, this ensemble serves no clients until its mirrors have connected.",
                        "Run synod mirror status, which names the mirrors and the next steps.");
            case "fenced" ->
                FindingKind.FENCED.of(
                        "This ensemble is fenced, and mirrors no other.",
                        "Send the clients to the ensemble that took over, and make this one its mirror with synod mirror add."
                                + " Only if no other ensemble accepts writes, run synod mirror fence --end.");
            default ->
                FindingKind.NOT_SERVING.of(
                        "This server is not ready: " + outage.text() + outage.stateSuffix() + ".", remedy);
        };
    }
}
