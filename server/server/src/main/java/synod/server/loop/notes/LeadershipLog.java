package synod.server.loop.notes;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.kernel.NodeId;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.replica.ReplicaNote;
import synod.replica.Status;
import synod.replica.members.MemberPolicy;
import synod.replica.zab.ZabReplicaNote;
import synod.server.process.Seconds;
import synod.zab.ZabNote;

/**
 * Log of leader changes and outages. A change of leader that ends before clients are disconnected is normal and gets
 * INFO lines. A longer loss is an outage: it gets a WARN line, reminders, and a line with its length at the end. For
 * the event loop only.
 */
final class LeadershipLog {
    private static final Logger log = LoggerFactory.getLogger("synod");
    private static final long REMINDER_NANOS = 60_000_000_000L;

    /** Durations are logged in tenths of a second. */
    private static final long SHORTEST_SHOWN_NANOS = 100_000_000;

    private final NodeId self;
    private final boolean isAlone;
    private final Supplier<List<NodeId>> disconnectedVoters;
    private @Nullable NodeId leader;

    /** The time when the last leader was lost; only valid while {@link #isLeaderLost}. */
    private long lostAt;

    private boolean isLeaderLost;
    private boolean isVoting = true;

    /** The start of the outage; only valid while {@link #isOutage}. */
    private long outageBegan;

    private boolean isOutage;
    private boolean hasServed;
    private boolean isRemoved;
    private boolean isWithdrawn;
    private boolean hasReminded;
    private long nextReminder;
    private boolean lacksDroppedVoters;

    /**
     * @param isAlone true if this server is the whole ensemble: it always leads, so changes of the leader are not logged
     * @param disconnectedVoters the other voters to which this server has no connection
     */
    LeadershipLog(NodeId self, boolean isAlone, Supplier<List<NodeId>> disconnectedVoters) {
        this.self = self;
        this.isAlone = isAlone;
        this.disconnectedVoters = disconnectedVoters;
    }

    /** Follows the notes about leaders, votes and outages, and ignores all others. */
    void onNote(Note note, long now) {
        if (note instanceof ConsensusNote.Elected elected) {
            onElected(elected, now);
        } else if (note instanceof ConsensusNote.SteppedDown steppedDown) {
            onSteppedDown(steppedDown);
        } else if (note instanceof ConsensusNote.LeaderChanged changed) {
            onLeaderChanged(changed, now);
        } else if (note instanceof ConsensusNote.Recovering || note instanceof ConsensusNote.Recovered) {
            isVoting = note instanceof ConsensusNote.Recovered;
        } else if (note instanceof ReplicaNote.Serving serving) {
            onServing(serving, now);
        } else if (note instanceof ReplicaNote.NotServing notServing) {
            onNotServing(notServing, now);
        } else if (note instanceof ReplicaNote.NotHeard notHeard) {
            onNotHeard(notHeard, now);
        } else if (note instanceof ReplicaNote.Removed) {
            isRemoved = true;
        } else if (note instanceof ZabReplicaNote.Withdrawn || note instanceof ZabNote.LookingAgain) {
            isWithdrawn = note instanceof ZabReplicaNote.Withdrawn;
        }
    }

    private void onElected(ConsensusNote.Elected elected, long now) {
        if (!isAlone) {
            log.info("elected as leader under ballot {}{}", elected.ballot(), sinceLoss(now));
        }
        isLeaderLost = false;
    }

    private void onSteppedDown(ConsensusNote.SteppedDown steppedDown) {
        if (!isAlone) {
            log.info("lost leadership: {}", reason(steppedDown.reason()));
        }
    }

    private void onLeaderChanged(ConsensusNote.LeaderChanged changed, long now) {
        NodeId last = leader;
        leader = changed.leader();
        if (leader == null) {
            isLeaderLost = true;
            lostAt = now;
            // A leader that steps down has logged the reason already.
            if (last != null && !last.equals(self)) {
                log.info("lost the leader, server {}: electing another", last.value());
            }
        } else if (!leader.equals(self)) {
            log.info("following server {} under ballot {}{}", leader.value(), changed.ballot(), sinceLoss(now));
            isLeaderLost = false;
        }
    }

    private String sinceLoss(long now) {
        return isLeaderLost ? ", " + Seconds.text(now - lostAt) + " after the loss of the last leader" : "";
    }

    private static String reason(ConsensusNote.StepDownReason reason) {
        return switch (reason) {
            case PREEMPTED -> "another server was elected";
            case QUORUM_LOST -> "no quorum of voters responds";
            case TRANSFERRED -> "handed over to another server";
            case DISK_STALLED -> "this server's disk does not respond";
            case SLOT_STALLED -> "some voters are out of reach, and too few of the others store writes";
            case MEMBERSHIP_CHANGED -> "the member list has changed, which needs a new election";
        };
    }

