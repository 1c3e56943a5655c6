# For `promtool test rules`. Each series continues with its last value.
rule_files: [../../charts/quorate/files/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: archiving fails for a while, and leaves a gap
    interval: 1m
    input_series:
      - { series: 'quorate_operator_archive_failing{namespace="shop",cluster="orders"}', values: 0x69 1x19 0x70 }
      - { series: 'quorate_operator_archive_gap_timestamp_seconds{namespace="shop",cluster="orders"}', values: 0x89 5400x70 }
    alert_rule_test:
      - { eval_time: 72m, alertname: QuorateArchivingFails }
      - { eval_time: 72m, alertname: QuorateArchiveGap }
      - eval_time: 80m
        alertname: QuorateArchivingFails
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, cluster: orders }
            exp_annotations:
              summary: Backups of shop/orders are failing
              runbook_url: http://localhost:8642/runbooks#quoratearchivingfails
      - eval_time: 95m
        alertname: QuorateArchiveGap
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The archive of shop/orders has a new gap
              runbook_url: http://localhost:8642/runbooks#quoratearchivegap
      - { eval_time: 155m, alertname: QuorateArchiveGap }
  - name: a gap stays open for hours
    interval: 1m
    input_series:
      - { series: 'quorate_operator_archive_gap_timestamp_seconds{namespace="shop",cluster="orders"}', values: '0x69 +Inf+0x200' }
    alert_rule_test:
      - { eval_time: 69m, alertname: QuorateArchiveGap }
      - eval_time: 70m
        alertname: QuorateArchiveGap
        exp_alerts: &open
          - exp_labels: { severity: warning, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The archive of shop/orders has a new gap
              runbook_url: http://localhost:8642/runbooks#quoratearchivegap
      - { eval_time: 200m, alertname: QuorateArchiveGap, exp_alerts: *open }
  - name: the clocks jump, and the time is set back
    interval: 1m
    input_series:
      - { series: 'quorate_time_ahead_seconds{pod="orders-0"}', values: 0x9 3600x9 0x10 }
    alert_rule_test:
      - { eval_time: 5m, alertname: QuorateTimeAhead }
      - eval_time: 11m
        alertname: QuorateTimeAhead
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: The time of orders-0 is ahead of the clocks, so keys may have expired early
              runbook_url: http://localhost:8642/runbooks#quoratetimeahead
      - { eval_time: 25m, alertname: QuorateTimeAhead }
  - name: members share a node, and are then spread
    interval: 1m
    input_series:
      - { series: 'quorate_operator_members_share_node{namespace="shop",cluster="orders"}', values: 1x19 0x10 }
    alert_rule_test:
      - { eval_time: 10m, alertname: QuorateMembersShareNode }
      - eval_time: 16m
        alertname: QuorateMembersShareNode
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The failure of one node would make shop/orders unavailable
              runbook_url: http://localhost:8642/runbooks#quoratememberssharenode
      - { eval_time: 25m, alertname: QuorateMembersShareNode }
  - name: a shard is lost, and then replaced
    interval: 1m
    input_series:
      - { series: 'quorate_operator_shards_lost{namespace="shop",cluster="orders"}', values: 0x9 1x9 0x10 }
    alert_rule_test:
      - { eval_time: 5m, alertname: QuorateShardLost }
      - eval_time: 15m
        alertname: QuorateShardLost
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, cluster: orders }
            exp_annotations:
              summary: A shard of shop/orders has lost all its volumes
              runbook_url: http://localhost:8642/runbooks#quorateshardlost
      - { eval_time: 25m, alertname: QuorateShardLost }
  - name: a standby loses its primary, and later there are two primaries
    interval: 1m
    input_series:
      - { series: 'quorate_operator_site_state{namespace="shop",cluster="orders",state="Connected"}', values: 1x19 stale }
      - { series: 'quorate_operator_site_state{namespace="shop",cluster="orders",state="Disconnected"}', values: _x20 1x19 stale }
      - { series: 'quorate_operator_site_state{namespace="shop",cluster="orders",state="TwoPrimaries"}', values: _x40 1x10 }
    alert_rule_test:
      - { eval_time: 25m, alertname: QuorateStandbyBehind }
      - { eval_time: 35m, alertname: QuorateTwoPrimaries }
      - eval_time: 35m
        alertname: QuorateStandbyBehind
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The standby of shop/orders does not keep up with the primary
              runbook_url: http://localhost:8642/runbooks#quoratestandbybehind
      - eval_time: 42m
        alertname: QuorateTwoPrimaries
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, cluster: orders }
            exp_annotations:
              summary: shop/orders and its other site both take writes
              runbook_url: http://localhost:8642/runbooks#quoratetwoprimaries
  - name: a drill fails, the next one hangs, and so does a restore
    interval: 1m
    input_series:
      - { series: 'quorate_operator_restore_drill_failed{namespace="shop",cluster="orders"}', values: 0x9 1x240 }
      - { series: 'quorate_operator_restore_drill_due_timestamp_seconds{namespace="shop",cluster="orders"}', values: 3600x250 }
      - { series: 'quorate_operator_restoring_in_place{namespace="shop",cluster="orders"}', values: 0x9 1x240 }
    alert_rule_test:
      - { eval_time: 9m, alertname: QuorateRestoreDrillFailed }
      - { eval_time: 230m, alertname: QuorateRestoreDrillOverdue }
      - { eval_time: 35m, alertname: QuorateRestoreTakesLong }
      - eval_time: 20m
        alertname: QuorateRestoreDrillFailed
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The restore drill of shop/orders has failed
              runbook_url: http://localhost:8642/runbooks#quoraterestoredrillfailed
      - eval_time: 245m
        alertname: QuorateRestoreDrillOverdue
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The restore drill of shop/orders is overdue
              runbook_url: http://localhost:8642/runbooks#quoraterestoredrilloverdue
      - eval_time: 45m
        alertname: QuorateRestoreTakesLong
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, cluster: orders }
            exp_annotations:
              summary: The restore of shop/orders has blocked writes for 30 minutes
              runbook_url: http://localhost:8642/runbooks#quoraterestoretakeslong
  - name: a healthy cluster
    interval: 1m
    input_series:
      - {
          series: 'quorate_operator_cluster_condition{namespace="shop",cluster="orders",condition="QuorumAvailable"}',
          values: 1x60,
        }
      - { series: 'quorate_operator_cluster_condition{namespace="shop",cluster="orders",condition="Degraded"}', values: 0x60 }
      - { series: 'quorate_raft_has_leader{pod="orders-0"}', values: 1x60 }
      - { series: 'quorate_full{pod="orders-0"}', values: 0x60 }
      - { series: 'quorate_data_bytes{pod="orders-0"}', values: 50x60 }
      - { series: 'quorate_data_bytes_max{pod="orders-0"}', values: 100x60 }
      - { series: 'quorate_wal_sync_seconds_sum{pod="orders-0"}', values: 0+0.1x60 }
      - { series: 'quorate_wal_sync_seconds_count{pod="orders-0"}', values: 0+100x60 }
      - { series: 'quorate_operator_leader', values: 1x60 }
      - { series: 'quorate_discarded_commands{pod="orders-0"}', values: 3x60 }
      - { series: 'quorate_raft_leaderships_won{pod="orders-0"}', values: 1x30 2x30 }
      - { series: 'quorate_chunk_free_bytes{pod="orders-0"}', values: 20x60 }
      - { series: 'quorate_disk_total_bytes{pod="orders-0"}', values: 100x60 }
      - { series: 'quorate_s3_requests_total{pod="orders-0",operation="GET object",code="404"}', values: 0+100x60 }
      - { series: 'quorate_s3_requests_total{pod="orders-0",operation="PUT object",code="503"}', values: 0+1x60 }
      - { series: 'quorate_etcd_requests_total{pod="orders-0",operation="KV/Range",code="outOfRange"}', values: 0+100x60 }
    promql_expr_test:
      - { eval_time: 50m, expr: ALERTS, exp_samples: [] }
  - name: no quorum, a full member, a slow disk, and no operator
    interval: 1m
    input_series:
      - {
          series: 'quorate_operator_cluster_condition{namespace="shop",cluster="orders",condition="QuorumAvailable"}',
          values: 1x5 0x60,
        }
      - { series: 'quorate_data_bytes{pod="orders-0"}', values: 90x60 }
      - { series: 'quorate_data_bytes_max{pod="orders-0"}', values: 100x60 }
      - { series: 'quorate_wal_sync_seconds_sum{pod="orders-0"}', values: 0+30x60 }
      - { series: 'quorate_wal_sync_seconds_count{pod="orders-0"}', values: 0+100x60 }
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorateUnavailable
        exp_alerts:
          - exp_labels: { severity: critical, namespace: shop, cluster: orders, condition: QuorumAvailable }
            exp_annotations:
              summary: shop/orders has no confirmed quorum, or no endpoint for clients
              runbook_url: http://localhost:8642/runbooks#quorateunavailable
      - eval_time: 20m
        alertname: QuorateAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: orders-0 will soon reject writes, because its data is near the limit or its disk is almost full
              runbook_url: http://localhost:8642/runbooks#quoratealmostfull
      - eval_time: 20m
        alertname: QuorateSlowDisk
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: The disk of orders-0 needs 300ms for each sync
              runbook_url: http://localhost:8642/runbooks#quorateslowdisk
      - eval_time: 20m
        alertname: QuorateOperatorDown
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: No Quorate operator is active. Clusters stay available, but are not repaired or changed.
              runbook_url: http://localhost:8642/runbooks#quorateoperatordown
  - name: no leader, no space, lost writes and frequent elections
    interval: 1m
    input_series:
      - { series: 'quorate_operator_cluster_condition{namespace="shop",cluster="orders",condition="Degraded"}', values: 1x60 }
      - { series: 'quorate_raft_has_leader{pod="orders-0"}', values: 0x60 }
      - { series: 'quorate_full{pod="orders-0"}', values: 1x60 }
      - { series: 'quorate_writes_stopped{pod="orders-0"}', values: 1x60 }
      - { series: 'quorate_scrub_damages{pod="orders-0"}', values: 0x30 1x30 }
      - { series: 'quorate_discarded_commands{pod="orders-0"}', values: 0+1x60 }
      - { series: 'quorate_raft_leaderships_won{pod="orders-0"}', values: 0+1x60 }
    alert_rule_test:
      - eval_time: 60m
        alertname: QuorateNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, pod: orders-0 }
            exp_annotations:
              summary: orders-0 has no leader and rejects all commands
              runbook_url: http://localhost:8642/runbooks#quoratenoleader
      - eval_time: 60m
        alertname: QuorateFull
        exp_alerts:
          - exp_labels: { severity: critical, pod: orders-0 }
            exp_annotations:
              summary: orders-0 rejects writes that add data, because its data is at the limit or its disk is full
              runbook_url: http://localhost:8642/runbooks#quoratefull
      - eval_time: 60m
        alertname: QuorateWritesStopped
        exp_alerts:
          - exp_labels: { severity: critical, pod: orders-0 }
            exp_annotations:
              summary: orders-0 cannot write to its volume
              runbook_url: http://localhost:8642/runbooks#quoratewritesstopped
      - eval_time: 60m
        alertname: QuorateDiskDamaged
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: orders-0 has found damage on its disk
              runbook_url: http://localhost:8642/runbooks#quoratediskdamaged
      - eval_time: 60m
        alertname: QuorateLostWrites
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: 'A failover lost acknowledged writes: orders-0 discarded 15 log entries'
              runbook_url: http://localhost:8642/runbooks#quoratelostwrites
      - eval_time: 60m
        alertname: QuorateDegraded
        exp_alerts:
          - exp_labels: { severity: warning, namespace: shop, cluster: orders, condition: Degraded }
            exp_annotations:
              summary: shop/orders is degraded
              runbook_url: http://localhost:8642/runbooks#quoratedegraded
      - eval_time: 60m
        alertname: QuorateElections
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: orders-0 was elected 60 times in an hour
              runbook_url: http://localhost:8642/runbooks#quorateelections
  - name: only a certificate in the last tenth of its life
    interval: 1m
    input_series:
      - { series: 'quorate_certificate_start_timestamp_seconds{pod="orders-0"}', values: 0x60 }
      - { series: 'quorate_certificate_expiry_timestamp_seconds{pod="orders-0"}', values: 3600x60 }
    alert_rule_test:
      - { eval_time: 50m, alertname: QuorateCertificateExpiring, exp_alerts: [] }
      - eval_time: 55m
        alertname: QuorateCertificateExpiring
        exp_alerts:
          - exp_labels: { severity: warning, pod: orders-0 }
            exp_annotations:
              summary: The certificate of orders-0 expires in 5m 0s
              runbook_url: http://localhost:8642/runbooks#quoratecertificateexpiring
  - name: lost chunks, failing requests, and no room for objects on a volume that is half empty
    interval: 1m
    input_series:
      - { series: 'quorate_raft_is_leader{pod="files-0"}', values: 1x60 }
      - { series: 'quorate_raft_is_leader{pod="files-1"}', values: 0x60 }
      - { series: 'quorate_chunks_lost{pod="files-0"}', values: 1x60 }
      - { series: 'quorate_chunks_lost{pod="files-1"}', values: 1x60 }
      - { series: 'quorate_chunks_lacking_copies{pod="files-0"}', values: 3x60 }
      - { series: 'quorate_chunk_damages_total{pod="files-0"}', values: 0x20 1x40 }
      - { series: 'quorate_chunks_full{pod="files-0"}', values: 1x60 }
      - { series: 'quorate_chunk_free_bytes{pod="files-0"}', values: 0x60 }
      - { series: 'quorate_disk_free_bytes{pod="files-0"}', values: 50x60 }
      - { series: 'quorate_disk_total_bytes{pod="files-0"}', values: 100x60 }
      - { series: 'quorate_s3_requests_total{pod="files-0",operation="GET object",code="200"}', values: 0+90x60 }
      - { series: 'quorate_s3_requests_total{pod="files-0",operation="PUT object",code="503"}', values: 0+10x60 }
      - { series: 'quorate_etcd_requests_total{pod="files-0",operation="KV/Range",code="ok"}', values: 0+90x60 }
      - { series: 'quorate_etcd_requests_total{pod="files-0",operation="KV/Put",code="unavailable"}', values: 0+10x60 }
    alert_rule_test:
      - eval_time: 30m
        alertname: QuorateChunksLost
        exp_alerts:
          - exp_labels: { severity: critical, pod: files-0 }
            exp_annotations:
              summary: files-0 reports chunks without an intact copy, so some objects cannot be read
              runbook_url: http://localhost:8642/runbooks#quoratechunkslost
      - eval_time: 30m
        alertname: QuorateChunksLackCopies
        exp_alerts:
          - exp_labels: { severity: warning, pod: files-0 }
            exp_annotations:
              summary: files-0 reports chunks that are not on a majority of the members
              runbook_url: http://localhost:8642/runbooks#quoratechunkslackcopies
      - eval_time: 30m
        alertname: QuorateChunksDamaged
        exp_alerts:
          - exp_labels: { severity: warning, pod: files-0 }
            exp_annotations:
              summary: files-0 found damaged or missing chunks on its volume
              runbook_url: http://localhost:8642/runbooks#quoratechunksdamaged
      - eval_time: 30m
        alertname: QuorateS3Errors
        exp_alerts:
          - exp_labels: { severity: warning, pod: files-0 }
            exp_annotations:
              summary: More than 5% of the S3 requests to files-0 fail
              runbook_url: http://localhost:8642/runbooks#quorates3errors
      - eval_time: 30m
        alertname: QuorateEtcdErrors
        exp_alerts:
          - exp_labels: { severity: warning, pod: files-0 }
            exp_annotations:
              summary: More than 5% of the etcd requests to files-0 fail
              runbook_url: http://localhost:8642/runbooks#quorateetcderrors
      - eval_time: 30m
        alertname: QuorateFull
        exp_alerts:
          - exp_labels: { severity: critical, pod: files-0 }
            exp_annotations:
              summary: files-0 rejects writes that add data, because its data is at the limit or its disk is full
              runbook_url: http://localhost:8642/runbooks#quoratefull
      - eval_time: 30m
        alertname: QuorateAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, pod: files-0 }
            exp_annotations:
              summary: files-0 will soon reject writes, because its data is near the limit or its disk is almost full
              runbook_url: http://localhost:8642/runbooks#quoratealmostfull
  - name: members fill up and miss pages, unlike a steady one, a cache, and one that warms up
    interval: 1m
    input_series:
      - { series: 'quorate_data_bytes{pod="keys-0"}', values: 600+1x60 }
      - { series: 'quorate_evictable_bytes{pod="keys-0"}', values: 0x60 }
      - { series: 'quorate_data_bytes_max{pod="keys-0"}', values: 1000x60 }
      - { series: 'quorate_data_bytes{pod="steady-0"}', values: 700x60 }
      - { series: 'quorate_evictable_bytes{pod="steady-0"}', values: 0x60 }
      - { series: 'quorate_data_bytes_max{pod="steady-0"}', values: 1000x60 }
      - { series: 'quorate_data_bytes{pod="cache-0"}', values: 600+1x60 }
      - { series: 'quorate_evictable_bytes{pod="cache-0"}', values: 600+1x60 }
      - { series: 'quorate_data_bytes_max{pod="cache-0"}', values: 1000x60 }
      - { series: 'quorate_disk_free_bytes{pod="files-0"}', values: 400-1x60 }
      - { series: 'quorate_disk_total_bytes{pod="files-0"}', values: 1000x60 }
      - { series: 'quorate_cache_miss_wait_seconds_total{pod="keys-0"}', values: 0+45x60 }
      - { series: 'quorate_cache_miss_wait_seconds_total{pod="steady-0"}', values: 0+60x20 1206+6x40 }
    alert_rule_test:
      - { eval_time: 20m, alertname: QuorateCacheMisses }
      - { eval_time: 50m, alertname: QuorateAlmostFull }
      - eval_time: 50m
        alertname: QuorateFillingUp
        exp_alerts:
          - exp_labels: { severity: warning, pod: keys-0 }
            exp_annotations:
              summary: keys-0 will be full within a day if its data keeps growing
              runbook_url: http://localhost:8642/runbooks#quoratefillingup
          - exp_labels: { severity: warning, pod: files-0 }
            exp_annotations:
              summary: files-0 will be full within a day if its data keeps growing
              runbook_url: http://localhost:8642/runbooks#quoratefillingup
      - eval_time: 50m
        alertname: QuorateCacheMisses
        exp_alerts:
          - exp_labels: { severity: warning, pod: keys-0 }
            exp_annotations:
              summary: Commands on keys-0 wait for pages from the disk 75% of the time
              runbook_url: http://localhost:8642/runbooks#quoratecachemisses
