# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/cluster: starts the nodes and enters them. ./node is what runs inside.

node_numbers() { find "$state/pid" -name 'node*' -printf '%f\n' | sed 's/^node//' | sort; }

check_node() {
    if ! [[ $1 =~ ^[1-9]$ ]] || ! pid_of "node$1" >/dev/null; then
        die "node '$1' is not running; the nodes are $(node_numbers | xargs)"
    fi
}

# Prints the pid of a node's first process, the child of its `unshare`.
init_of() { pgrep -P "$(pid_of "node$1")"; }

on_node() {
    nsenter --target "$(init_of "$1")" --mount --uts --ipc --net --pid --cgroup --root --wd "${@:2}"
}

node_is_up() { on_node "$1" test -e /run/booted && on_node "$1" ctr version; }

start_nodes() {
    local number node
    for number in $(seq "$1"); do
        node=node$number
        issue "$node" "/O=system:nodes/CN=system:node:$node" "IP:${NODE_NETWORK}1$number,DNS:$node"
        ip netns add "$name-$node"
        ip -n "$name" link add "$node" master lan up type veth peer name eth0 netns "$name-$node"
        ip -n "$name-$node" -batch - <<COMMANDS
link set lo up
link set eth0 up
$(address_commands "1$number" eth0)
$(by_family "route add default via ${NODE_NETWORK_4}1" "route add ::/0 via ${NODE_NETWORK_6}1" | tr , '\n')
COMMANDS
        spawn "$node" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin "WEAVED_FAMILIES=$FAMILIES" \
            "$top/tools/src/cluster/node" "$state" "$number"
    done
    for number in $(seq "$1"); do wait_for "containerd on node$number" node_is_up "$number"; done
}

# Imports image archives on all nodes at once. Nodes do not see all of the host's files.
load_images() {
    local number archive imports=() import
    for number in $(node_numbers); do
        for archive; do on_node "$number" ctr -n k8s.io images import - <"$archive" >/dev/null; done &
        imports+=($!)
    done
    for import in "${imports[@]}"; do
        patiently "importing images" wait "$import" || die "cannot import $*: want an archive of docker save"
    done
}

proxy_runs_in() { [ "$(on_node "$1" busybox wget -Y off -qO- http://127.0.0.1:10249/proxyMode)" = "$2" ]; }

switch_proxy_mode() {
    local number
    if [ "$(<"$state/proxy-mode")" != "$1" ]; then
        echo "$1" >"$state/proxy-mode"
        # shellcheck disable=SC2016 # expanded on the node, which then restarts kube-proxy
        for number in $(node_numbers); do on_node "$number" sh -c 'kill "$(cat /run/kube-proxy.pid)"'; done
    fi
    for number in $(node_numbers); do wait_for "kube-proxy on node$number" proxy_runs_in "$number" "$1"; done
}

# pod_netns NAMESPACE POD: looks the pod's sandbox up in the runtime's specifications.
pod_netns() {
    local number root sandbox path
    for number in $(node_numbers); do
        root=/proc/$(init_of "$number")/root
        for sandbox in "$root"/run/containerd/io.containerd.runtime.v2.task/k8s.io/*/config.json; do
            grep -qsF "\"io.kubernetes.cri.sandbox-name\":\"$2\"" "$sandbox" || continue
            grep -qF "\"io.kubernetes.cri.sandbox-namespace\":\"$1\"" "$sandbox" || continue
            path=$(grep -o '/run/netns/[^"]*' "$sandbox") || continue
            echo "$root$path"
            return
        done
    done
    die "pod $1/$2 is not running, or uses its node's network"
}

# Succeeds once the nodes' processes have exited and their cgroups are gone.
cgroups_are_gone() {
    local cgroup
    while read -r cgroup; do
        [ ! -d "$cgroup" ] || find "$cgroup" -depth -type d -exec rmdir {} + 2>/dev/null || return 1
    done <"$state/cgroups"
}

remove_cgroups() {
    [ ! -e "$state/cgroups" ] || until_true 60 cgroups_are_gone \
        || die "processes of the nodes still run: see the cgroups in $state/cgroups"
}
