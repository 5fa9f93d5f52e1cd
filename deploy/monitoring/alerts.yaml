# Alerts for Prometheus. docs/alerts.md says what each means and what to do.
#
# They expect the scrape job "groupmembership" for nodes and "groupmembership-operator" for the operator, and the label
# gm_cluster on the nodes of a cluster if there are several: docs/monitoring.md. critical: act now. warning: act today.
groups:
  - name: groupmembership
    rules:
      # If no node can be scraped, only the metric up is left.
      - alert: GroupMembershipNoLeader
        expr: |
          (
            sum by (gm_cluster) (gm_raft_is_leader)
            or
            sum by (gm_cluster) (0 * up{job="groupmembership"})
          ) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }} has no leader: nobody can join, and nobody who crashes is removed'
          runbook: docs/alerts.md#groupmembershipnoleader

      # A deposed leader steps down within seconds. Nodes without the label may belong to several clusters on purpose,
      # and a node may be scraped twice.
      - alert: GroupMembershipTwoLeaders
        expr: count by (gm_cluster) (max by (gm_cluster, instance) (gm_raft_is_leader{gm_cluster!=""}) == 1) > 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }} has {{ $value }} Raft leaders: its nodes are separate clusters, and each elects its own leaders'
          runbook: docs/alerts.md#groupmembershiptwoleaders

      # Based on what the leader reports. After one failure, a cluster of five is not at risk: it survives another one.
      - alert: GroupMembershipMajorityAtRisk
        expr: |
          max by (gm_cluster) (
            gm_nodes_live < gm_nodes
              and gm_nodes_live <= floor(gm_nodes / 2) + 1
              and gm_raft_is_leader == 1
          )
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }} stops if one more node fails: {{ $value }} are left'
          runbook: docs/alerts.md#groupmembershipmajorityatrisk

      # A pod that no longer exists is no target. Then only the leader reports that a node is missing, but not which
      # one.
      - alert: GroupMembershipNodeDown
        expr: |
          up{job="groupmembership"} == 0
          or on (gm_cluster)
          max by (gm_cluster) (gm_nodes - gm_nodes_live > 0 and gm_raft_is_leader == 1)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: {{ with or $labels.pod $labels.instance }}node {{ . }}{{ else }}a node{{ end }} is down, or can''t be scraped'
          runbook: docs/alerts.md#groupmembershipnodedown

      # Each node counts the removals of the whole cluster.
      - alert: GroupMembershipManyCrashes
        expr: |
          max by (gm_cluster) (increase(gm_removals_total{reason="crashed"}[5m])) > 4
          and
          max by (gm_cluster) (increase(gm_removals_total{reason="crashed"}[5m]))
              > 0.1 * max by (gm_cluster) (max_over_time(gm_members[5m]))
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: {{ $value | printf "%.0f" }} members crashed within 5 minutes, more than a tenth of all'
          runbook: docs/alerts.md#groupmembershipmanycrashes

      - alert: GroupMembershipMissedHeartbeats
        expr: rate(gm_heartbeat_misses_total[5m]) / rate(gm_heartbeat_acks_total[5m]) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: members miss more than one in 20 heartbeats of node {{ or $labels.pod $labels.instance }}'
          runbook: docs/alerts.md#groupmembershipmissedheartbeats

      # A missing majority has alerts of its own.
      - alert: GroupMembershipNodeStalled
        expr: gm_node_stalled_seconds{part!="majority"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: the {{ $labels.part }} of node {{ or $labels.pod $labels.instance }} makes no progress'
          runbook: docs/alerts.md#groupmembershipnodestalled

      # A node has only one log entry in progress, so a slow one delays all requests behind it.
      - alert: GroupMembershipSlowCommits
        expr: rate(gm_commit_seconds_sum[5m]) / rate(gm_commit_seconds_count[5m]) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: changes take {{ $value | humanizeDuration }} on node {{ or $labels.pod $labels.instance }}'
          runbook: docs/alerts.md#groupmembershipslowcommits

      - alert: GroupMembershipNodeLate
        expr: gm_heartbeat_lag_seconds > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: node {{ or $labels.pod $labels.instance }} lacks processor time, and finds crashes late'
          runbook: docs/alerts.md#groupmembershipnodelate

      # A single node that is cut off counts leases that the others have taken over.
      - alert: GroupMembershipLeasesLapsed
        expr: avg by (gm_cluster) (increase(gm_leases_lapsed_total[10m]) > bool 0) > 0.5
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: most nodes did not renew the leases of healthy members, so their work stopped'
          runbook: docs/alerts.md#groupmembershipleaseslapsed

      # A tenth of a large disk is plenty.
      - alert: GroupMembershipDiskNearlyFull
        expr: gm_disk_free_bytes < 0.1 * gm_disk_size_bytes and gm_disk_free_bytes < 2e9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: node {{ or $labels.pod $labels.instance }} has {{ $value | humanize1024 }}B of disk left, and ends when it is full'
          runbook: docs/alerts.md#groupmembershipdisknearlyfull

      - alert: GroupMembershipLimitNearlyReached
        expr: max by (gm_cluster, limit) (gm_limit_used / gm_limit_max) >= 0.75
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }} uses {{ $value | humanizePercentage }} of its limit "{{ $labels.limit }}", and refuses what does not fit'
          runbook: docs/alerts.md#groupmembershiplimitnearlyreached

      # Certificates are normally renewed with at least a third of their life left.
      - alert: GroupMembershipCertificateEnds
        expr: |
          gm_tls_certificate_expiry_seconds - time()
            < 0.2 * (gm_tls_certificate_expiry_seconds - gm_tls_certificate_start_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: the certificate of node {{ or $labels.pod $labels.instance }} ends in {{ $value | humanizeDuration }}, and nobody has renewed it'
          runbook: docs/alerts.md#groupmembershipcertificateends

      # Files don't fit together while they are being copied, and DNS does not know a node while it restarts.
      - alert: GroupMembershipNodeWarning
        expr: gm_node_warnings > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: node {{ or $labels.pod $labels.instance }} has a warning about its settings or files; gm check prints it'
          runbook: docs/alerts.md#groupmembershipnodewarning

      - alert: GroupMembershipWatchersRefused
        expr: increase(gm_watch_refused_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: node {{ or $labels.pod $labels.instance }} has all the watchers that it takes, and refuses more'
          runbook: docs/alerts.md#groupmembershipwatchersrefused

      - alert: GroupMembershipForgedHeartbeats
        expr: rate(gm_heartbeat_forged_total[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: node {{ or $labels.pod $labels.instance }} gets heartbeats that are sealed with another secret'
          runbook: docs/alerts.md#groupmembershipforgedheartbeats

      # Only the Raft leader counts, because a node that is cut off does not see a problem end.
      - alert: GroupMembershipNobodyWorks
        expr: |
          max by (gm_cluster, group, reason) (
            gm_group_problem_seconds{level="critical", reason!="ShardsUnowned"}
            and on (gm_cluster, instance) gm_raft_is_leader == 1
          ) > 120
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: work of {{ $labels.group }} has not been done for {{ $value | humanizeDuration }} ({{ $labels.reason }})'
          runbook: docs/alerts.md#groupmembershipnobodyworks

      - alert: GroupMembershipShardsUnowned
        expr: max by (gm_cluster, group, reason) (gm_shards_problem) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'Group membership {{ $labels.gm_cluster }}: shards of {{ $labels.group }} have no owner, or do not move ({{ $labels.reason }})'
          runbook: docs/alerts.md#groupmembershipshardsunowned

      - alert: GroupMembershipOperatorNoLeader
        expr: |
          (
            sum by (namespace) (gm_operator_is_leader)
            or
            sum by (namespace) (0 * up{job="groupmembership-operator"})
          ) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: 'No operator of group membership works: Services keep members that are gone, and no cluster is repaired'
          runbook: docs/alerts.md#groupmembershipoperatornoleader

      # A reconcile that conflicts with another change fails once, and then succeeds. One that keeps failing is retried
      # every 30 s.
      - alert: GroupMembershipOperatorFails
        expr: sum by (namespace) (increase(gm_operator_reconciles_total{outcome="failed"}[10m])) > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The operator of group membership keeps failing to look after a cluster'
          runbook: docs/alerts.md#groupmembershipoperatorfails
