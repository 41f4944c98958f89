{{- if .Values.podMonitor.enabled }}
{{- $address := splitList ":" (.Values.env.WEAVE_METRICS_ADDR | default "0.0.0.0:6782") }}
{{- if hasPrefix "127." (first $address) }}
{{- fail "podMonitor.enabled: Prometheus cannot reach the loopback address in env.WEAVE_METRICS_ADDR" }}
{{- end }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: weave-net
  namespace: kube-system
  labels: {{- include "weaved.labels" .Values.podMonitor | nindent 4 }}
spec:
  selector:
    matchLabels: {name: weave-net}
  podMetricsEndpoints:
  - path: /metrics
    interval: {{ .Values.podMonitor.interval }}
    relabelings:
    # The pods declare no port: with hostNetwork it would become a hostPort.
    - sourceLabels: [__meta_kubernetes_pod_ip]
      targetLabel: __address__
      replacement: "${1}:{{ last $address }}"
    # The alerts and the dashboard rely on these two.
    - {sourceLabels: [__meta_kubernetes_pod_node_name], targetLabel: instance}
    - {targetLabel: job, replacement: weave-net}
{{- end }}
