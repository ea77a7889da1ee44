package synod.feature.members;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.kernel.Health;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.PeerState;
import synod.replica.Capability;
import synod.replica.Node;
import synod.replica.Status;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.InvalidServersException;
import synod.replica.members.list.ServerEdit;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.server.http.AdminAnswer;
import synod.server.http.AdminRequest;
import synod.server.http.Route;
import synod.server.http.RouteRole;
import synod.server.loop.NodeView;

/** HTTP commands that list and change the members of the ensemble. {@code bin/synod member} uses them. */
final class MemberCommands {
    static final String NOT_POSSIBLE =
            "this server cannot change the members: it uses another protocol, or still loads its data";

    private final NodeView node;
    private final String release;

    /** The outcome of the last change that this server was asked for; null before the first one. */
    private @Nullable String outcome;

    MemberCommands(NodeView node, String release) {
        this.node = node;
        this.release = release;
    }

    List<Route> all() {
        return List.of(
                Route.of("members", RouteRole.OPEN, "Lists the members and the open change", this::list)
                        .always(),
                Route.of(
                                "member_change joining=server.4=127.0.0.1:2884:3884 leaving=3 version=0 seconds=60",
                                RouteRole.ADMIN,
                                "Changes the members",
                                this::change)
                        .always(),
                Route.of("member_transfer to=1", RouteRole.OPERATOR, "Moves leadership to a voter", this::transfer)
                        .forRecovery());
    }

    private void list(AdminRequest request, Consumer<AdminAnswer> then) {
        then.accept(AdminAnswer.of(fields()));
    }

    /**
     * Begins a change. The arguments {@code joining} and {@code leaving} are those of ZooKeeper's {@code reconfig}. If there is a
     * {@code version}, the members must still have it. New voters have {@code seconds} to catch up.
     */
    private void change(AdminRequest request, Consumer<AdminAnswer> then) {
        MemberChanges members = members();
        if (members == null) {
            then.accept(AdminAnswer.failed(NOT_POSSIBLE));
            return;
        }
        MemberChanges.OpenChange open = members.openChange(System.nanoTime());
        if (members.isBusy() || (open != null && open.awaited() == MemberChanges.Awaited.CATCH_UP)) {
            then.accept(AdminAnswer.failed("another change is in progress: \"synod member wait\" waits for its end"));
            return;
        }
        Map<String, String> arguments = request.arguments();
        String version = Long.toString(members.version());
        if (!arguments.getOrDefault("version", version).equals(version)) {
            then.accept(AdminAnswer.failed("the members have changed since the preview: run the command again"));
            return;
        }
        String seconds = arguments.getOrDefault("seconds", "0");
        if (!seconds.matches("[0-9]{1,9}")) {
            then.accept(AdminAnswer.failed("\"" + seconds + "\" is not a number of seconds"));
            return;
        }
        long patienceNanos =
                Math.max(members.settings().patienceNanos(), TimeUnit.SECONDS.toNanos(Long.parseLong(seconds)));
        ServerList wanted;
        try {
            ServerList current = members.servers().servers().isEmpty() ? listedHere() : members.servers();
            wanted = ServerEdit.OF_OPERATOR.apply(current, arguments.get("joining"), arguments.get("leaving"), null);
        } catch (InvalidServersException e) {
            then.accept(AdminAnswer.failed(String.valueOf(e.getMessage())));
            return;
        }
        outcome = null;
        node.changeMembers((changes, now) -> changes.beginSteadily(now, wanted, patienceNanos, this::onOutcome));
        then.accept(AdminAnswer.of(fields()));
    }

    private void onOutcome(MemberChanges.Outcome end) {
        outcome = end.name().toLowerCase(Locale.ROOT);
    }

    /** Returns the server lines of this server's configuration, for a server that was always alone. */
    private ServerList listedHere() {
        MemberChanges members = members();
        ServerList listed = members == null ? null : members.listedBy(node.self());
        return listed == null ? ServerList.EMPTY : listed;
    }

    private void transfer(AdminRequest request, Consumer<AdminAnswer> then) {
        String to = request.arguments().get("to");
        NodeId next = null;
        if (to != null) {
            try {
                next = NodeId.of(Integer.parseInt(to));
            } catch (IllegalArgumentException e) {
                then.accept(AdminAnswer.failed("\"" + to + "\" is not the number of a server"));
                return;
            }
        }
        NodeId leader = next;
        node.changeMembers((changes, now) -> changes.transferLeadership(now, leader));
        then.accept(AdminAnswer.of(fields()));
    }

