package synod.replica.identity;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.kernel.FeatureLevel;
import synod.kernel.NodeId;
import synod.replica.identity.data.Previewed;
import synod.replica.identity.links.LinkTable;
import synod.replica.members.MemberChanges;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.paxos.PaxosReplica;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.peer.PeerMessage;

/**
 * The effect that a forced recovery from the copy of this server would have now.
 *
 * @param members the members of the new timeline
 * @param copies one for each present and each future member, in the order of their numbers
 * @param keptSlot the last slot that the new timeline keeps
 * @param highestSlot the highest slot on a reachable server. If it is above {@code keptSlot}, values after a gap or damage are dropped
 * @param mirrors the ids of the mirrors that must connect before the new timeline serves clients
 * @param waitMillis the recovery must not begin before this time has passed. It counts from the first consent, and lasts until the
 *     snapshot which that consent begins is saved
 * @param awaitsSnapshot true if that wait is only for the snapshot
 * @param obstacle the reason why it cannot begin even then, with the next step; null if there is none
 * @param code confirms this preview. It changes with everything that could increase the loss
 */
public record RecoveryPreview(
        ServerList members,
        List<Copy> copies,
        long keptSlot,
        long highestSlot,
        List<String> mirrors,
        long waitMillis,
        boolean awaitsSnapshot,
        @Nullable String obstacle,
        String code) {

    /** The obstacle of an empty server. */
    public static final String NO_DATA =
            "this server has no data of an ensemble: run synod recover quorum against one that has. If none has, seed all voters from the same backup, or start all servers with empty directories";

    /** A recovery waits for a running snapshot in steps of this length. */
    private static final long SNAPSHOT_POLL_MILLIS = 2_000;

    /** The state of one copy. */
    public enum Condition {
        /** The copy of this server, which continues. */
        KEPT,
        /** A part of the same history. */
        CONTAINED,
        /** More of the same history. */
        AHEAD,
        EMPTY,
        DIVERGED,
        /** The server is connected, and loads its data. */
        UNREPORTED,
        UNREACHABLE
    }

    /** @param lastSlot 0 if it is unknown */
    public record Copy(NodeId server, Condition condition, long lastSlot) {}

    static RecoveryPreview of(Diagnosis facts) {
        PaxosReplica node = facts.node();
        ServerList members = membersOf(facts);
        SortedSet<NodeId> servers = new TreeSet<>(node.membership().all());
        members.servers().forEach(line -> servers.add(line.id()));
        List<Copy> copies =
                servers.stream().map(server -> copyOf(server, facts)).toList();
        List<Copy> atRisk = copies.stream()
                .filter(copy -> copy.condition != Condition.CONTAINED && copy.condition != Condition.EMPTY)
                .toList();
        long highest = copies.stream()
                .filter(copy -> copy.condition != Condition.DIVERGED)
                .flatMap(copy -> Stream.ofNullable(facts.loss().of(facts.now(), copy.server)))
                .mapToLong(PeerMessage.CopyReport::highestSlot)
                .reduce(node.log().highestSlot(), Math::max);
        String stake = node.ensembleId()
                + members.text()
                + highest
                + atRisk.stream().map(copy -> copy.server + ":" + copy.lastSlot).toList();
        long sessionMillis = facts.loss().sessionMillisLeft(facts.now());
        boolean awaitsSnapshot = sessionMillis == 0 && node.status().snapshotRunning();

        return new RecoveryPreview(
                members,
                copies,
                node.log().intactUpTo(),
                highest,
                node.front().state().shipping().mirrorsToAwait(),
                awaitsSnapshot ? SNAPSHOT_POLL_MILLIS : sessionMillis,
                awaitsSnapshot,
                obstacleOf(facts, members, copies),
                Integer.toHexString(stake.hashCode()));
    }

    /** Returns the code that confirms this preview, and waives the wait for its {@link #mirrors}; null if there are none. */
    public @Nullable String codeWithoutMirrors() {
        return mirrors.isEmpty() ? null : Integer.toHexString((code + mirrors).hashCode());
    }

    /** Returns true if an admin's code belongs to this preview. */
    public boolean isConfirmedBy(String given) {
        return given.equals(code) || given.equals(codeWithoutMirrors());
    }

    /** Returns the other processes that have described their copies. */
    Previewed previewed(LinkTable links) {
        SortedMap<NodeId, Long> processes = new TreeMap<>();
        for (Copy copy : copies) {
            PeerHello said = links.helloOf(copy.server);
            if (said != null && copy.condition != Condition.UNREPORTED && copy.condition != Condition.UNREACHABLE) {
                processes.put(copy.server, said.incarnation());
            }
        }
        return new Previewed(processes);
    }

    /** An edited file counts, because replacements can have new addresses, and no quorum is left to follow the edit. */
    private static ServerList membersOf(Diagnosis facts) {
        MemberChanges changes = facts.node().members();
        ServerList file = changes.listedBy(facts.self());
        ServerList stored = changes.servers();
        if (file == null) {
            return stored;
        }
        ServerLine member = stored.find(facts.self());
        ServerLine own = file.find(facts.self());
        // Members that have this server at another address belong to the cluster from which its data was copied.
        boolean isOwn = member != null && (own == null || own.mayBeAt(member.electionAddress()));
        // Members that are no quorum of the file could serve beside another cluster under the same lines.
        return isOwn && !changes.isFileNew() && file.membership().isQuorum(stored.voters()::contains) ? stored : file;
    }

    private static Copy copyOf(NodeId server, Diagnosis facts) {
        long own = facts.node().log().intactUpTo();
        PeerMessage.CopyReport report = facts.loss().of(facts.now(), server);
        if (server.equals(facts.self())) {
            return new Copy(server, Condition.KEPT, own);
        } else if (report == null) {
            return new Copy(server, facts.links().isHeard(server) ? Condition.UNREPORTED : Condition.UNREACHABLE, 0);
        } else if (facts.node().divergedPeers().contains(server)) {
            return new Copy(server, Condition.DIVERGED, report.lastSlot());
        }
        // Servers with matching logs have the same value in each slot, so the longest copy contains all others.
        long last = report.lastSlot();
        return new Copy(server, last == 0 ? Condition.EMPTY : last > own ? Condition.AHEAD : Condition.CONTAINED, last);
    }

    private static @Nullable String obstacleOf(Diagnosis facts, ServerList members, List<Copy> copies) {
        if (facts.state() == IdentityState.SUPERSEDED) {
            // Without links, the preview would miss the servers that have more data.
            return facts.status().text();
        }
        if (QuorumLoss.hasQuorum(facts.now(), facts.node()) || facts.loss().hasOtherQuorum(facts.now())) {
            return "a quorum works, so no recovery is needed. If a server does not join it, see synod doctor";
        }
        for (Copy copy : copies) {
            if (facts.links().hasOldRelease(copy.server)) {
                return "server " + copy.server.value()
                        + " runs a release older than 0.4.0, and may have a quorum or later writes. Upgrade it first";
            }
        }
        PaxosReplica node = facts.node();
        if (facts.isRecovering() && members.equals(ServerList.of(node.membership()))) {
            return "a recovery is under way. " + IdentityStatus.Remedy.AWAIT_COPIES.advice();
        }
        if (node.featureLevel() != FeatureLevel.NONE
                && node.featureLevel() < FeatureLevel.FIFTH
                && copies.stream()
                        .anyMatch(copy -> copy.condition != Condition.KEPT && copy.lastSlot > node.appliedSlot())) {
            return "another server may have later writes, and the copies cannot be compared below feature level 5. Try that server. If it refuses too, use synod recover inspect";
        }
        Copy best = Collections.max(
                copies, Comparator.comparingLong(copy -> copy.condition == Condition.AHEAD ? copy.lastSlot : 0));
        if (best.condition == Condition.AHEAD) {
            return "server " + best.server.value()
                    + " has more of the data: run synod recover quorum against that server";
        }
        for (Copy copy : copies) {
            if (copy.condition == Condition.UNREPORTED) {
                return "server " + copy.server.value()
                        + " has not described its copy. Wait until it has loaded its data";
            }
        }
        if (node.ensembleId() == 0 || node.log().intactUpTo() == 0) {
            return NO_DATA;
        }
        return members.servers().stream()
                        .anyMatch(line ->
                                ServerLine.isEverywhere(line.peerAddress().host()))
                ? "a server is known only as 0.0.0.0. Start a replacement first, whose server lines have its address"
                : null;
    }
}
