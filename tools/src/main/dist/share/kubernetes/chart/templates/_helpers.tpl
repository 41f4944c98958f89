{{/* Not empty if the API has the field appArmorProfile. Older versions take an annotation. */}}
{{- define "weaved.hasAppArmorField" -}}
{{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}true{{ end -}}
{{- end }}

{{/* The labels of an optional object, given its values. */}}
{{- define "weaved.labels" -}}
{{- merge (dict "name" "weave-net") (.labels | default dict) | toYaml -}}
{{- end }}

{{/* The security context if `privileged` is false. */}}
{{- define "weaved.capabilities" -}}
privileged: false
{{- if include "weaved.hasAppArmorField" . }}
# The default profile forbids mounts and entering the namespaces of pods.
appArmorProfile: {type: Unconfined}
{{- end }}
{{- with .Values.seLinuxOptions }}
seLinuxOptions: {{- toYaml . | nindent 2 }}
{{- end }}
capabilities:
  drop: [ALL]
  add:
  # Interfaces, netfilter and raw sockets.
  - NET_ADMIN
  - NET_RAW
  # The BPF programs.
  - BPF
  - PERFMON
  # The namespaces of pods, and sysctls.
  - SYS_ADMIN
  - SYS_PTRACE
  {{- if .Values.loadKernelModules }}
  # br_netfilter and vxlan.
  - SYS_MODULE
  {{- end }}
  # Thread priorities and locked memory.
  - SYS_NICE
  - IPC_LOCK
  # Folders of the node that root does not own.
  - DAC_OVERRIDE
{{- end }}
