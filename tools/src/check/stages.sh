# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the stages of a run. Background jobs use the CPU time that a stage leaves idle.

# Tests of the sources, the documents and released names: they take seconds.
SOURCE_TESTS=TidyTest,FeatureMapTest,DocsTest,MetricsDocumentTest,FlagsDocumentTest,FindingsDocumentTest,ReleasedNamesTest
# Of the rounds of random unit tests, so many run without an option.
QUICK_ROUNDS_PERCENT=10
# After the first build, Maven leaves the classes as they are.
COMPILED=(-Dspotless.check.skip=true -Denforcer.skip=true -Dmaven.compiler.useIncrementalCompilation=false)

# A test run changes nothing in the modules' class folders, so that several can run at once.
READ_ONLY=(-Dmaven.resources.skip=true -Dexec.skip=true -Dmdep.skip=true)

# The pids of the background jobs, by name.
declare -A running=()

maven() {
    local log=$work/maven.$BASHPID.log
    (cd "$top" && mvn -B "$@") | tee -a "$log"
}

# run_tests GOAL [OPTION...]: failures are counted at the end, so that one module's do not hide the next
# one's. A JVM that hangs is ended long after it should have finished.
run_tests() {
    maven "${COMPILED[@]}" "${READ_ONLY[@]}" -Dmaven.test.failure.ignore=true \
        "-Dsurefire.timeout=${run_seconds:-1800}" "-Dfailsafe.timeout=${run_seconds:-3600}" "-Dtest.cpu.file=$work/cpu" \
        "-Dsurefire.excludesFile=${excluded_units:-$work/excluded}" "-Dfailsafe.excludesFile=$work/excluded" \
        -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
        ${report_suffix:+"-Dsurefire.reportNameSuffix=$report_suffix"} test-compile "$@" "${arguments[@]}"
}

unit_tests() {
    [ "$mode" != quick ] || set -- "-Dtest.rounds=$QUICK_ROUNDS_PERCENT" "$@"
    [ "$units" = no ] || run_tests -T 1C surefire:test "$@"
}

parallel_tests() { [ "$hosts" = no ] || run_tests -Pprivileged failsafe:integration-test@side-by-side "$@"; }

# The reports have names of their own, because a class can also have tests that run side by side.
serial_tests() {
    local report_suffix=${report_suffix:+$report_suffix-}alone
    [ "$hosts" = no ] || run_tests -Pprivileged failsafe:integration-test@alone "$@"
}

# The module tools depends on all others, so their tests can run while it is being compiled.
unit_tests_of_libraries() {
    until [ -e "$work/compiled" ] || grep -qs 'Building weaved tools' "$work"/maven.*.log; do sleep 1; done
    unit_tests -Pprivileged -pl '!tools'
}

# Maven cannot select tools without the modules that it needs, so their tests are excluded.
unit_tests_of_tools() {
    local excluded_units=$work/excluded-libraries
    test_classes | sort | comm -23 - <(test_classes tools | sort) | cat "$work/excluded" - >"$excluded_units"
    # They end before C2 has paid off.
    unit_tests -Pprivileged '-Dtest.unit-options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC'
}

lint_and_compile() {
    local checks=(-Plint)
    if [ "$linters" = yes ]; then
        stage "linters"
        "$top/tools/lint" || return
        stage "build: format, compiler, Error Prone and the tests of sources and documents"
    else
        checks=(-Dspotless.check.skip=true)
        stage "build: compiler and the tests of sources and documents"
    fi
    if [ "$named" = yes ]; then
        maven "${checks[@]}" -T 1C test-compile "${arguments[@]}"
    else
        maven "${checks[@]}" -T 1C test "-Dtest=$SOURCE_TESTS" -Dsurefire.failIfNoSpecifiedTests=false "${arguments[@]}" \
            && tr , '\n' <<<"$SOURCE_TESTS" | sed 's#.*#**/&.java#' >>"$work/excluded"
    fi
}

build_distribution() {
    local profiles=privileged,package older
    # The package's list of components cannot be made offline.
    case " ${arguments[*]} " in *' -o '* | *' --offline '*) profiles=privileged ;; esac
    [ "$mode" != quick ] || profiles=privileged
    # Otherwise a build with Debian 13's JDK would download another for the package's runtime.
    local -x "WEAVED_JDK_$(native_architecture | tr '[:lower:]' '[:upper:]')=$JAVA_HOME"
    # Maven may run on JDK 17, as it does on Debian 12; where that is installed, this step proves it.
    for older in /usr/lib/jvm/java-17-*; do
        [ ! -x "$older/bin/java" ] || local -x WEAVED_JAVA_HOME=$JAVA_HOME JAVA_HOME=$older MAVEN_OPTS=''
        break
    done
    maven "-P$profiles" "${COMPILED[@]}" -DskipTests package "${arguments[@]}"
}

