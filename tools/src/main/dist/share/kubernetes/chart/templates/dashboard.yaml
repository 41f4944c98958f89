{{- if .Values.dashboard.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: weave-net-dashboard
  namespace: {{ quote .Values.dashboard.namespace }}
  labels: {{- include "weaved.labels" .Values.dashboard | nindent 4 }}
data:
  weaved.json: | {{- .Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
