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

# tests_with ELEMENT: prints the tests whose report has such an XML element, given as a regular expression.
tests_with() {
    # shellcheck disable=SC2016 # the dollar is awk's
    reports -exec awk -v "element=<($1)[ >/]" '
        /<testcase / {
            match($0, / name="[^"]*/); test = substr($0, RSTART + 7, RLENGTH - 7)
            match($0, / classname="[^"]*/); test = substr($0, RSTART + 12, RLENGTH - 12) " " test
        }
        $0 ~ element { print test }' {} + | sort -u
}

# Prints the start of the first failures' messages, for readers who see only the end of the output.
first_failures() {
    # shellcheck disable=SC2016 # the dollar is awk's
    reports -exec awk '
        /<testcase / { match($0, / name="[^"]*/); test = substr($0, RSTART + 7, RLENGTH - 7) }
        /<(failure|error)[ >]/ {
            match($0, / message="[^"]*/)
            message = RSTART ? substr($0, RSTART + 10, RLENGTH - 10) : "no message"
            gsub(/&#10;/, " | ", message)
            print "    " test ": " substr(message, 1, 600)
            frames = 3
            next
        }
        /<\/(failure|error)>/ { frames = 0 }
        frames > 0 && /^[ \t]+at (.*\/)?weave\./ { print "    " $0; frames-- }' {} + | sed 33,\$d
}

summarize() {
    local tests failed skipped line
    read -r tests failed skipped < <(reports -exec grep -h -m1 -A3 '<testsuite ' {} + | counts_of_reports)
    print_stages
    [ "$tests" = 0 ] || print_classes
    [ ! -e "$work/scripts-passed" ] || tests=$((tests + $(wc -l <"$work/scripts-passed")))
    # Again, because they were reported far above.
    cat "$work/problems"
    first_failures
    tests_with 'failure|error' | while read -r line; do say "failed: $line"; done
    tests_with skipped | while read -r line; do say "skipped: $line"; done
    while read -r line; do say "omitted: $line"; done <"$work/omitted"
    for line in $(unfinished_classes); do complain "hung or died, and with it the classes after it: $line"; done
    if [ "${CI:-}" = true ] && { [ "$skipped" != 0 ] || [ -s "$work/omitted" ]; }; then
        complain "with CI=true every test must run"
    fi
    [ "$tests" != 0 ] || complain "no test ran"
    print_duration
    echo "$((tests - failed - skipped)) passed, $failed failed, $skipped skipped"
    [ "$failed" = 0 ] && [ ! -s "$work/problems" ]
}
