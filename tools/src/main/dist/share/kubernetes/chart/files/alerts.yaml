# Prometheus alerting rules for daemons that are scraped as the job weave-net.
groups:
- name: weaved
  rules:
  - alert: WeavedDown
    expr: up{job="weave-net"} == 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "weaved on {{ $labels.instance }} does not respond"
      description: New pods cannot start on the node. Check the daemon's pod and its log.
  - alert: WeavedRestarting
    expr: changes(process_start_time_seconds{job="weave-net"}[30m]) >= 3
    labels: {severity: warning}
    annotations:
      summary: "weaved on {{ $labels.instance }} restarted {{ $value }} times in 30 minutes"
      description: Check the log of the previous container, and whether it reached its memory limit.
  - alert: WeavedFailure
    expr: weave_findings{job="weave-net", severity="fail"} > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "weaved on {{ $labels.instance }} reports {{ $labels.reason }}"
      description: Run `weave status` in the daemon's pod for the remedy.
  - alert: WeavedPolicyNotEnforced
    expr: weavenpc_policy_enforcement_errors{job="weave-net"} > 0
    for: 5m
    labels: {severity: critical}
    annotations:
      summary: "Network policies are not fully enforced on {{ $labels.instance }}"
      description: Run `weave policy status` in the daemon's pod.
  # Every daemon reports a failed node, so the next two count daemons instead of firing for each.
  - alert: WeavedPeersUnreachable
    expr: |
      count by (reason) (
        weave_findings{job="weave-net", reason=~"HostUnreachable|PeerNotConnected|ConnectionFailed|UdpBlocked"}
      )
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.reason }} is reported on {{ $value }} node(s)"
      description: Nodes need TCP 6783 and UDP 6783 and 6784 to each other. `weave status` names the peers.
  - alert: WeavedFastDatapathUnused
    expr: count by (reason) (weave_findings{job="weave-net", reason=~"FastDatapathBlocked|PathMtuTooSmall"})
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $labels.reason }} is reported on {{ $value }} node(s)"
      description: Traffic falls back to sleeve, which is slower. `weave status` names the peers and the remedy.
  - alert: WeavedConnectionTableFull
    expr: increase(weave_connection_table_overflow_packets_total{job="weave-net"}[10m]) > 0
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "New connections on {{ $labels.instance }} find no room in the connection table"
      description: "`weave status` names the port with most connections. Raise --connection-table-size if its pod needs them."
  - alert: WeavedApiServerUnreachable
    expr: weave_kubernetes_api_up{job="weave-net"} == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "weaved on {{ $labels.instance }} cannot reach the API server"
      description: The node does not receive changes of nodes, network policies and services.
  - alert: WeavedAllocationStalled
    expr: weave_ipam_pending_allocates{job="weave-net"} > 0
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "Pods on {{ $labels.instance }} are waiting for addresses"
      description: Run `weave status ipam` in the daemon's pod.
  - alert: WeavedAddressesLow
    expr: sum(weave_ips{job="weave-net", state="local-used"}) / max(weave_max_ips{job="weave-net"}) > 0.9
    for: 15m
    labels: {severity: warning}
    annotations:
      summary: "{{ $value | humanizePercentage }} of the pod addresses are in use"
      description: Pods cannot start once IPALLOC_RANGE is exhausted.
  - alert: WeavedAddressesUnreachable
    expr: max(weave_ipam_unreachable_percentage{job="weave-net"}) > 50
    for: 30m
    labels: {severity: warning}
    annotations:
      summary: "Unreachable nodes own {{ $value | humanize }}% of the pod addresses"
      description: Restore the nodes, or delete them from the cluster so that their addresses are reclaimed.
