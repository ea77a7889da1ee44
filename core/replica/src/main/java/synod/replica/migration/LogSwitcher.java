package synod.replica.migration;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import synod.kernel.Bytes;
import synod.kernel.InvariantViolationException;
import synod.kernel.MalformedBytesException;
import synod.kernel.Membership;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.NodeNumbers;
import synod.replica.log.CommandLog;
import synod.replica.log.LogApplier;
import synod.replica.log.OrderedLog;
import synod.replica.log.PeerPort;
import synod.replica.log.UnusableStateException;
import synod.replica.members.list.ServerLine;
import synod.replica.members.list.ServerList;
import synod.replica.wire.peer.PeerMessage;
import synod.replica.wire.quorum.ElectionMessage;
import synod.replica.wire.quorum.ProtocolSwitch;
import synod.replica.wire.quorum.ServerProtocol;
import synod.service.zookeeper.commands.ZooKeeperCommands;
import synod.service.zookeeper.commands.ZooKeeperState;
import synod.zab.ZabMembers;
import synod.zab.Zxid;

/**
 * Switches from Multi-Paxos to ZAB. The switch ends the log, but the protocol continues until a quorum has applied it
 * durably. Without the others, a server could not learn which of its accepted values are chosen.
 *
 * <p>Sessions with random passwords would end with ZAB. If there are any, the leader first has their passwords exchanged, see {@link
 * ZooKeeperState#isReturning}.
 */
public final class LogSwitcher implements Switcher {
    /** The time for which a request waits for sessions, unless it is repeated. It exceeds the usual session timeouts. */
    static final long PATIENCE_NANOS = 60_000_000_000L;

    private final NodeId self;
    private final long diskId;
    private final @Nullable WayBack way;
    private final PeerPort peers;
    private final OrderedLog log;
    private final LogApplier applier;
    private final Host host;
    private final SwitchOrigin origin;

    /** The last report of this server and of each linked one. */
    private final Map<NodeId, PeerMessage.SwitchReport> reports = new TreeMap<>();

    private long reportAt = Long.MIN_VALUE / 2;
    private boolean isRequested;

    /** True from a request until the end of its batch, which has the time. */
    private boolean isRequestNew;

    private long giveUpAt;
    private long returnCheckAt = Long.MIN_VALUE / 2;
    private Set<String> mayDrop = Collections.emptySet();
    private long proposedSlot;
    private @Nullable ProtocolSwitch applied;

    /** Position in the journal from which a restart applies the switch again. */
    private long storedAt = Long.MAX_VALUE;

    private boolean hasLeft;

    /**
     * The other parts of the replica.
     *
     * @param commands the log for commands of the ZooKeeper service
     * @param obstacles returns those of all services, see {@link synod.replica.log.Service#obstaclesToZab}
     * @param isSteady tells that this server serves clients, and has no open request to change the members
     */
    public record Host(
            ZooKeeperState state,
            CommandLog commands,
            Function<Set<String>, List<String>> obstacles,
            BooleanSupplier isSteady,
            Consumer<Note> notes) {}

    /** @param way null if this server cannot use ZAB */
    public LogSwitcher(
            NodeId self,
            long diskId,
            @Nullable WayBack way,
            PeerPort peers,
            OrderedLog log,
            LogApplier applier,
            Host host) {
        this.self = self;
        this.diskId = diskId;
        this.way = way;
        this.peers = peers;
        this.log = log;
        this.applier = applier;
        this.host = host;
        this.origin = new SwitchOrigin(self, diskId, host.notes);
    }

    @Override
    public @Nullable String obstacle(Set<String> dropped) {
        if (!isMigrating()) {
            return "the migration is finished, or this ensemble never used ZAB. Use synod snapshot export";
        }
        if (!log.isLeading() || applier.end() != null) {
            return "this server does not lead, or a switch has begun";
        }
        for (NodeId member : log.membership().all()) {
            PeerMessage.SwitchReport report = reports.get(member);
            if (report == null) {
                return "server " + member.value() + " is not connected, or lacks synod.protocol=zab."
                        + " A server that has joined without this line needs an empty data directory too";
            }
            if (!report.isInSync()) {
                return "server " + member.value() + " is not in sync yet: wait for it";
            }
            // The members may have changed since the reports.
            if (!report.knowsMembers() || (member.equals(self) && !knowsMembers())) {
                return otherMembersAt(member);
            }
        }
        List<String> ofServices = host.obstacles.apply(dropped);
        return ofServices.isEmpty() ? null : String.join(". ", ofServices);
    }

