# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: reads the tests' reports, prints the summary and decides the exit status.

# Reports a problem now; any problem fails the run. It is a file because stages run in subshells.
complain() { say "$*" | tee -a "$work/problems"; }

reports() {
    find "$top"/*/target/{surefire,failsafe,kernel-lab}-reports -name 'TEST-*.xml' "$@" 2>/dev/null || true
}

# Prints the classes that started and did not finish. When Maven ignores failures, it says nothing of a
# JVM that died or hung, and that JVM's other classes are missing from the sum.
# The output of parallel JVMs can run into any line of the log, so a class with a report has finished.
unfinished_classes() {
    {
        reports ! -path '*/kernel-lab-reports/*' | sed 's|.*/TEST-\(.*\)\.xml$|reported-class \1|'
        find "$work" -maxdepth 1 -name 'maven.*.log' -exec cat {} +
    } | awk '
        $1 == "reported-class" { reported[$2] }
        /^\[INFO\] Running / { started[$3]++ }
        /^\[[A-Z]+\] .*Tests run: .* in / { started[$NF]-- }
        END {
            for (name in started) {
                if (started[name] <= 0) continue
                for (class in reported) if (index(name, class) == 1) started[name] = 0
                if (started[name] > 0) print name
            }
        }'
}

# Prints a line for each test in the reports, with tabs between: the stage (unit, hosts, alone or lab), the
# attempt (first or rerun), the class, the test, the outcome (passed, failed or skipped), and the start of the
# message with the first frames of our own code.
all_results() {
    # shellcheck disable=SC2016 # the dollar is awk's
    reports -exec awk -v 'OFS=\t' "$AWK_ATTRIBUTE"'
        function flush() {
            if (outcome != "") print stage, attempt, class, test, outcome, message
            outcome = ""
        }
        FNR == 1 {
            flush()
            stage = FILENAME ~ /kernel-lab-reports\/[^\/]*$/ ? "lab" : FILENAME ~ /surefire-reports\/[^\/]*$/ ? "unit" \
                : FILENAME ~ /-alone\.xml$/ ? "alone" : "hosts"
            attempt = FILENAME ~ /-rerun[^\/]*$/ ? "rerun" : "first"
            own_class = FILENAME
            gsub(/.*\/TEST-|(-[^\/]*)?\.xml$/, "", own_class)
        }
        /^ *<testcase / {
            flush()
            # Only the kernel lab has one report for all classes.
            class = stage == "lab" ? of("classname") : own_class
            sub(/[^A-Za-z0-9_.].*/, "", class)
            test = of("name") == "" ? "(the class)" : of("name")
            outcome = "passed"
            message = ""
            frames = 0
        }
        /^ *<skipped[ >\/]/ { outcome = "skipped" }
        /^ *<(failure|error)[ >]/ && outcome != "failed" {
            outcome = "failed"
            message = of("message") == "" ? "no message" : of("message")
            gsub(/&#10;|\t/, " | ", message)
            gsub(/&lt;/, "<", message); gsub(/&gt;/, ">", message); gsub(/&quot;|&apos;/, "\"", message)
            message = substr(message, 1, 600)
            frames = 3
        }
        frames > 0 && /^[ \t]+at (.*\/)?weave\./ { message = message " | at " $2; frames-- }
        /<\/(failure|error)>/ { frames = 0 }
        END { flush() }' {} +
}

# The same, without the first attempt of what has run again.
final_results() {
    all_results | sort -s -t $'\t' -k2,2r | awk -F '\t' '
        $2 == "rerun" { has_rerun[$1, $3] }
        $2 == "rerun" || !(($1, $3) in has_rerun)'
}

# results_with OUTCOME: reads results, and prints "CLASS TEST: MESSAGE" for these.
results_with() {
    awk -F '\t' -v "outcome=$1" '$5 == outcome { print $3, $4 ($6 == "" ? "" : ": " $6) }' | sort -u
}

summarize() {
    local passed failed skipped line
    final_results >"$work/results"
    read -r passed failed skipped < <(awk -F '\t' '
        { count[$5]++ } END { print count["passed"] + 0, count["failed"] + 0, count["skipped"] + 0 }' "$work/results")
    print_stages
    [ ! -s "$work/results" ] || print_classes
    [ ! -e "$work/scripts-passed" ] || passed=$((passed + $(wc -l <"$work/scripts-passed")))
    # Again, because they were reported far above.
    cat "$work/problems"
    # Only the first ones have their messages, so that the end of the output shows them all.
    results_with failed <"$work/results" | sed '9,$s/: .*//' | while read -r line; do say "failed: $line"; done
    results_with skipped <"$work/results" | while read -r line; do say "skipped: $line"; done
    print_reruns
    while read -r line; do say "omitted: $line"; done <"$work/omitted"
    print_left_out
    for line in $(unfinished_classes); do complain "hung or died, and with it the classes after it: $line"; done
    if [ "${CI:-}" = true ] && [ "$mode" != quick ] && { [ "$skipped" != 0 ] || [ -s "$work/omitted" ]; }; then
        complain "with CI=true every test must run"
    fi
    [ $((passed + failed + skipped)) != 0 ] || complain "no test ran"
    print_duration
    echo "$passed passed, $failed failed, $skipped skipped"
    [ "$failed" = 0 ] && [ ! -s "$work/problems" ]
}
