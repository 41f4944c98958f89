# Makes the DaemonSet remove weaved from every node. This cuts all pods off the network:
# see "Uninstalling" in docs/operating/kubernetes.md.
#   kubectl -n kube-system patch daemonset/weave-net --patch-file cleanup.yaml
spec:
  minReadySeconds: 0
  updateStrategy:
    rollingUpdate: {maxSurge: 0, maxUnavailable: 100%}
  template:
    spec:
      containers:
      - name: weave
        command: [/usr/lib/weaved/libexec/kubernetes-cleanup]
        startupProbe: null
        livenessProbe: null
        readinessProbe:
          $patch: replace
          exec: {command: [test, -e, /tmp/node-is-clean]}
          periodSeconds: 2
