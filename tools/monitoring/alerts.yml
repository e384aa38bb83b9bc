# Alerts on TsdbServer itself, for Prometheus or vmalert, where its /metrics is scraped as the job "tsdb".
# A counter of failures appears with the first one, which increase() does not see: hence the parts with "unless".
groups:
  - name: tsdb
    rules:
      - alert: TsdbDown
        expr: up{job="tsdb"} == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer."

      - alert: TsdbDiskFull
        expr: >-
          increase(wal_disk_full_count_total{job="tsdb"}[15m]) > 0
          or (wal_disk_full_count_total{job="tsdb"} > 0 unless wal_disk_full_count_total{job="tsdb"} offset 15m)
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has run out of disk. Writes are refused, and go on by themselves once there is space."

      - alert: TsdbDamagedSamples
        expr: sum by (instance) (storage_damaged_samples{job="tsdb"}) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} leaves damaged samples out. Check the disk; tsdb verify names them, tsdb repair keeps the rest."

      - alert: TsdbDamagedLog
        expr: wal_quarantined_ranges_total{job="tsdb"} > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} found its write-ahead log damaged when it started; its own log says where. Check the disk."

      - alert: TsdbRequestsFail
        expr: >-
          sum by (instance, http_route) (rate(http_server_request_duration_seconds_count{job="tsdb", http_response_status_code=~"5.."}[5m]))
          / sum by (instance, http_route) (rate(http_server_request_duration_seconds_count{job="tsdb"}[5m])) > 0.05
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} fails more than one request in twenty to {{ $labels.http_route }}. Its answers say why."

      - alert: TsdbFlushesFail
        expr: >-
          increase(storage_flush_failures_total{job="tsdb"}[15m]) > 0
          or (storage_flush_failures_total{job="tsdb"} > 0 unless storage_flush_failures_total{job="tsdb"} offset 15m)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot write blocks. Once its memory is full it refuses writes; its log says why."

      - alert: TsdbMergesFail
        expr: >-
          increase(storage_compaction_failures_total{job="tsdb"}[15m]) > 0
          or (storage_compaction_failures_total{job="tsdb"} > 0 unless storage_compaction_failures_total{job="tsdb"} offset 15m)
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot merge blocks, so that they take more room and queries more time; its log says why."

      - alert: TsdbSlowDisk
        expr: rate(wal_sync_seconds_sum{job="tsdb"}[5m]) / rate(wal_sync_seconds_count{job="tsdb"}[5m]) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} takes more than half a second for a sync, which every write waits for."

      - alert: TsdbLinesRefused
        expr: rate(ingest_lines_refused_total{job="tsdb"}[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps refusing lines. The answers that their sender gets say why."

      - alert: TsdbSamplesRejected
        expr: rate(ingest_samples_refused_total{job="tsdb"}[5m]) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} keeps rejecting samples sent by {{ $labels.protocol }}. The responses to their sender give the reason."

      - alert: TsdbQueriesWait
        expr: rate(query_wait_seconds_sum{job="tsdb"}[5m]) / rate(query_wait_seconds_count{job="tsdb"}[5m]) > 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} lets queries wait more than a second. /api/v1/status/active_queries shows for which others."

      - alert: TsdbQueryMemoryLow
        expr: query_memory_bytes{job="tsdb"} / query_memory_limit_bytes{job="tsdb"} > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has given queries nine tenths of Query:MaxTotalBytes."

      - alert: TsdbNoLeader
        expr: max(cluster_leader{job="tsdb"}) == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "The cluster has no leader, as too few members reach each other. tsdb cluster status says who is missing."

      - alert: TsdbCopyBehind
        expr: cluster_copies{job="tsdb", state="behind"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has not caught up with its cluster, which has a copy less meanwhile."
