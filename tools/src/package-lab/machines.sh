# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: fresh Debian systems. A machine's name is that of its disk, a folder in
# `work`. All output goes to $work/log.

MACHINE=$top/tools/src/test/package/machine
# By machine: the pid of its `unshare`.
declare -A launchers=()
BOOT_SECONDS=120
COMMAND_SECONDS=300

# make_disk NAME RELEASE PACKAGES: a minimal system with systemd and these further packages. It trusts
# the certificate authorities that this machine's operator has added, as a proxy may require.
make_disk() {
    local authorities=/usr/local/share/ca-certificates
    rm -rf --one-file-system "${work:?}/$1"
    patiently "creating it" mmdebstrap --quiet --variant=apt "--include=systemd-sysv,$3" \
        --dpkgopt='path-exclude=/usr/share/man/*' \
        --setup-hook="mkdir -p \"\$1$authorities\"; [ ! -d $authorities ] || cp -rLT $authorities \"\$1$authorities\"" \
        "$2" "$work/$1" "$mirror" || die "mmdebstrap failed"
    printf '127.0.0.1 localhost\n192.0.2.1 host1\n192.0.2.2 host2\n' >"$work/$1/etc/hosts"
}

init_of() { pgrep -P "${launchers[$1]}"; }

# on NAME COMMANDS: a shell of the machine runs them, and all have to succeed within COMMAND_SECONDS.
on() {
    timeout "$COMMAND_SECONDS" nsenter -a -t "$(init_of "$1")" env -i HOME=/root LC_ALL=C.UTF-8 \
        PATH=/usr/sbin:/usr/bin:/sbin:/bin DEBIAN_FRONTEND=noninteractive sh -ec "$2" </dev/null >>"$work/log" 2>&1
}

is_up() {
    [ "$(cat "/proc/$(init_of "$1")/comm" 2>/dev/null)" = systemd ] \
        && on "$1" '[ "$(systemctl is-system-running)" = running ]'
}

# boot NAME [DISK]
boot() {
    "$MACHINE" "weaved-lab-$$-$1" "$work/${2:-$1}" >>"$work/log" 2>&1 &
    launchers[$1]=$!
    until_true "$BOOT_SECONDS" is_up "$1" && return
    on "$1" 'systemctl --failed; journalctl -n 20' || true
    die "the machine $1 does not boot"
}

link_hosts() {
    local n
    ip link add eth0 netns "$(init_of host1)" type veth peer name eth0 netns "$(init_of host2)"
    for n in 1 2; do on "host$n" "ip address add 192.0.2.$n/24 dev eth0; ip link set eth0 up"; done
}

# boot_pair DISK: two machines with the same disk, whose changes are discarded. The README calls them
# host1 and host2.
boot_pair() {
    local n
    for n in 1 2; do
        DISCARD=yes boot "host$n" "$1"
        on "host$n" "hostname host$n; tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
            systemctl start dbus"
    done
    link_hosts
}

# online NAME COMMANDS: runs them on a machine that is not booted, with this machine's network.
online() {
    local status=0
    "$MACHINE" "weaved-lab-$$-$1" "$work/$1" "$2" >>"$work/log" 2>&1 &
    launchers[$1]=$!
    patiently running wait $! || status=$?
    halt "$1"
    return $status
}

# Cuts the machine's power.
halt() {
    local init
    if init=$(init_of "$1"); then kill -KILL "$init" 2>/dev/null || true; fi
    wait "${launchers[$1]}" 2>/dev/null || true
    unset "launchers[$1]"
    until_true 60 find /sys/fs/cgroup -depth -type d -regex ".*/weaved-lab-$$-$1\(/.*\)?" -exec rmdir {} + 2>/dev/null
}

halt_all() {
    local name
    for name in "${!launchers[@]}"; do halt "$name"; done
}
