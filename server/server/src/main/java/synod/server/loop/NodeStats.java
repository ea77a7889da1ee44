package synod.server.loop;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import synod.kernel.Note;
import synod.multipaxos.ConsensusNote;
import synod.paxos.Ballot;
import synod.replica.ReplicaNote;
import synod.replica.log.CloseReason;
import synod.replica.log.LogNote;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.zab.ZabReplicaNote;
import synod.server.metrics.Counts;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsText;
import synod.server.metrics.Summary;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;

/**
 * Counters of a node since its start, with the names of ZooKeeper's metrics. For the event loop only, except {@link
 * #write}.
 *
 * <p>Like ZooKeeper's standalone server, a server alone counts no elections and no time without a leader.
 */
public final class NodeStats {
    private static final long NOT_NOW = Long.MIN_VALUE;
    private static final double MILLISECOND = 1e6;

    /** The label of a connection that the client or the network closed. */
    private static final String BY_CLIENT = "client";

    /** The label of a session that its client closed. */
    private static final String CLOSED = "closed";

    /** The label of a session that this server ended, because the client was silent. */
    private static final String SILENT = "silent";

    private final boolean isAlone;
    private final Counts sessionEnds = new Counts("synod_session_ends_total", "cause", List.of(CLOSED, SILENT));
    private final Counts connectionEnds = new Counts(
            "synod_connections_closed_total",
            "cause",
            Stream.concat(Stream.of(CloseReason.values()).map(Enum::name), Stream.of(BY_CLIENT))
                    .toList());
    private final Counts memoryRefusals = new Counts(
            "synod_memory_refusals_total",
            "limit",
            Stream.of(ClientLimit.values()).map(Enum::name).toList());
    private final Latencies elections = new Latencies();
    private final Latencies outages = new Latencies();
    private final Latencies leaderOutages = new Latencies();
    private final Latencies snapshots = new Latencies();
    private final Latencies loads = new Latencies();
    private final Counts zabLimits = new Counts(
            "synod_zab_limits_reached_total",
            "limit",
            Stream.of(ZabReplicaNote.Limit.values()).map(Enum::name).toList());
    private final ClientCounts clients = new ClientCounts();
    private final PeerProgress peers = new PeerProgress();
    private Ballot lastElection = Ballot.ZERO;
    private boolean leads;
    private long leaderlessSince = NOT_NOW;
    private long notServingSince = NOT_NOW;
    private long snapshotSince = NOT_NOW;
    private long leaderLosses;
    private long disloyalVoters;
    private long expiredSessions;
    private long digestMismatches;
    private long ensembleNamesRight;
    private long ensembleNamesWrong;
    private long ensembleNamesMissing;

    NodeStats(boolean isAlone) {
        this.isAlone = isAlone;
    }

    void onNote(Note note, long now) {
        if (note instanceof ConsensusNote fact) {
            if (!isAlone) {
                countElection(fact, now);
            }
        } else if (note instanceof ReplicaNote.Restored) {
            if (!isAlone) {
                loseLeader(now);
                notServingSince = now;
            }
        } else if (note instanceof ZabReplicaNote.LimitReached reached) {
            zabLimits.add(reached.limit().name());
        } else if (note instanceof ReplicaNote.NotServing) {
            notServingSince = now;
        } else if (note instanceof ReplicaNote.Serving) {
            serve(now);
        } else if (note instanceof SnapshotNote.SnapshotBegun) {
            snapshotSince = now;
        } else if (note instanceof SnapshotNote.SnapshotSaved && snapshotSince != NOT_NOW) {
            snapshots.add(now - snapshotSince);
            snapshotSince = NOT_NOW;
        } else if (note instanceof ClientNote.SessionSilent) {
            expiredSessions++;
            sessionEnds.add(SILENT);
        } else if (note instanceof ClientNote.ConnectionEnded ended) {
            CloseReason reason = ended.reason();
            connectionEnds.add(reason == null ? BY_CLIENT : reason.name());
        } else if (note instanceof ClientNote.LimitReached reached) {
            memoryRefusals.add(reached.limit().name());
        } else if (note instanceof LogNote.Diverged || note instanceof LogNote.DigestsDiffer) {
            digestMismatches++;
        } else if (note instanceof ClientNote.EnsembleNamed named) {
            countEnsembleName(named.outcome());
        }
    }

    ClientCounts clients() {
        return clients;
    }

    /** Returns the progress of the other servers. It is valid only with Multi-Paxos. */
    public PeerProgress peers() {
        return peers;
    }

    /** Adds the time to read the snapshot and the journal. */
    void onLoaded(long nanos) {
        loads.add(nanos);
    }

    /** Counts a session that its client has closed now. */
    void onSessionClosed() {
        sessionEnds.add(CLOSED);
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

    private void countEnsembleName(ClientNote.EnsembleNamed.Outcome outcome) {
        switch (outcome) {
            case RIGHT -> ensembleNamesRight++;
            case WRONG -> ensembleNamesWrong++;
            case MISSING -> ensembleNamesMissing++;
        }
    }

    /**
     * Writes the metrics that have labels or quantiles. Any thread may call it.
     *
     * @param now monotonic nanoseconds
     */
    public void write(MetricsText text, long now) {
        write(text, "election_time", elections, now);
        write(text, "unavailable_time", outages, now);
        write(text, "leader_unavailable_time", leaderOutages, now);
        write(text, "snapshottime", snapshots, now);
        text.begin(MetricNames.of("synod_leader_changes_total"));
        text.sample("", elections.summary().count());
        write(text, "dbinittime", loads, now);
        clients.write(text, now);
        sessionEnds.write(text);
        connectionEnds.write(text);
        zabLimits.write(text);
        memoryRefusals.write(text);
    }

    private static void write(MetricsText text, String name, Latencies durations, long now) {
        text.begin(MetricNames.of(name));
        durations.summary().write(text, MILLISECOND, now, Summary.BASIC);
    }

    /** Returns all metrics by name. Durations are in milliseconds. */
    public Map<String, Number> metrics() {
        Map<String, Number> metrics = new LinkedHashMap<>();
        elections.putInto(metrics, "election_time");
        outages.putInto(metrics, "unavailable_time");
        leaderOutages.putInto(metrics, "leader_unavailable_time");
        snapshots.putInto(metrics, "snapshottime");
        loads.putInto(metrics, "dbinittime");
        clients.putInto(metrics);
        metrics.put("looking_count", leaderLosses);
        metrics.put("quit_leading_due_to_disloyal_voter", disloyalVoters);
        metrics.put("stale_sessions_expired", expiredSessions);
        metrics.put("digest_mismatches_count", digestMismatches);
        metrics.put("ensemble_auth_success", ensembleNamesRight);
        metrics.put("ensemble_auth_fail", ensembleNamesWrong);
        metrics.put("ensemble_auth_skip", ensembleNamesMissing);
        // Always 0: an unrecoverable error ends the process.
        metrics.put("unrecoverable_error_count", 0);
        return metrics;
    }
}
