package synod.replica.members;

import java.util.List;
import java.util.TreeSet;
import java.util.function.Predicate;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.replica.members.list.ServerList;

/**
 * The servers that the last change of the list has removed, and that still learn the log to serve their remaining clients. Each gives up its
 * place when these have left. The leader takes it after the drain period, so that the end does not depend on the removed server.
 */
final class LeavingServers {
    private final MemberSettings settings;
    private final TreeSet<NodeId> servers = new TreeSet<>();
    private long since;

    LeavingServers(MemberSettings settings) {
        this.settings = settings;
    }

    /** Takes the delivered members. A learner that gets its place after the change of the list is joining. */
    void onMembership(long now, long slot, Membership membership) {
        ServerList names = ServerList.of(membership);
        if (ServerList.version(membership, slot) != slot) {
            servers.retainAll(membership.observers());
            return;
        }
        servers.clear();
        since = now;
        if (!settings.isLenient() && !names.servers().isEmpty()) {
            membership.observers().stream()
                    .filter(learner -> names.find(learner) == null)
                    .forEach(servers::add);
        }
    }

    boolean contains(NodeId server) {
        return servers.contains(server);
    }

    /** Returns true if some are left although they have had the time to move their clients. */
    boolean isOverdue(long now) {
        return !servers.isEmpty() && now - since >= settings.drainNanos();
    }

    /** Returns the same list of servers without some learners. */
    static Membership without(Membership current, long version, Predicate<NodeId> isDropped) {
        List<NodeId> kept =
                current.observers().stream().filter(isDropped.negate()).toList();
        return new Membership(
                current.voters(),
                kept,
                current.quorums(),
                ServerList.of(current).unchangedAddresses(version));
    }
}
