# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the stages of the gate. Background jobs use the CPU time that a stage leaves idle.

# Tests of the sources, the documents and released names: they take seconds.
QUICK_TESTS=TidyTest,FeatureMapTest,DocsTest,MetricsDocumentTest,FlagsDocumentTest,FindingsDocumentTest,ReleasedNamesTest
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
        test-compile "$@" "${arguments[@]}"
}

unit_tests() { [ "$units" = no ] || run_tests -T 1C surefire:test "$@"; }
parallel_tests() { [ "$hosts" = no ] || run_tests -Pprivileged failsafe:integration-test@side-by-side "$@"; }
serial_tests() { [ "$hosts" = no ] || run_tests -Pprivileged failsafe:integration-test@alone "$@"; }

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

# Sets `units`, `hosts` and `named`, and writes the files `selected` and `excluded`, which name test classes.
select_tests() {
    local argument
    units=yes hosts=yes named=no
    echo '**/*$*' >"$work/excluded"
    case " ${arguments[*]}" in
        *' -Dtest='*' -Dit.test='* | *' -Dit.test='*' -Dtest='*) ;;
        *' -Dtest='*) hosts=no ;;
        *' -Dit.test='*) units=no ;;
    esac
    for argument in "${arguments[@]}"; do
        case $argument in -Dtest=* | -Dit.test=* | -pl | --projects) named=yes ;; esac
    done
    test_classes >"$work/selected"
    [ -z "$since" ] || select_changed_tests
}

lint_and_compile() {
    stage "linters"
    "$top/tools/lint" || return
    stage "build: format, compiler, Error Prone and quick tests"
    if [ "$named" = yes ]; then
        maven -Plint -T 1C test-compile "${arguments[@]}"
    else
        maven -Plint -T 1C test "-Dtest=$QUICK_TESTS" -Dsurefire.failIfNoSpecifiedTests=false "${arguments[@]}" \
            && tr , '\n' <<<"$QUICK_TESTS" | sed 's#.*#**/&.java#' >>"$work/excluded"
    fi
}

build_distribution() {
    local profiles=privileged,package older
    # The package's list of components cannot be made offline.
    case " ${arguments[*]} " in *' -o '* | *' --offline '*) profiles=privileged ;; esac
    # Maven may run on JDK 17, as it does on Debian 12; where that is installed, this step proves it.
    for older in /usr/lib/jvm/java-17-*; do
        [ ! -x "$older/bin/java" ] || local -x WEAVED_JAVA_HOME=$JAVA_HOME JAVA_HOME=$older MAVEN_OPTS=''
        break
    done
    maven "-P$profiles" "${COMPILED[@]}" -DskipTests package "${arguments[@]}"
}

# kernel_tests ARGUMENT...: those of tools/kernel-lab that select a kernel and tests.
# One CPU: two emulated ones spend much of their time waiting for each other.
kernel_tests() {
    "$top/tools/kernel-lab" --no-build --cpus 1 --timeout "${run_seconds:-2400}" "$@" \
        || complain "tools/kernel-lab $* failed"
}

# omit TAG ANNOTATION REASON: leaves tests out, and names their classes in the summary.
omit() {
    excluded_tags+="|$1"
    echo "$(grep -rlE "^$2" "$top/tools/src/test/java" --include='*IT.java' | sed 's|.*/||; s|\.java$||' \
        | sort | xargs): $3" >>"$work/omitted"
}

# download_platforms FUNCTION: calls it, with the arguments of `omit`, for each one that is unavailable.
download_platforms() {
    local status=0
    stage "downloads"
    install_podman || "$1" netavark '@Tag\("netavark"\)' "install micromamba, for Podman $PODMAN_VERSION"
    install_helm || "$1" helm '@Tag\("helm"\)' "install micromamba, for Helm $HELM_VERSION"
    install_promtool || return
    "$top/tools/cluster" prepare || status=$?
    case $status in
        0) ;;
        3) "$1" cluster @InCluster "install micromamba, or put Kubernetes on the PATH (tools/cluster --help)" ;;
        *) return "$status" ;;
    esac
}

# Downloads what the platforms need, before any test runs. Sets `excluded_tags`.
prepare_platforms() {
    excluded_tags='kernel-lab|soak'
    [ "$lab" = yes ] || excluded_tags+='|guest'
    [ "$hosts" = yes ] || return 0
    download_platforms omit || return
    [ "$lab$named" != yesno ] || {
        "$top/tools/kernel-lab" --kernel process --prepare && "$top/tools/kernel-lab" --kernel zero-copy --prepare
    }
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
    [ "$lab" = no ] || [ ${#classes[@]} = 0 ] || kernel_tests --kernel process --marked --tests "${classes[@]}"
}

load_programs() {
    [ "$lab" = no ] || ! grep -qE '^weave/kernel/|ProgramLoadTest' "$work/selected" \
        || kernel_tests --kernel process --programs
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

run_gate() {
    local status=0
    build_and_unit_tests || return
    [ "$hosts" = yes ] || return 0
    stage "hosts: several classes at a time"
    parallel_tests "-Dexcluded.tests=$excluded_tags" || return
    stage "platforms: NIC driver, cluster and Linux 6.1, as far as selected"
    [ "$named" = yes ] || start_job user_mode_linux IT
    serial_tests "-Dexcluded.tests=$excluded_tags" || status=$?
    await_jobs && return "$status"
}
