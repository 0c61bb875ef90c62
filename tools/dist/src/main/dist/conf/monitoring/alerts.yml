# Prometheus alert rules for Kringle. Add this file to rule_files, and scrape /metrics of every node of a ring in one
# job whose name starts with "kringle".
groups:
  - name: kringle
    rules:
      - alert: KringleNodeDown
        expr: up{job=~"kringle.*"} == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot be scraped"
          description: "Run kringle status, and restart or replace the node."

      - alert: KringleNodeNotInRing
        expr: kringle_ring_active == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not joined its ring"
          description: "Look for join-pending in its log."

      - alert: KringleArcUnavailable
        expr: kringle_replication_unserved_longest_seconds > 15
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} stores keys that have no leader"
          description: "Bring back a majority of the replicas that kringle arc list shows."

      - alert: KringleArcDegraded
        expr: sum by (job) (kringle_replication_degraded) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Arcs of {{ $labels.job }} have a missing or lagging replica"
          description: "Another failure may make keys unavailable. Run kringle status."

      - alert: KringleUnsafeToStop
        expr: sum by (job) (kringle_health_risks) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} may lose data or availability with one more node"
          description: "Take no node away. kringle status names the risks."

      - alert: KringleHealthProblem
        expr: kringle_health_problems > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} reports a problem, such as lost data"
          description: "Run kringle status."

      - alert: KringleZoneCritical
        expr: sum by (job) (kringle_replication_critical_zones) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} would not survive the loss of a zone"
          description: "Add nodes in another zone. kringle status names the zone."

      - alert: KringleStorageFailed
        expr: kringle_replication_broken > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The storage of {{ $labels.instance }} has failed"
          description: "Look for replica-failed in its log, and check the disk."

      - alert: KringleWritesRejected
        expr: kringle_replication_writable == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is out of space"
          description: "Delete data, or add disk or heap."

      - alert: KringleDiskFillingUp
        expr: predict_linear(kringle_storage_disk_free_bytes[6h], 24 * 3600) < 0 or kringle_storage_disk_free_bytes < 2 ^ 30
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} has less than 1 GiB free, or will be full within a day"
          description: "Delete data, or add disk space or nodes."

      - alert: KringleMemoryFillingUp
        expr: kringle_storage_memory_used_bytes / (kringle_storage_memory_limit_bytes > 0) > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The data of {{ $labels.instance }} uses over 80 % of its memory limit"
          description: "Delete data, or increase the heap."

      - alert: KringleLeaderMemoryFillingUp
        expr: kringle_leader_memory_used_bytes / kringle_leader_memory_limit_bytes > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} uses over 80 % of its leader memory"
          description: "Finish or delete queues, schedules, sagas, leases or blobs, increase the heap, or add nodes."

      - alert: KringleSlowFsync
        expr: histogram_quantile(0.99, rate(kringle_storage_fsync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} takes over 250 ms to sync"
          description: "Writes wait for the disk. Move other load away from it."

      - alert: KringleCertificateExpiring
        expr: kringle_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires within 14 days"
          description: "Renew it with kringle ring-key admit. Lower the threshold for short-lived certificates."

      - alert: KringleMixedVersions
        expr: count by (job) (count by (job, version) (kringle_build_info)) > 1
        for: 2h
        labels:
          severity: warning
        annotations:
          summary: "The nodes of {{ $labels.job }} run different versions"
          description: "Finish the upgrade."

      - alert: KringleGroupLagging
        expr: max by (job, topic, group) (kringle_topics_group_lag) > 1000
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} is over 1000 messages behind on {{ $labels.topic }}"
          description: "Add members before the retention removes messages. See kringle topic describe."

      # Members count the operations of clients, so the clients' own counts (origin "self") are left out.
      - alert: KringleOperationsFailing
        expr: sum by (job) (rate(kringle_operation_seconds_count{origin!="self", outcome=~"unavailable|timeout|outcome_unknown|overloaded"}[5m])) / sum by (job) (rate(kringle_operation_seconds_count{origin!="self"}[5m])) > 0.05
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "Over 5 % of the operations of {{ $labels.job }} fail"
          description: "Run kringle status, and look at the outcomes on the dashboard."

      - alert: KringleClockSkew
        expr: abs(kringle_clock_skew_seconds) > 2
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from those of the other nodes"
          description: "Synchronize its clock. Meanwhile it uses the time of its neighbours."

      - alert: KringleLogLinesDropped
        expr: increase(kringle_log_dropped_lines_total[10m]) > 0
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} drops log lines"
          description: "Check the process, disk or appender that receives its log."

      - alert: KringleEventLoopBlocked
        expr: rate(kringle_loop_held_seconds_total[5m]) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The event loop of {{ $labels.instance }} is blocked over 10 % of the time"
          description: "Look for loop-held in its log, and check CPU and garbage collection."

      - alert: KringleSagasStuck
        expr: sum by (job) (kringle_sagas_stuck) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Sagas of {{ $labels.job }} wait for an operator"
          description: "Retry or skip them with kringle saga."
