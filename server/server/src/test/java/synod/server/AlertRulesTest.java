package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import synod.feature.console.Alerts;
import synod.feature.console.MetricSamples;

/** Item 41: each alert fires for its cause, and none during a rolling restart. */
@Tag("full")
final class AlertRulesTest extends ApiTestCase {
    /** Paragraphs with the expected alerts and the series of their cause. A+BxN begins at A and adds B for N minutes. */
    private static final String CAUSES = """
            NoLeader
            synod_role{role="leader"} 0+0x70

            WritesStopped
            synod_writes_stopped 1+0x70

            NoFailureTolerated
            synod_failures_tolerated 0+0x70
            quorum_size 3+0x70

            AllServersDown ServerDown
            up 0+0x70

            AllServersDown
            synod_info{ensemble="a"} 1+0x10 stale

            TwoEnsembles
            synod_info{ensemble="a"} 1+0x70
            synod_info{ensemble="b"} 1+0x70

            LeaderChanges
            synod_leader_changes_total 0+1x70
            uptime 0+60000x70

            DiskSlow
            synod_journal_fsync_seconds_bucket{le="0.5"} 0+0x70
            synod_journal_fsync_seconds_bucket{le="1.0"} 0+9x70
            synod_journal_fsync_seconds_bucket{le="+Inf"} 0+9x70

            DiskSlow DiskVerySlow
            synod_journal_fsync_seconds_bucket{le="1.0"} 0+0x70
            synod_journal_fsync_seconds_bucket{le="10.0"} 0+9x70
            synod_journal_fsync_seconds_bucket{le="+Inf"} 0+9x70

            DiskFilling
            synod_disk_free_bytes{folder="data"} 900-1x70
            synod_disk_size_bytes{folder="data"} 1000+0x70

            WritesRefused
            synod_disk_state{state="reserve"} 1+0x70

            BackupOld
            synod_backup_last_success_seconds -93000+0x70

            BackupOld
            synod_backup_last_success_seconds 31536000+0x70

            BackupOld
            synod_backup_failures_total 0+1x70

            DigestMismatch
            digest_mismatches_count 0 0 1

            Diverged
            synod_diverged_peers 1+0x70

            DataQuarantined
            synod_quarantined_copies 1+0x70

            SessionsExpiring
            synod_session_ends_total{cause="silent"} 0 0 10+0x68
            global_sessions 100+0x70

            WritesSlow
            synod_request_seconds_bucket{op="write",le="0.5"} 0+0x70
            synod_request_seconds_bucket{op="write",le="1.0"} 0+9x70
            synod_request_seconds_bucket{op="write",le="+Inf"} 0+9x70

            RequestsRefused
            synod_refused_total{why="connections"} 0+1x70

            DataNearLimit
            synod_memory_data_bytes 90+0x70
            synod_memory_data_limit_bytes 100+0x70

            DataNearLimit DataFull
            synod_memory_data_bytes 100+0x70
            synod_memory_data_limit_bytes 100+0x70

            QuotaNearLimit
            synod_quota_usage{path="/teams/search",resource="znodes"} 10+0x70
            synod_quota_soft_limit{path="/teams/search",resource="znodes"} 5+0x70
            synod_quota_usage{path="/teams/shop",resource="znodes"} 4+0x70
            synod_quota_soft_limit{path="/teams/shop",resource="znodes"} 1000+0x70

            QuotaNearLimit
            synod_quota_usage{path="/app",resource="bytes"} 81+0x70
            synod_quota_hard_limit{path="/app",resource="bytes"} 100+0x70

            ClientsNearLimit
            synod_memory_sessions_bytes 90+0x70
            synod_memory_sessions_limit_bytes 100+0x70

            ClientsNearLimit
            synod_memory_watches_bytes 90+0x70
            synod_memory_watches_limit_bytes 100+0x70

            ClientsNearLimit
            synod_port_connections_used_ratio{port="client"} 0.9+0x70

            LimitReached
            synod_memory_refusals_total{limit="watches"} 0+1x70

            LimitReached
            synod_port_refused_total{port="locks",limit="files"} 0+1x70

            MemoryTight
            jvm_memory_pool_collection_used_bytes{pool="Tenured"} 90+0x70
            jvm_memory_bytes_max{area="heap"} 100+0x70

            FilesRunningOut
            open_file_descriptor_count 90+0x70
            max_file_descriptor_count 100+0x70

            ChangeStuck
            synod_membership_change_age_seconds 0+60x70

            ListsDiffer
            synod_member_list_differs 1+0x70

            MirrorFailed
            synod_mirror_failed{mirror="main"} 1+0x70

            MirrorBehind
            synod_mirror_lag_seconds{mirror="main"} 0+60x70

            SemiSyncDegraded
            synod_semi_sync_degraded 1+0x70

            Behind
            synod_peer_behind_seconds{peer="2"} 0+10x70

            NotCatchingUp
            synod_catch_up_stalls_total{reason="speed"} 0+2x70

            CertificateEnds
            synod_certificate_expiry_seconds{store="client"} 1000000-60x70

            CertificateEnds CertificateEndsSoon
            synod_certificate_expiry_seconds{store="client"} 100000-60x70
            """;

