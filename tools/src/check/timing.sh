# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the elapsed and CPU time of stages and test classes.

# By mode, for two quiet cores on which --all takes 50 minutes.
declare -A MINUTES_MAX=([quick]=15 [gate]=35)
PROGRESS_SECONDS=30

minutes() { echo "$(($1 / 60)) min $(($1 % 60)) s"; }

# The whole machine's, because the cluster and containers detach from the run.
cpu_seconds() { awk -v "hz=$(getconf CLK_TCK)" 'NR == 1 { printf "%d", ($2 + $3 + $4 + $7 + $8) / hz }' /proc/stat; }

# Begins a stage, which ends the previous one.
stage() {
    say "$(minutes "$SECONDS"): $*"
    echo "$SECONDS $(cpu_seconds) $*" >>"$work/stages"
}

say_progress() { say "$(minutes "$SECONDS"): $(reports | wc -l) of about $1 test classes have run"; }

# Says regularly how many of the selected classes have run, until it is killed.
show_progress() { every "$PROGRESS_SECONDS" say_progress "$(selected_classes | wc -l)"; }

print_stages() {
    [ -e "$work/stages" ] || return 0
    say "the stages, in seconds:"
    echo "elapsed      CPU"
    echo "$SECONDS $(cpu_seconds)" | awk '
        NR > 1 { printf "%7d  %7d  %s\n", $1 - began, $2 - cpu, name }
        { began = $1; cpu = $2; name = substr($0, length($1 " " $2) + 2) }' "$work/stages" -
}

# Prints each class's seconds and name.
elapsed_of_classes() {
    # shellcheck disable=SC2016 # the dollar is awk's
    reports -exec awk "$AWK_ATTRIBUTE"'
        FILENAME ~ /-rerun[^\/]*$/ { next }
        FILENAME !~ /kernel-lab/ && /<testsuite / {
            name = of("name")
            sub(/\(.*/, "", name)
            seconds[name] += of("time")
        }
        # One report for all classes.
        FILENAME ~ /kernel-lab/ && /<testcase / {
            kernel = FILENAME
            gsub(/.*TEST-|(-.*)?\.xml$/, "", kernel)
            seconds[of("classname") " (kernel " kernel ")"] += of("time")
        }
        END { for (name in seconds) print seconds[name], name }' {} +
}

# Prints the ten most expensive classes, and leaves all in a file. A class costs its CPU time, which
# CpuTimeRecorder has written; one that has an emulated CPU or the machine to itself costs its elapsed time.
print_classes() {
    local all=$top/tools/target/class-times.txt
    touch "$work/cpu"
    mkdir -p "${all%/*}"
    elapsed_of_classes | awk '
        FILENAME != "-" { cpu[$1] += $2; next }
        {
            name = substr($0, length($1) + 2)
            cost = name in cpu && name !~ /\.cluster\./ ? cpu[name] : $1
            printf "%f\t%7.0f  %7s  %s\n", cost, $1, name in cpu ? sprintf("%.0f", cpu[name]) : "-", name
        }' "$work/cpu" - | sort -rn | cut -f2 >"$all"
    say "the most expensive classes, in seconds; - is not measured (all are in ${all#"$top"/}):"
    echo "elapsed      CPU"
    head -n 10 "$all"
}

print_duration() {
    local limit=${MINUTES_MAX[$mode]:-}
    say "took $(minutes "$SECONDS")"
    [ -z "$limit" ] || [ -n "$since" ] || [ "$SECONDS" -le $((limit * 60)) ] \
        || say "warning: without downloads, this should take at most $limit min on two quiet cores" \
            "(docs/development/testing.md)"
}
