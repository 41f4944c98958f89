# shellcheck shell=bash disable=SC2034
# Versions and addresses of the cluster of tools/cluster, for that script and for its nodes.

KUBERNETES_VERSION=1.34.3
OLDEST_KUBERNETES_VERSION=1.24.3
[ "${WEAVED_KUBERNETES:-}" != oldest ] || KUBERNETES_VERSION=$OLDEST_KUBERNETES_VERSION
ETCD_VERSION=3.4.16
COREDNS_VERSION=1.8.4

# The API server is .1 of this /24, and node N is .1N.
NODE_NETWORK=192.0.2
API_ADDRESS=$NODE_NETWORK.1
POD_RANGE=10.32.0.0/12
SERVICE_RANGE=10.96.0.0/16
API_SERVICE_ADDRESS=10.96.0.1
DNS_SERVICE_ADDRESS=10.96.0.10

# Serves as the pods' sandbox, and for tests.
BUSYBOX_IMAGE=localhost/busybox:1
# Where nodes have kubelet, kube-proxy and CoreDNS.
NODE_PROGRAMS=/opt/kubernetes/bin
