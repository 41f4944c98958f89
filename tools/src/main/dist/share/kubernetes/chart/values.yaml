# The manual's page operating/kubernetes-reference.md describes these values. The defaults produce ../weave.yaml.

# With a tag or a digest.
image: localhost/weaved:0.3.0
imagePullSecrets: []

# The daemon's settings: the variables in the manual's page operating/kubernetes-reference.md.
# Set IPALLOC_RANGE before the first installation if the pod CIDR is not 10.32.0.0/12.
# Set IPV6_PREFIX to the IPv6 pod CIDR if the cluster has one and was not made by kubeadm.
env:
  EXPECT_NPC: "1"
# Further variables, as in a container's `env`.
extraEnv: []

# The node's folders for CNI plugins and their configuration.
cni:
  binDir: /opt/cni/bin
  confDir: /etc/cni/net.d

# false: a list of capabilities instead. The container runtime must then allow /dev/net/tun by default.
privileged: true
# Used if `privileged` is false. Nodes without SELinux ignore it.
seLinuxOptions: {type: spc_t, level: s0}
# false: no SYS_MODULE and no /lib/modules. The node must then load br_netfilter itself.
loadKernelModules: true

# The heap takes at most 512 MB or half of the limit, and `weave` in the same container has its own.
# A CPU limit would delay frames.
resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 1Gi}

# A node needs room for a second pod during its update, or the scheduler evicts other pods. With maxSurge: 0
# and maxUnavailable: 1 the old pod stops first, and there is no handover.
updateStrategy:
  type: RollingUpdate
  rollingUpdate: {maxSurge: 1, maxUnavailable: 0}

nodeSelector: {}
tolerations:
- operator: Exists

# These two need the Prometheus Operator. It selects them by their labels.
podMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}

# A ConfigMap for Grafana's dashboard sidecar.
dashboard:
  enabled: false
  namespace: kube-system
  labels: {grafana_dashboard: "1"}
