# The alerts of synod-rules.yaml for the Prometheus operator.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: synod
spec:
  groups:
    - name: synod
      rules:
        - alert: AllServersDown
          # The second part also finds jobs with other names, and targets that have left the service discovery.
          expr: >-
            max by (job) (up{job=~".*(synod|zookeeper).*"}) == 0
            or (count by (job) (count_over_time(synod_info[6h])) unless count by (job) (synod_info))
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: No server of the ensemble {{ $labels.job }} answers
            runbook_url: docs/operate/alerts.md#allserversdown
        - alert: NoLeader
          expr: sum by (job) (synod_role{role=~"leader|standalone"}) == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The ensemble {{ $labels.job }} has no leader and accepts no writes
            runbook_url: docs/operate/alerts.md#noleader
        - alert: WritesStopped
          expr: max by (job) (synod_writes_stopped) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: Too few voters of the ensemble {{ $labels.job }} can write to their disks
            runbook_url: docs/operate/alerts.md#writesstopped
        - alert: NoFailureTolerated
          expr: synod_failures_tolerated == 0 and on (job, instance) quorum_size >= 3
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: The ensemble {{ $labels.job }} stops if one more voter fails
            runbook_url: docs/operate/alerts.md#nofailuretolerated
        - alert: ServerDown
          expr: up{job=~".*(synod|zookeeper).*"} == 0
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The server {{ $labels.instance }} does not answer
            runbook_url: docs/operate/alerts.md#serverdown
        - alert: TwoEnsembles
          expr: count by (job) (count by (job, ensemble) (synod_info{ensemble!="0"})) > 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The servers of {{ $labels.job }} belong to different ensembles
            runbook_url: docs/operate/alerts.md#twoensembles
        - alert: LeaderChanges
          # Each restart of a rolling upgrade may move the leader once.
          expr: (max by (job) (increase(synod_leader_changes_total[15m])) - sum by (job) (resets(uptime[15m]))) > 3
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The ensemble {{ $labels.job }} often elects a new leader
            runbook_url: docs/operate/alerts.md#leaderchanges
        - alert: DiskSlow
          expr: histogram_quantile(0.99, rate(synod_journal_fsync_seconds_bucket[5m])) > 0.5
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Writing the journal of {{ $labels.instance }} takes more than 0.5 s
            runbook_url: docs/operate/alerts.md#diskslow
        - alert: DiskVerySlow
          expr: histogram_quantile(0.99, rate(synod_journal_fsync_seconds_bucket[5m])) > 1
          for: 10m
          labels: {severity: critical}
          annotations:
            summary: Writing the journal of {{ $labels.instance }} takes more than 1 s
            runbook_url: docs/operate/alerts.md#diskslow
        - alert: DiskFilling
          expr: synod_disk_free_bytes < 0.1 * synod_disk_size_bytes or predict_linear(synod_disk_free_bytes[6h], 86400) < 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The {{ $labels.folder }} disk of {{ $labels.instance }} is almost full, or will be within 24 hours
            runbook_url: docs/operate/alerts.md#diskfilling
        - alert: WritesRefused
          expr: synod_disk_state{state=~"reserve|full"} == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The disk of {{ $labels.instance }} is full. If most servers lack space, clients can only read and delete
            runbook_url: docs/operate/alerts.md#writesrefused
        - alert: BackupOld
          expr: >-
            time() - max by (job) (synod_backup_last_success_seconds < time() + 3600) > 93600
            or min by (job) (synod_backup_last_success_seconds) >= time() + 3600
            or (sum by (job) (synod_backup_failures_total) > 0 unless on (job) synod_backup_last_success_seconds)
          for: 0m
          labels: {severity: warning}
          annotations:
            summary: The last backup of {{ $labels.job }} is older than 26 hours, or the first one has failed
            runbook_url: docs/operate/alerts.md#backupold
        - alert: DigestMismatch
          expr: digest_mismatches_count > 0
          labels: {severity: critical}
          annotations:
            summary: The data of {{ $labels.instance }} differs from that of another server
            runbook_url: docs/operate/alerts.md#digestmismatch
        - alert: Diverged
          expr: synod_diverged_peers > 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The history of {{ $labels.instance }} has diverged from that of another server
            runbook_url: docs/operate/alerts.md#diverged
        - alert: DataQuarantined
          expr: synod_quarantined_copies > 0
          labels: {severity: warning}
          annotations:
            summary: Quarantined data on {{ $labels.instance }} may have the only copy of acknowledged writes
            runbook_url: docs/operate/alerts.md#dataquarantined
        - alert: SessionsExpiring
          expr: >-
            sum by (job) (increase(synod_session_ends_total{cause="silent"}[5m])) > 5
            and sum by (job) (increase(synod_session_ends_total{cause="silent"}[5m]))
            > 0.05 * max by (job) (global_sessions)
          labels: {severity: warning}
          annotations:
            summary: More than 5 % of the sessions of {{ $labels.job }} expired within 5 minutes
            runbook_url: docs/operate/alerts.md#sessionsexpiring
        - alert: WritesSlow
          expr: >-
            histogram_quantile(0.99,
            sum by (job, instance, le) (rate(synod_request_seconds_bucket{op=~"write|multi"}[5m]))) > 0.5
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: Writes at {{ $labels.instance }} take more than 0.5 s
            runbook_url: docs/operate/alerts.md#writesslow
        - alert: RequestsRefused
          expr: sum by (job, instance, why) (rate(synod_refused_total[5m])) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} refuses clients because of a limit: {{ $labels.why }}"
            runbook_url: docs/operate/alerts.md#requestsrefused
        - alert: DataNearLimit
          expr: max by (job) (synod_memory_data_bytes / synod_memory_data_limit_bytes) > 0.8
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: The data of {{ $labels.job }} uses more than 80 % of its memory
            runbook_url: docs/operate/alerts.md#datanearlimit
        - alert: DataFull
          expr: max by (job) (synod_memory_data_bytes / synod_memory_data_limit_bytes) >= 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: The ensemble {{ $labels.job }} refuses writes that add data
            runbook_url: docs/operate/alerts.md#datanearlimit
        - alert: QuotaNearLimit
          expr: >-
            max by (job, path, resource) (synod_quota_usage > synod_quota_soft_limit
            or synod_quota_usage > 0.8 * synod_quota_hard_limit)
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.path }} in {{ $labels.job }} is above or near its quota of {{ $labels.resource }}"
            runbook_url: docs/operate/alerts.md#quotanearlimit
        - alert: ClientsNearLimit
          expr: >-
            synod_memory_sessions_bytes / synod_memory_sessions_limit_bytes > 0.8
            or synod_memory_watches_bytes / synod_memory_watches_limit_bytes > 0.8
            or synod_port_connections_used_ratio > 0.8
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} will soon refuse sessions, watches or connections"
            runbook_url: docs/operate/alerts.md#clientsnearlimit
        - alert: LimitReached
          expr: rate(synod_memory_refusals_total{limit!="data"}[5m]) > 0 or rate(synod_port_refused_total[5m]) > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} refuses clients at the limit {{ $labels.limit }}"
            runbook_url: docs/operate/alerts.md#limitreached
        - alert: MemoryTight
          expr: >-
            sum by (job, instance) (jvm_memory_pool_collection_used_bytes{pool=~".*(Old|Tenured).*"})
            / on (job, instance) jvm_memory_bytes_max{area="heap"} > 0.85
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: The heap of {{ $labels.instance }} is almost full after garbage collections
            runbook_url: docs/operate/alerts.md#memorytight
        - alert: FilesRunningOut
          expr: open_file_descriptor_count / max_file_descriptor_count > 0.8
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} has almost as many open files as the system allows"
            runbook_url: docs/operate/alerts.md#filesrunningout
        - alert: ChangeStuck
          expr: max by (job) (synod_membership_change_age_seconds) > 900
          labels: {severity: warning}
          annotations:
            summary: "A change of the members of {{ $labels.job }} has been open for 15 minutes"
            runbook_url: docs/operate/alerts.md#changestuck
        - alert: ListsDiffer
          expr: synod_member_list_differs == 1
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "The edited server lines of {{ $labels.instance }} are not in force"
            runbook_url: docs/operate/alerts.md#listsdiffer
        - alert: Behind
          expr: max by (job, peer) (synod_peer_behind_seconds) > 30
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: Server {{ $labels.peer }} of {{ $labels.job }} is more than 30 s behind
            runbook_url: docs/operate/alerts.md#behind
        - alert: NotCatchingUp
          expr: increase(synod_catch_up_stalls_total[5m]) > 2
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} is behind and does not catch up, reason {{ $labels.reason }}"
            runbook_url: docs/operate/alerts.md#notcatchingup
        - alert: CertificateEnds
          expr: synod_certificate_expiry_seconds < 14 * 86400
          for: 1h
          labels: {severity: warning}
          annotations:
            summary: The {{ $labels.store }} certificate of {{ $labels.instance }} expires within 14 days
            runbook_url: docs/operate/alerts.md#certificateends
        - alert: CertificateEndsSoon
          expr: synod_certificate_expiry_seconds < 3 * 86400
          for: 1h
          labels: {severity: critical}
          annotations:
            summary: The {{ $labels.store }} certificate of {{ $labels.instance }} expires within 3 days
            runbook_url: docs/operate/alerts.md#certificateends
        - alert: MirrorFailed
          expr: max by (job, mirror) (synod_mirror_failed) == 1
          for: 2m
          labels: {severity: critical}
          annotations:
            summary: The mirror {{ $labels.mirror }} of {{ $labels.job }} has stopped
            runbook_url: docs/operate/alerts.md#mirrorfailed
        - alert: MirrorBehind
          expr: max by (job, mirror) (synod_mirror_lag_seconds) > 60
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: The mirror {{ $labels.mirror }} of {{ $labels.job }} is more than a minute behind
            runbook_url: docs/operate/alerts.md#mirrorbehind
        - alert: SemiSyncDegraded
          expr: synod_semi_sync_degraded == 1
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.instance }} answers writes without its semi-synchronous mirror"
            runbook_url: docs/operate/alerts.md#semisyncdegraded
