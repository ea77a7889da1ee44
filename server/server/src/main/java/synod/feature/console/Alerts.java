package synod.feature.console;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.DoublePredicate;
import java.util.stream.Stream;
import synod.feature.FiringAlert;
import synod.feature.console.MetricSamples.Series;
import synod.server.state.NearLimit;

/**
 * The rules of {@code deploy/prometheus/synod-rules.yaml}, for the metrics of this server. {@code AlertRulesTest} gives both the same
 * series. A state appears at once. A rate, a percentile and a trend must last as long as the rule demands. {@link ServerPicture} has the
 * alerts about missing servers. For one thread.
 */
public final class Alerts {
    private static final String ELECTIONS = "synod_leader_changes_total";
    private static final String FSYNCS = "synod_journal_fsync_seconds_bucket";
    private static final String REQUESTS = "synod_request_seconds_bucket";
    private static final String SESSION_ENDS = "synod_session_ends_total";
    private static final String REFUSALS = "synod_refused_total";
    private static final String MEMORY_REFUSALS = "synod_memory_refusals_total";
    private static final String PORT_REFUSALS = "synod_port_refused_total";
    private static final String STALLS = "synod_catch_up_stalls_total";
    private static final String FREE_BYTES = "synod_disk_free_bytes";

    private static final int ELECTION_MINUTES = 15;
    private static final int RATE_MINUTES = 5;
    private static final long LASTING_NANOS = TimeUnit.MINUTES.toNanos(10);
    private static final double DAY_SECONDS = 86_400;

    private final MetricHistory counters = new MetricHistory(
            1,
            ELECTION_MINUTES,
            ELECTIONS,
            FSYNCS,
            REQUESTS,
            SESSION_ENDS,
            REFUSALS,
            MEMORY_REFUSALS,
            PORT_REFUSALS,
            STALLS);
    private final MetricHistory disks = new MetricHistory(10, 360, FREE_BYTES);

    /** The beginning of each condition that must last, in monotonic nanoseconds. */
    private Map<FiringAlert, Long> pending = Map.of();

    /** Takes the next samples, and returns the alerts. */
    public List<FiringAlert> check(long nanos, long wallMillis, MetricSamples now) {
        counters.add(nanos, now);
        if (now.series(FREE_BYTES).findAny().isPresent()) {
            disks.add(nanos, now);
        }
        List<FiringAlert> all = new ArrayList<>();
        ofEnsemble(now, all);
        ofData(now, wallMillis, all);
        ofLimits(now, all);
        ofQuotas(now, all);
        ofLinks(now, all);
        List<FiringAlert> lasting = new ArrayList<>();
        ofSpeed(now, lasting);
        ofResources(now, lasting);
        Map<FiringAlert, Long> next = new HashMap<>();
        for (FiringAlert alert : lasting) {
            long since = pending.getOrDefault(alert, nanos);
            next.put(alert, since);
            if (nanos - since >= LASTING_NANOS) {
                all.add(alert);
            }
        }
        pending = next;
        return List.copyOf(all);
    }

    private void ofEnsemble(MetricSamples now, List<FiringAlert> all) {
        // Each server counts the leader that it finds at its start.
        double elections =
                now.value(ELECTIONS) - Math.max(1, counters.before(new Series(ELECTIONS, Map.of()), ELECTION_MINUTES));
        if (elections > 3) {
            all.add(
                    warning(
                            "LeaderChanges",
                            "There were " + (long) elections + " elections in 15 minutes.",
                            "Unless you restart the servers, look for pauses, slow disks and a bad network on the Events page."));
        }
        labels(now, "synod_peer_behind_seconds", "peer", seconds -> seconds > 30)
                .forEach(peer -> all.add(warning(
                        "Behind", "Server " + peer + " is more than 30 s behind.", "Check its disk and its network.")));
        now.series(STALLS)
                .filter(series -> increase(now, series) > 2)
                .forEach(series -> all.add(warning(
                        "NotCatchingUp",
                        "This server is behind and does not catch up. Reason: " + series.label("reason") + ".",
                        "Its log names the next step.")));
        if (now.value("synod_membership_change_age_seconds") > 900) {
            all.add(warning(
                    "ChangeStuck",
                    "A membership change has been in progress for more than 15 minutes.",
                    "The Members page shows what it waits for."));
        }
        if (now.value("synod_member_list_differs") == 1) {
            all.add(warning(
                    "ListsDiffer",
                    "The configured member list is not in effect.",
                    "Give all servers the same member list, see synod member list."));
        }
        double expired = now.series(SESSION_ENDS)
                .filter(series -> series.label("cause").equals("silent"))
                .mapToDouble(series -> increase(now, series))
                .sum();
        if (expired > 5 && expired > 0.05 * now.value("global_sessions")) {
            all.add(warning(
                    "SessionsExpiring",
                    (long) expired + " sessions have expired in 5 minutes.",
                    "The Sessions page lists them, with the reason."));
        }
    }