    /** Series just below the thresholds. */
    private static final String HARMLESS = """
            synod_leader_changes_total 1+0x20 2 3 4+0x47
            uptime 0+60000x70
            synod_journal_fsync_seconds_bucket{le="0.5"} 0+991x70
            synod_journal_fsync_seconds_bucket{le="1.0"} 0+991x70
            synod_journal_fsync_seconds_bucket{le="+Inf"} 0+1000x70
            synod_request_seconds_bucket{op="write",le="0.5"} 0+991x70
            synod_request_seconds_bucket{op="write",le="+Inf"} 0+1000x70
            synod_disk_free_bytes{folder="data"} 101+0x70
            synod_disk_size_bytes{folder="data"} 1000+0x70
            synod_backup_last_success_seconds -89000+0x70
            synod_session_ends_total{cause="silent"} 0+0x20 4+0x49
            global_sessions 10+0x70
            synod_refused_total{why="connections"} 0+0x20 9+0x49
            synod_memory_refusals_total{limit="data"} 0+1x70
            synod_memory_data_bytes 79+0x70
            synod_memory_data_limit_bytes 100+0x70
            synod_quota_usage{path="/app",resource="bytes"} 80+0x70
            synod_quota_soft_limit{path="/app",resource="bytes"} 80+0x70
            synod_quota_hard_limit{path="/app",resource="bytes"} 100+0x70
            synod_memory_sessions_bytes 79+0x70
            synod_memory_sessions_limit_bytes 100+0x70
            synod_memory_watches_bytes 79+0x70
            synod_memory_watches_limit_bytes 100+0x70
            synod_port_connections_used_ratio{port="client"} 0.79+0x70
            jvm_memory_pool_collection_used_bytes{pool="Tenured"} 85+0x70
            jvm_memory_bytes_max{area="heap"} 100+0x70
            open_file_descriptor_count 80+0x70
            max_file_descriptor_count 100+0x70
            synod_membership_change_age_seconds 900+0x70
            synod_mirror_lag_seconds{mirror="main"} 60+0x70
            synod_peer_behind_seconds{peer="2"} 30+0x70
            synod_certificate_expiry_seconds{store="client"} 1209600+0x70
            """;

    /** A server finds these in its links and not in its metrics. A server of another ensemble gets no link. */
    private static final Set<String> OF_MISSING_SERVERS =
            Set.of("AllServersDown", "ServerDown", "TwoEnsembles", "NoLeader", "WritesStopped", "NoFailureTolerated");

    /** The series that depend on the machine of the test. */
    private static final Pattern OF_MACHINE = Pattern.compile("^(jvm|synod_disk)_|_bucket|quantile|file_descriptor");

