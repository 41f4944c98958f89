# For `promtool test rules`, beside a copy of the chart's alerts.yaml. Each alert is silent at first, then fires.
rule_files: [alerts.yaml]
evaluation_interval: 1m
tests:
- name: b recovers, and c belongs to another job
  interval: 1m
  input_series:
  - {series: 'up{job="weave-net", instance="a"}', values: 0x9}
  - {series: 'up{job="weave-net", instance="b"}', values: 0 0 0 1x6}
  - {series: 'up{job="other", instance="c"}', values: 0x9}
  alert_rule_test:
  - {alertname: WeavedDown, eval_time: 4m}
  - alertname: WeavedDown
    eval_time: 6m
    exp_alerts:
    - exp_labels: {severity: critical, job: weave-net, instance: a}
      exp_annotations:
        summary: weaved on a does not respond
        description: New pods cannot start on the node. Check the daemon's pod and its log.
- name: b restarts once
  interval: 1m
  input_series:
  - {series: 'process_start_time_seconds{job="weave-net", instance="a"}', values: 1 1 2 2 3 3 4x3}
  - {series: 'process_start_time_seconds{job="weave-net", instance="b"}', values: 1 2x8}
  alert_rule_test:
  - {alertname: WeavedRestarting, eval_time: 5m}
  - alertname: WeavedRestarting
    eval_time: 7m
    exp_alerts:
    - exp_labels: {severity: warning, job: weave-net, instance: a}
      exp_annotations:
        summary: weaved on a restarted 3 times in 30 minutes
        description: Check the log of the previous container, and whether it reached its memory limit.
- name: b has only a warning
  interval: 1m
  input_series:
  - {series: 'weave_findings{job="weave-net", instance="a", reason="DuplicateAddress", severity="fail"}', values: 1x9}
  - {series: 'weave_findings{job="weave-net", instance="b", reason="NoPassword", severity="warn"}', values: 1x9}
  alert_rule_test:
  - {alertname: WeavedFailure, eval_time: 4m}
  - alertname: WeavedFailure
    eval_time: 6m
    exp_alerts:
    - exp_labels: {severity: critical, job: weave-net, instance: a, reason: DuplicateAddress}
      exp_annotations:
        summary: weaved on a reports DuplicateAddress
        description: Run `weave status` in the daemon's pod for the remedy.
- name: b enforces its policies
  interval: 1m
  input_series:
  - {series: 'weavenpc_policy_enforcement_errors{job="weave-net", instance="a"}', values: 1x9}
  - {series: 'weavenpc_policy_enforcement_errors{job="weave-net", instance="b"}', values: 0x9}
  alert_rule_test:
  - {alertname: WeavedPolicyNotEnforced, eval_time: 4m}
  - alertname: WeavedPolicyNotEnforced
    eval_time: 6m
    exp_alerts:
    - exp_labels: {severity: critical, job: weave-net, instance: a}
      exp_annotations:
        summary: Network policies are not fully enforced on a
        description: Run `weave policy status` in the daemon's pod.
- name: two daemons raise one alert
  interval: 1m
  input_series:
  - {series: 'weave_findings{job="weave-net", instance="a", reason="HostUnreachable", severity="warn"}', values: 1x12}
  - {series: 'weave_findings{job="weave-net", instance="b", reason="HostUnreachable", severity="warn"}', values: 3x12}
  - {series: 'weave_findings{job="weave-net", instance="c", reason="NoPassword", severity="warn"}', values: 1x12}
  alert_rule_test:
  - {alertname: WeavedPeersUnreachable, eval_time: 9m}
  - alertname: WeavedPeersUnreachable
    eval_time: 11m
    exp_alerts:
    - exp_labels: {severity: warning, reason: HostUnreachable}
      exp_annotations:
        summary: HostUnreachable is reported on 2 node(s)
        description: Nodes need TCP 6783 and UDP 6783 and 6784 to each other. `weave status` names the peers.
