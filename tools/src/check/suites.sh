# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: which test classes a run has. They are given as paths below src/test/java.

SHARDS=4
SHARD_FILE=tools/src/check/shard

# test_classes [MODULE...]: of these modules, or of all.
# shellcheck disable=SC2120 # other parts name modules
test_classes() {
    local folder
    for folder in "$top"/*/src/test/java; do
        [ $# = 0 ] || [[ " $* " = *" $(basename "${folder%/src/test/java}") "* ]] || continue
        find "$folder" \( -name '*Test.java' -o -name '*IT.java' \) -printf '%P\n'
    done
}

unit_classes() { test_classes | sed -n '/Test\.java$/p'; }

# The end-to-end classes of --all.
end_to_end_classes() {
    find "$top"/*/src/test/java -name '*IT.java' -exec grep -LE '^@(Soak|InNewerKernelLab)\b' {} + \
        | sed 's#.*/src/test/java/##' | sort
}

# Reads classes, and prints their simple names on one line.
simple_names() { sed 's#.*/##; s#\.java$##' | sort | xargs; }

# listed_as KEYWORDS: prints the classes that the file `suites` lists under one of them, given as a regular
# expression.
listed_as() {
    test_classes | awk -v "keywords=^($1)\$" '
        NR == FNR { if ($1 ~ keywords) for (i = 2; i <= NF; i++) listed[$i "IT.java"]; next }
        { name = $0; sub(/.*\//, "", name) }
        name in listed' "$top/tools/src/check/suites" - | sort
}

# Prints the classes that only a cluster or an emulated NIC can run.
platform_classes() {
    grep -rlE --include='*IT.java' '^@InCluster|extends ZeroCopyCases' "$top"/*/src/test/java \
        | sed 's#.*/src/test/java/##' | sort
}

# Prints the end-to-end classes of every gate.
core_classes() { listed_as 'quick|feature|checker|guard' | comm -23 - <(platform_classes); }

# Prints "COST CLASS" for the end-to-end classes that take turns. The cost is the share of a run's seconds on
# two cores: a class on a platform runs alone, the others side by side. It is 0 if `times` lacks the class.
rotating_classes() {
    end_to_end_classes | comm -23 - <(core_classes) | awk -v "platforms=$(platform_classes | xargs)" '
        NR == FNR {
            class = $3
            gsub(/\./, "/", class)
            class = class ".java"
            cost[class] += index(platforms, class) ? $1 : ($2 == "-" ? $1 : $2) / 2
            next
        }
        { print cost[$0] + 0, $0 }' "$top/tools/src/check/times" -
}

# Prints "SHARD COST CLASS". The most expensive class goes first, each to the shard with the least so far. A
# class without a time goes by the length of its name, so that adding one moves no other.
assign_shards() {
    rotating_classes | LC_ALL=C sort -k1,1nr -k2 | awk -v "shards=$SHARDS" '
        {
            chosen = 1
            for (i = 2; i <= shards; i++) if (sum[i] + 0 < sum[chosen] + 0) chosen = i
            if ($1 == 0) chosen = length($2) % shards + 1
            sum[chosen] += $1
            print chosen, $1, $2
        }'
}

shard_classes() { assign_shards | awk -v "shard=$1" '$1 == shard { print $3 }'; }

is_shard() { [[ $1 =~ ^[1-$SHARDS]$ ]]; }

current_shard() {
    local shard
    shard=$(tr -d '[:space:]' <"$top/$SHARD_FILE")
    is_shard "$shard" || die "$SHARD_FILE: want one number from 1 to $SHARDS, not '$shard'"
    echo "$shard"
}

advance_shard() {
    local shard
    shard=$(current_shard)
    echo $((shard % SHARDS + 1)) >"$top/$SHARD_FILE"
    say "the gate now runs shard $(current_shard) of $SHARDS: commit $SHARD_FILE"
}

# Prints the classes of `mode`.
classes_of_mode() {
    case $mode in
        quick) unit_classes; listed_as quick ;;
        gate) unit_classes; core_classes; shard_classes "$shard" ;;
        shard) shard_classes "$shard" ;;
        changed) ;;
        fast) [ -n "$since" ] || unit_classes ;;
        *) test_classes ;;
    esac
}

# Sets `units` and `hosts`, and writes the files `selected` and `excluded`, which name test classes.
select_tests() {
    units=yes hosts=yes
    { classes_of_mode; [ -z "$since" ] || changed_classes; } | sort -u >"$work/selected"
    [ "$mode" != fast ] || sed -i '/IT\.java$/d' "$work/selected"
    exclude_unselected
    grep -q 'Test\.java$' "$work/selected" || units=no
    grep -q 'IT\.java$' "$work/selected" || hosts=no
    case " ${arguments[*]}" in
        *' -Dtest='*' -Dit.test='* | *' -Dit.test='*' -Dtest='*) ;;
        *' -Dtest='*) hosts=no ;;
        *' -Dit.test='*) units=no ;;
    esac
    [ "$mode$hosts" != changedno ] || [ -n "$(selected_with 'Privileged|InKernelLab')" ] || mode=fast
}

# Prints the classes that the run has: `selected` may also name those of the soak.
selected_classes() { { unit_classes; end_to_end_classes; } | sort | comm -12 - "$work/selected"; }

exclude_unselected() {
    { echo '**/*$*'; test_classes | sort | comm -23 - "$work/selected"; } >"$work/excluded"
}

# selected_with ANNOTATIONS: prints the selected classes in which a test of --all has one of them, given as a
# regular expression. It does not count beside @Soak, or in a class that is @Soak.
selected_with() {
    local class
    while read -r class; do
        awk -v "wanted=^ *@($1)" -v "class=${class%.java}" '
            /^@Soak/ { exit }
            /^ *@Soak/ { is_soak = 1 }
            $0 ~ wanted { is_marked = 1 }
            /(void|class) / { if (is_marked && !is_soak) { print class; exit } is_marked = is_soak = 0 }
        ' "$top"/*/"src/test/java/$class"
    done <"$work/selected" | tr / .
}

# Says what this run leaves to other commands.
print_left_out() {
    local others
    [ "$named" = no ] || return 0
    others="$(end_to_end_classes | comm -23 - "$work/selected" | wc -l) of $(end_to_end_classes | wc -l)"
    case $mode in
        quick)
            say "left out: the linters, $((100 - QUICK_ROUNDS_PERCENT)) % of the random rounds, the measurement of" \
                "allocations, the tests on other kernels, and $others end-to-end classes"
            say "tools/check --all runs those, and tools/check --soak the long tests"
            ;;
        gate | shard) say "shard $shard of $SHARDS; left out: $others end-to-end classes, which --all runs" ;;
    esac
}
