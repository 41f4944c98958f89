# shellcheck shell=bash disable=SC2154 # variables of the other parts
# Part of tools/cgroup-lab: reads a daemon's cgroup, and what its JVM has detected.

# expect WHAT ACTUAL EXPECTED
expect() {
    [ "$2" = "$3" ] || die "$1: want '$3', not '$2'"
    say "ok: $1: $2"
}

cgroup_of() { echo "/sys/fs/cgroup$(cut -d: -f3 "/proc/$1/cgroup")"; }

# daemon_in CGROUP: prints the pid of the newest daemon in it or below it.
daemon_in() {
    local pid
    for pid in $(pgrep -f 'weave\.tools\.weaved\.Weaved' | sort -rn); do
        [[ $(cgroup_of "$pid")/ != "$1"/* ]] || { echo "$pid"; return; }
    done
    die "no daemon runs in $1"
}

# expect_jvm PID MEMORY-MIB HEAP-MIB CPU-QUOTA CPUS: the quota is in microseconds per 100 ms, or "no quota".
expect_jvm() {
    local info
    info=$(jcmd -J-Dsun.tools.attach.attachTimeout=120000 "$1" VM.info)
    expect "the JVM's hierarchy" "$(sed -n 's/^container_type: //p' <<<"$info")" cgroupv2
    expect "its memory limit" "$(sed -n 's/^memory_limit_in_bytes: //p' <<<"$info" | head -n 1)" "$(($2 * 1024)) k"
    expect "its CPU quota" "$(sed -n 's/^cpu_quota: //p' <<<"$info")" "$4"
    expect "its CPUs" "$(sed -n 's/^active_processor_count: //p' <<<"$info")" "$5"
    expect "its largest heap" "$(sed -n 's/^ Heap Max Capacity: //p' <<<"$info")" "$3M"
}

expect_no_oom_kill() { expect "OOM kills" "$(sed -n 's/^oom_kill //p' "$1/memory.events")" 0; }

# measure WHEN CGROUP MIB: prints its memory, and fails if the working set is larger. As for the kubelet, that
# is everything but inactive page cache.
measure() {
    local figures
    figures=$(awk -v "current=$(<"$2/memory.current")" -v "peak=$(<"$2/memory.peak")" '
        function mib(bytes) { return int((bytes + 2 ^ 20 - 1) / 2 ^ 20) }
        { stat[$1] = $2 }
        END {
            printf "%d MiB working set; current %d, peak %d; anon %d, kernel %d, sock %d, file %d",
                mib(current - stat["inactive_file"]), mib(current), mib(peak),
                mib(stat["anon"]), mib(stat["kernel"]), mib(stat["sock"]), mib(stat["file"])
        }' "$2/memory.stat")
    say "memory $1: $figures"
    [ "${figures%% *}" -le "$3" ] || die "memory $1: the working set exceeds $3 MiB"
}

# A page is charged to the cgroup that reads it first. After this, the daemon pays for its files, as after a boot.
drop_page_cache() {
    sync
    echo 1 >/proc/sys/vm/drop_caches
}