    private void onNotServing(ReplicaNote.NotServing notServing, long now) {
        if (isAlone) {
            return;
        }
        beginOutage(notServing.nanos(), now);
        if (notServing.nanos() < SHORTEST_SHOWN_NANOS) {
            // With ZAB, each election begins so. Open connections are no sign of a fault then.
            boolean hasCause = isWithdrawn || !disconnectedVoters.get().isEmpty();
            log.warn("no leader: clients are disconnected until one is elected{}", hasCause ? ". " + nextStep() : "");
        } else {
            log.warn(
                    "no leader for {}: clients cannot write, and are disconnected before their sessions end. {}",
                    Seconds.text(notServing.nanos()),
                    nextStep());
        }
    }

    private void onNotHeard(ReplicaNote.NotHeard notHeard, long now) {
        if (!isOutage) {
            beginOutage(notHeard.nanos(), now);
            log.warn(
                    "server {} leads but has received nothing from this server for {}: clients are disconnected before"
                            + " their sessions end, and this server makes a new connection. Check the network between the two",
                    notHeard.leader().value(),
                    Seconds.text(notHeard.nanos()));
        }
    }

    private void beginOutage(long nanos, long now) {
        isOutage = true;
        outageBegan = now - nanos;
        hasReminded = true;
        nextReminder = now + REMINDER_NANOS;
    }

    private void onServing(ReplicaNote.Serving serving, long now) {
        isRemoved = false;
        if (isAlone) {
            return;
        }
        int number = serving.leader().value();
        String voting = isVoting ? "" : "; this server does not vote yet";
        if (isOutage) {
            log.info(
                    "outage over after {}: serving clients again, server {} leads{}",
                    Seconds.text(now - outageBegan),
                    number,
                    voting);
        } else if (hasServed || !isVoting) {
            // The first time, the line "ready" says the same.
            log.info("serving clients, server {} leads{}", number, voting);
        }
        hasServed = true;
        isOutage = false;
        hasReminded = false;
        nextReminder = now;
    }

    /** Logs why clients are not served, if they are not: soon after the start, then once a minute. */
    void remind(Status status, OperatorLog.Wait wait, long now) {
        lacksDroppedVoters = wait == OperatorLog.Wait.DROPPED_VOTERS;
        if (status.serving() || isRemoved || (hasReminded && now - nextReminder < 0)) {
            return;
        }
        boolean isFirst = !hasReminded;
        hasReminded = true;
        nextReminder = now + REMINDER_NANOS;
        NodeId known = status.leader();
        if (wait == OperatorLog.Wait.ADDITION && known == null) {
            log.info(
                    "not serving clients yet: the other servers do not list this one. Add it with synod member add or reconfig."
                            + " With {} on all servers, it serves without a vote before that",
                    MemberPolicy.ZOOKEEPER_LINE);
        } else if (status.ensembleId() == 0 && wait == OperatorLog.Wait.SWITCHED_ENSEMBLE) {
            log.info(
                    "not serving clients yet: the ensemble has switched its protocol without this server, which must copy the data from it. {}",
                    nextStep());
        } else if (status.ensembleId() == 0 && wait == OperatorLog.Wait.QUORUM) {
            log.info(
                    "not serving clients yet: a new ensemble starts when a quorum of its voters is connected, and each voter that has"
                            + " answered takes part. {}",
                    nextStep());
        } else if (status.ensembleId() == 0) {
            log.info(
                    "not serving clients yet: a new ensemble starts when all its voters are connected. {}. With {}, a quorum is enough",
                    nextStep(),
                    MemberPolicy.ZOOKEEPER_LINE);
        } else if (known != null && status.report().hasOwnObstacle()) {
            log.info("not serving clients yet: {}", status.report().reason());
        } else if (self.equals(known)) {
            log.info("not serving clients yet: this server is elected, and waits for a quorum to follow it");
        } else if (known != null) {
            log.info(
                    "not serving clients yet: catching up with server {}, at slot {}",
                    known.value(),
                    status.appliedSlot());
        } else if (isOutage) {
            log.warn("still no leader after {}. {}", Seconds.text(now - outageBegan), nextStep());
        } else if (isFirst) {
            log.info("not serving clients yet: no leader. {}", nextStep());
        } else {
            log.warn("no leader since the start of this server: clients cannot write. {}", nextStep());
        }
    }

    private String nextStep() {
        if (isWithdrawn) {
            return "Check the disk of this server";
        }
        List<NodeId> missing = disconnectedVoters.get();
        if (missing.isEmpty()) {
            return "The connections to all voters are open, but may carry nothing: check the network and their logs";
        }
        String numbers = String.join(
                ", ", missing.stream().map(id -> Integer.toString(id.value())).toList());
        if (lacksDroppedVoters) {
            return "Edited server lines cannot remove most voters, and these are not connected: " + numbers
                    + ". Start them with their former lines, and run synod member remove. If they are gone, stop this server and run"
                    + " synod detach";
        }
        return missing.size() == 1
                ? "Server " + numbers + " is not connected: start it, or check the network"
                : "Servers " + numbers + " are not connected: start them, or check the network";
    }
}
