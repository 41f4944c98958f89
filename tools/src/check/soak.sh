# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the parts of --soak, most of which select tests by tags.

# A part's name, the range of test classes that it may run, and its function with arguments. The range is by
# simple names: from the first one to just before the second; - leaves an end open. CheckSoakTest requires that
# every @Soak test is in a part.
SOAK_PARTS='
seeds                -                -                soak_seeds
long-units           -                -                soak_long_units
long-1               -                DockerP          soak_long
long-2               DockerP          Le               soak_long
long-3               Le               Ret              soak_long
long-4               Ret              -                soak_long
timing-1             -                U                soak_timing
timing-2             U                W                soak_timing
timing-3             W                WeaveBenchHostsT soak_timing
timing-4             WeaveBenchHostsT WeaveBenchI      soak_timing
timing-5             WeaveBenchI      WeaveBenchL      soak_timing
timing-6             WeaveBenchL      -                soak_timing
history-1            -                -                soak_history 1
history-2            -                -                soak_history 2
boundary-hosts       -                -                soak_tagged soak&boundary
boundary-kernel      -                -                soak_kernel process --tests weave.tools.hosts.BoundaryKernelIT
boundary-bulk        -                -                soak_kernel process --tests weave.tools.hosts.BoundaryBulkIT
boundary-odp         -                -                soak_kernel process --tests weave.tools.hosts.BoundaryOdpIT
equivalence-cluster  -                Co               soak_tagged soak&equivalence&!families
equivalence-load     Co               E                soak_tagged soak&equivalence&!families
equivalence-hosts    E                -                soak_tagged soak&equivalence&!families
policy-1             -                Di               soak_tagged soak&policy
policy-2             Di               E                soak_tagged soak&policy
policy-3             E                -                soak_tagged soak&policy
chart                -                -                soak_tagged soak&chart
oldest               -                -                soak_oldest
families-ipv6-first  -                -                soak_families ipv6,ipv4 &!ipv4-first
families-ipv6        -                -                soak_families ipv6 &!ipv4-first&!ipv4
families-ipv4        -                -                soak_families ipv4
sid                  -                -                soak_sid
released-latest      -                -                soak_released latest
released-previous    -                -                soak_released previous
released-first       -                -                soak_released first
kernels-6.1-1        -                -                soak_kernel process --soak --slice 1/3 --tests
kernels-6.1-2        -                -                soak_kernel process --soak --slice 2/3 --tests
kernels-6.1-3        -                -                soak_kernel process --soak --slice 3/3 --tests
kernels-no-ipv6      -                -                soak_kernel process --no-ipv6 --tests weave.tools.hosts.WithoutIpv6IT
kernels-6.12-1       -                -                soak_kernel backports --slice 1/2 --tests
kernels-6.12-2       -                -                soak_kernel backports --slice 2/2 --tests
kernels-5.10         -                -                soak_kernel oldest --tests weave.tools.hosts.BandwidthIT
kernels-bpf-5.10-1   -                -                soak_kernel oldest --slice 1/2 --programs
kernels-bpf-5.10-2   -                -                soak_kernel oldest --slice 2/2 --programs
kernels-bpf-6.1-1    -                -                soak_kernel stable --slice 1/2 --programs
kernels-bpf-6.1-2    -                -                soak_kernel stable --slice 2/2 --programs
kernels-bpf-6.18     -                -                soak_kernel longterm --tests weave.kernel.*ProgramLoadTest
kernels-bpf-latest-1 -                -                soak_kernel zero-copy --slice 1/2 --programs
kernels-bpf-latest-2 -                -                soak_kernel zero-copy --slice 2/2 --programs
nics-1               -                ZeroCopyI        soak_tagged soak&guest
nics-2               ZeroCopyI        ZeroCopyV        soak_tagged soak&guest
nics-3               ZeroCopyV        -                soak_tagged soak&guest
install-readme       -                -                soak_script package-lab readme
install-check        -                -                soak_script package-lab check
install-hosts        -                -                soak_script package-lab hosts
install-rollback     -                -                soak_script package-lab rollback members
install-packages     -                -                soak_script package-lab bullseye bookworm trixie rpm
cgroup2-service      -                -                soak_script cgroup-lab service
cgroup2-cpus         -                -                soak_script cgroup-lab cpus
cgroup2-pod          -                -                soak_script cgroup-lab pod
arm64-4k             -                -                soak_script arm64-lab --pages 4k
arm64-16k            -                -                soak_script arm64-lab --pages 16k
'
SID_PACKAGES=(containerd containernetworking-plugins docker.io docker-compose)
WITH_SOAK=-Dexcluded.tests=kernel-lab
LONG_TESTS='-Dgroups=soak&!alone&!sid-only&!released&!equivalence'
# The releases that this version must work with. A test with the tag `first` or `latest` is for that one alone,
# and one with the tag `later` for all but the first.
declare -A RELEASES=([first]=6a4af6f9 [previous]=73db4075 [latest]=2c4410a8)

# soak_parts_named [NAME]: prints this part, the parts of this group, or all.
soak_parts_named() {
    awk -v "name=${1:-}" '
        NF && $1 == name { part = $1 "\n" }
        NF && (name == "" || index($1, name "-") == 1) { group = group $1 "\n" }
        END { printf "%s", part ? part : group }' <<<"$SOAK_PARTS"
}

