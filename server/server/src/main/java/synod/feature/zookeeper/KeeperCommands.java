package synod.feature.zookeeper;

import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.Status;
import synod.server.loop.NodeView;
import synod.service.zookeeper.ClientRules;
import synod.service.zookeeper.keeper.KeeperZnodes;
import synod.wire.zookeeper.KeeperFlag;

/** The four-letter commands of ClickHouse Keeper. Scripts of operators compare their answers. For the event loop only. */
final class KeeperCommands {
    private final NodeView node;
    private final ClientRules rules;

    KeeperCommands(NodeView node, ClientRules rules) {
        this.node = node;
        this.rules = rules;
    }

    String answer(String word) {
        Node replica = node.replica();
        if (replica == null) {
            return word + " is not executed because this server is still loading its data.\n";
        }
        if (word.equals("apiv")) {
            return KeeperZnodes.apiVersion(replica.front().clients().keeperFlags());
        }
        if (word.equals("ftfl")) {
            return flags(replica);
        }
        Status status = replica.status();
        if (word.equals("lgif")) {
            return logPositions(status);
        }
        if (!rules.requiredSchemes().isEmpty()) {
            return word + " is not executed because clients of this server must log in. Use the admin port.\n";
        }
        return switch (word) {
            case "csnp" -> {
                node.requestSnapshot();
                yield Long.toString(status.appliedSlot());
            }
            case "rqld" -> requestLeadership(status);
            case "ydld" -> yieldLeadership(status);
            default -> throw new IllegalArgumentException("no answer to " + word);
        };
    }

    private String flags(Node replica) {
        Set<KeeperFlag> offered = replica.front().clients().keeperFlags();
        StringBuilder out = new StringBuilder();
        for (KeeperFlag flag : KeeperFlag.values()) {
            out.append(flag.name().toLowerCase(Locale.ROOT)).append(offered.contains(flag) ? "\t1\n" : "\t0\n");
        }
        return out.toString();
    }

    /** Keeper calls an entry committed when it is applied. Slots after the last chosen one can have gaps, so the log ends there. */
    private String logPositions(Status status) {
        return "last_log_idx\t" + status.chosenSlot()
                + "\nlast_log_term\t" + status.round()
                + "\nlast_committed_log_idx\t" + status.appliedSlot()
                + "\nleader_committed_log_idx\t" + status.chosenSlot()
                + "\ntarget_committed_log_idx\t" + status.chosenSlot()
                + "\nlast_snapshot_idx\t" + node.lastSnapshot().slot()
                + "\n";
    }

    private String requestLeadership(Status status) {
        boolean leads = node.self().equals(status.leader());
        String obstacle = leads ? null : obstacle(status);
        if (obstacle != null) {
            return "Failed to send leadership request to leader: " + obstacle + ".";
        }
        if (!leads) {
            node.changeMembers((members, now) -> members.transferLeadership(now, node.self()));
        }
        return "Sent leadership request to leader.";
    }

    private String yieldLeadership(Status status) {
        String obstacle = status.role() == Status.Role.LEADER ? obstacle(status) : "this server leads no other voters";
        if (obstacle != null) {
            return "Failed to yield leadership: " + obstacle + ".";
        }
        node.changeMembers((members, now) -> members.transferLeadership(now, null));
        return "Sent yield leadership request to leader.";
    }

    private @Nullable String obstacle(Status status) {
        if (!node.can(Capability.STORED_MEMBERS)) {
            return "this ensemble uses ZAB";
        }
        if (!status.voting()) {
            return "this server does not vote";
        }
        return status.leader() == null ? "there is no leader" : null;
    }
}
