# SPDX-License-Identifier: MIT
# promtool test rules alerts-test.yml
rule_files:
  - alerts.yml
evaluation_interval: 1m

tests:
  # --- one of three hosts dies: the other two raise one alert ---
  - interval: 1m
    input_series:
      - series: up{job="rumord", instance="web1"}
        values: 1x60
      - series: up{job="rumord", instance="web2"}
        values: 1x60
      - series: up{job="rumord", instance="web3"}
        values: 1x9 0x50
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web3", node="web3", cluster="prod"}
        values: 1x9 stale
      - series: rumord_members{job="rumord", instance="web1", state="alive"}
        values: 3x9 2x50
      - series: rumord_members{job="rumord", instance="web2", state="alive"}
        values: 3x9 2x50
      - series: rumord_members{job="rumord", instance="web3", state="alive"}
        values: 3x9 stale
      - series: rumord_reason{job="rumord", instance="web1", reason="dead-members", kind="problem"}
        values: 0x9 1x50
      - series: rumord_reason{job="rumord", instance="web2", reason="dead-members", kind="problem"}
        values: 0x9 1x50
    alert_rule_test:
      - alertname: RumordDown
        eval_time: 14m
      - alertname: RumordDown
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: rumord, instance: web3}
            exp_annotations:
              summary: "rumord on web3: no metrics"
              description: The host, rumord or rumor-web is down. Run systemctl status rumord rumor-web on that host.
      - alertname: RumordSplit
        eval_time: 25m
      - alertname: RumordProblem
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, reason: dead-members}
            exp_annotations:
              summary: "rumord in cluster prod: dead-members"
              description: Reported by 2 of the hosts, including web1. Run rumor status on that host for details.

  # --- all are running, but two cannot reach the third ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web3", node="web3", cluster="prod"}
        values: 1x60
      - series: rumord_members{job="rumord", instance="web1", state="alive"}
        values: 3x9 2x19 3x30
      - series: rumord_members{job="rumord", instance="web2", state="alive"}
        values: 3x9 2x19 3x30
      - series: rumord_members{job="rumord", instance="web3", state="alive"}
        values: 3x9 1x19 3x30
      # Another cluster, healthy and smaller.
      - series: rumord_info{job="rumord", instance="lab1", node="lab1", cluster="lab"}
        values: 1x60
      - series: rumord_members{job="rumord", instance="lab1", state="alive"}
        values: 1x60
    alert_rule_test:
      - alertname: RumordSplit
        eval_time: 9m
      - alertname: RumordSplit
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: prod}
            exp_annotations:
              summary: "rumord in cluster prod: network partition"
              description: 3 daemons are running, but at least one cannot reach all the others. Compare rumor members on several hosts, and check firewalls and links between them.
      - alertname: RumordSplit
        eval_time: 32m

  # --- a momentary problem raises no alert, a flapping one a continuous alert ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x200
      - series: rumord_reason{job="rumord", instance="web1", reason="disk", kind="problem"}
        values: 0x9 1x2 0x100
      - series: rumord_reason{job="rumord", instance="web1", reason="no-udp", kind="problem"}
        values: 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 1 0 0 0 0 0 0 0 0 0
      - series: rumord_reason{job="rumord", instance="web1", reason="leaving", kind="problem"}
        values: 1x200
      - series: rumord_reason{job="rumord", instance="web1", reason="clock", kind="note"}
        values: 1x200
      - series: rumord_reason{job="rumord", instance="web1", reason="insecure", kind="note"}
        values: 1x200
      - series: rumord_state_bytes{job="rumord", instance="web1"}
        values: 90x200
      - series: rumord_state_max_bytes{job="rumord", instance="web1"}
        values: 100x200
    alert_rule_test:
      - alertname: RumordProblem
        eval_time: 16m
        exp_alerts: &flapping
          - exp_labels: {severity: warning, cluster: prod, reason: no-udp}
            exp_annotations:
              summary: "rumord in cluster prod: no-udp"
              description: Reported by 1 of the hosts, including web1. Run rumor status on that host for details.
      - alertname: RumordProblem
        eval_time: 29m
        exp_alerts: *flapping
      - alertname: RumordProblem
        eval_time: 40m
      - alertname: RumordNote
        eval_time: 30m
      - alertname: RumordNote
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: info, cluster: prod, reason: clock}
            exp_annotations:
              summary: "rumord in cluster prod: clock"
              description: Reported by 1 of the hosts, including web1. Run rumor status on that host for details.
      - alertname: RumordStateFills
        eval_time: 70m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod}
            exp_annotations:
              summary: "rumord in cluster prod: the state is at 90% of its size limit"
              description: At the limit, writes that grow the state are rejected. Delete unused keys, or raise limits.state_size_max on all hosts.

  # --- a half-broken member raises one alert with its name, however many hosts report it ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_member_lossy{job="rumord", instance="web1", member="web3", address="192.0.2.3:7117"}
        values: 1x20 stale
      - series: rumord_member_lossy{job="rumord", instance="web2", member="web3", address="192.0.2.3:7117"}
        values: 1x20 stale
      - series: rumord_member_failing_disk{job="rumord", instance="web1", member="web4", address="192.0.2.4:7117"}
        values: 1x20 stale
      - series: rumord_reason{job="rumord", instance="web1", reason="packet-loss", kind="problem"}
        values: 1x20 0x40
      - series: rumord_reason{job="rumord", instance="web1", reason="member-disk", kind="problem"}
        values: 1x20 0x40
    alert_rule_test:
      - alertname: RumordMemberLossy
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, member: web3}
            exp_annotations:
              summary: "rumord in cluster prod: heavy packet loss on web3"
              description: Its services are still listed. Check the network and the load of that host.
      - alertname: RumordMemberDisk
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, member: web4}
            exp_annotations:
              summary: "rumord in cluster prod: the disk of web4 is full or failing"
              description: That host can neither save changes nor vote. Run rumor status there to see the error.
      - alertname: RumordProblem
        eval_time: 15m
      - alertname: RumordMemberLossy
        eval_time: 30m

  # --- metrics through the textfile collector: an empty file means that rumord is down ---
  - interval: 1m
    input_series:
      - series: node_textfile_mtime_seconds{job="node", instance="web1", file="/var/lib/prometheus/node-exporter/rumord.prom"}
        values: 0+60x60
      - series: node_textfile_mtime_seconds{job="node", instance="web2", file="/var/lib/prometheus/node-exporter/rumord.prom"}
        values: 0+60x60
      - series: rumord_info{job="node", instance="web1", node="web1", cluster="prod"}
        values: 1x60
    alert_rule_test:
      - alertname: RumordDown
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: node, instance: web2, file: /var/lib/prometheus/node-exporter/rumord.prom}
            exp_annotations:
              summary: "rumord on web2: no metrics"
              description: The host, rumord or rumor-web is down. Run systemctl status rumord rumor-web on that host.

  # --- one node loses the quorum, and later the other one too ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_quorum{job="rumord", instance="web1"}
        values: 1x9 0x50
      - series: rumord_quorum{job="rumord", instance="web2"}
        values: 1x29 0x30
    alert_rule_test:
      - alertname: RumordNoQuorum
        eval_time: 25m
      - alertname: RumordNoQuorum
        eval_time: 40m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: prod}
            exp_annotations:
              summary: "rumord in cluster prod: no quorum"
              description: Locks and quorum writes fail. Run rumor status to see which voters must return or be repaired.

  # --- web3 is cut off, which leaves the others without a margin ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web3", node="web3", cluster="prod"}
        values: 1x60
      - series: rumord_reason{job="rumord", instance="web1", reason="quorum-at-risk", kind="note"}
        values: 1x60
      - series: rumord_reason{job="rumord", instance="web3", reason="alone", kind="problem"}
        values: 1x60
      - series: rumord_reason{job="rumord", instance="web3", reason="no-quorum", kind="problem"}
        values: 1x60
    alert_rule_test:
      - alertname: RumordQuorumAtRisk
        eval_time: 5m
      - alertname: RumordQuorumAtRisk
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, reason: quorum-at-risk}
            exp_annotations:
              summary: "rumord in cluster prod: quorum-at-risk"
              description: Reported by 1 of the hosts, including web1. Run rumor status on that host for details.
      - alertname: RumordProblem
        eval_time: 15m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, reason: alone}
            exp_annotations:
              summary: "rumord in cluster prod: alone"
              description: Reported by 1 of the hosts, including web3. Run rumor status on that host for details.

  # --- db fails everywhere; web is only out of reach of one host ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_service_instances{job="rumord", instance="web1", service="db", state="passing"}
        values: 1x9 0x9 1x40
      - series: rumord_service_instances{job="rumord", instance="web2", service="db", state="passing"}
        values: 1x9 0x9 1x40
      - series: rumord_service_instances{job="rumord", instance="web1", service="db", state="failing"}
        values: _x10 1x9 stale
      - series: rumord_service_instances{job="rumord", instance="web1", service="web", state="passing"}
        values: 2x60
      - series: rumord_service_instances{job="rumord", instance="web2", service="web", state="passing"}
        values: 0x60
    alert_rule_test:
      - alertname: RumordServiceDown
        eval_time: 11m
      - alertname: RumordServiceDown
        eval_time: 13m
        exp_alerts:
          - exp_labels: {severity: critical, cluster: prod, service: db}
            exp_annotations:
              summary: "service db in cluster prod: no passing instance"
              description: Run rumor service list --all db to see why.
      - alertname: RumordServiceDown
        eval_time: 21m

  # --- followers of nginx fail and reject; one of app fails briefly, and one is off ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_release_followers{job="rumord", instance="web1", release="nginx", state="failed"}
        values: 0x9 2x19 0x30
      - series: rumord_release_followers{job="rumord", instance="web2", release="nginx", state="failed"}
        values: 0x9 2x19 0x30
      - series: rumord_release_followers{job="rumord", instance="web1", release="nginx", state="rejected"}
        values: 0x9 1x19 0x30
      - series: rumord_release_followers{job="rumord", instance="web2", release="nginx", state="rejected"}
        values: 0x60
      - series: rumord_release_followers{job="rumord", instance="web1", release="app", state="failed"}
        values: 0x9 1x1 0x48
      - series: rumord_release_followers{job="rumord", instance="web1", release="app", state="off"}
        values: 1x60
    alert_rule_test:
      - alertname: RumordReleaseFailed
        eval_time: 14m
      - alertname: RumordReleaseFailed
        eval_time: 21m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, release: nginx, state: failed}
            exp_annotations:
              summary: "release nginx in cluster prod: failed on 2 of the followers"
              description: Run rumor release status nginx to see why.
          - exp_labels: {severity: warning, cluster: prod, release: nginx, state: rejected}
            exp_annotations:
              summary: "release nginx in cluster prod: rejected on 1 of the followers"
              description: Run rumor release status nginx to see why.
      - alertname: RumordReleaseFailed
        eval_time: 40m

  # --- the pusher of nginx is gone; that of app is only out of reach of one host ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="rumord", instance="web1", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_info{job="rumord", instance="web2", node="web2", cluster="prod"}
        values: 1x60
      - series: rumord_release_abandoned{job="rumord", instance="web1", release="nginx"}
        values: 0x9 1x19 0x30
      - series: rumord_release_abandoned{job="rumord", instance="web2", release="nginx"}
        values: 0x9 1x19 0x30
      - series: rumord_release_abandoned{job="rumord", instance="web1", release="app"}
        values: 0x60
      - series: rumord_release_abandoned{job="rumord", instance="web2", release="app"}
        values: 1x60
    alert_rule_test:
      - alertname: RumordRolloutAbandoned
        eval_time: 12m
      - alertname: RumordRolloutAbandoned
        eval_time: 16m
        exp_alerts:
          - exp_labels: {severity: warning, cluster: prod, release: nginx}
            exp_annotations:
              summary: "release nginx in cluster prod: the rollout is abandoned"
              description: Its pusher is gone, so hosts may run different releases. Run rumor release status nginx, then resume or abort the rollout.
      - alertname: RumordRolloutAbandoned
        eval_time: 31m

  # --- discovered targets have their own labels and job names, and two share a daemon ---
  - interval: 1m
    input_series:
      - series: rumord_info{job="node", instance="web1:9100", service="node", node="web1", cluster="prod"}
        values: 1x60
      - series: rumord_members{job="node", instance="web1:9100", service="node", state="alive"}
        values: 1x60
      - series: rumord_service_instances{job="node", instance="web1:9100", service="node", exported_service="db", state="passing"}
        values: 0x60
      - series: rumord_service_instances{job="node", instance="web1:9100", service="node", exported_service="node", state="passing"}
        values: 1x60
      - series: up{job="page", instance="web1:7118"}
        values: 1x29 0x30
      - series: up{job="other", instance="web1:80"}
        values: 0x60
      - series: rumord_info{job="page", instance="web1:7118", release="chart", node="web1", cluster="prod"}
        values: 1x29 stale
      - series: rumord_release_abandoned{job="page", instance="web1:7118", release="chart", exported_release="app"}
        values: 1x29 stale
      - series: rumord_release_abandoned{job="page", instance="web1:7118", release="chart", exported_release="nginx"}
        values: 0x29 stale
      - series: rumord_release_followers{job="page", instance="web1:7118", release="chart", exported_release="nginx", state="failed"}
        values: 1x29 stale
    promql_expr_test:
      - expr: count by (alertname, service, release) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="RumordServiceDown", service="db"}', value: 1}
          - {labels: '{alertname="RumordRolloutAbandoned", release="app"}', value: 1}
          - {labels: '{alertname="RumordReleaseFailed", release="nginx"}', value: 1}
      - expr: count by (job) (ALERTS{alertname="RumordDown", alertstate="firing"})
        eval_time: 45m
        exp_samples:
          - {labels: '{job="page"}', value: 1}
