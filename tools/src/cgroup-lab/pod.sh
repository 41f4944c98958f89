# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes are for Perl
# Part of tools/cgroup-lab: the DaemonSet on one node of tools/cluster.
. "$top/tools/src/cluster/settings.sh"
export WEAVED_CLUSTER=$work/cluster

cluster() { "$top/tools/cluster" "$@"; }
kubectl() { cluster kubectl "$@"; }
of_daemon_set() { kubectl -n kube-system get daemonset/weave-net -o "jsonpath=$1"; }

show_logs() {
    kubectl get pods -A -o wide || return 0
    kubectl get events -A | tail -n 20
    kubectl -n kube-system logs --tail=40 daemonset/weave-net
}

pods_of_weaved() { kubectl -n kube-system get pods -l name=weave-net -o name; }
has_one_pod() { [ "$(pods_of_weaved | wc -l)" = 1 ]; }

# Sets `daemon` to its pid, and `pod` to the cgroup that has its container and sandbox.
await_rollout() {
    patiently "waiting for the DaemonSet" kubectl -n kube-system rollout status daemonset/weave-net --timeout=10m
    until_true 120 has_one_pod || die "the previous pod does not end"
    daemon=$(daemon_in /sys/fs/cgroup)
    pod=$(dirname "$(cgroup_of "$daemon")")
}

expect_no_restart() {
    expect "restarts" "$(kubectl -n kube-system get "$(pods_of_weaved)" \
        -o 'jsonpath={.status.containerStatuses[0].restartCount}')" 0
    expect_no_oom_kill "$pod"
}

# run_pod NAME ARGUMENT...
run_pod() {
    kubectl run "$1" "--image=$BUSYBOX_IMAGE" "${@:2}"
    kubectl wait --for=condition=Ready "pod/$1" --timeout=5m
}

fetches() { [ "$(kubectl exec "$1" -- timeout 20 wget -qO- web/hostname)" = web ]; }

# expect_traffic POD: through CoreDNS and the service.
expect_traffic() {
    until_true 180 fetches "$1" || die "the pod $1 does not reach the service web"
    say "ok: the pod $1 reaches the service web"
}

table_entries() {
    cluster node 1 busybox wget -Y off -qO- http://127.0.0.1:6782/metrics \
        | awk '/^weave_connection_table_entries/ { sum += $2 } END { print sum }'
}

table_is_half_full() { [ "$(table_entries)" -ge 131072 ]; }

# Sends 131,070 UDP flows, each of which takes two entries. It pauses, because user-mode Linux refills a map's free
# list only on timer ticks.
fill_connection_table() {
    nsenter "--net=$(cluster netns default/client)" perl -MSocket -e '
        for (1 .. 2) {
            socket(my $socket, AF_INET, SOCK_DGRAM, 0) or die;
            for my $port (1 .. 65535) {
                send($socket, "x", 0, pack_sockaddr_in($port, inet_aton($ARGV[0])));
                select(undef, undef, undef, 0.01) if $port % 14 == 0;
            }
        }' "$(kubectl get pod web -o 'jsonpath={.status.podIP}')"
    until_true 120 table_is_half_full || die "the connection table has only $(table_entries) entries"
}

# The guest's one CPU is always busy, and a pod that requests 50m would get little of it. So the control plane and
# the node's own programs get low weights.
start_cluster() {
    mkdir /sys/fs/cgroup/control
    echo $$ >/sys/fs/cgroup/control/cgroup.procs
    cluster up --nodes 1 --no-weaved
    echo 30 >/sys/fs/cgroup/control/cpu.weight
    cluster node 1 sh -c 'echo 20 >/sys/fs/cgroup/init/cpu.weight'
}

test_pod() {
    local daemon pod request
    start_cluster
    cluster load "$input"/weaved-*-image-amd64.tar
    drop_page_cache
    kubectl apply -f "$input/weave.yaml"
    request=$(of_daemon_set '{.spec.template.spec.containers[0].resources.requests.memory}')
    request=${request%Mi}
    await_rollout
    measure "when the pod is ready" "$pod" "$request"
    # So the root of /sys/fs/cgroup is not the container's cgroup, and the JVM must find its own below it.
    expect "the privileged container's cgroup namespace" "$(readlink "/proc/$daemon/ns/cgroup")" \
        "$(cluster node 1 readlink /proc/1/ns/cgroup)"
    expect_jvm "$daemon" 1024 512 'no quota' 1

    run_pod web --port=80 --expose -- httpd -f -h /etc
    run_pod client
    expect_traffic client
    measure "with three pods" "$pod" "$request"
    patiently "filling the connection table" fill_connection_table
    measure "with $(table_entries) entries in the connection table" "$pod" "$request"
    expect_no_restart

    # Without a handover, whose timeout is too short for this guest.
    say "rolling out limits of 512Mi and 1.5 CPUs"
    kubectl -n kube-system patch daemonset/weave-net -p '{"spec": {
        "updateStrategy": {"rollingUpdate": {"maxSurge": 0, "maxUnavailable": 1}},
        "template": {"spec": {"containers": [
            {"name": "weave", "resources": {"limits": {"memory": "512Mi", "cpu": "1500m"}}}]}}}}'
    await_rollout
    expect_jvm "$daemon" 512 256 150000 1
    run_pod later
    expect_traffic later
    measure "after the rollout" "$pod" "$request"
    expect_no_restart
}
