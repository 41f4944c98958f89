# shellcheck shell=bash disable=SC2154,SC2034,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/cgroup-lab: the package under systemd, on the machine `disk` of tools/package-lab.
. "$top/tools/src/package-lab/machines.sh"
. "$top/tools/src/package-lab/life-cycle.sh"

# Everything takes longer in a guest.
BOOT_SECONDS=600
COMMAND_SECONDS=900
SERVICE=/sys/fs/cgroup/weaved-lab-$$-disk/system.slice/weaved.service
# Of docs/operating/production.md.
SIZING_MIB=256

show_logs() {
    inside 'journalctl -n 40 -u weaved' || true
    tail -n 60 "$work/log"
    dmesg | grep -i 'out of memory' || true
}

# configure SETTING...: replaces the unit's drop-in.
configure() {
    local folder=$work/disk/etc/systemd/system/weaved.service.d
    mkdir -p "$folder"
    printf '%s\n' '[Service]' "TimeoutStartSec=$COMMAND_SECONDS" "$@" >"$folder/limits.conf"
    inside 'systemctl daemon-reload'
}

# install_with SETTING...: boots systemd on the guest's own files, and installs the package.
install_with() {
    mkdir "$work"/{disk,upper,overlay}
    mount -t overlay -o "lowerdir=/,upperdir=$work/upper,workdir=$work/overlay" disk "$work/disk"
    cp "$input/weaved.deb" "$work/disk/var/tmp/"
    echo '+cpu +memory +pids' >/sys/fs/cgroup/cgroup.subtree_control
    say "booting systemd"
    boot disk
    configure "$@"
    say "installing the package with $*"
    inside 'dpkg --unpack /var/tmp/weaved.deb'
    drop_page_cache
    inside "dpkg --configure weaved; systemctl -q is-active weaved; $RUNS_INSTALLED_FILES"
}

# open_as_service DEVICE: prints the outcome.
open_as_service() {
    (echo $BASHPID >"$SERVICE/cgroup.procs" && : <"$1" && echo allowed) 2>&1 | sed 's/.*: //' || true
}

expect_device_policy() {
    expect "BPF programs for DeviceAllow" "$(bpftool cgroup show "$SERVICE" 2>/dev/null | grep -c device)" 1
    expect /dev/net/tun "$(open_as_service /dev/net/tun)" allowed
    : </dev/kmsg
    expect /dev/kmsg "$(open_as_service /dev/kmsg)" 'Operation not permitted'
}

expect_no_restart() {
    inside 'systemctl -q is-active weaved; [ "$(systemctl show --value -p NRestarts weaved)" = 0 ]' \
        || die "the daemon has ended"
    expect_no_oom_kill "$SERVICE"
}

# Both daemons share the unit's limits meanwhile.
expect_handover() {
    inside 'before=$(systemctl show --value -p MainPID weaved)
        systemctl reload weaved
        [ "$before" != "$(systemctl show --value -p MainPID weaved)" ]
        journalctl --sync; journalctl _PID=$before | grep "The new daemon has taken over"
        ip netns exec one ping -c 1 -w 120 10.2.0.2' || die "the reload has failed"
    say "ok: a reload hands over, and containers still reach each other"
}

# A process in a cgroup such as Docker's systemd driver creates.
expect_container_id() {
    inside 'id=$(echo container | sha256sum | cut -c1-64)
        systemd-run --quiet --unit=docker-$id -p Type=exec -p PrivateNetwork=yes sleep infinity
        weave attach 10.2.0.3/16 $(systemctl show --value -p MainPID docker-$id)
        weave ps | grep "^$(echo $id | cut -c1-12) .* 10.2.0.3/16"' || die "the container's id is not recognised"
    say "ok: a container's id is read from its cgroup"
}

# write_policies COUNT
write_policies() {
    awk -v "count=$1" 'BEGIN {
        for (policy = 0; policy < count; policy++) {
            printf "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p%d},", policy
            printf " spec: {podSelector: {names: ["
            for (name = 0; name < 50; name++) printf "%sc%d-%d-%d", name ? ", " : "", count, policy, name
            print "]}}}"
        }
    }' >"$work/disk/etc/weave/policy.new"
    mv "$work"/disk/etc/weave/policy.{new,yaml}
}

# Every edit turns the previous policies into garbage in the old generation, which the JVM collects only when the
# heap has reached its maximum.
edit_policies() {
    local count
    for count in $(seq 1001 1012); do
        write_policies "$count"
        inside 'until journalctl -n 20 -u weaved | grep "policies: '"$count"'"; do sleep 0.5; done'
        [ "$(daemon_in "$SERVICE")" = "$1" ] || die "the daemon has ended after $((count - 1000)) edits"
    done
}

test_service() {
    local daemon
    install_with MemoryMax=1G CPUQuota=100%
    expect_jvm "$(daemon_in "$SERVICE")" 1024 512 100000 1
    expect_device_policy
    measure "after the start" "$SERVICE" "$SIZING_MIB"

    say "attaching containers on two hosts"
    make_hosts
    join_hosts fastdp
    expect_container_id
    expect_handover
    measure "after a reload" "$SERVICE" "$SIZING_MIB"
    expect_no_restart

    say "restarting with sleeve and MemoryMax=512M"
    configure MemoryMax=512M
    join_hosts sleeve --datapath=sleeve
    inside 'ip netns exec one iperf3 -c 10.2.0.2 --bidir -t 10'
    measure "after 10 s of TCP over sleeve" "$SERVICE" "$SIZING_MIB"
    expect_handover
    measure "after that reload" "$SERVICE" "$SIZING_MIB"
    expect_no_restart

    say "editing a policy file 12 times with MemoryMax=320M"
    configure MemoryMax=320M
    write_policies 1
    inside 'systemctl stop host2; echo --policy=/etc/weave/policy.yaml >/etc/weave/weaved.conf
        systemctl restart weaved'
    daemon=$(daemon_in "$SERVICE")
    edit_policies "$daemon"
    measure "after the edits" "$SERVICE" 320
    expect_no_restart
    expect_jvm "$daemon" 320 160 'no quota' 1
}

# expect_threads PID QUEUES INGRESS-THREADS
expect_threads() {
    expect "queues" "$(cat "/proc/$1"/task/*/comm 2>/dev/null | grep -c '^weave-d')" "$2"
    expect "separate ingress threads" "$(cat "/proc/$1"/task/*/comm 2>/dev/null | grep -c '^weave-i')" "$3"
}

test_cpus() {
    local daemon
    # The optimizing compiler takes an emulator minutes.
    local settings=(MemoryMax=1G Environment=WEAVED_JAVA_OPTS=-XX:TieredStopAtLevel=1)
    install_with "${settings[@]}" CPUQuota=150%
    daemon=$(daemon_in "$SERVICE")
    expect_jvm "$daemon" 1024 512 150000 2
    expect_threads "$daemon" 1 0
    expect_device_policy
    measure "with a quota of 1.5 CPUs" "$SERVICE" "$SIZING_MIB"
    expect_no_restart

    say "restarting without CPUQuota"
    configure "${settings[@]}"
    inside 'systemctl restart weaved'
    daemon=$(daemon_in "$SERVICE")
    expect_jvm "$daemon" 1024 512 'no quota' 8
    expect_threads "$daemon" 2 2
    inside 'ip netns add one; ip netns add two; weave attach 10.2.0.1/16 one; weave attach 10.2.0.2/16 two
        ip netns exec one ping -c 1 -w 60 10.2.0.2'
    measure "with 8 CPUs" "$SERVICE" "$SIZING_MIB"
    expect_no_restart
}
