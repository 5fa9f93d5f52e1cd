# promtool test rules: each alert fires when it should, and stays quiet otherwise. PrometheusIT runs it.
rule_files: [../../../../../../deploy/monitoring/alerts.yaml]
evaluation_interval: 1m
tests:
  - name: an election is no alert, a cluster without a leader is
    interval: 30s
    input_series:
      - {series: 'gm_raft_is_leader{gm_cluster="shop/demo", instance="a"}', values: '1x9 0 0x20'}
      - {series: 'gm_raft_is_leader{gm_cluster="shop/demo", instance="b"}', values: '0x9 0 1x9 0x20'}
      - {series: 'gm_raft_is_leader{gm_cluster="shop/other", instance="c"}', values: '1x40'}
    alert_rule_test:
      - {alertname: GroupMembershipNoLeader, eval_time: 6m}
      - alertname: GroupMembershipNoLeader
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: shop/demo}
            exp_annotations:
              summary: 'Group membership shop/demo has no leader: nobody can join, and nobody who crashes is removed'
              runbook: docs/alerts.md#groupmembershipnoleader

  - name: a cluster of which no node can be scraped has no leader that anybody knows of
    interval: 1m
    input_series:
      - {series: 'up{job="groupmembership", gm_cluster="shop/demo", instance="a"}', values: '1x4 0x10'}
      - {series: 'gm_raft_is_leader{gm_cluster="shop/demo", instance="a"}', values: '1x4 stale'}
      - {series: 'up{job="another", instance="x"}', values: '0x15'}
    alert_rule_test:
      - {alertname: GroupMembershipNoLeader, eval_time: 4m}
      - alertname: GroupMembershipNoLeader
        eval_time: 8m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: shop/demo}
            exp_annotations:
              summary: 'Group membership shop/demo has no leader: nobody can join, and nobody who crashes is removed'
              runbook: docs/alerts.md#groupmembershipnoleader

  # three: one of three is down; five: one of five is; one: a single node has never had a majority to lose
  - name: a cluster that survives no more failures is at risk
    interval: 1m
    input_series:
      - {series: 'gm_nodes{gm_cluster="three", instance="a"}', values: '3x40'}
      - {series: 'gm_nodes_live{gm_cluster="three", instance="a"}', values: '3x9 2x30'}
      - {series: 'gm_raft_is_leader{gm_cluster="three", instance="a"}', values: '1x40'}
      - {series: 'gm_nodes{gm_cluster="five", instance="b"}', values: '5x40'}
      - {series: 'gm_nodes_live{gm_cluster="five", instance="b"}', values: '4x40'}
      - {series: 'gm_raft_is_leader{gm_cluster="five", instance="b"}', values: '1x40'}
      - {series: 'gm_nodes{gm_cluster="one", instance="c"}', values: '1x40'}
      - {series: 'gm_nodes_live{gm_cluster="one", instance="c"}', values: '1x40'}
      - {series: 'gm_raft_is_leader{gm_cluster="one", instance="c"}', values: '1x40'}
    alert_rule_test:
      - {alertname: GroupMembershipMajorityAtRisk, eval_time: 20m}
      - alertname: GroupMembershipMajorityAtRisk
        eval_time: 26m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: three}
            exp_annotations:
              summary: 'Group membership three stops if one more node fails: 2 are left'
              runbook: docs/alerts.md#groupmembershipmajorityatrisk

  # by-scrape: a target does not answer; by-leader: a pod is gone, and its target with it; restart: back in time
  - name: a node that is down is named if Prometheus knows it
    interval: 1m
    input_series:
      - {series: 'up{job="groupmembership", gm_cluster="by-scrape", instance="10.0.0.1:7700"}', values: '1x4 0x15'}
      - {series: 'up{job="groupmembership", gm_cluster="by-scrape", instance="10.0.0.2:7700"}', values: '1x20'}
      - {series: 'gm_nodes{gm_cluster="by-scrape", instance="10.0.0.2:7700"}', values: '3x20'}
      - {series: 'gm_nodes_live{gm_cluster="by-scrape", instance="10.0.0.2:7700"}', values: '3x4 2x15'}
      - {series: 'gm_raft_is_leader{gm_cluster="by-scrape", instance="10.0.0.2:7700"}', values: '1x20'}
      - {series: 'up{job="groupmembership", gm_cluster="by-leader", instance="b"}', values: '1x20'}
      - {series: 'gm_nodes{gm_cluster="by-leader", instance="b"}', values: '3x20'}
      - {series: 'gm_nodes_live{gm_cluster="by-leader", instance="b"}', values: '3x4 2x15'}
      - {series: 'gm_raft_is_leader{gm_cluster="by-leader", instance="b"}', values: '1x20'}
      - {series: 'up{job="groupmembership", gm_cluster="restart", instance="c"}', values: '1x4 0x3 1x15'}
    alert_rule_test:
      - {alertname: GroupMembershipNodeDown, eval_time: 8m}
      - alertname: GroupMembershipNodeDown
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: by-scrape, job: groupmembership, instance: '10.0.0.1:7700'}
            exp_annotations:
              summary: "Group membership by-scrape: node 10.0.0.1:7700 is down, or can't be scraped"
              runbook: docs/alerts.md#groupmembershipnodedown
          - exp_labels: {severity: warning, gm_cluster: by-leader}
            exp_annotations:
              summary: "Group membership by-leader: a node is down, or can't be scraped"
              runbook: docs/alerts.md#groupmembershipnodedown

  # many: 20 of 100; few: 3 of 10; of-many: 20 of 1,000; rolled: 50 of 100 leave in good order
  - name: many crashes at once are counted once, although each node tells of them
    interval: 1m
    input_series:
      - {series: 'gm_removals_total{gm_cluster="many", instance="a", reason="crashed"}', values: '7x9 27x10'}
      - {series: 'gm_removals_total{gm_cluster="many", instance="b", reason="crashed"}', values: '0x9 20x10'}
      - {series: 'gm_members{gm_cluster="many", instance="a"}', values: '100x9 80x10'}
      - {series: 'gm_removals_total{gm_cluster="few", instance="c", reason="crashed"}', values: '0x9 3x10'}
      - {series: 'gm_members{gm_cluster="few", instance="c"}', values: '10x9 7x10'}
      - {series: 'gm_removals_total{gm_cluster="of-many", instance="d", reason="crashed"}', values: '0x9 20x10'}
      - {series: 'gm_members{gm_cluster="of-many", instance="d"}', values: '1000x9 980x10'}
      - {series: 'gm_removals_total{gm_cluster="rolled", instance="e", reason="left"}', values: '0x9 50x10'}
      - {series: 'gm_removals_total{gm_cluster="rolled", instance="e", reason="crashed"}', values: '0x20'}
      - {series: 'gm_members{gm_cluster="rolled", instance="e"}', values: '100x20'}
    alert_rule_test:
      - {alertname: GroupMembershipManyCrashes, eval_time: 9m}
      - alertname: GroupMembershipManyCrashes
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: many}
            exp_annotations:
              summary: 'Group membership many: 20 members crashed within 5 minutes, more than a tenth of all'
              runbook: docs/alerts.md#groupmembershipmanycrashes

  # a: one in ten is missed; b: one in 100; c: has no members
  - name: members that miss heartbeats
    interval: 1m
    input_series:
      - {series: 'gm_heartbeat_misses_total{gm_cluster="shop/demo", pod="demo-0"}', values: '0+12x30'}
      - {series: 'gm_heartbeat_acks_total{gm_cluster="shop/demo", pod="demo-0"}', values: '0+120x30'}
      - {series: 'gm_heartbeat_misses_total{gm_cluster="shop/demo", pod="demo-1"}', values: '0+1x30'}
      - {series: 'gm_heartbeat_acks_total{gm_cluster="shop/demo", pod="demo-1"}', values: '0+100x30'}
      - {series: 'gm_heartbeat_misses_total{gm_cluster="shop/demo", pod="demo-2"}', values: '0x30'}
      - {series: 'gm_heartbeat_acks_total{gm_cluster="shop/demo", pod="demo-2"}', values: '0x30'}
    alert_rule_test:
      - {alertname: GroupMembershipMissedHeartbeats, eval_time: 9m}
      - alertname: GroupMembershipMissedHeartbeats
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: members miss more than one in 20 heartbeats of node demo-0'
              runbook: docs/alerts.md#groupmembershipmissedheartbeats

  # a: 500 ms each; b: 5 ms each; c: an idle node sends nothing
  - name: slow commits
    interval: 1m
    input_series:
      - {series: 'gm_commit_seconds_sum{gm_cluster="shop/demo", pod="demo-0"}', values: '0+50x20'}
      - {series: 'gm_commit_seconds_count{gm_cluster="shop/demo", pod="demo-0"}', values: '0+100x20'}
      - {series: 'gm_commit_seconds_sum{gm_cluster="shop/demo", pod="demo-1"}', values: '0+0.5x20'}
      - {series: 'gm_commit_seconds_count{gm_cluster="shop/demo", pod="demo-1"}', values: '0+100x20'}
      - {series: 'gm_commit_seconds_sum{gm_cluster="shop/demo", pod="demo-2"}', values: '9x20'}
      - {series: 'gm_commit_seconds_count{gm_cluster="shop/demo", pod="demo-2"}', values: '9x20'}
    alert_rule_test:
      - {alertname: GroupMembershipSlowCommits, eval_time: 5m}
      - alertname: GroupMembershipSlowCommits
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: changes take 500ms on node demo-0'
              runbook: docs/alerts.md#groupmembershipslowcommits

  - name: a stall that lasts
    interval: 30s
    input_series:
      - {series: 'gm_node_stalled_seconds{gm_cluster="shop/demo", pod="demo-0", part="disk"}', values: '0 0 10+30x10'}
      - {series: 'gm_node_stalled_seconds{gm_cluster="shop/demo", pod="demo-1", part="disk"}', values: '0 0 6 0x10'}
      - {series: 'gm_node_stalled_seconds{gm_cluster="shop/demo", pod="demo-2", part="majority"}', values: '0 0 10+30x10'}
    alert_rule_test:
      - {alertname: GroupMembershipNodeStalled, eval_time: 1m}
      - alertname: GroupMembershipNodeStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: shop/demo, pod: demo-0, part: disk}
            exp_annotations:
              summary: 'Group membership shop/demo: the disk of node demo-0 makes no progress'
              runbook: docs/alerts.md#groupmembershipnodestalled

  - name: a node that is late for more than a moment
    interval: 1m
    input_series:
      - {series: 'gm_heartbeat_lag_seconds{gm_cluster="shop/demo", pod="demo-0"}', values: '0.01x4 2.5x20'}
      - {series: 'gm_heartbeat_lag_seconds{gm_cluster="shop/demo", pod="demo-1"}', values: '0.01x4 2.5 2.5 0.01x18'}
    alert_rule_test:
      - {alertname: GroupMembershipNodeLate, eval_time: 8m}
      - alertname: GroupMembershipNodeLate
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: node demo-0 lacks processor time, and finds crashes late'
              runbook: docs/alerts.md#groupmembershipnodelate

  - name: leases that one node, and then a second one, did not renew
    interval: 1m
    input_series:
      - {series: 'gm_leases_lapsed_total{gm_cluster="shop/demo", pod="demo-0"}', values: '0x4 330x20'}
      - {series: 'gm_leases_lapsed_total{gm_cluster="shop/demo", pod="demo-1"}', values: '7x25'}
      - {series: 'gm_leases_lapsed_total{gm_cluster="shop/demo", pod="demo-2"}', values: '0x1 310x23'}
    alert_rule_test:
      - {alertname: GroupMembershipLeasesLapsed, eval_time: 4m}
      - alertname: GroupMembershipLeasesLapsed
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: shop/demo}
            exp_annotations:
              summary: 'Group membership shop/demo: most nodes did not renew the leases of healthy members, so their work stopped'
              runbook: docs/alerts.md#groupmembershipleaseslapsed
      - {alertname: GroupMembershipLeasesLapsed, eval_time: 20m}

  # a: 5 % of 1 GiB; b: half of it; c: 5 % of 1 TB
  - name: a small disk that is nearly full
    interval: 1m
    input_series:
      - {series: 'gm_disk_free_bytes{gm_cluster="shop/demo", pod="demo-0"}', values: '536870912x4 53687091x15'}
      - {series: 'gm_disk_size_bytes{gm_cluster="shop/demo", pod="demo-0"}', values: '1073741824x20'}
      - {series: 'gm_disk_free_bytes{gm_cluster="shop/demo", pod="demo-1"}', values: '536870912x20'}
      - {series: 'gm_disk_size_bytes{gm_cluster="shop/demo", pod="demo-1"}', values: '1073741824x20'}
      - {series: 'gm_disk_free_bytes{gm_cluster="shop/demo", pod="demo-2"}', values: '5e10x20'}
      - {series: 'gm_disk_size_bytes{gm_cluster="shop/demo", pod="demo-2"}', values: '1e12x20'}
    alert_rule_test:
      - {alertname: GroupMembershipDiskNearlyFull, eval_time: 8m}
      - alertname: GroupMembershipDiskNearlyFull
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: node demo-0 has 51.2MiB of disk left, and ends when it is full'
              runbook: docs/alerts.md#groupmembershipdisknearlyfull

  - name: a cluster that fills up
    interval: 1m
    input_series:
      - {series: 'gm_limit_used{gm_cluster="shop/demo", pod="demo-0", limit="memory"}', values: '70x4 85x15'}
      - {series: 'gm_limit_max{gm_cluster="shop/demo", pod="demo-0", limit="memory"}', values: '100x20'}
      - {series: 'gm_limit_used{gm_cluster="shop/demo", pod="demo-0", limit="store"}', values: '74x20'}
      - {series: 'gm_limit_max{gm_cluster="shop/demo", pod="demo-0", limit="store"}', values: '100x20'}
    alert_rule_test:
      - {alertname: GroupMembershipLimitNearlyReached, eval_time: 8m}
      - alertname: GroupMembershipLimitNearlyReached
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, limit: memory}
            exp_annotations:
              summary: 'Group membership shop/demo uses 85% of its limit "memory", and refuses what does not fit'
              runbook: docs/alerts.md#groupmembershiplimitnearlyreached

  # the time begins at 0: a certificate of 100 hours, issued 90 hours ago, and one issued an hour ago
  - name: a certificate that nobody renews
    interval: 1m
    input_series:
      - {series: 'gm_tls_certificate_start_seconds{gm_cluster="shop/demo", pod="demo-0"}', values: '-324000x40'}
      - {series: 'gm_tls_certificate_expiry_seconds{gm_cluster="shop/demo", pod="demo-0"}', values: '36000x40'}
      - {series: 'gm_tls_certificate_start_seconds{gm_cluster="shop/demo", pod="demo-1"}', values: '-3600x40'}
      - {series: 'gm_tls_certificate_expiry_seconds{gm_cluster="shop/demo", pod="demo-1"}', values: '356400x40'}
    alert_rule_test:
      - {alertname: GroupMembershipCertificateEnds, eval_time: 10m}
      - alertname: GroupMembershipCertificateEnds
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: the certificate of node demo-0 ends in 9h 40m 0s, and nobody has renewed it'
              runbook: docs/alerts.md#groupmembershipcertificateends

  # demo-0 keeps refusing, demo-1 did once
  - name: watchers that are refused
    interval: 1m
    input_series:
      - {series: 'gm_watch_refused_total{gm_cluster="shop/demo", pod="demo-0"}', values: '0x4 1+3x20'}
      - {series: 'gm_watch_refused_total{gm_cluster="shop/demo", pod="demo-1"}', values: '0x4 1x20'}
    alert_rule_test:
      - {alertname: GroupMembershipWatchersRefused, eval_time: 4m}
      - alertname: GroupMembershipWatchersRefused
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: node demo-0 has all the watchers that it takes, and refuses more'
              runbook: docs/alerts.md#groupmembershipwatchersrefused

  - name: heartbeats under another secret
    interval: 1m
    input_series:
      - {series: 'gm_heartbeat_forged_total{gm_cluster="shop/demo", pod="demo-0"}', values: '0x4 1+3x30'}
      - {series: 'gm_heartbeat_forged_total{gm_cluster="shop/demo", pod="demo-1"}', values: '0x4 1x30'}
    alert_rule_test:
      - {alertname: GroupMembershipForgedHeartbeats, eval_time: 10m}
      - alertname: GroupMembershipForgedHeartbeats
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: shop/demo, pod: demo-0}
            exp_annotations:
              summary: 'Group membership shop/demo: node demo-0 gets heartbeats that are sealed with another secret'
              runbook: docs/alerts.md#groupmembershipforgedheartbeats

  # one takes over from the other, and then goes too
  - name: operators of which none leads
    interval: 1m
    input_series:
      - {series: 'gm_operator_is_leader{namespace="groupmembership-system", pod="a"}', values: '1x4 stale'}
      - {series: 'gm_operator_is_leader{namespace="groupmembership-system", pod="b"}', values: '0x5 1x9 stale'}
      - {series: 'up{job="groupmembership-operator", namespace="groupmembership-system", pod="b"}', values: '1x14 0x20'}
    alert_rule_test:
      - {alertname: GroupMembershipOperatorNoLeader, eval_time: 14m}
      - alertname: GroupMembershipOperatorNoLeader
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: groupmembership-system}
            exp_annotations:
              summary: 'No operator of group membership works: Services keep members that are gone, and no cluster is repaired'
              runbook: docs/alerts.md#groupmembershipoperatornoleader

  # a: every 30 s; b: now and then
  - name: an operator that keeps failing
    interval: 1m
    input_series:
      - {series: 'gm_operator_reconciles_total{namespace="a", outcome="failed"}', values: '0+2x40'}
      - {series: 'gm_operator_reconciles_total{namespace="b", outcome="failed"}', values: '0x9 1x9 2x22'}
      - {series: 'gm_operator_reconciles_total{namespace="b", outcome="done"}', values: '0+6x40'}
    alert_rule_test:
      - {alertname: GroupMembershipOperatorFails, eval_time: 10m}
      - alertname: GroupMembershipOperatorFails
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, namespace: a}
            exp_annotations:
              summary: 'The operator of group membership keeps failing to look after a cluster'
              runbook: docs/alerts.md#groupmembershipoperatorfails

  # a: for good; b: during a handover
  - name: shards without an owner
    interval: 1m
    input_series:
      - {series: 'gm_shards_problem{gm_cluster="c", pod="c-0", group="n/a", reason="NoTakers"}', values: '1x9'}
      - {series: 'gm_shards_problem{gm_cluster="c", pod="c-1", group="n/a", reason="NoTakers"}', values: '1x9'}
      - {series: 'gm_shards_problem{gm_cluster="c", pod="c-0", group="n/b", reason="Assigning"}', values: '1 stale'}
    alert_rule_test:
      - {alertname: GroupMembershipShardsUnowned, eval_time: 1m}
      - alertname: GroupMembershipShardsUnowned
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: c, group: n/a, reason: NoTakers}
            exp_annotations:
              summary: 'Group membership c: shards of n/a have no owner, or do not move (NoTakers)'
              runbook: docs/alerts.md#groupmembershipshardsunowned

  # a: the reason changes; b: a failover; c: may not use its leader; d: known only to a node that is cut off
  - name: nobody works
    interval: 1m
    input_series:
      - {series: 'gm_raft_is_leader{gm_cluster="c", instance="0"}', values: '1x9'}
      - {series: 'gm_raft_is_leader{gm_cluster="c", instance="1"}', values: '0x9'}
      - {series: 'gm_group_problem_seconds{gm_cluster="c", instance="0", group="n/a", level="critical", reason="NoCandidate"}', values: '0 60 120 stale'}
      - {series: 'gm_group_problem_seconds{gm_cluster="c", instance="0", group="n/a", level="critical", reason="LeaderNotReady"}', values: '_ _ _ 180'}
      - {series: 'gm_group_problem_seconds{gm_cluster="c", instance="0", group="n/b", level="critical", reason="LeaderSilent"}', values: '_ _ _ 15'}
      - {series: 'gm_group_problem_seconds{gm_cluster="c", instance="0", group="n/c", level="warning", reason="NoCandidate"}', values: '0+60x9'}
      - {series: 'gm_group_problem_seconds{gm_cluster="c", instance="1", group="n/d", level="critical", reason="NoCandidate"}', values: '0+60x9'}
    alert_rule_test:
      - {alertname: GroupMembershipNobodyWorks, eval_time: 2m}
      - alertname: GroupMembershipNobodyWorks
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: c, group: n/a, reason: LeaderNotReady}
            exp_annotations:
              summary: 'Group membership c: work of n/a has not been done for 3m 0s (LeaderNotReady)'
              runbook: docs/alerts.md#groupmembershipnobodyworks

  # split: two clusters; election: the old leader is late; twice: two jobs scrape one node; the last two have no label
  - name: two lasting Raft leaders under one name
    interval: 1m
    input_series:
      - {series: 'gm_raft_is_leader{gm_cluster="split", instance="a"}', values: '1x9'}
      - {series: 'gm_raft_is_leader{gm_cluster="split", instance="b"}', values: '1x9'}
      - {series: 'gm_raft_is_leader{gm_cluster="election", instance="a"}', values: '1x6 0x2'}
      - {series: 'gm_raft_is_leader{gm_cluster="election", instance="b"}', values: '0x4 1x4'}
      - {series: 'gm_raft_is_leader{gm_cluster="twice", instance="a", job="one"}', values: '1x9'}
      - {series: 'gm_raft_is_leader{gm_cluster="twice", instance="a", job="two"}', values: '1x9'}
      - {series: 'gm_raft_is_leader{instance="x"}', values: '1x9'}
      - {series: 'gm_raft_is_leader{instance="y"}', values: '1x9'}
    alert_rule_test:
      - alertname: GroupMembershipTwoLeaders
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, gm_cluster: split}
            exp_annotations:
              summary: 'Group membership split has 2 Raft leaders: its nodes are separate clusters, and each elects its own leaders'
              runbook: docs/alerts.md#groupmembershiptwoleaders

  - name: a node's warning is an alert if it lasts, and until it is mended
    interval: 1m
    input_series:
      - {series: 'gm_node_warnings{gm_cluster="c", instance="a"}', values: '1 2x13 0x5'}
      - {series: 'gm_node_warnings{gm_cluster="c", instance="b"}', values: '0x9 1 1 0x8'}
    alert_rule_test:
      - alertname: GroupMembershipNodeWarning
        eval_time: 11m
        exp_alerts:
          - exp_labels: {severity: warning, gm_cluster: c, instance: a}
            exp_annotations:
              summary: 'Group membership c: node a has a warning about its settings or files; gm check prints it'
              runbook: docs/alerts.md#groupmembershipnodewarning
      - {alertname: GroupMembershipNodeWarning, eval_time: 16m}
