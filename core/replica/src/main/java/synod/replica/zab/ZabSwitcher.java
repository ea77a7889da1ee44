package synod.replica.zab;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.FeatureLevel;
import synod.kernel.InvariantViolationException;
import synod.kernel.LevelRange;
import synod.kernel.MalformedBytesException;
import synod.kernel.Member;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.NodeNumbers;
import synod.replica.members.ListedServers;
import synod.replica.members.list.ServerList;
import synod.replica.migration.ProtocolEnd;
import synod.replica.migration.SwitchOrigin;
import synod.replica.migration.SwitchPort;
import synod.replica.migration.SwitchRule;
import synod.replica.migration.Switcher;
import synod.replica.wire.peer.ClusterId;
import synod.replica.wire.peer.PeerHello;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.replica.wire.quorum.ServerTag;
import synod.replica.wire.quorum.ZabTransactions;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.zab.Transaction;
import synod.zab.Zab;
import synod.zab.ZabMembers;
import synod.zab.Zxid;

/** Switches from ZAB to Multi-Paxos. After a switch in the other direction, it keeps out servers that have missed it. */
final class ZabSwitcher implements Switcher {
    private final NodeId self;
    private final long diskId;
    private final @Nullable ProtocolSwitch since;
    private final LevelRange levels;
    private final SwitchPort port;
    private final Consumer<Note> notes;
    private final Supplier<Zab> core;
    private final LearnerConnections learners;
    private final SwitchOrigin origin;

    /** The members as the votes of each other member list them. */
    private final Map<NodeId, Membership> listedInVotes = new TreeMap<>();

    private long repeatAt = Long.MIN_VALUE / 2;
    private boolean isRequested;
    private boolean isProposed;
    private boolean hasLeft;

    /** @param since the switch that has brought this server to ZAB; null if it began with ZAB */
    ZabSwitcher(
            NodeId self,
            long diskId,
            @Nullable ProtocolSwitch since,
            LevelRange levels,
            ZabPorts port,
            Supplier<Zab> core,
            LearnerConnections learners) {
        this.self = self;
        this.diskId = diskId;
        this.since = since;
        this.levels = levels;
        this.port = port;
        this.notes = port::note;
        this.core = core;
        this.learners = learners;
        this.origin = new SwitchOrigin(self, diskId, notes);
    }

    ServerTag tag() {
        return new ServerTag(Math.max(sinceZxid(), core.get().lastLogged()), diskId, levels, cluster());
    }

    ClusterId cluster() {
        return since == null ? ClusterId.UNKNOWN : since.cluster();
    }

    /** Returns the cluster that any member knows. A directory loses the id when it passes through Apache ZooKeeper. */
    private ClusterId clusterOfMembers() {
        return core.get().members().membership().all().stream()
                .map(member -> Objects.requireNonNull(tagOf(member)).cluster())
                .filter(ClusterId::isKnown)
                .findFirst()
                .orElse(ClusterId.UNKNOWN);
    }

    private long sinceZxid() {
        return since == null ? Zxid.UNKNOWN : since.zxid();
    }

    /** Returns the level of the last switch. The transactions of ZooKeeper have the same meaning at all levels. */
    int featureLevel() {
        return since == null ? FeatureLevel.FIRST : since.featureLevel();
    }

    /** Returns the level after a switch. An ensemble that never had one begins as a new one does: with the highest of all members. */
    private int nextLevel() {
        if (since != null) {
            return Math.max(since.featureLevel(), levels.lowestServed());
        }
        int level = levels.highest();
        for (NodeId member : core.get().members().membership().all()) {
            level = Math.min(
                    level, Objects.requireNonNull(tagOf(member)).levels().highest());
        }
        return level;
    }

    boolean hasLeft() {
        return hasLeft;
    }

    boolean holdsProposals() {
        return isRequested || isProposed || hasLeft;
    }