    /** The minute of the last restart, by the index of the server. The uptime must follow these minutes. */
    private final Map<Integer, Integer> starts = new HashMap<>();

    /** The samples of each minute. */
    private final List<Map<String, String>> minutes = new ArrayList<>();

    @Test
    void eachAlertFiresForItsCauseAlone() throws Exception {
        Promtool tool = new Promtool();
        Set<String> covered = new TreeSet<>();
        for (String cause : CAUSES.split("\n\n", -1)) {
            List<String> alerts =
                    List.of(cause.substring(0, cause.indexOf('\n')).split(" ", -1));
            Map<String, String> series = new TreeMap<>();
            cause.lines()
                    .skip(1)
                    .map(line -> line.split(" ", 2))
                    .forEach(parts -> series.put(Promtool.ofServer(parts[0], 1), parts[1]));
            tool.expect(series, 70, alerts);
            covered.addAll(alerts);
        }
        assertThat(Pattern.compile("- alert: (\\w+)")
                        .matcher(Files.readString(Promtool.RULES))
                        .results()
                        .map(alert -> alert.group(1)))
                .containsExactlyInAnyOrderElementsOf(covered);
        tool.run(folder);
    }

    /** The test above requires a cause for each rule, so the console cannot miss a new rule. */
    @Test
    void consoleReportsEachCause() {
        for (String cause : CAUSES.split("\n\n", -1)) {
            String[] parts = cause.split("\n", 2);
            List<String> alerts = List.of(parts[0].split(" ", -1));
            // The console shows only the worse of two alerts about one figure.
            String worst = alerts.get(alerts.size() - 1);
            if (!OF_MISSING_SERVERS.contains(worst)) {
                assertThat(alertsOfConsole(parts[1])).as(cause).contains(worst).isSubsetOf(alerts);
            }
        }
    }

    @Test
    void consoleAndRulesAreQuietBelowTheThresholds() throws Exception {
        assertThat(alertsOfConsole(HARMLESS)).isEmpty();
        Map<String, String> series = new TreeMap<>();
        HARMLESS.lines()
                .map(line -> line.split(" ", 2))
                .forEach(parts -> series.put(Promtool.ofServer(parts[0], 1), parts[1]));
        Promtool tool = new Promtool();
        tool.expect(series, 70, List.of());
        tool.run(folder);
    }

    /** Returns the alerts that the console shows at any time for series in the notation of promtool. */
    private static Set<String> alertsOfConsole(String lines) {
        Alerts console = new Alerts();
        Set<String> names = new TreeSet<>();
        for (int minute = 0; minute <= 70; minute++) {
            MetricSamples samples = new MetricSamples();
            for (String line : lines.lines().toList()) {
                String[] parts = line.split(" ", 2);
                List<String> words =
                        Pattern.compile("[{}=\",]+").splitAsStream(parts[0]).toList();
                List<Double> values = expanded(Stream.of(parts[1].split(" ", -1)));
                if (minute < values.size()) {
                    samples.add(
                            words.get(0),
                            values.get(minute),
                            words.subList(1, words.size()).toArray(String[]::new));
                }
            }
            console.check(TimeUnit.MINUTES.toNanos(minute), TimeUnit.MINUTES.toMillis(minute), samples)
                    .forEach(alert -> names.add(alert.name()));
        }
        return names;
    }

    private static List<Double> expanded(Stream<String> terms) {
        return terms.map(term -> term.split("(?<=\\d)(?=[-+])|x", -1))
                .flatMap(term -> term.length == 1
                        ? Stream.of(Double.valueOf(term[0]))
                        : IntStream.rangeClosed(0, Integer.parseInt(term[2]))
                                .mapToObj(i -> Double.parseDouble(term[0]) + i * Double.parseDouble(term[1])))
                .toList();
    }

