# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: gives a failed end-to-end class a second attempt, and reports it as FLAKY if that passes.

FLAKY_CLASSES_MAX=2

# Prints "CLASS STAGE" for the end-to-end classes that have failed.
failed_classes() { all_results | awk -F '\t' '$5 == "failed" && $3 ~ /IT$/ { print $3, $1 }' | sort -u; }

# Prints why this class must not run again; nothing if it may. DaemonFaults prints a verdict for each class that
# has failed.
reason_against_rerun() {
    local path=${1//.//}.java verdicts
    verdicts=$(cat "$work"/*.log | grep -aoE "daemons of $1: .*" | sed 's/^[^:]*: //' || true)
    if grep -qxF "$path" <<<"$(listed_as checker)"; then
        echo "it is a checker"
    elif grep -qxF "$path" <<<"$(listed_as 'guard|variant')"; then
        echo "it tests a security guard"
    elif [ -z "$verdicts" ]; then
        echo "the state of its daemons is unknown"
    else
        sed -n '/^healthy/!{p;q}' <<<"$verdicts"
    fi
}

# rerun_class CLASS STAGE
rerun_class() {
    local report_suffix=rerun
    local arguments=("${arguments[@]}" "-Dit.test=$1")
    case $2 in
        hosts) parallel_tests "-Dexcluded.tests=$excluded_tags" ;;
        alone) serial_tests "-Dexcluded.tests=$excluded_tags" ;;
        lab) kernel_tests "rerun-$1" --kernel process --marked --tests "$1" ;;
    esac
}

rerun_failed_classes() {
    local class place reason candidates=()
    failed_classes >"$work/failed"
    while read -r class; do
        reason=$(reason_against_rerun "$class")
        if [ -z "$reason" ]; then candidates+=("$class"); else complain "not run again: $class: $reason"; fi
    done < <(cut -d ' ' -f 1 "$work/failed" | uniq)
    if [ ${#candidates[@]} -gt $FLAKY_CLASSES_MAX ]; then
        complain "not run again: ${#candidates[@]} classes have failed, and at most $FLAKY_CLASSES_MAX may be flaky"
        return
    fi
    for class in "${candidates[@]}"; do
        stage "second attempt: $class"
        while read -r _ place; do
            rerun_class "$class" "$place" </dev/null || return
        done < <(grep -F "$class " "$work/failed")
    done
}

# Prints the first failure of each class that has run again.
print_reruns() {
    local class first
    awk -F '\t' '$2 == "rerun" { print $3 }' "$work/results" | sort -u | while read -r class; do
        first=$(all_results | awk -F '\t' -v "class=$class" '$2 == "first" && $3 == class' | results_with failed | sed 1q)
        if awk -F '\t' -v "class=$class" '$3 == class && $5 != "passed" { exit 1 }' "$work/results"; then
            say "FLAKY: $class passed alone; its first failure: ${first#"$class "}"
        else
            complain "$class did not pass alone either; its first failure: ${first#"$class "}"
        fi
    done
}
