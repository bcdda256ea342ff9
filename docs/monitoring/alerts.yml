# SPDX-License-Identifier: MIT
# Prometheus alerting rules for rumord; see docs/monitoring.md.
#
# Each condition raises one alert per cluster, not one per host that reports it. Most expressions
# look back over 5 minutes, so a flapping condition raises one continuous alert, and a momentary
# one raises none.
#
# If a target has a label that a metric has too, Prometheus renames the metric's to exported_NAME.
# The rules undo that for service and release, which service discovery often sets. A target's cluster
# and node replace rumord's. Targets with the label kind, reason or state need honor_labels: true.
groups:
  - name: rumord
    rules:
      # The reasons that rumor status has recently reported, labelled with cluster and node.
      - record: rumord:reason
        expr: >-
          max_over_time(rumord_reason[5m])
          * on (job, instance) group_left (cluster, node) rumord_info == 1

      # Without those that only follow from a host being cut off.
      - record: rumord:cause
        expr: >-
          rumord:reason unless (rumord:reason{reason=~"dead-members|no-quorum|stale|unasked"}
          and on (job, instance) rumord:reason{reason=~"alone|key|no-address"})

      - alert: RumordProblem
        expr: >-
          count by (cluster, reason)
          (rumord:cause{kind="problem", reason!~"leaving|member-disk|packet-loss"})
        for: 10m
        labels:
          severity: warning
        annotations: &reason
          summary: "rumord in cluster {{ $labels.cluster }}: {{ $labels.reason }}"
          description: >-
            Reported by {{ $value }} of the hosts, including
            {{ with printf "rumord:reason{cluster='%s',reason='%s'}" $labels.cluster $labels.reason | query -}}
            {{ . | sortByLabel "node" | first | label "node" }}{{ end }}.
            Run rumor status on that host for details.

      # Every host names such a member, so these two also fire if it cannot be scraped.
      - alert: RumordMemberDisk
        expr: >-
          max by (cluster, member) (max_over_time(rumord_member_failing_disk[5m])
          * on (job, instance) group_left (cluster) rumord_info)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "rumord in cluster {{ $labels.cluster }}: the disk of {{ $labels.member }} is full or failing"
          description: That host can neither save changes nor vote. Run rumor status there to see the error.

      - alert: RumordMemberLossy
        expr: >-
          max by (cluster, member) (max_over_time(rumord_member_lossy[5m])
          * on (job, instance) group_left (cluster) rumord_info)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "rumord in cluster {{ $labels.cluster }}: heavy packet loss on {{ $labels.member }}"
          description: Its services are still listed. Check the network and the load of that host.

      # Conditions that are harmless for now, but should not persist.
      - alert: RumordNote
        expr: >-
          count by (cluster, reason)
          (rumord:cause{kind="note", reason!~"insecure|suspects|absent-voter|quorum-at-risk"})
        for: 1h
        labels:
          severity: info
        annotations: *reason

      # There is a quorum, but with fewer voters than it should have.
      - alert: RumordQuorumAtRisk
        expr: count by (cluster, reason) (rumord:cause{reason=~"absent-voter|quorum-at-risk"})
        for: 10m
        labels:
          severity: warning
        annotations: *reason

      # No node has a quorum. A minority without one raises RumordSplit instead.
      - alert: RumordNoQuorum
        expr: >-
          max by (cluster) (max_over_time(rumord_quorum[5m])
          * on (job, instance) group_left (cluster) rumord_info) == 0
        labels:
          severity: critical
        annotations:
          summary: "rumord in cluster {{ $labels.cluster }}: no quorum"
          description: Locks and quorum writes fail. Run rumor status to see which voters must return or be repaired.

      # Prometheus scrapes more daemons than some node sees alive. Two jobs may scrape the same one.
      - alert: RumordSplit
        expr: >-
          count by (cluster) (count by (cluster, node, exported_node) (rumord_info))
          > min by (cluster) (max_over_time(rumord_members{state="alive"}[5m])
          * on (job, instance) group_left (cluster) rumord_info)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "rumord in cluster {{ $labels.cluster }}: network partition"
          description: >-
            {{ $value }} daemons are running, but at least one cannot reach all the others. Compare
            rumor members on several hosts, and check firewalls and links between them.

      # The second part is for jobs with other names, and lasts for a day after the last metrics.
      # The third is for the textfile collector, whose file is empty if rumord is down.
      - alert: RumordDown
        expr: >-
          max_over_time(up{job="rumord"}[5m]) == 0
          or max_over_time(up[5m]) == 0 and on (job, instance) max_over_time(rumord_info[1d])
          or node_textfile_mtime_seconds{file=~".*/rumord.prom"}
          unless on (job, instance) max_over_time(rumord_info[5m])
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "rumord on {{ $labels.instance }}: no metrics"
          description: >-
            The host, rumord or rumor-web is down. Run systemctl status rumord rumor-web on that
            host.

      - alert: RumordStateFills
        expr: >-
          max by (cluster) (rumord_state_bytes / rumord_state_max_bytes
          * on (job, instance) group_left (cluster) rumord_info) > 0.8
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "rumord in cluster {{ $labels.cluster }}: the state is at {{ $value | humanizePercentage }} of its size limit"
          description: >-
            At the limit, writes that grow the state are rejected. Delete unused keys, or raise
            limits.state_size_max on all hosts.

      # No host sees a passing instance, although some are registered.
      - alert: RumordServiceDown
        expr: >-
          max by (cluster, service) (label_replace(rumord_service_instances{state="passing"},
          "service", "$1", "exported_service", "(.+)")
          * on (job, instance) group_left (cluster) rumord_info) == 0
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "service {{ $labels.service }} in cluster {{ $labels.cluster }}: no passing instance"
          description: Run rumor service list --all {{ $labels.service }} to see why.

      # Any host's view counts, because a host that is cut off sees other followers as off.
      # Only rumor-web exports the metrics of releases.
      - alert: RumordReleaseFailed
        expr: >-
          max by (cluster, release, state)
          (label_replace(max_over_time(rumord_release_followers{state=~"failed|rejected"}[5m]),
          "release", "$1", "exported_release", "(.+)")
          * on (job, instance) group_left (cluster) rumord_info) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "release {{ $labels.release }} in cluster {{ $labels.cluster }}: {{ $labels.state }} on {{ $value }} of the followers"
          description: Run rumor release status {{ $labels.release }} to see why.

      # All hosts must agree, because a host that is cut off does not see the pusher.
      - alert: RumordRolloutAbandoned
        expr: >-
          min by (cluster, release) (label_replace(rumord_release_abandoned,
          "release", "$1", "exported_release", "(.+)")
          * on (job, instance) group_left (cluster) rumord_info) == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "release {{ $labels.release }} in cluster {{ $labels.cluster }}: the rollout is abandoned"
          description: >-
            Its pusher is gone, so hosts may run different releases. Run
            rumor release status {{ $labels.release }}, then resume or abort the rollout.