    /** Each of five servers leads when it stops. After its start, it counts the leader that it finds. */
    @Test
    void restartsInTheWorstOrderFireNothing() throws Exception {
        List<String> changes = List.of(
                "5+0x20 stale 1 2 3 4+0x20",
                "5+0x20 6 stale 1 2 3+0x20",
                "5+0x20 6 7 stale 1 2+0x20",
                "5+0x20 6 7 8 stale 1+0x20",
                "5+0x20 6 7 8 9 stale 1+0x19");
        Map<String, String> series = new TreeMap<>();
        for (int i = 0; i < changes.size(); i++) {
            series.put(Promtool.ofServer("synod_leader_changes_total", i + 1), changes.get(i));
            series.put(Promtool.ofServer("uptime", i + 1), "0+60000x" + (20 + i) + " stale 0+60000x25");
        }
        Promtool tool = new Promtool();
        tool.expect(series, 45, List.of());
        tool.run(folder);
    }

    @Test
    void rollingRestartFiresNothingButLostServersDo() throws Exception {
        Promtool.assumeInstalled();
        Promtool tool = new Promtool();
        List<Server> three = ensemble(sharedTokens());
        record(three, 20);
        for (int step = 0; step < 3; step++) {
            int index = three.indexOf(awaitLeader());
            close(three.get(index));
            awaitLine(awaitLeader(), "\nsynod_failures_tolerated 0\n");
            record(three, 1);
            three.set(index, member(index + 1, sharedTokens()));
            starts.put(index, minutes.size());
            awaitReady(three.get(index));
            awaitLine(awaitLeader(), "\nsynod_failures_tolerated 1\n");
            record(three, 1);
        }
        record(three, 20);
        tool.expect(series(), minutes.size() - 1, List.of());

        minutes.clear();
        Server leader = awaitLeader();
        List<Server> followers =
                three.stream().filter(server -> server != leader).toList();
        close(followers.get(0));
        awaitLine(leader, "\nsynod_failures_tolerated 0\n");
        awaitAlert(leader, "NoFailureTolerated");
        record(three, 7);
        tool.expect(series(), minutes.size() - 1, List.of("NoFailureTolerated", "ServerDown"));

        minutes.clear();
        close(leader);
        awaitLine(followers.get(1), "synod_role{role=\"leader\"} 0\n");
        awaitAlert(followers.get(1), "NoLeader");
        record(three, 3);
        tool.expect(series(), minutes.size() - 1, List.of("NoLeader"));

        minutes.clear();
        close(followers.get(1));
        record(three, 3);
        tool.expect(series(), minutes.size() - 1, List.of("AllServersDown"));
        tool.run(folder);
    }

    private void awaitAlert(Server server, String name) {
        await(() -> ok(server, viewer, "GET now?series=false").all("alert").contains(name));
    }

    /** Scrapes the running servers once, and lets the result stand for some minutes. */
    private void record(List<Server> three, int duration) {
        Map<String, String> samples = new HashMap<>();
        for (int i = 0; i < three.size(); i++) {
            boolean isUp = servers.contains(three.get(i));
            for (String line :
                    (isUp ? scrape(three.get(i)) + "up 1" : "up 0").lines().toList()) {
                if (!line.startsWith("#") && !OF_MACHINE.matcher(line).find()) {
                    int blank = line.lastIndexOf(' ');
                    samples.put(Promtool.ofServer(line.substring(0, blank), i + 1), line.substring(blank + 1));
                }
            }
            String uptime = Long.toString(60_000L * (minutes.size() + duration - starts.getOrDefault(i, 0)));
            samples.replace(Promtool.ofServer("uptime", i + 1), uptime);
        }
        minutes.addAll(Collections.nCopies(duration, samples));
    }

    private Map<String, String> series() {
        return minutes.stream()
                .flatMap(minute -> minute.keySet().stream())
                .distinct()
                .collect(Collectors.toMap(name -> name, this::values));
    }

    private String values(String name) {
        return minutes.stream()
                .map(minute -> minute.getOrDefault(name, "stale"))
                .collect(Collectors.joining(" "));
    }
}
