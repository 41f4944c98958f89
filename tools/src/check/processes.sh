# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: tracks the processes, namespaces and links that a run creates. The reader sets
# `work`, a temporary folder.

# Every program that the run starts inherits this mark, also one that detaches from its parent.
export WEAVED_CHECK_RUN=$$.$RANDOM
GRACE_SECONDS=${GRACE_SECONDS:-20}

marked_pids() {
    { grep -lzs "^WEAVED_CHECK_RUN=$WEAVED_CHECK_RUN\$" /proc/[0-9]*/environ || true; } | cut -d/ -f3
}

# Prints those of the given pids that still run, and their descendants, which may have lost the mark.
with_descendants() {
    ps -e -o pid=,ppid=,stat= | awk -v roots="$*" '
        $3 !~ /^Z/ { parent[$1] = $2 }
        END {
            for (i = split(roots, list); i > 0; i--) is_root[list[i]] = 1
            for (pid in parent) {
                for (up = pid; up in parent && !(up in is_root); ) up = parent[up]
                if (up in is_root) print pid
            }
        }'
}

# end_processes PID: ends this process and all marked ones, with their descendants.
# shellcheck disable=SC2046,SC2086 # lists of pids
end_processes() {
    local pids deadline=$((SECONDS + GRACE_SECONDS))
    # The programs that search must not find themselves.
    export -n WEAVED_CHECK_RUN
    pids=$(with_descendants "$1" $(marked_pids))
    kill -TERM $pids 2>/dev/null || true
    while pids=$(with_descendants $pids $(marked_pids)) && [ -n "$pids" ]; do
        [ $SECONDS -lt $deadline ] || kill -KILL $pids 2>/dev/null || true
        [ $SECONDS -lt $((deadline + 30)) ] || { say "cannot end the processes" $pids; return; }
        sleep 0.2
    done
}

# Succeeds if a name contains the pid of a running process: tests put their own into what they create.
has_live_owner() {
    local part
    for part in ${1//[!0-9]/ }; do
        [ ! -d "/proc/$part" ] || [ "$part" -lt 100 ] || return 0
    done
    return 1
}

network_objects() {
    local name
    ip netns list | while read -r name _; do has_live_owner "$name" || echo "namespace $name"; done
    ip -o link | awk -F': ' '{sub(/@.*/, "", $2); print "link " $2}'
}

record_network() { network_objects 2>/dev/null | sort >"$work/network"; }

new_network_objects() { network_objects | sort | comm -13 "$work/network" -; }

# Removes the namespaces and cgroups of tests that were killed before they could.
remove_abandoned() {
    local name
    [ -e "$work/network" ] || return 0
    new_network_objects | sed -n 's/^namespace \(weave\(test\|bench\)\)/\1/p' | xargs -rn1 ip netns delete || true
    find /sys/fs/cgroup -type d -regextype egrep -regex '.*/weaved-(test|image|lab)-[0-9]+(-[^/]*)?' -prune \
        | while read -r name; do
            has_live_owner "${name##*/}" || find "$name" -depth -type d -exec rmdir {} + || true
        done
}

leftovers() {
    local pid command
    new_network_objects
    for pid in $(marked_pids); do
        command=$({ tr '\0' ' ' <"/proc/$pid/cmdline"; } 2>/dev/null | cut -c1-120) || true
        [ -z "$command" ] || echo "process $pid $command"
    done
}

nothing_is_left() { leftovers >"$work/leftovers" && [ ! -s "$work/leftovers" ]; }

check_leftovers() {
    export -n WEAVED_CHECK_RUN
    until_true 10 nothing_is_left \
        || complain "left behind by the tests:"$'\n'"$(sed 's/^/    /' "$work/leftovers")"
}

# supervise COMMAND...: runs the command in the background, because bash handles a signal only between
# foreground commands. When it ends, or on a signal, ends everything that it started, and exits.
supervise() {
    local child status=0
    trap 'status=129' HUP
    trap 'status=130' INT
    trap 'status=143' TERM
    # Without job control, background commands would ignore SIGINT, and so would the daemons under test.
    set -m
    "$@" </dev/null &
    child=$!
    set +m
    [ $status != 0 ] || wait "$child" || status=$?
    trap '' HUP INT TERM PIPE
    [ $status -le 128 ] || say "interrupted: ending the tests" || true
    disown "$child" 2>/dev/null || true
    end_processes "$child"
    remove_abandoned
    exit $status
}
