# Unit tests of the alert rules, for promtool test rules. Each alert is silent at first, and then fires for one target.
rule_files:
  - ../tools/dist/src/main/dist/conf/monitoring/alerts.yml
tests:
  - interval: 1m
    input_series:
      - series: 'up{job="kringle", instance="a"}'
        values: 1 0 1 1 0x5
      - series: 'up{job="other", instance="b"}'
        values: 0x10
    alert_rule_test:
      - alertname: KringleNodeDown
        eval_time: 3m
      - alertname: KringleNodeDown
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: critical, job: kringle, instance: a}
            exp_annotations:
              summary: "a cannot be scraped"
              description: "Run kringle status, and restart or replace the node."

  - interval: 1m
    input_series:
      - series: 'kringle_replication_unserved_longest_seconds{job="kringle", instance="a"}'
        values: 3 3 3 20+60x5
    alert_rule_test:
      - alertname: KringleArcUnavailable
        eval_time: 2m
      - alertname: KringleArcUnavailable
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: kringle, instance: a}
            exp_annotations:
              summary: "a stores keys that have no leader"
              description: "Bring back a majority of the replicas that kringle arc list shows."

  - interval: 1m
    input_series:
      - series: 'kringle_storage_disk_free_bytes{job="kringle", instance="a"}'
        values: 50000000000x60 50000000000-200000000x120
      - series: 'kringle_storage_disk_free_bytes{job="kringle", instance="b"}'
        values: 50000000000x200
    alert_rule_test:
      - alertname: KringleDiskFillingUp
        eval_time: 1h
      - alertname: KringleDiskFillingUp
        eval_time: 3h
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle, instance: a}
            exp_annotations:
              summary: "The disk of a has less than 1 GiB free, or will be full within a day"
              description: "Delete data, or add disk space or nodes."

  - interval: 1m
    input_series:
      - series: 'kringle_storage_memory_used_bytes{job="kringle", instance="a"}'
        values: 70x15 90x20
      - series: 'kringle_storage_memory_limit_bytes{job="kringle", instance="a"}'
        values: 100x40
      - series: 'kringle_storage_memory_used_bytes{job="kringle", instance="b"}'
        values: 0x40
      - series: 'kringle_storage_memory_limit_bytes{job="kringle", instance="b"}'
        values: 0x40
    alert_rule_test:
      - alertname: KringleMemoryFillingUp
        eval_time: 15m
      - alertname: KringleMemoryFillingUp
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle, instance: a}
            exp_annotations:
              summary: "The data of a uses over 80 % of its memory limit"
              description: "Delete data, or increase the heap."

  - interval: 1m
    input_series:
      - series: 'kringle_storage_fsync_seconds_bucket{job="kringle", instance="a", le="0.25"}'
        values: 0+100x15 1500x25
      - series: 'kringle_storage_fsync_seconds_bucket{job="kringle", instance="a", le="0.5"}'
        values: 0+100x40
      - series: 'kringle_storage_fsync_seconds_bucket{job="kringle", instance="a", le="+Inf"}'
        values: 0+100x40
    alert_rule_test:
      - alertname: KringleSlowFsync
        eval_time: 15m
      - alertname: KringleSlowFsync
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle, instance: a}
            exp_annotations:
              summary: "The disk of a takes over 250 ms to sync"
              description: "Writes wait for the disk. Move other load away from it."

  - interval: 1m
    input_series:
      - series: 'kringle_certificate_expiry_timestamp_seconds{job="kringle", instance="a"}'
        values: 1211400x60
      - series: 'kringle_certificate_expiry_timestamp_seconds{job="kringle", instance="b"}'
        values: 7776000x60
    alert_rule_test:
      - alertname: KringleCertificateExpiring
        eval_time: 25m
      - alertname: KringleCertificateExpiring
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle, instance: a}
            exp_annotations:
              summary: "The certificate of a expires within 14 days"
              description: "Renew it with kringle ring-key admit. Lower the threshold for short-lived certificates."

  - interval: 1m
    input_series:
      - series: 'kringle_build_info{job="kringle", instance="a", version="1.0.0"}'
        values: 1x140
      - series: 'kringle_build_info{job="kringle", instance="b", version="1.1.0"}'
        values: 1x140
    alert_rule_test:
      - alertname: KringleMixedVersions
        eval_time: 1h
      - alertname: KringleMixedVersions
        eval_time: 130m
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle}
            exp_annotations:
              summary: "The nodes of kringle run different versions"
              description: "Finish the upgrade."

  - interval: 1m
    input_series:
      - series: 'kringle_topics_group_lag{job="kringle", instance="a", topic="orders", group="mail"}'
        values: 0+100x40
    alert_rule_test:
      - alertname: KringleGroupLagging
        eval_time: 20m
      - alertname: KringleGroupLagging
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle, topic: orders, group: mail}
            exp_annotations:
              summary: "Group mail is over 1000 messages behind on orders"
              description: "Add members before the retention removes messages. See kringle topic describe."

  - interval: 1m
    input_series:
      - series: 'kringle_operation_seconds_count{job="kringle", outcome="ok"}'
        values: 0+100x30
      - series: 'kringle_operation_seconds_count{job="kringle", outcome="unavailable"}'
        values: 0+1x10 30+20x20
    alert_rule_test:
      - alertname: KringleOperationsFailing
        eval_time: 10m
      - alertname: KringleOperationsFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: kringle}
            exp_annotations:
              summary: "Over 5 % of the operations of kringle fail"
              description: "Run kringle status, and look at the outcomes on the dashboard."

  # A ring that only clients use. The scraped client's own counts neither raise nor hide an alert.
  - interval: 1m
    input_series:
      - series: 'kringle_operation_seconds_count{job="kringle", instance="member", origin="client", outcome="ok"}'
        values: 0+100x30
      - series: 'kringle_operation_seconds_count{job="kringle", instance="member", origin="client", outcome="timeout"}'
        values: 0+4x10 50+10x20
      - series: 'kringle_operation_seconds_count{job="kringle", instance="client", origin="self", outcome="ok"}'
        values: 0+100x30
      - series: 'kringle_operation_seconds_count{job="kringle", instance="client", origin="self", outcome="timeout"}'
        values: 0+4x10 50+10x20
    alert_rule_test:
      - alertname: KringleOperationsFailing
        eval_time: 10m
      - alertname: KringleOperationsFailing
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: kringle}
            exp_annotations:
              summary: "Over 5 % of the operations of kringle fail"
              description: "Run kringle status, and look at the outcomes on the dashboard."

  - interval: 1m
    input_series:
      - series: 'kringle_health_risks{job="kringle", instance="a"}'
        values: 1x10 0x30
      - series: 'kringle_health_risks{job="kringle", instance="b"}'
        values: 0x9 1x31
      - series: 'kringle_health_problems{job="kringle", instance="a"}'
        values: 1 1 0x8 1x30
    alert_rule_test:
      - alertname: KringleUnsafeToStop
        eval_time: 14m
      - alertname: KringleUnsafeToStop
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, job: kringle}
            exp_annotations:
              summary: "kringle may lose data or availability with one more node"
              description: "Take no node away. kringle status names the risks."
      - alertname: KringleHealthProblem
        eval_time: 6m
      - alertname: KringleHealthProblem
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: critical, job: kringle, instance: a}
            exp_annotations:
              summary: "a reports a problem, such as lost data"
              description: "Run kringle status."