    @Override
    public @Nullable String obstacle(Set<String> dropped) {
        Zab zab = core.get();
        if (!zab.isEstablished() || isProposed || hasLeft) {
            return "this server does not lead, or a switch has begun";
        }
        for (NodeId member : zab.members().membership().all()) {
            ServerTag tag = tagOf(member);
            if (!zab.isInSync(member)) {
                return "server " + member.value() + " is not in sync with the leader: start it, or wait for it";
            }
            if (tag == null) {
                return "server " + member.value() + " runs Apache ZooKeeper: replace it first";
            }
            if (!tag.levels().supports(featureLevel())) {
                return "server " + member.value() + " does not support feature level " + featureLevel()
                        + ": install the release of the leader";
            }
        }
        return null;
    }

    private @Nullable ServerTag tagOf(NodeId member) {
        return member.equals(self) ? tag() : learners.tagOf(member);
    }

    @Override
    public void begin(Set<String> dropped) {
        isRequested = core.get().isEstablished();
    }

    @Override
    public boolean isMigrating() {
        return true;
    }

    @Override
    public void finish(Bytes key) {
        // The way back stays open as long as the ensemble uses ZAB.
    }

    /** This server begins or stops to lead. */
    void onLeadership() {
        isRequested = false;
        isProposed = false;
    }

    /**
     * Returns the switch that the leader must propose now, or null. There is no room during a change of the members.
     *
     * @param prepare proposes transactions that must precede the switch, and returns true if none is left
     */
    @Nullable
    ProtocolSwitch takeDue(BooleanSupplier prepare) {
        Zab zab = core.get();
        if (!isRequested || !zab.hasRoom()) {
            return null;
        }
        isRequested = false;
        if (obstacle(Collections.emptySet()) != null) {
            return null;
        }
        if (!prepare.getAsBoolean()) {
            isRequested = zab.isEstablished();
            return null;
        }
        NodeNumbers diskIds = NodeNumbers.NONE;
        for (NodeId member : zab.members().membership().all()) {
            diskIds = diskIds.with(member, Objects.requireNonNull(tagOf(member)).diskId());
        }
        isProposed = true;
        return new ProtocolSwitch(zab.nextZxid(), ServerProtocol.PAXOS, named(zab.members()), diskIds, nextLevel())
                .within(clusterOfMembers());
    }

    /** A vote has arrived. */
    void onVote(NodeId from, @Nullable ZabMembers listed) {
        if (listed != null && core.get().members().membership().contains(from)) {
            listedInVotes.put(from, listed.membership());
        }
    }

    /**
     * Returns the first members of the new log. This server's 0.0.0.0 becomes the address that the others use, so that all dial the same
     * list. Members that stem from an earlier log lose their priorities, and the slot of their last change, which would seem incomplete.
     */
    private ZabMembers named(ZabMembers own) {
        ListedServers others = new ListedServers();
        listedInVotes.forEach((server, listed) -> others.put(server, ServerList.of(listed)));
        Membership members = own.membership();
        ServerList named = others.named(ServerList.of(members));
        List<Member> voters = members.voters().stream()
                .map(voter -> new Member(voter.id(), 0))
                .toList();
        return new ZabMembers(
                own.version(), new Membership(voters, members.observers(), members.quorums(), named.addresses()));
    }

    /**
     * Returns false for a server of too old a release. So it does for a server of another cluster or one that has missed the last switch,
     * and tells it. Its epoch may be the highest one.
     */
    boolean admitsVote(NodeId from, @Nullable ServerTag tag) {
        String tooOld = tag == null ? null : levels.objectionTo(tag.levels());
        if (tooOld != null) {
            notes.accept(new ZabReplicaNote.PeerRefused(from, tooOld));
            return false;
        }
        if (since != null
                && tag != null
                && (origin.isForeign(from, tag.cluster(), cluster()) || tag.position() < since.zxid())) {
            port.sendToElection(from, new ElectionMessage.Switched(since));
            return false;
        }
        return true;
    }

