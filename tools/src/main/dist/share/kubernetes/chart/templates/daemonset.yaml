apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: weave-net
  namespace: kube-system
  labels: {name: weave-net}
spec:
  minReadySeconds: 5
  # With maxSurge, the new pod starts beside the old one and takes over. Declare no ports: they would prevent it.
  updateStrategy: {{- toYaml .Values.updateStrategy | nindent 4 }}
  selector:
    matchLabels: {name: weave-net}
  template:
    metadata:
      labels: {name: weave-net}
      {{- if not (or .Values.privileged (include "weaved.hasAppArmorField" .)) }}
      annotations:
        container.apparmor.security.beta.kubernetes.io/weave: unconfined
      {{- end }}
    spec:
      hostNetwork: true
      # `weave attach` may name a container by its process, and `weave` waits for the daemon's process.
      hostPID: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
      serviceAccountName: weave-net
      terminationGracePeriodSeconds: 10
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 6 }}
      {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 6 }}
      {{- end }}
      containers:
      - name: weave
        image: {{ .Values.image }}
        command: [/usr/lib/weaved/libexec/kubernetes]
        env:
        # Settings, such as {name: IPALLOC_RANGE, value: 10.32.0.0/12}: see docs/operating/kubernetes-reference.md.
        {{- range $name, $value := .Values.env }}
        - {name: {{ $name }}, value: {{ quote $value }}}
        {{- end }}
        - name: NODE_NAME
          valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
        - name: WEAVE_POD_NAME
          valueFrom: {fieldRef: {fieldPath: metadata.name}}
        # For older images, so that a rollback stays encrypted. This one reads the volume "passwords".
        - name: WEAVE_PASSWORD
          valueFrom: {secretKeyRef: {name: weave-passwd, key: weave-passwd, optional: true}}
        {{- with .Values.extraEnv }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        securityContext:
          {{- if .Values.privileged }}
          # For a list of capabilities instead, see "Privileges" in docs/operating/kubernetes-reference.md.
          privileged: true
          {{- else }}
          {{- include "weaved.capabilities" . | nindent 10 }}
          {{- end }}
        # The probes check only this pod: a node's network must survive the API server and other nodes.
        startupProbe:
          exec: {command: [/usr/lib/weaved/libexec/kubernetes-probe]}
          timeoutSeconds: 5
          periodSeconds: 2
          failureThreshold: 90
        readinessProbe:
          # Removes the handler of Weave Net's probe, also where kubectl apply has not created it.
          httpGet: null
          exec: {command: [/usr/lib/weaved/libexec/kubernetes-probe]}
          timeoutSeconds: 5
        livenessProbe:
          exec: {command: [/usr/lib/weaved/libexec/kubernetes-probe]}
          timeoutSeconds: 10
          periodSeconds: 20
          failureThreshold: 6
        {{- with .Values.resources }}
        resources: {{- toYaml . | nindent 10 }}
        {{- end }}
        volumeMounts:
        - {name: socket, mountPath: /run/weave}
        # Runtimes mount the network namespaces of new pods here.
        - {name: namespaces, mountPath: /run/netns, mountPropagation: HostToContainer}
        - {name: tun, mountPath: /dev/net/tun}
        - {name: lock, mountPath: /run/xtables.lock}
        - {name: state, mountPath: /var/lib/weave}
        - {name: programs, mountPath: /opt/cni/bin}
        - {name: configuration, mountPath: /etc/cni/net.d}
        - {name: machine-id, mountPath: /etc/machine-id, readOnly: true}
        - {name: passwords, mountPath: /etc/weave/passwords, readOnly: true}
        {{- if .Values.loadKernelModules }}
        - {name: modules, mountPath: /lib/modules, readOnly: true}
        {{- end }}
      volumes:
      - {name: socket, hostPath: {path: /run/weave, type: DirectoryOrCreate}}
      - {name: namespaces, hostPath: {path: /run/netns, type: DirectoryOrCreate}}
      - {name: tun, hostPath: {path: /dev/net/tun, type: CharDevice}}
      - {name: lock, hostPath: {path: /run/xtables.lock, type: FileOrCreate}}
      - {name: state, hostPath: {path: /var/lib/weave, type: DirectoryOrCreate}}
      - {name: programs, hostPath: {path: {{ quote .Values.cni.binDir }}, type: DirectoryOrCreate}}
      - {name: configuration, hostPath: {path: {{ quote .Values.cni.confDir }}, type: DirectoryOrCreate}}
      - {name: machine-id, hostPath: {path: /etc/machine-id, type: FileOrCreate}}
      - {name: passwords, secret: {secretName: weave-passwd, optional: true, defaultMode: 256}}
      {{- if .Values.loadKernelModules }}
      - {name: modules, hostPath: {path: /lib/modules}}
      {{- end }}