    private static void ofData(MetricSamples now, long wallMillis, List<FiringAlert> all) {
        if (now.value("digest_mismatches_count") > 0) {
            all.add(
                    new FiringAlert(
                            "DigestMismatch",
                            true,
                            "The data of this server differs from that of another server.",
                            "Do not delete any data: this server may be right. Keep the logs of all servers, and report a bug."));
        }
        if (now.value("synod_diverged_peers") > 0) {
            all.add(new FiringAlert(
                    "Diverged",
                    true,
                    "The history of this server has diverged from that of another server.",
                    "Do not delete any data. Start the missing voters, and run synod doctor."));
        }
        if (now.value("synod_quarantined_copies") > 0) {
            all.add(warning(
                    "DataQuarantined",
                    "This server has quarantined data in synod-aside.",
                    "It may have the only copy of acknowledged writes. Run synod doctor before you delete it."));
        }
        String moreSpace = "Free space, or move the data to a larger disk.";
        if (now.values("synod_disk_state", "state", "reserve|full").sum() > 0) {
            all.add(new FiringAlert("WritesRefused", true, "The disk is almost full.", moreSpace));
        } else if (now.values("synod_disk_state", "state", "low").sum() > 0) {
            all.add(warning("DiskFilling", "The disk is filling.", moreSpace));
        }
        // Only the leader takes backups, so the time at another server may be old.
        boolean follows =
                now.values("synod_role", "role", "(?!leader|standalone).*").sum() > 0;
        double ageSeconds = wallMillis / 1e3 - now.value("synod_backup_last_success_seconds");
        boolean hasNone = Double.isNaN(ageSeconds) && now.value("synod_backup_failures_total") > 0;
        if (!follows && ageSeconds <= -3_600) {
            all.add(warning(
                    "BackupOld", "The last backup has a time in the future.", "Check the clocks of the servers."));
        } else if (!follows && (hasNone || ageSeconds > 93_600)) {
            all.add(warning(
                    "BackupOld",
                    hasNone ? "The first backup has failed." : "The last backup is older than 26 hours.",
                    "Check synod.backup.dir, and the line \"no backup\" in the log."));
        }
    }

    private static void ofLimits(MetricSamples now, List<FiringAlert> all) {
        Map<String, Double> ports = new TreeMap<>();
        now.series("synod_port_connections_used_ratio")
                .forEach(series -> ports.put(series.label("port"), now.value(series)));
        for (NearLimit limit : NearLimit.of(now.figures(), ports)) {
            String ofData = limit.isReached() ? "DataFull" : "DataNearLimit";
            String name = limit.use().equals("data") ? ofData : "ClientsNearLimit";
            all.add(new FiringAlert(name, limit.isReached(), limit.text(), limit.advice()));
        }
    }

    private static void ofQuotas(MetricSamples now, List<FiringAlert> all) {
        if (isAboveQuota(now, "synod_quota_soft_limit", 1) || isAboveQuota(now, "synod_quota_hard_limit", 0.8)) {
            all.add(warning(
                    "QuotaNearLimit", "A subtree is above or near its quota.", "synod quota lists the usage of each."));
        }
    }

    private static boolean isAboveQuota(MetricSamples now, String limits, double share) {
        return now.series(limits)
                .anyMatch(
                        limit -> now.value(new Series("synod_quota_usage", limit.labels())) > share * now.value(limit));
    }