    /** Returns true if a server may follow this one. */
    boolean admitsLearner(NodeId from) {
        ServerTag tag = learners.tagOf(from);
        ProtocolSwitch logged = logged(core.get());
        boolean isNamed = logged == null || (tag != null && logged.names(from, tag.diskId()));
        // A server that has switched without the state votes, but it must not lead.
        return isNamed && admitsVote(from, tag) && core.get().lastLogged() >= sinceZxid();
    }

    /**
     * Returns the answer to a Multi-Paxos handshake, or null. An empty server that hears nothing could take this one for absent, and bootstrap
     * a second cluster. The answer has no voters, which marks it as one of ZAB.
     */
    @Nullable
    PeerHello answer(PeerHello hello) {
        if (hello.ensembleId() != 0) {
            return null;
        }
        return new PeerHello(
                levels,
                FeatureLevel.NONE,
                0,
                self,
                hello.from(),
                List.of(),
                0,
                diskId | 1,
                0,
                PeerHello.Start.NONE,
                PeerHello.Start.NONE,
                PeerHello.Place.UNKNOWN);
    }

    /** Returns the switch at the end of a history, or null. */
    static @Nullable ProtocolSwitch logged(Zab zab) {
        List<Transaction> open = zab.undelivered();
        return open.isEmpty() ? null : switchIn(open.get(open.size() - 1));
    }

    /**
     * Another server reports a committed switch.
     *
     * @param deliver applies a committed transaction
     */
    void onSwitched(NodeId from, ProtocolSwitch change, Consumer<Transaction> deliver) {
        Zab zab = core.get();
        if (since != null && change.zxid() < since.zxid() && cluster().isKnown()) {
            // The sender may be a removed server that still uses Multi-Paxos. Nobody else tells it.
            port.sendToElection(from, new ElectionMessage.Switched(since));
        }
        if (hasLeft || change.zxid() <= sinceZxid()) {
            return;
        }
        if (change.equals(logged(zab))) {
            zab.undelivered().forEach(deliver);
        } else if (zab.lastLogged() < change.zxid() && !zab.isServing() && origin.isOwn(from, change, local())) {
            leave(change, null);
        }
    }

    private SwitchOrigin.Local local() {
        Zab zab = core.get();
        return new SwitchOrigin.Local(
                cluster(),
                featureLevel(),
                ServerProtocol.ZAB,
                zab.members().membership(),
                zab.lastLogged() == Zxid.UNKNOWN);
    }

    /** Takes a committed transaction. Returns true if it is the switch. */
    boolean onDelivered(Transaction transaction, ZooKeeperState state) {
        if (hasLeft) {
            throw SwitchRule.SWITCH_IS_LAST.broken(transaction + " is delivered after it");
        }
        ProtocolSwitch change = switchIn(transaction);
        if (change != null) {
            leave(change, state);
        }
        return hasLeft;
    }

    private void leave(ProtocolSwitch change, @Nullable ZooKeeperState state) {
        hasLeft = true;
        boolean isNamed = change.names(self, diskId) && core.get().lastLogged() != Zxid.UNKNOWN;
        port.leave(new ProtocolEnd(change, state, isNamed));
    }

    /** Tells the members that may still use Multi-Paxos about the last switch. */
    void onTick(long now) {
        if (since == null || now < repeatAt) {
            return;
        }
        repeatAt = now + REPEAT_NANOS;
        Zab zab = core.get();
        for (NodeId member : zab.members().membership().all()) {
            if (!member.equals(self) && (zab.isEstablished() ? !zab.isInSync(member) : !zab.isServing())) {
                port.sendToElection(member, new ElectionMessage.Switched(since));
            }
        }
    }

    long deadline() {
        return since == null ? Long.MAX_VALUE : repeatAt;
    }

    private static @Nullable ProtocolSwitch switchIn(Transaction transaction) {
        try {
            return ZabTransactions.switchIn(transaction);
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("a switch that was read before is malformed: " + e.getMessage());
        }
    }
}
