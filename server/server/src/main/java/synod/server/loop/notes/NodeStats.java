package synod.server.loop.notes;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import synod.kernel.Note;
import synod.replica.catchup.CatchUpNote;
import synod.replica.log.CloseReason;
import synod.replica.log.LogNote;
import synod.replica.snapshot.SnapshotNote;
import synod.replica.zab.ZabReplicaNote;
import synod.server.metrics.Counts;
import synod.server.metrics.Latencies;
import synod.server.metrics.MetricNames;
import synod.server.metrics.MetricsSink;
import synod.server.metrics.Summary;
import synod.service.zookeeper.ClientLimit;
import synod.service.zookeeper.ClientNote;

/**
 * Counters of a node since its start, with the names of ZooKeeper's metrics. For the event loop only, except {@link
 * #write}.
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

    private final LeaderStats leaders;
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
    private final Latencies snapshots = new Latencies();
    private final Latencies loads = new Latencies();
    private final Latencies snapshotLoads = new Latencies();
    private final Latencies journalLoads = new Latencies();
    private final Summary loadedRecords = new Summary();
    private final ProposalTimes proposals;
    private final Counts stalls = new Counts(
            "synod_catch_up_stalls_total",
            "reason",
            Stream.of(CatchUpNote.Reason.values())
                    .map(CatchUpNote.Reason::label)
                    .toList());

    private final Counts zabLimits = new Counts(
            "synod_zab_limits_reached_total",
            "limit",
            Stream.of(ZabReplicaNote.Limit.values()).map(Enum::name).toList());
    private final ClientCounts clients = new ClientCounts();
    private final CatchUpCounts catchUps = new CatchUpCounts();
    private long snapshotSince = NOT_NOW;
    private long expiredSessions;
    private final long startedMillis = System.currentTimeMillis();
    private long expiriesSinceStart;
    private long digestMismatches;
    private long ensembleNamesRight;
    private long ensembleNamesWrong;
    private long ensembleNamesMissing;

    /**
     * @param isAlone true if this server is the whole ensemble
     * @param isObserver tests for an observer, whose catch-ups have their own metric
     * @param wallMillis returns the time of the present input, in milliseconds since 1970
     */
    public NodeStats(boolean isAlone, BooleanSupplier isObserver, LongSupplier wallMillis) {
        this.leaders = new LeaderStats(isAlone, isObserver);
        this.proposals = new ProposalTimes(wallMillis);
    }

    public void onNote(Note note, long now) {
        leaders.onNote(note, now);
        if (note instanceof ZabReplicaNote.LimitReached reached) {
            zabLimits.add(reached.limit().name());
        } else if (note instanceof CatchUpNote.Stalled stalled) {
            stalls.add(stalled.reason().label());
        } else if (note instanceof SnapshotNote.SnapshotBegun) {
            snapshotSince = now;
        } else if (note instanceof SnapshotNote.SnapshotSaved && snapshotSince != NOT_NOW) {
            snapshots.add(now - snapshotSince);
            snapshotSince = NOT_NOW;
        } else if (note instanceof ClientNote.SessionSilent) {
            expiredSessions++;
            sessionEnds.add(SILENT);
        } else if (note instanceof ClientNote.SessionExpired expired && expired.atMillis() >= startedMillis) {
            expiriesSinceStart++;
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

    /** Returns the number of sessions that have expired in the whole ensemble since the start of this server. */
    public long expiriesSinceStart() {
        return expiriesSinceStart;
    }

    public ClientCounts clients() {
        return clients;
    }

    /** Returns the catch-ups of the other servers. They are counted only with Multi-Paxos. */
    public CatchUpCounts catchUps() {
        return catchUps;
    }

    /** Adds the time to read the snapshot and the journal. */
    public void onLoaded(long nanos) {
        loads.add(nanos);
    }

    /** Adds the two parts of that time, and the number of records in the journal. */
    public void onPartsLoaded(long snapshotNanos, long journalNanos, long records) {
        snapshotLoads.add(snapshotNanos);
        journalLoads.add(journalNanos);
        loadedRecords.add(records);
    }

    public ProposalTimes proposals() {
        return proposals;
    }

    /** Returns the duration of the last election; -1 before the first. Any thread may call it. */
    public long lastElectionMillis() {
        return leaders.lastElectionMillis();
    }

    /** Counts a session that its client has closed now. */
    public void onSessionClosed() {
        sessionEnds.add(CLOSED);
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
    public void write(MetricsSink text, long now) {
        leaders.forEachDuration((name, durations) -> write(text, name, durations, now));
        write(text, "snapshottime", snapshots, now);
        text.begin(MetricNames.of("synod_leader_changes_total"));
        text.sample("", leaders.changes());
        write(text, "dbinittime", loads, now);
        write(text, "startup_snap_load_time", snapshotLoads, now);
        write(text, "startup_txns_load_time", journalLoads, now);
        text.begin(MetricNames.of("startup_txns_loaded"));
        loadedRecords.write(text, 1, now, Summary.BASIC);
        proposals.write(text, now);
        clients.write(text, now);
        sessionEnds.write(text);
        stalls.write(text);
        connectionEnds.write(text);
        zabLimits.write(text);
        memoryRefusals.write(text);
    }

    private static void write(MetricsSink text, String name, Latencies durations, long now) {
        text.begin(MetricNames.of(name));
        durations.summary().write(text, MILLISECOND, now, Summary.BASIC);
    }

    /** Returns all metrics by name. Durations are in milliseconds. */
    public Map<String, Number> metrics() {
        Map<String, Number> metrics = new LinkedHashMap<>();
        leaders.forEachDuration((name, durations) -> durations.putInto(metrics, name));
        snapshots.putInto(metrics, "snapshottime");
        loads.putInto(metrics, "dbinittime");
        clients.putInto(metrics);
        metrics.put("looking_count", leaders.losses());
        metrics.put("quit_leading_due_to_disloyal_voter", leaders.disloyalVoters());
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
