# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the stages of the gate. They run one after the other, so that no more than three
# test processes compete for two CPUs.

# Tests of the sources, the documents and released names: they take seconds.
QUICK_TESTS=TidyTest,DocsTest,MetricsDocumentTest,ReleasedNamesTest
# After the first build, Maven leaves the classes as they are.
COMPILED=(-Dspotless.check.skip=true -Denforcer.skip=true -Dmaven.compiler.useIncrementalCompilation=false)

stage() { say "$((SECONDS / 60)) min $((SECONDS % 60)) s: $*"; }

maven() {
    (cd "$top" && mvn -B "$@") | tee -a "$work/maven.log"
}

# run_tests GOAL [OPTION...]: failures are counted at the end, so that one module's do not hide the next
# one's. A JVM that hangs is ended long after it should have finished.
run_tests() {
    maven "${COMPILED[@]}" -Dmaven.test.failure.ignore=true -Dsurefire.timeout=1200 -Dfailsafe.timeout=3600 \
        "-Dsurefire.excludesFile=$work/excluded" "-Dfailsafe.excludesFile=$work/excluded" \
        -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
        test-compile "$@" "${arguments[@]}"
}

unit_tests() { [ "$units" = no ] || run_tests -T 1C surefire:test "$@"; }
parallel_tests() { [ "$hosts" = no ] || run_tests -Pprivileged failsafe:integration-test@side-by-side "$@"; }
serial_tests() { [ "$hosts" = no ] || run_tests -Pprivileged failsafe:integration-test@alone "$@"; }

# Sets `units`, `hosts` and `named`, and writes the patterns of the classes that are not to run.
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
    [ -z "$since" ] || select_changed_tests
}

lint_and_compile() {
    stage "linters"
    "$top/tools/lint" || return
    stage "format, compiler, Error Prone and quick tests"
    if [ "$named" = yes ]; then
        maven -Plint -T 1C test-compile "${arguments[@]}"
    else
        maven -Plint -T 1C test "-Dtest=$QUICK_TESTS" -Dsurefire.failIfNoSpecifiedTests=false "${arguments[@]}"
    fi
}

build_distribution() {
    local profiles=privileged,package older
    stage "distribution and package"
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
    "$top/tools/kernel-lab" --no-build --cpus 1 --timeout 2400 "$@" || complain "tools/kernel-lab $* failed"
}

# omit TAG ANNOTATION REASON: leaves tests out, and names their classes in the summary.
omit() {
    excluded_tags+="|$1"
    echo "$(grep -rlE "^$2" "$top/tools/src/test/java" --include='*IT.java' | sed 's|.*/||; s|\.java$||' \
        | sort | xargs): $3" >>"$work/omitted"
}

# Downloads what the platforms need, before any test runs. Sets `excluded_tags`.
prepare_platforms() {
    local status=0
    excluded_tags='kernel-lab|soak'
    [ "$lab" = yes ] || excluded_tags+='|guest'
    [ "$hosts" = yes ] || return 0
    stage "Podman, Helm, Kubernetes and kernels"
    install_podman || omit netavark '@Tag\("netavark"\)' "install micromamba, for Podman $PODMAN_VERSION"
    install_helm || omit helm '@Tag\("helm"\)' "install micromamba, for Helm $HELM_VERSION"
    install_promtool || return
    "$top/tools/cluster" prepare || status=$?
    case $status in
        0) ;;
        3) omit cluster @InCluster "install micromamba, or put Kubernetes on the PATH (tools/cluster --help)" ;;
        *) return "$status" ;;
    esac
    [ "$lab$named" != yesno ] || {
        "$top/tools/kernel-lab" --kernel process --prepare && "$top/tools/kernel-lab" --kernel zero-copy --prepare
    }
}

run_fast() {
    lint_and_compile || return
    stage "unit tests"
    unit_tests
}

run_gate() {
    local kernel=''
    lint_and_compile && prepare_platforms && build_distribution || return
    # Most modules' unit tests use one CPU, and so does user-mode Linux.
    stage "unit tests, and tests on Linux 6.1"
    if [ "$lab$named" = yesno ]; then
        {
            kernel_tests --kernel process --programs
            kernel_tests --kernel process --tests
        } >"$work/kernel.log" 2>&1 &
        kernel=$!
    fi
    unit_tests -Pprivileged || return
    if [ -n "$kernel" ]; then
        tail -n +1 -f --pid="$kernel" "$work/kernel.log"
        wait "$kernel"
    fi
    stage "hosts, several classes at a time"
    parallel_tests "-Dexcluded.tests=$excluded_tags" || return
    stage "zero copy and the cluster, one class at a time"
    serial_tests "-Dexcluded.tests=$excluded_tags"
}
