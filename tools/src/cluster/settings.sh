# shellcheck shell=bash disable=SC2034
# Versions and addresses of the cluster of tools/cluster, for that script and for its nodes.

KUBERNETES_VERSION=1.34.3
OLDEST_KUBERNETES_VERSION=1.24.3
[ "${WEAVED_KUBERNETES:-}" != oldest ] || KUBERNETES_VERSION=$OLDEST_KUBERNETES_VERSION
ETCD_VERSION=3.4.16
COREDNS_VERSION=1.8.4

# The primary family comes first.
FAMILIES=${WEAVED_FAMILIES:-ipv4,ipv6}

# by_family IPV4 IPV6: prints the values for the cluster's families, with a comma between them.
by_family() {
    local values=${FAMILIES/ipv4/$1}
    echo "${values/ipv6/$2}"
}

primary() { if [[ $FAMILIES = ipv4* ]]; then echo "$1"; else echo "$2"; fi; }

# The API server is host 1 of these networks, and node N is host 1N.
NODE_NETWORK_4=192.0.2.
NODE_NETWORK_6=2001:db8::
NODE_NETWORK=$(primary $NODE_NETWORK_4 $NODE_NETWORK_6)
API_ADDRESS=${NODE_NETWORK}1
API_URL=https://$(primary "$API_ADDRESS" "[$API_ADDRESS]"):6443
POD_RANGE=$(by_family 10.32.0.0/12 fd00:10::/56)
SERVICE_RANGE=$(by_family 10.96.0.0/16 fd00:96::/112)
API_SERVICE_ADDRESS=$(primary 10.96.0.1 fd00:96::1)
DNS_SERVICE_ADDRESS=$(primary 10.96.0.10 fd00:96::a)

# Serves as the pods' sandbox, and for tests.
BUSYBOX_IMAGE=localhost/busybox:1
# Where nodes have kubelet, kube-proxy and CoreDNS.
NODE_PROGRAMS=/opt/kubernetes/bin
