# `kubectl quorate console` serves docs/guides/runbooks.md at these links. The chart can replace their address.
groups:
  - name: quorate
    rules:
      - alert: QuorateUnavailable
        expr: quorate_operator_cluster_condition{condition="QuorumAvailable"} != 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }} has no confirmed quorum, or no endpoint for clients'
          runbook_url: http://localhost:8642/runbooks#quorateunavailable
      - alert: QuorateShardLost
        expr: quorate_operator_shards_lost > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'A shard of {{ $labels.namespace }}/{{ $labels.cluster }} has lost all its volumes'
          runbook_url: http://localhost:8642/runbooks#quorateshardlost
      - alert: QuorateNoLeader
        expr: quorate_raft_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.pod }} has no leader and rejects all commands'
          runbook_url: http://localhost:8642/runbooks#quoratenoleader
      - alert: QuorateFull
        expr: quorate_full == 1 or quorate_chunks_full == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.pod }} rejects writes that add data, because its data is at the limit or its disk is full'
          runbook_url: http://localhost:8642/runbooks#quoratefull
      - alert: QuorateWritesStopped
        expr: quorate_writes_stopped == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.pod }} cannot write to its volume'
          runbook_url: http://localhost:8642/runbooks#quoratewritesstopped
      - alert: QuorateDiskDamaged
        expr: quorate_pages_damaged == 1 or increase(quorate_scrub_damages[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} has found damage on its disk'
          runbook_url: http://localhost:8642/runbooks#quoratediskdamaged
      - alert: QuorateAlmostFull
        expr: >-
          (quorate_data_bytes - quorate_evictable_bytes or quorate_data_bytes) > 0.85 * quorate_data_bytes_max
          or quorate_disk_free_bytes < 0.15 * quorate_disk_total_bytes
          or quorate_chunk_free_bytes < 0.15 * quorate_disk_total_bytes
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} will soon reject writes, because its data is near the limit or its disk is almost full'
          runbook_url: http://localhost:8642/runbooks#quoratealmostfull
      - alert: QuorateFillingUp
        expr: >-
          (predict_linear(quorate_data_bytes[6h], 86400) > quorate_data_bytes_max
          and quorate_data_bytes - quorate_evictable_bytes > 0.6 * quorate_data_bytes_max)
          or (predict_linear(quorate_disk_free_bytes[6h], 86400) < 0 and quorate_disk_free_bytes < 0.4 * quorate_disk_total_bytes)
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} will be full within a day if its data keeps growing'
          runbook_url: http://localhost:8642/runbooks#quoratefillingup
      - alert: QuorateCacheMisses
        expr: rate(quorate_cache_miss_wait_seconds_total[5m]) > 0.5
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: 'Commands on {{ $labels.pod }} wait for pages from the disk {{ $value | humanizePercentage }} of the time'
          runbook_url: http://localhost:8642/runbooks#quoratecachemisses
      - alert: QuorateLostWrites
        expr: increase(quorate_discarded_commands[15m]) > 0
        labels: { severity: warning }
        annotations:
          summary: 'A failover lost acknowledged writes: {{ $labels.pod }} discarded {{ $value | humanize }} log entries'
          runbook_url: http://localhost:8642/runbooks#quoratelostwrites
      - alert: QuorateDegraded
        expr: quorate_operator_cluster_condition{condition="Degraded"} == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }} is degraded'
          runbook_url: http://localhost:8642/runbooks#quoratedegraded
      - alert: QuorateArchivingFails
        expr: quorate_operator_archive_failing == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Backups of {{ $labels.namespace }}/{{ $labels.cluster }} are failing'
          runbook_url: http://localhost:8642/runbooks#quoratearchivingfails
      - alert: QuorateArchiveGap
        expr: time() - quorate_operator_archive_gap_timestamp_seconds < 3600
        labels: { severity: warning }
        annotations:
          summary: 'The archive of {{ $labels.namespace }}/{{ $labels.cluster }} has a new gap'
          runbook_url: http://localhost:8642/runbooks#quoratearchivegap
      - alert: QuorateStandbyBehind
        expr: |
          max by (namespace, cluster) (quorate_operator_site_state{state!~"Connected|ArchiveOnly|Stopped|TwoPrimaries"})
            or max by (namespace, cluster) (quorate_operator_site_lag_seconds > 600)
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The standby of {{ $labels.namespace }}/{{ $labels.cluster }} does not keep up with the primary'
          runbook_url: http://localhost:8642/runbooks#quoratestandbybehind
      - alert: QuorateTwoPrimaries
        expr: max by (namespace, cluster) (quorate_operator_site_state{state="TwoPrimaries"})
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }} and its other site both take writes'
          runbook_url: http://localhost:8642/runbooks#quoratetwoprimaries
      - alert: QuorateRestoreDrillFailed
        expr: quorate_operator_restore_drill_failed == 1
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'The restore drill of {{ $labels.namespace }}/{{ $labels.cluster }} has failed'
          runbook_url: http://localhost:8642/runbooks#quoraterestoredrillfailed
      - alert: QuorateRestoreDrillOverdue
        expr: quorate_operator_restore_drill_due_timestamp_seconds < time()
        for: 3h
        labels: { severity: warning }
        annotations:
          summary: 'The restore drill of {{ $labels.namespace }}/{{ $labels.cluster }} is overdue'
          runbook_url: http://localhost:8642/runbooks#quoraterestoredrilloverdue
      - alert: QuorateRestoreTakesLong
        expr: quorate_operator_restoring_in_place == 1
        for: 30m
        labels: { severity: critical }
        annotations:
          summary: 'The restore of {{ $labels.namespace }}/{{ $labels.cluster }} has blocked writes for 30 minutes'
          runbook_url: http://localhost:8642/runbooks#quoraterestoretakeslong
      - alert: QuorateChunksLost
        expr: quorate_chunks_lost > 0 and quorate_raft_is_leader == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.pod }} reports chunks without an intact copy, so some objects cannot be read'
          runbook_url: http://localhost:8642/runbooks#quoratechunkslost
      - alert: QuorateChunksLackCopies
        expr: quorate_chunks_lacking_copies > quorate_chunks_lost and quorate_raft_is_leader == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} reports chunks that are not on a majority of the members'
          runbook_url: http://localhost:8642/runbooks#quoratechunkslackcopies
      - alert: QuorateChunksDamaged
        expr: increase(quorate_chunk_damages_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} found damaged or missing chunks on its volume'
          runbook_url: http://localhost:8642/runbooks#quoratechunksdamaged
      - alert: QuorateS3Errors
        expr: >-
          sum without (operation, code) (rate(quorate_s3_requests_total{code=~"500|503"}[5m]))
          > 0.05 * sum without (operation, code) (rate(quorate_s3_requests_total[5m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: More than 5% of the S3 requests to {{ $labels.pod }} fail
          runbook_url: http://localhost:8642/runbooks#quorates3errors
      - alert: QuorateEtcdErrors
        expr: >-
          sum without (operation, code) (rate(quorate_etcd_requests_total{code=~"internal|unavailable|resourceExhausted"}[5m]))
          > 0.05 * sum without (operation, code) (rate(quorate_etcd_requests_total[5m]))
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: More than 5% of the etcd requests to {{ $labels.pod }} fail
          runbook_url: http://localhost:8642/runbooks#quorateetcderrors
      - alert: QuorateSlowDisk
        expr: rate(quorate_wal_sync_seconds_sum[5m]) / rate(quorate_wal_sync_seconds_count[5m]) > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The disk of {{ $labels.pod }} needs {{ $value | humanizeDuration }} for each sync'
          runbook_url: http://localhost:8642/runbooks#quorateslowdisk
      - alert: QuorateCertificateExpiring
        expr: >-
          quorate_certificate_expiry_timestamp_seconds - time()
          < (quorate_certificate_expiry_timestamp_seconds - quorate_certificate_start_timestamp_seconds) / 10
        labels: { severity: warning }
        annotations:
          summary: 'The certificate of {{ $labels.pod }} expires in {{ $value | humanizeDuration }}'
          runbook_url: http://localhost:8642/runbooks#quoratecertificateexpiring
      - alert: QuorateElections
        expr: increase(quorate_raft_leaderships_won[1h]) > 5
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.pod }} was elected {{ $value | humanize }} times in an hour'
          runbook_url: http://localhost:8642/runbooks#quorateelections
      - alert: QuorateMembersShareNode
        expr: quorate_operator_members_share_node == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'The failure of one node would make {{ $labels.namespace }}/{{ $labels.cluster }} unavailable'
          runbook_url: http://localhost:8642/runbooks#quoratememberssharenode
      - alert: QuorateTimeAhead
        expr: quorate_time_ahead_seconds > 0
        labels: { severity: warning }
        annotations:
          summary: 'The time of {{ $labels.pod }} is ahead of the clocks, so keys may have expired early'
          runbook_url: http://localhost:8642/runbooks#quoratetimeahead
      - alert: QuorateOperatorDown
        expr: absent(quorate_operator_leader == 1)
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: No Quorate operator is active. Clusters stay available, but are not repaired or changed.
          runbook_url: http://localhost:8642/runbooks#quorateoperatordown
