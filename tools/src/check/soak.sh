# shellcheck shell=bash disable=SC2154,SC2034 # variables are shared with the other parts
# Part of tools/check: the parts of --soak. A part is a function soak_NAME; most select tests by tags.

SOAK_PARTS=(seeds long timing history boundary equivalence policy chart oldest families sid released kernels nics install arm64)
SID_PACKAGES=(containerd containernetworking-plugins docker.io docker-compose)
WITH_SOAK=-Dexcluded.tests=kernel-lab
# The releases that this version must work with. A test of one of them alone has its name as a tag.
declare -A RELEASES=([first]=6a4af6f9 [latest]=73db4075)

run_soak() {
    # Tests have their own timeouts. This one, for a whole JVM or guest, must also suit a slow CPU.
    local part run_seconds=$((4 * 3600))
    download_platforms refuse_to_omit || return
    stage "compiler"
    maven -T 1C test-compile "${arguments[@]}" || return
    stage "distribution"
    build_distribution || return
    for part in "${soak_parts[@]}"; do
        stage "soak: $part"
        "soak_$part" || complain "--soak $part failed"
    done
}

refuse_to_omit() { die "--soak needs every platform: $3"; }

# A -Dtest.seed among the caller's arguments comes later, and wins.
soak_seeds() { unit_tests -Pprivileged "-Dtest.seed=$SRANDOM" -Dsurefire.reportNameSuffix=seeds; }

soak_long() {
    local tags='-Dgroups=soak&!alone&!sid-only&!released&!equivalence'
    download_host_software || return
    unit_tests -Pprivileged "$WITH_SOAK" "$tags" && parallel_tests "$WITH_SOAK" "$tags"
}

soak_timing() {
    local tags='soak&alone&!guest&!policy&!chart&!released&!history&!boundary&!equivalence'
    run_tests -Pprivileged surefire:test "$WITH_SOAK" "-Dgroups=$tags" -Dsurefire.reportNameSuffix=timing \
        && serial_tests "$WITH_SOAK" "-Dalone.tests=$tags" -Dsurefire.reportNameSuffix=timing
}

soak_history() {
    serial_tests "$WITH_SOAK" '-Dalone.tests=soak&history' -Dsurefire.reportNameSuffix=history
}

soak_boundary() {
    serial_tests "$WITH_SOAK" '-Dalone.tests=soak&boundary' -Dsurefire.reportNameSuffix=boundary
    kernel_tests --kernel process --tests weave.tools.hosts.BoundaryKernelIT
}

soak_equivalence() {
    serial_tests "$WITH_SOAK" '-Dalone.tests=soak&equivalence&!families' -Dsurefire.reportNameSuffix=equivalence
}

soak_policy() {
    serial_tests "$WITH_SOAK" '-Dalone.tests=soak&policy' -Dsurefire.reportNameSuffix=policy
}

soak_chart() { serial_tests "$WITH_SOAK" '-Dalone.tests=soak&chart' -Dsurefire.reportNameSuffix=chart; }

soak_oldest() {
    WEAVED_KUBERNETES=oldest serial_tests "$WITH_SOAK" '-Dalone.tests=cluster&oldest' -Dsurefire.reportNameSuffix=oldest
}

soak_families() {
    local families
    local -A unfit=([ipv6,ipv4]='&!ipv4-first' [ipv6]='&!ipv4-first&!ipv4' [ipv4]='')
    for families in ipv6,ipv4 ipv6 ipv4; do
        WEAVED_FAMILIES=$families serial_tests "$WITH_SOAK" "-Dalone.tests=cluster&(!soak|families)${unfit[$families]}" \
            "-Dsurefire.reportNameSuffix=${families/,/-}" || return
    done
}

soak_sid() {
    patiently "downloading from Debian sid" unpack_sid "$work/sid" || return
    WEAVED_SID=$work/sid/root/usr parallel_tests "$WITH_SOAK" -Dgroups=sid -Dsurefire.reportNameSuffix=sid
}

soak_released() { with_release latest first && with_release first latest; }

# with_release NAME OTHER: runs the tests that are not for the other release alone.
with_release() {
    local commit=${RELEASES[$1]} tree=$work/released-$1 tags="released&!$2"
    mkdir "$tree" && git -C "$top" archive "$commit" | tar -x -C "$tree" || return
    (cd "$tree" && patiently "building $commit" mvn -B -q -DskipTests -Ppackage package) || return
    local -x WEAVED_RELEASED=$tree/tools/target/dist
    [ "$1" != latest ] || kernel_tests --kernel process --tests weave.tools.hosts.ReleasedEspIT
    parallel_tests "$WITH_SOAK" "-Dgroups=$tags&!alone" "-Dsurefire.reportNameSuffix=$1" \
        && released_image "$tree/tools/target/package" "$tree-image" \
        && WEAVED_RELEASED_IMAGE=$tree-image serial_tests "$WITH_SOAK" "-Dalone.tests=$tags&alone" \
            "-Dsurefire.reportNameSuffix=$1"
}

# released_image PACKAGES FOLDER: leaves image.tar and weave.yaml in FOLDER. The package gets another
# version, because the image's tag must differ from that of this checkout.
released_image() {
    mkdir "$2" && dpkg-deb -R "$1"/weaved_*.deb "$2/root" \
        && sed -i 's/^Version: .*/&.released/' "$2/root/DEBIAN/control" \
        && dpkg-deb -Zgzip -z1 -b "$2/root" "$2/weaved.deb" >/dev/null \
        && "$top/tools/image" --package "$2/weaved.deb" && mv "$2"/weaved-*-image-*.tar "$2/image.tar"
}

soak_kernels() {
    kernel_tests --kernel process --soak --tests
    kernel_tests --kernel process --no-ipv6 --tests weave.tools.hosts.WithoutIpv6IT
    kernel_tests --kernel backports --tests
    kernel_tests --kernel zero-copy --programs
    kernel_tests --kernel stable --programs
    kernel_tests --kernel oldest --programs
    kernel_tests --kernel oldest --tests weave.tools.hosts.BandwidthIT
}

soak_nics() { serial_tests "$WITH_SOAK" '-Dalone.tests=soak&guest'; }

soak_install() { "$top/tools/package-lab" && echo package-lab >>"$work/scripts-passed"; }

soak_arm64() { "$top/tools/arm64-lab" && echo arm64-lab >>"$work/scripts-passed"; }

# unpack_sid FOLDER: unpacks today's packages into FOLDER/root. apt checks the signatures, with lists
# and settings of its own; nothing is installed.
unpack_sid() (
    mirror=$(debian_mirror)
    mkdir -p "$1"/{lists/partial,cache/archives/partial,root} && cd "$1" || exit
    echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:-http://deb.debian.org/debian/} sid main" \
        >sources.list
    options=(-qq -o "Dir::State::Lists=$1/lists" -o "Dir::Cache=$1/cache" -o "Dir::Etc::SourceList=$1/sources.list"
        -o Dir::Etc::SourceParts=/dev/null -o Dir::State::status=/dev/null -o APT::Sandbox::User=root)
    apt-get "${options[@]}" update && apt-get "${options[@]}" download "${SID_PACKAGES[@]}" || exit
    for package in *.deb; do
        say "from sid: $package"
        dpkg-deb -x "$package" root || exit
    done
)
