package synod.server.loop.notes;

import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.paxos.Ballot;
import synod.replica.ReplicaNote;
import synod.replica.zab.ZabReplicaNote;
import synod.server.metrics.Latencies;
import synod.zab.ZabNote;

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
    private final Latencies followerSyncs = new Latencies();
    private final Latencies observerSyncs = new Latencies();
    private final BooleanSupplier isObserver;
    private volatile long lastElectionMillis = -1;
    private long leaderFound = NOT_NOW;
    private Ballot lastElection = Ballot.ZERO;
    private boolean leads;
    private long leaderlessSince = NOT_NOW;
    private long notServingSince = NOT_NOW;
    private long leaderLosses;
    private long disloyalVoters;

    LeaderStats(boolean isAlone, BooleanSupplier isObserver) {
        this.isObserver = isObserver;
        this.isAlone = isAlone;
    }

    void onNote(Note note, long now) {
        if (note instanceof ConsensusNote fact && !isAlone) {
            countElection(fact, now);
        } else if (note instanceof ZabNote fact && !isAlone) {
            countElection(fact, now);
        } else if ((note instanceof ReplicaNote.Restored || note instanceof ZabReplicaNote.Loaded) && !isAlone) {
            leads = false;
            loseLeader(now);
            notServingSince = now;
        } else if (note instanceof ReplicaNote.NotServing || note instanceof ReplicaNote.TooFarBehind) {
            notServingSince = now;
        } else if (note instanceof ReplicaNote.Serving) {
            serve(now);
        }
    }

    private void countElection(ConsensusNote note, long now) {
        switch (note) {
            case ConsensusNote.Elected elected -> {
                leads = true;
                findLeader(elected.ballot(), now);
            }
            case ConsensusNote.SteppedDown stepped -> {
                leads = false;
                ConsensusNote.StepDownReason reason = stepped.reason();
                // A voter of this leader has promised a higher ballot to another server.
                disloyalVoters += reason == ConsensusNote.StepDownReason.PREEMPTED ? 1 : 0;
                loseLeader(now);
            }
            case ConsensusNote.LeaderChanged changed -> {
                if (changed.leader() == null) {
                    loseLeader(now);
                } else {
                    findLeader(changed.ballot(), now);
                }
            }
            // No metric counts these.
            case ConsensusNote.ReadReady _,
                    ConsensusNote.Campaigning _,
                    ConsensusNote.SeedRejected _,
                    ConsensusNote.QuorumLost _,
                    ConsensusNote.QuorumRegained _,
                    ConsensusNote.Ignored _,
                    ConsensusNote.ReadRefused _,
                    ConsensusNote.NeedsSnapshot _,
                    ConsensusNote.ProposalDropped _,
                    ConsensusNote.TransferFailed _,
                    ConsensusNote.ValueLost _,
                    ConsensusNote.SlotRepaired _,
                    ConsensusNote.EnsembleFormed _,
                    ConsensusNote.Recovering _,
                    ConsensusNote.Recovered _,
                    ConsensusNote.PromisesLost _,
                    ConsensusNote.MembershipChanged _,
                    ConsensusNote.MembershipComplete _,
                    ConsensusNote.MembershipChangeRefused _ -> {}
        }
    }

    private void countElection(ZabNote note, long now) {
        if (note instanceof ZabNote.Elected) {
            endElection(now);
        } else if (note instanceof ZabNote.Established) {
            leads = true;
        } else if (note instanceof ZabNote.LookingAgain) {
            leads = false;
            loseLeader(now);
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
            endElection(now);
        }
        lastElection = ballot;
    }

    private void endElection(long now) {
        long nanos = leaderlessSince == NOT_NOW ? 0 : now - leaderlessSince;
        elections.add(nanos);
        lastElectionMillis = nanos / 1_000_000;
        leaderlessSince = NOT_NOW;
        leaderFound = now;
    }

    private void serve(long now) {
        if (notServingSince != NOT_NOW) {
            outages.add(now - notServingSince);
            if (leads) {
                leaderOutages.add(now - notServingSince);
            } else if (leaderFound != NOT_NOW) {
                Latencies syncs = isObserver.getAsBoolean() ? observerSyncs : followerSyncs;
                syncs.add(Math.min(now - leaderFound, now - notServingSince));
            }
            notServingSince = NOT_NOW;
        }
    }

    /** Passes each series of durations with its name. Any thread may call it. */
    void forEachDuration(BiConsumer<String, Latencies> visitor) {
        visitor.accept("election_time", elections);
        visitor.accept("unavailable_time", outages);
        visitor.accept("leader_unavailable_time", leaderOutages);
        visitor.accept("follower_sync_time", followerSyncs);
        visitor.accept("observer_sync_time", observerSyncs);
    }

    /** Returns the duration of the last election; -1 before the first. Any thread may call it. */
    long lastElectionMillis() {
        return lastElectionMillis;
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