    private static void ofLinks(MetricSamples now, List<FiringAlert> all) {
        String status = "Run synod mirror status.";
        labels(now, "synod_mirror_failed", "mirror", failed -> failed == 1)
                .forEach(mirror -> all.add(
                        new FiringAlert("MirrorFailed", true, "The mirror " + mirror + " has stopped.", status)));
        labels(now, "synod_mirror_lag_seconds", "mirror", seconds -> seconds > 60)
                .forEach(mirror -> all.add(
                        warning("MirrorBehind", "The mirror " + mirror + " is more than a minute behind.", status)));
        if (now.value("synod_semi_sync_degraded") == 1) {
            all.add(warning(
                    "SemiSyncDegraded",
                    "This server answers writes without its semi-synchronous mirror.",
                    "Run synod mirror status at the mirror."));
        }
        now.series("synod_certificate_expiry_seconds").forEach(series -> {
            double days = now.value(series) / DAY_SECONDS;
            String end = days < 0 ? "has expired." : "expires within " + (days < 3 ? 3 : 14) + " days.";
            if (days < 14) {
                all.add(new FiringAlert(
                        days < 3 ? "CertificateEndsSoon" : "CertificateEnds",
                        days < 3,
                        "The " + series.label("store") + " certificate " + end,
                        "Replace the key store."));
            }
        });
    }

    private void ofSpeed(MetricSamples now, List<FiringAlert> all) {
        String faster = "Move the journal to a faster disk, or stop other programs that use the disk.";
        if (isSlowerThan(now, FSYNCS, "0.5")) {
            all.add(warning("DiskSlow", "Writing the journal takes more than 0.5 s.", faster));
        }
        if (isSlowerThan(now, FSYNCS, "1.0")) {
            all.add(new FiringAlert("DiskVerySlow", true, "Writing the journal takes more than 1 s.", faster));
        }
        if (isSlowerThan(now, REQUESTS, "0.5")) {
            all.add(warning(
                    "WritesSlow", "Writes take more than 0.5 s.", "Check the disks first, and then CPU usage."));
        }
        String advice = "The log names the client and the limit.";
        growing(now, REFUSALS, "why")
                .forEach(why -> all.add(
                        warning("RequestsRefused", "This server refuses clients at the limit " + why + ".", advice)));
        Stream.concat(
                        growing(now, MEMORY_REFUSALS, "limit").filter(limit -> !limit.equals("data")),
                        growing(now, PORT_REFUSALS, "limit"))
                .distinct()
                .forEach(limit -> all.add(
                        warning("LimitReached", "This server refuses clients at the limit " + limit + ".", advice)));
    }

    private void ofResources(MetricSamples now, List<FiringAlert> all) {
        now.series(FREE_BYTES).forEach(series -> {
            double free = now.value(series);
            double size = now.value(new Series("synod_disk_size_bytes", series.labels()));
            if (free < 0.1 * size || free + disks.slope(series) * DAY_SECONDS < 0) {
                all.add(warning(
                        "DiskFilling",
                        "The " + series.label("folder") + " disk is almost full, or will be within 24 hours.",
                        "Free space, or move the data to a larger disk."));
            }
        });
        double old = now.values("jvm_memory_pool_collection_used_bytes", "pool", ".*(Old|Tenured).*")
                .sum();
        if (now.values("jvm_memory_bytes_max", "area", "heap").anyMatch(max -> old / max > 0.85)) {
            all.add(warning(
                    "MemoryTight",
                    "The heap is almost full after garbage collections.",
                    "Raise -Xmx, or remove data."));
        }
        if (now.value("open_file_descriptor_count") / now.value("max_file_descriptor_count") > 0.8) {
            all.add(warning(
                    "FilesRunningOut",
                    "This server has almost as many open files as the system allows.",
                    "Raise the limit, or find the client with too many connections."));
        }
    }

    /** Returns true if the 99th percentile of the writes is above the bound of a bucket. */
    private boolean isSlowerThan(MetricSamples now, String histogram, String bound) {
        Map<String, Double> counts = new HashMap<>();
        now.series(histogram)
                .filter(series -> series.label("op").matches("|write|multi"))
                .forEach(series -> counts.merge(series.label("le"), increase(now, series), Double::sum));
        return counts.getOrDefault(bound, 0.0) < 0.99 * counts.getOrDefault("+Inf", 0.0);
    }

    private Stream<String> growing(MetricSamples now, String counter, String label) {
        return now.series(counter).filter(series -> increase(now, series) > 0).map(series -> series.label(label));
    }

    private double increase(MetricSamples now, Series series) {
        double before = counters.before(series, RATE_MINUTES);
        // Some counters start again when the server reloads its data.
        return now.value(series) < before ? now.value(series) : now.value(series) - before;
    }

    private static Stream<String> labels(MetricSamples now, String gauge, String label, DoublePredicate applies) {
        return now.series(gauge)
                .filter(series -> applies.test(now.value(series)))
                .map(series -> series.label(label));
    }

    private static FiringAlert warning(String name, String text, String advice) {
        return new FiringAlert(name, false, text, advice);
    }
}