# kernel_tests REPORT ARGUMENT...: those of tools/kernel-lab that select a kernel and tests. As with run_tests,
# failures are counted at the end. One CPU: two emulated ones spend much of their time waiting for each other.
kernel_tests() {
    local report=$1
    shift
    "$top/tools/kernel-lab" --no-build --cpus 1 --timeout "${run_seconds:-2400}" --report "$report" "$@" \
        | tee -a "$work/kernel-lab.$report.log" \
        || grep -qsE '^ *<(failure|error)[ >]' "$top"/tools/target/kernel-lab-reports/TEST-*-"$report".xml \
        || complain "tools/kernel-lab $* failed"
}

# omit TAG CLASSES REASON: leaves tests out, and names their classes in the summary.
omit() {
    excluded_tags+="|$1"
    echo "$(tr . / <<<"$2" | simple_names): $3" >>"$work/omitted"
}

# download_platform TAG ANNOTATION REMEDY COMMAND...: runs the command if a selected test has the annotation.
# Where it fails, those tests are omitted.
download_platform() {
    local classes
    classes=$(selected_with "$2")
    [ -z "$classes" ] || "${@:4}" || omit "$1" "$classes" "$3"
}

# Fails if Kubernetes is unavailable; any other error also fails the run.
prepare_cluster() {
    local status=0
    "$top/tools/cluster" prepare || status=$?
    [ "$status" = 0 ] || [ "$status" = 3 ] || complain "tools/cluster prepare failed"
    return "$status"
}

# Downloads what the selected classes need, before any of them runs. Sets `excluded_tags`.
prepare_platforms() {
    excluded_tags='kernel-lab|soak'
    [ "$lab" = yes ] || excluded_tags+='|guest'
    [ "$hosts" = yes ] && [ "$mode" != quick ] || return 0
    stage "downloads"
    download_platform netavark 'Tag[(]"netavark' "install micromamba, for Podman $PODMAN_VERSION" install_podman
    download_platform helm 'Tag[(]"helm' "install micromamba, for Helm $HELM_VERSION" install_helm
    download_platform cluster InCluster "install micromamba, or put Kubernetes on the PATH (tools/cluster --help)" \
        prepare_cluster
    ! grep -q /MonitoringIT "$work/selected" || install_promtool || return
    [ "$lab$named" = yesno ] || return 0
    "$top/tools/kernel-lab" --kernel process --prepare || return
    ! grep -q /ZeroCopyIT "$work/selected" || "$top/tools/kernel-lab" --kernel zero-copy --prepare
}

run_fast() {
    lint_and_compile || return
    stage "unit tests"
    unit_tests
}

# user_mode_linux SUFFIX: the selected tests that need another kernel, of the classes whose names end so.
user_mode_linux() {
    local classes
    mapfile -t classes < <(selected_with InKernelLab | grep "$1\$")
    [ "$lab" = no ] || [ ${#classes[@]} = 0 ] || kernel_tests "marked-$1" --kernel process --marked --tests "${classes[@]}"
}

load_programs() {
    [ "$lab" = no ] || ! grep -qE '^weave/kernel/|ProgramLoadTest' "$work/selected" \
        || kernel_tests programs --kernel process --programs
}

# start_job FUNCTION [ARGUMENT...]: runs it in the background.
start_job() {
    "$@" >"$work/$1.log" 2>&1 &
    running[$1]=$!
}

# Shows the log of each background job until that ends; fails if one has failed.
await_jobs() {
    local name status=0
    for name in "${!running[@]}"; do
        tail -n +1 -f --pid="${running[$name]}" "$work/$name.log"
        wait "${running[$name]}" || status=$?
    done
    running=()
    return "$status"
}

cancel_jobs() {
    [ ${#running[@]} != 0 ] || return 0
    with_descendants "${running[@]}" | xargs -r kill 2>/dev/null
    wait "${running[@]}"
    running=()
    # The summary would report the interrupted classes as hung.
    rm -f "$work"/maven.*.log
    remove_abandoned
}

distribution_and_kernel_unit_tests() { build_distribution && load_programs && user_mode_linux Test; }

build_and_unit_tests() {
    local status=0
    [ "$named" = yes ] || start_job unit_tests_of_libraries
    if ! { lint_and_compile && prepare_platforms; }; then
        cancel_jobs
        return 1
    fi
    touch "$work/compiled"
    stage "unit tests, and the distribution"
    if [ "$named" = yes ]; then
        build_distribution && unit_tests -Pprivileged
        return
    fi
    start_job distribution_and_kernel_unit_tests
    unit_tests_of_tools || status=$?
    await_jobs && return "$status"
}

run_platforms() {
    local status=0
    stage "platforms: NIC driver, cluster and Linux 6.1, as far as selected"
    [ "$named" = yes ] || start_job user_mode_linux IT
    serial_tests "-Dexcluded.tests=$excluded_tags" || status=$?
    await_jobs && return "$status"
}

# Runs the selected classes.
run_suite() {
    build_and_unit_tests || return
    [ "$hosts" = yes ] || return 0
    stage "hosts: several classes at a time"
    parallel_tests "-Dexcluded.tests=$excluded_tags" || return
    [ "$mode" = quick ] || run_platforms || return
    [ "$reruns" = no ] || rerun_failed_classes
}
