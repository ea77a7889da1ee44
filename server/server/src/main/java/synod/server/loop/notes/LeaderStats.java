package synod.server.loop.notes;

import java.util.function.BiConsumer;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.paxos.Ballot;
import synod.replica.ReplicaNote;
import synod.server.metrics.Latencies;

/**
 * Counts elections and the times without a leader. Like ZooKeeper's standalone server, a server alone counts neither. For the
 * event loop only, unless a method says otherwise.
 */
final class LeaderStats {
    private static final long NOT_NOW = Long.MIN_VALUE;

    private final boolean isAlone;
    private final Latencies elections = new Latencies();
    private final Latencies outages = new Latencies();
    private final Latencies leaderOutages = new Latencies();
    private Ballot lastElection = Ballot.ZERO;
    private boolean leads;
    private long leaderlessSince = NOT_NOW;
    private long notServingSince = NOT_NOW;
    private long leaderLosses;
    private long disloyalVoters;

    LeaderStats(boolean isAlone) {
        this.isAlone = isAlone;
    }

    void onNote(Note note, long now) {
        if (note instanceof ConsensusNote fact && !isAlone) {
            countElection(fact, now);
        } else if (note instanceof ReplicaNote.Restored && !isAlone) {
            loseLeader(now);
            notServingSince = now;
        } else if (note instanceof ReplicaNote.NotServing || note instanceof ReplicaNote.TooFarBehind) {
            notServingSince = now;
        } else if (note instanceof ReplicaNote.Serving) {
            serve(now);
        }
    }

    private void countElection(ConsensusNote note, long now) {
        switch (note.kind()) {
            case ELECTED -> {
                leads = true;
                findLeader(((ConsensusNote.Elected) note).ballot(), now);
            }
            case STEPPED_DOWN -> {
                leads = false;
                ConsensusNote.StepDownReason reason = ((ConsensusNote.SteppedDown) note).reason();
                // A voter of this leader has promised a higher ballot to another server.
                disloyalVoters += reason == ConsensusNote.StepDownReason.PREEMPTED ? 1 : 0;
                loseLeader(now);
            }
            case LEADER_CHANGED -> {
                ConsensusNote.LeaderChanged changed = (ConsensusNote.LeaderChanged) note;
                if (changed.leader() == null) {
                    loseLeader(now);
                } else {
                    findLeader(changed.ballot(), now);
                }
            }
            // No metric counts these.
            case CAMPAIGNING,
                    SEED_REJECTED,
                    QUORUM_LOST,
                    QUORUM_REGAINED,
                    IGNORED,
                    READ_READY,
                    READ_REFUSED,
                    NEEDS_SNAPSHOT,
                    PROPOSAL_DROPPED,
                    TRANSFER_FAILED,
                    VALUE_LOST,
                    SLOT_REPAIRED,
                    ENSEMBLE_FORMED,
                    RECOVERING,
                    RECOVERED,
                    PROMISES_LOST,
                    MEMBERSHIP_CHANGED,
                    MEMBERSHIP_COMPLETE,
                    MEMBERSHIP_CHANGE_REFUSED -> {}
        }
    }

    private void loseLeader(long now) {
        if (leaderlessSince == NOT_NOW) {
            leaderlessSince = now;
            leaderLosses++;
        }
    }

    /** Counts an election. Two notes can report the same one: this node wins it, and this node learns of its leader. */
    private void findLeader(Ballot ballot, long now) {
        if (!ballot.equals(lastElection) || leaderlessSince != NOT_NOW) {
            elections.add(leaderlessSince == NOT_NOW ? 0 : now - leaderlessSince);
        }
        lastElection = ballot;
        leaderlessSince = NOT_NOW;
    }

    private void serve(long now) {
        if (notServingSince != NOT_NOW) {
            outages.add(now - notServingSince);
            if (leads) {
                leaderOutages.add(now - notServingSince);
            }
            notServingSince = NOT_NOW;
        }
    }

    /** Passes each series of durations with its name. Any thread may call it. */
    void forEachDuration(BiConsumer<String, Latencies> visitor) {
        visitor.accept("election_time", elections);
        visitor.accept("unavailable_time", outages);
        visitor.accept("leader_unavailable_time", leaderOutages);
    }

    /** Returns the number of elections. Any thread may call it. */
    long changes() {
        return elections.summary().count();
    }

    long losses() {
        return leaderLosses;
    }

    long disloyalVoters() {
        return disloyalVoters;
    }
}