    private @Nullable MemberChanges members() {
        Node replica = node.replica();
        return replica != null && replica.supports(Capability.STORED_MEMBERS) ? replica.members() : null;
    }

    /** Returns the answer of {@code members}. */
    Map<String, @Nullable Object> fields() {
        Status status = node.status();
        MemberChanges members = members();
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        NodeId leader = status == null ? null : status.leader();
        fields.put("leader", leader == null ? null : leader.value());
        fields.put("is_leader_kept", members != null && members.priorities().isLeaderKept(System.nanoTime()));
        MemberChanges.OpenChange open = members == null ? null : members.openChange(System.nanoTime());
        fields.put("version", members == null ? 0 : members.version());
        fields.put(
                "change_waits_for", open == null ? null : open.awaited().name().toLowerCase(Locale.ROOT));
        fields.put("change_seconds", open == null ? null : TimeUnit.NANOSECONDS.toSeconds(open.ageNanos()));
        fields.put("request", members != null && members.isBusy() ? "open" : outcome);
        Health health = node.health();
        boolean isKnown = members != null && node.servers().groups().isEmpty();
        fields.put("may_fail", isKnown ? Integer.valueOf(health.failuresTolerated()) : null);
        List<Map<String, @Nullable Object>> servers = new ArrayList<>();
        for (NodeId id : known()) {
            Map<String, @Nullable Object> server = server(id, status, members);
            putHealth(server, id, members == null ? null : health);
            servers.add(server);
        }
        fields.put("servers", servers);
        return fields;
    }

    /** Returns the members, and the connected servers that are none. */
    private NavigableSet<NodeId> known() {
        Membership membership = node.membership();
        NavigableSet<NodeId> all = new TreeSet<>(membership.observers());
        membership.voters().stream().map(Member::id).forEach(all::add);
        all.addAll(node.linkedPeers());
        return all;
    }

    private Map<String, @Nullable Object> server(NodeId id, @Nullable Status status, @Nullable MemberChanges members) {
        Membership membership = node.membership();
        ServerLine line = node.servers().find(id);
        boolean isHere = id.equals(node.self()) || node.isLinked(id);
        MemberChanges.Report report = members == null ? null : members.reportOf(id);
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        fields.put("id", id.value());
        fields.put("role", role(id, membership, line));
        fields.put("line", line == null ? null : line.value());
        fields.put("priority", members == null ? 0 : members.priorities().configured(System.nanoTime(), id));
        fields.put("priority_in_effect", membership.priorityOf(id));
        fields.put("is_connected", isHere);
        fields.put("is_leaving", members != null && members.isLeaving(id));
        fields.put("is_leader", status != null && id.equals(status.leader()));
        if (id.equals(node.self())) {
            fields.put("release", release);
            fields.put("silent_seconds", 0);
        } else {
            fields.put("release", report == null ? null : report.release());
            fields.put("silent_seconds", report == null ? null : (System.nanoTime() - report.at()) / 1_000_000_000L);
        }
        ServerList file = members == null ? null : members.listedBy(id);
        fields.put(
                "file",
                file == null
                        ? null
                        : file.servers().stream().map(ServerLine::toString).toList());
        fields.put("has_new_file", members != null && members.hasNewFile(id));
        return fields;
    }

    /** @param health null with ZAB */
    private void putHealth(Map<String, @Nullable Object> fields, NodeId id, @Nullable Health health) {
        Status status = node.status();
        Health.Peer peer = health == null ? null : health.of(id);
        if (id.equals(node.self())) {
            fields.put("behind", status == null ? null : status.chosenSlot() - status.appliedSlot());
            fields.put("is_voting", node.votes());
            fields.put("state", health == null ? null : word(health.own().state()));
            fields.put("is_in_sync", health == null ? null : health.isInSync());
        } else {
            fields.put("behind", peer == null ? null : peer.behindSlots());
            fields.put(
                    "is_voting",
                    peer != null && peer.isVoting() && !peer.state().hasBadDisk());
            fields.put("state", health == null ? null : word(peer == null ? PeerState.SILENT : peer.state()));
            fields.put("is_in_sync", health == null ? null : peer != null && peer.isInSync());
        }
    }

    private static String word(PeerState state) {
        return state.name().toLowerCase(Locale.ROOT);
    }

    private static String role(NodeId id, Membership membership, @Nullable ServerLine line) {
        if (membership.indexOf(id) >= 0) {
            return "voter";
        }
        if (line != null) {
            return "observer";
        }
        return membership.observers().contains(id) ? "learner" : "none";
    }
}