run_soak() {
    # Tests have their own timeouts. This one, for a whole JVM or guest, must also suit a slow CPU.
    local part run_seconds=$((4 * 3600)) commit built
    commit=$(commit_to_record)
    stage "downloads"
    { install_podman && install_helm && prepare_cluster; } || die "--soak needs every platform: install micromamba"
    install_promtool || return
    stage "compiler"
    maven -T 1C test-compile "${arguments[@]}" || return
    stage "distribution"
    build_distribution || return
    built=$SECONDS
    for part in "${soak_parts[@]}"; do
        stage "soak: $part"
        run_and_record "$part" "$commit" "$built"
    done
}

# run_soak_part NAME
run_soak_part() {
    local report_suffix=$1 from to command
    read -r _ from to command < <(awk -v "name=$1" '$1 == name' <<<"$SOAK_PARTS")
    test_classes | LC_ALL=C awk -F / -v "from=$from" -v "to=$to" \
        '(from == "-" || $NF >= from) && (to == "-" || $NF < to)' | sort >"$work/selected"
    exclude_unselected
    read -ra command <<<"$command"
    "${command[@]}"
}

# A -Dtest.seed among the caller's arguments comes later, and wins.
soak_seeds() { unit_tests -Pprivileged "-Dtest.seed=$SRANDOM"; }

soak_long_units() { unit_tests -Pprivileged "$WITH_SOAK" "$LONG_TESTS"; }

soak_long() {
    download_host_software && download_network_manager && download_libvirt || return
    parallel_tests "$WITH_SOAK" "$LONG_TESTS"
}

# soak_tagged TAGS [MAVEN-ARGUMENT...]: one class at a time.
soak_tagged() { serial_tests "$WITH_SOAK" "-Dalone.tests=$1" "${@:2}"; }

soak_timing() {
    local tags='soak&alone&!guest&!policy&!chart&!released&!history&!boundary&!equivalence'
    run_tests -Pprivileged surefire:test "$WITH_SOAK" "-Dgroups=$tags" && soak_tagged "$tags"
}

# soak_history SEED
soak_history() { soak_tagged 'soak&history' -Dhistory.steps=1000 "-Dtest.seed=$1"; }

soak_oldest() { WEAVED_KUBERNETES=oldest soak_tagged 'cluster&oldest'; }

# soak_families FAMILIES [TAGS]: the tags leave out what does not fit these families.
soak_families() { WEAVED_FAMILIES=$1 soak_tagged "cluster&(!soak|families)${2:-}"; }

soak_sid() {
    patiently "downloading from Debian sid" unpack_sid "$work/sid" || return
    local -x WEAVED_SID=$work/sid/root/usr
    parallel_tests "$WITH_SOAK" -Dgroups=sid && soak_tagged 'sid&alone'
}

# soak_kernel KERNEL ARGUMENT...: those of tools/kernel-lab that select tests.
soak_kernel() { kernel_tests "$report_suffix" --kernel "$@"; }

# soak_script PROGRAM ARGUMENT...: one in the folder tools, which counts as one test.
soak_script() { "$top/tools/$1" "${@:2}" && echo "$report_suffix" >>"$work/scripts-passed"; }

# soak_released NAME
soak_released() {
    local tree=$work/released-$1 tags='released&!first'
    [ "$1" != previous ] || tags='released&!first&!latest'
    [ "$1" != first ] || tags='released&!later&!latest'
    build_release "${RELEASES[$1]}" "$tree" && released_image "$tree/tools/target/package" "$tree-image" || return
    local -x WEAVED_RELEASED=$tree/tools/target/dist WEAVED_RELEASED_IMAGE=$tree-image
    [ "$1" = first ] || soak_kernel process --tests weave.tools.hosts.ReleasedEspIT
    parallel_tests "$WITH_SOAK" "-Dgroups=$tags&!alone" && soak_tagged "$tags&alone"
}

# build_release COMMIT FOLDER: builds its package in FOLDER/tools/target/package. Also for tools/package-lab.
build_release() {
    mkdir -p "$2" || return
    git -C "$top" archive "$1" | tar -x -C "$2" || { say "this clone lacks the commit $1" >&2; return 1; }
    (cd "$2" && patiently "building $1" mvn -B -q -DskipTests -Dspotless.check.skip=true -Ppackage package)
}

# released_image PACKAGES FOLDER: leaves image.tar and weave.yaml in FOLDER. The package gets another
# version, because the image's tag must differ from that of this checkout.
released_image() {
    mkdir "$2" && dpkg-deb -R "$1"/weaved_*.deb "$2/root" \
        && sed -i 's/^Version: .*/&.released/' "$2/root/DEBIAN/control" \
        && dpkg-deb -Zgzip -z1 -b "$2/root" "$2/weaved.deb" >/dev/null \
        && "$top/tools/image" --package "$2/weaved.deb" && mv "$2"/weaved-*-image-*.tar "$2/image.tar"
}

# unpack_sid FOLDER: unpacks today's packages into FOLDER/root; nothing is installed.
unpack_sid() (
    . "$top/tools/src/debian.sh"
    use_debian "$(dpkg --print-architecture)" sid
    mkdir -p "$1/root" && cd "$1" && debian_apt apt-get download "${SID_PACKAGES[@]}" || exit
    for package in *.deb; do
        say "from sid: $package"
        dpkg-deb -x "$package" root || exit
    done
)