    /** No file can list a learner that has no line, so the files are not to blame for it. */
    private String otherMembersAt(NodeId member) {
        ServerList lines = ServerList.of(log.membership());
        for (NodeId learner : log.membership().observers()) {
            if (lines.find(learner) == null) {
                return "server " + learner.value()
                        + " is no member, but still counts as a learner: stop it, and wait until synod member list"
                        + " no longer shows it";
            }
        }
        return "the file of server " + member.value() + " lists other members: correct it, and restart the server";
    }

    @Override
    public void begin(Set<String> dropped) {
        isRequested = true;
        isRequestNew = true;
        mayDrop = dropped;
    }

    @Override
    public boolean isMigrating() {
        return host.state.isMigrating();
    }

    @Override
    public void finish(Bytes key) {
        ZooKeeperCommands.finishMigration(host.commands, key);
    }

    /** Returns true if the leader must not propose other commands now. */
    public boolean holdsProposals() {
        return (isRequested && !awaitsSessions()) || proposedSlot > applier.appliedSlot() || applier.end() != null;
    }

    private boolean awaitsSessions() {
        return host.state.sessions().hashCount() > 0;
    }

    /**
     * Keeps the exchange of passwords running exactly as long as this leader has a request. So it also ends if the leader that has
     * begun it is gone.
     */
    private void steerReturn(long now) {
        if (isRequestNew) {
            isRequestNew = false;
            giveUpAt = now + PATIENCE_NANOS;
        }
        boolean isReturning = host.state.isReturning();
        if (!(isRequested || isReturning) || !log.isLeading() || holdsProposals() || now < returnCheckAt) {
            return;
        }
        returnCheckAt = now + REPEAT_NANOS;
        isRequested = isRequested && now < giveUpAt && obstacle(mayDrop) == null;
        if (isRequested != isReturning) {
            ZooKeeperCommands.setReturning(host.commands, isRequested);
        }
    }

    /** A peer has sent its report. */
    public void onReport(NodeId from, PeerMessage.SwitchReport report) {
        reports.put(from, report);
    }

    /** The link to a peer was lost. A stored switch stays stored. */
    public void onLinkDown(NodeId peer) {
        reports.computeIfPresent(peer, (server, report) -> report.hasStoredSwitch() ? report : null);
    }

    /** A message has arrived at the election port. */
    public void onElectionMessage(NodeId from, ElectionMessage message) {
        if (way == null) {
            return;
        }
        if (!(message instanceof ElectionMessage.Switched switched)) {
            way.port().sendToElection(from, new ElectionMessage.Switched(way.since()));
        } else if (switched.change().equals(applied)) {
            leave(way, switched.change(), host.state);
        } else if (switched.change().zxid() > way.since().zxid() && isMissed(from, switched.change(), way.since())) {
            leave(way, switched.change(), null);
        } else if (switched.change().zxid() < way.since().zxid()) {
            // The sender was no member during a switch, so no server has told it.
            way.port().sendToElection(from, new ElectionMessage.Switched(way.since()));
        }
    }

    private boolean isMissed(NodeId from, ProtocolSwitch change, ProtocolSwitch since) {
        // The chosen prefix grows during a replay, so it does not yet show whether the journal has the switch.
        boolean mayStillApply = log.isPartlyLoaded()
                || log.leader() != null
                || log.chosenUpTo() > applier.appliedSlot()
                || (applier.end() != null && applied == null);
        int level = Math.max(since.featureLevel(), applier.featureLevel());
        return !isFinished()
                && !mayStillApply
                && change.zxid() > host.state.zxid()
                && origin.isOwn(
                        from,
                        change,
                        new SwitchOrigin.Local(
                                log.cluster(), level, ServerProtocol.PAXOS, log.membership(), isBlank()));
    }

    /** Returns true if no switch can follow. A server that still waits for the first state of the log cannot tell. */
    private boolean isFinished() {
        return applier.appliedSlot() > 0 && !isMigrating();
    }

    /** Returns true if this server has switched as an empty disk, and has not joined the log yet. It has no data to lose. */
    private boolean isBlank() {
        return log.ensembleId() == 0;
    }

    /**
     * Returns the ensemble of this server, or 0. A blank folder belongs to the ensemble of its switch already. Otherwise it could join the log
     * of a later switch, and would then tell late servers the wrong one.
     */
    public long ensembleId() {
        return way != null && isBlank() ? way.since().ensembleId() : log.ensembleId();
    }

    /** Returns the time at which {@link #endOfBatch} is due. */
    public long deadline() {
        return way == null || hasLeft ? Long.MAX_VALUE : reportAt;
    }

