package synod.feature.doctor;

import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.Member;
import synod.kernel.NodeId;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.members.LeaderPriorities;

/** Explains why the leader is not the voter that {@code synod.priority} prefers. For the event loop only. */
final class PriorityChecks {
    private PriorityChecks() {}

    /** @param hasPriority true if the configuration of this server has a priority above 0 */
    static DoctorReport of(@Nullable Node node, NodeId self, boolean hasPriority) {
        DoctorFinding finding = null;
        if (node != null && node.isServing()) {
            finding = hasPriority ? ignored(node, self) : null;
            if (finding == null
                    && node.supports(Capability.STORED_MEMBERS)
                    && self.equals(node.status().leader())) {
                finding = notPreferred(node, self);
            }
        }
        return finding == null
                ? DoctorReport.EMPTY
                : new DoctorReport(List.of(CheckArea.CONFIGURATION), List.of(finding));
    }

    private static @Nullable DoctorFinding ignored(Node node, NodeId self) {
        if (!node.supports(Capability.STORED_MEMBERS)) {
            return FindingKind.PRIORITY_IGNORED.of(
                    "synod.priority has no effect with ZAB.", "Finish the migration with synod migrate switch.");
        }
        if (node.featureLevel() < FeatureLevel.SEVENTH) {
            return FindingKind.PRIORITY_IGNORED.of(
                    "synod.priority has no effect until the upgrade is finished.", "Run synod upgrade finish.");
        }
        return node.membership().indexOf(self) >= 0
                ? null
                : FindingKind.PRIORITY_IGNORED.of(
                        "synod.priority has no effect, because this server does not vote.",
                        "Remove the setting, or run synod member promote " + self.value() + ".");
    }

    private static @Nullable DoctorFinding notPreferred(Node leader, NodeId self) {
        long now = System.nanoTime();
        LeaderPriorities priorities = leader.members().priorities();
        NodeId best = leader.membership().voters().stream()
                .map(Member::id)
                .max(Comparator.comparingInt(voter -> priorities.configured(now, voter)))
                .orElse(self);
        if (priorities.configured(now, best) <= priorities.configured(now, self)) {
            return null;
        }
        String text = "Server " + self.value() + " leads, although server " + best.value() + " has a higher priority";
        if (priorities.isLeaderKept(now)) {
            return FindingKind.LEADER_NOT_PREFERRED.of(
                    text + ", because an operator has chosen it.",
                    "To end that, run synod member transfer " + best.value() + ".");
        }
        return priorities.isSlow(best)
                ? FindingKind.LEADER_NOT_PREFERRED.of(
                        text + ", because the disk or the link of that server is slow or was lately.",
                        "Check its disk, its free space and its network.")
                : FindingKind.LEADER_NOT_PREFERRED.of(
                        text + ", because that server has not been in sync for long enough.",
                        "If synod member list shows that it follows, wait for up to five minutes.");
    }
}