- name: b has another finding
  interval: 1m
  input_series:
  - {series: 'weave_findings{job="weave-net", instance="a", reason="PathMtuTooSmall", severity="warn"}', values: 2x17}
  - {series: 'weave_findings{job="weave-net", instance="b", reason="UdpBlocked", severity="warn"}', values: 1x17}
  alert_rule_test:
  - {alertname: WeavedFastDatapathUnused, eval_time: 14m}
  - alertname: WeavedFastDatapathUnused
    eval_time: 16m
    exp_alerts:
    - exp_labels: {severity: warning, reason: PathMtuTooSmall}
      exp_annotations:
        summary: PathMtuTooSmall is reported on 1 node(s)
        description: Traffic falls back to sleeve, which is slower. `weave status` names the peers and the remedy.
- name: only a finds no room
  interval: 1m
  input_series:
  - {series: 'weave_connection_table_overflow_packets_total{job="weave-net", instance="a", result="netfilter"}', values: 0+5x12}
  - {series: 'weave_connection_table_overflow_packets_total{job="weave-net", instance="b", result="netfilter"}', values: 7x12}
  alert_rule_test:
  - {alertname: WeavedConnectionTableFull, eval_time: 4m}
  - alertname: WeavedConnectionTableFull
    eval_time: 8m
    exp_alerts:
    - exp_labels: {severity: warning, job: weave-net, instance: a, result: netfilter}
      exp_annotations:
        summary: New connections on a find no room in the connection table
        description: "`weave status` names the port with most connections. Raise --connection-table-size if its pod needs them."
- name: b reconnects
  interval: 1m
  input_series:
  - {series: 'weave_kubernetes_api_up{job="weave-net", instance="a"}', values: 0x12}
  - {series: 'weave_kubernetes_api_up{job="weave-net", instance="b"}', values: 0x5 1x6}
  alert_rule_test:
  - {alertname: WeavedApiServerUnreachable, eval_time: 9m}
  - alertname: WeavedApiServerUnreachable
    eval_time: 11m
    exp_alerts:
    - exp_labels: {severity: warning, job: weave-net, instance: a}
      exp_annotations:
        summary: weaved on a cannot reach the API server
        description: The node does not receive changes of nodes, network policies and services.
- name: b gets its addresses
  interval: 1m
  input_series:
  - {series: 'weave_ipam_pending_allocates{job="weave-net", instance="a"}', values: 2x12}
  - {series: 'weave_ipam_pending_allocates{job="weave-net", instance="b"}', values: 1x5 0x6}
  alert_rule_test:
  - {alertname: WeavedAllocationStalled, eval_time: 9m}
  - alertname: WeavedAllocationStalled
    eval_time: 11m
    exp_alerts:
    - exp_labels: {severity: critical, job: weave-net, instance: a}
      exp_annotations:
        summary: Pods on a are waiting for addresses
        description: Run `weave status ipam` in the daemon's pod.
- name: two nodes share one range; usage passes the threshold after 20 minutes
  interval: 1m
  input_series:
  - {series: 'weave_ips{job="weave-net", instance="a", state="local-used"}', values: 50x40}
  - {series: 'weave_ips{job="weave-net", instance="b", state="local-used"}', values: 40x19 45x20}
  - {series: 'weave_max_ips{job="weave-net", instance="a"}', values: 100x40}
  - {series: 'weave_max_ips{job="weave-net", instance="b"}', values: 100x40}
  alert_rule_test:
  - {alertname: WeavedAddressesLow, eval_time: 34m}
  - alertname: WeavedAddressesLow
    eval_time: 36m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: 95% of the pod addresses are in use
        description: Pods cannot start once IPALLOC_RANGE is exhausted.
- name: the share passes the threshold after 10 minutes
  interval: 1m
  input_series:
  - {series: 'weave_ipam_unreachable_percentage{job="weave-net", instance="a"}', values: 50x9 60x32}
  - {series: 'weave_ipam_unreachable_percentage{job="weave-net", instance="b"}', values: 40x42}
  alert_rule_test:
  - {alertname: WeavedAddressesUnreachable, eval_time: 39m}
  - alertname: WeavedAddressesUnreachable
    eval_time: 41m
    exp_alerts:
    - exp_labels: {severity: warning}
      exp_annotations:
        summary: Unreachable nodes own 60% of the pod addresses
        description: Restore the nodes, or delete them from the cluster so that their addresses are reclaimed.