    /**
     * Takes the next step of a switch.
     *
     * @param isIdle true if all commands that this server has proposed are applied
     * @throws UnusableStateException if the log has ended, and this server cannot use ZAB
     */
    public void endOfBatch(long now, boolean isIdle) {
        if (way == null) {
            isRequested = false;
            if (applier.end() != null) {
                throw new UnusableStateException(
                        "the ensemble has switched to ZAB: start this server with synod.protocol=zab");
            }
            steerReturn(now);
            return;
        }
        if (!log.isLeading()) {
            isRequested = false;
            proposedSlot = 0;
        } else if (isRequested && !awaitsSessions() && isIdle && log.hasRoom()) {
            isRequested = false;
            propose(now, way);
        }
        steerReturn(now);
        Bytes end = applier.end();
        if (end != null && applied == null) {
            applied = decode(end);
            log.recordProgress();
            storedAt = log.persistedUpTo();
        }
        ProtocolSwitch change = applied;
        if (now >= reportAt || (log.durableUpTo() >= storedAt && !hasStored(self))) {
            reportAt = now + REPEAT_NANOS;
            report(way);
        }
        if (change != null
                && change.members().isQuorum(voter -> hasStored(voter) && change.names(voter, diskOf(voter)))) {
            leave(way, change, host.state);
        }
    }

    private boolean hasStored(NodeId server) {
        PeerMessage.SwitchReport report = reports.get(server);
        return report != null && report.hasStoredSwitch();
    }

    private long diskOf(NodeId server) {
        PeerMessage.SwitchReport report = reports.get(server);
        return report == null ? 0 : report.diskId();
    }

    private void propose(long now, WayBack back) {
        if (obstacle(mayDrop) != null) {
            return;
        }
        NodeNumbers diskIds = NodeNumbers.NONE;
        for (NodeId member : log.membership().all()) {
            diskIds = diskIds.with(member, diskOf(member));
        }
        long zxid = host.state.zxid() + 1;
        ZabMembers members = new ZabMembers(back.fixedMembers() == null ? zxid : 0, log.membership());
        ProtocolSwitch change = new ProtocolSwitch(zxid, ServerProtocol.ZAB, members, diskIds, applier.featureLevel())
                .within(log.cluster());
        proposedSlot = applier.appliedSlot() + 1;
        log.propose(now, LogApplier.endAt(proposedSlot, change.encoded()));
    }

    private void report(WayBack back) {
        Membership members = log.membership();
        PeerMessage.SwitchReport own = new PeerMessage.SwitchReport(
                diskId,
                host.isSteady.getAsBoolean() && (log.isVoting() || members.indexOf(self) < 0),
                knowsMembers(),
                log.durableUpTo() >= storedAt);
        reports.put(self, own);
        for (NodeId member : members.all()) {
            if (member.equals(self)) {
                continue;
            }
            if (isMigrating()) {
                peers.send(member, own);
            }
            // A server that knows a later switch answers with that one. It has no address to tell a removed learner
            // first.
            boolean mayHaveLeft = !reports.containsKey(member) || (hasStored(member) && applied == null);
            if (isBlank() || (!isFinished() && mayHaveLeft)) {
                back.port().sendToElection(member, new ElectionMessage.Switched(back.since()));
            }
        }
    }

    /** Returns true if ZAB would begin here with the present members of the log. */
    private boolean knowsMembers() {
        Membership fixed = way == null ? null : way.fixedMembers();
        return fixed == null || areSame(fixed, log.membership());
    }

    private static boolean areSame(Membership inFile, Membership inLog) {
        ServerList current = ServerList.of(inLog);
        return inFile.all().equals(inLog.all())
                && inFile.quorums().equals(inLog.quorums())
                && ServerList.of(inFile).servers().stream().allMatch(line -> {
                    ServerLine other = current.find(line.id());
                    return other != null
                            && other.mayBeAt(line.electionAddress())
                            && other.peerAddress().port() == line.peerAddress().port();
                });
    }

    private void leave(WayBack back, ProtocolSwitch change, @Nullable ZooKeeperState state) {
        if (state != null && state.zxid() + 1 != change.zxid()) {
            throw SwitchRule.LOG_ENDS.broken("the state has the zxid " + Zxid.text(state.zxid()));
        }
        if (!hasLeft) {
            hasLeft = true;
            back.port().leave(new ProtocolEnd(change, state, change.names(self, diskId)));
        }
    }

    private static ProtocolSwitch decode(Bytes end) {
        try {
            return ProtocolSwitch.decode(end);
        } catch (MalformedBytesException e) {
            throw new InvariantViolationException("the end of the log cannot be read: " + e.getMessage());
        }
    }
}
