# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the table of each soak part's last pass, and the part that has waited longest.

PASSES_FILE=tools/src/check/soak-passes
SOAK_MINUTES_MAX=40

# last_pass PART: prints "COMMIT TIME MINUTES"; nothing if no pass is recorded.
last_pass() { tr -d '\r' <"$top/$PASSES_FILE" | awk -v "part=$1" '$1 == part { print $2, $3, $4 }'; }

# Ends the run if the table is damaged, as by a merge conflict.
check_passes() {
    local damaged
    [ -r "$top/$PASSES_FILE" ] || die "cannot read $PASSES_FILE: restore it from git"
    damaged=$(grep -m1 -nvE '^(#.*|[a-z0-9.-]+ +[0-9a-f]{7,40} +[0-9]{4}-[0-9TZ:-]+ +[0-9-]+)?[[:space:]]*$' \
        "$top/$PASSES_FILE") || return 0
    die "$PASSES_FILE:${damaged%%:*}: want a part, a commit, a time and minutes, not '${damaged#*:}'"
}

# list_passes PART...
list_passes() {
    local part commit time minutes
    printf '%-21s %-9s %-18s %s\n' part commit 'last pass' minutes
    for part; do
        read -r commit time minutes < <(last_pass "$part") || true
        printf '%-21s %-9s %-18s %s\n' "$part" "${commit:--}" "${time:-not recorded}" "${minutes:--}"
    done
}

# Prints the part that has never passed, or else the one whose commit is oldest. The time of the pass decides
# between equal commits, and stands in for one that this clone lacks.
next_soak_part() {
    local part commit time passed committed
    for part in $(soak_parts_named); do
        passed=0 committed=0
        if read -r commit time _ < <(last_pass "$part"); then
            passed=$(date -d "$time" +%s 2>/dev/null) || die "$PASSES_FILE: $part: want a time, not '$time'"
            committed=$(git -C "$top" log -1 --format=%ct "$commit" -- 2>/dev/null) || committed=$passed
        fi
        echo "$committed $passed $part"
    done | sort -s -k1,1n -k2,2n | awk 'NR == 1 { print $3 }'
}

# Prints the commit that a pass would be evidence for. There is none if the tree has other changes than the
# table's, or if arguments for Maven may leave tests out.
commit_to_record() {
    local changes
    [ ${#arguments[@]} = 0 ] && changes=$(git -C "$top" status --porcelain -- . ":!$PASSES_FILE" 2>/dev/null) \
        && [ -z "$changes" ] || return 0
    git -C "$top" rev-parse --short=8 HEAD
}

# record_pass PART COMMIT MINUTES
record_pass() {
    {
        grep '^#' "$top/$PASSES_FILE"
        {
            awk -v "part=$1" '!/^#/ && $1 != part' "$top/$PASSES_FILE"
            printf '%-21s %s  %s  %s\n' "$1" "$2" "$(date -u +%Y-%m-%dT%H:%MZ)" "$3"
        } | LC_ALL=C sort
    } >"$work/passes"
    cp "$work/passes" "$top/$PASSES_FILE"
}

# Prints two counts: of the tests that have passed so far, and of all that went wrong.
tally() {
    echo "$({ all_results | awk -F '\t' '$5 == "passed"'; cat "$work/scripts-passed"; } | wc -l)" \
        "$({ all_results | awk -F '\t' '$5 != "passed"'; unfinished_classes; cat "$work/problems"; } | wc -l)"
}

# run_and_record PART COMMIT BUILD-SECONDS
run_and_record() {
    local began=$SECONDS passed_before faults_before passed faults minutes
    touch "$work/scripts-passed"
    read -r passed_before faults_before < <(tally)
    run_soak_part "$1" || complain "--soak $1 failed"
    read -r passed faults < <(tally)
    minutes=$(((SECONDS - began + $3 + 59) / 60))
    [ "$minutes" -le $SOAK_MINUTES_MAX ] \
        || say "warning: $1 took $minutes min with the build, and may take $SOAK_MINUTES_MAX: split it in SOAK_PARTS"
    if [ "$faults" != "$faults_before" ] || [ "$passed" = "$passed_before" ]; then
        say "$1 has not passed"
    elif [ -z "$2" ]; then
        say "$1 has passed; it is not recorded, because of uncommitted changes or arguments for Maven"
    else
        record_pass "$1" "$2" "$minutes"
        say "$1 has passed on $2: commit $PASSES_FILE"
    fi
}
