# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: runs the README's own lines on a minimal Debian 13.

CHECKOUT=/srv/weaved

# readme_lines HEADING: prints the indented lines of a section of the committed README, without comments.
readme_lines() {
    git -C "$top" show HEAD:README.md | awk -v heading="$1" '
        /^#/ { inside = $0 == heading }
        inside && sub(/^    /, "") { sub(/  +# .*/, ""); print; found = 1 }
        END { exit !found }' || die "the README has no commands under '$1'"
}

in_checkout() {
    say "readme: $1"
    online built "cd $CHECKOUT; $1" || die "failed: $1"
}

# clone_and_run_demo PACKAGES: runs the README's first command on a minimal system with these packages.
clone_and_run_demo() {
    say "readme: creating a minimal Debian 13"
    make_disk built trixie "$1"
    git clone --quiet --bare "$top" "$work/built/srv/origin.git"
    # No service may start while the machine has this one's network.
    online built "printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d; chmod +x /usr/sbin/policy-rc.d
        git clone file:///srv/origin.git $CHECKOUT"
    in_checkout "$(readme_lines '# weaved' | head -n 1)"
    grep -q '^PING box2.weave.local' "$work/log" || die "the first command showed no ping by name"
}

# The README's two commands, beside a program that has the name of one that they need.
test_check() {
    clone_and_run_demo git,ca-certificates,arping
    in_checkout "$(readme_lines '# weaved' | sed -n 2p)"
    grep -aE 'tools/check: (took|omitted)|^[0-9]+ passed, ' "$work/log"
    say "check: ok"
}

build_from_clone() {
    clone_and_run_demo git,ca-certificates
    # This line is for every host. It runs once, before the disk is copied.
    in_checkout "$(readme_lines '### Hosts' | grep '^tools/')"
}

# Removes all that a host with only the package lacks.
reduce_to_host() {
    say "readme: removing the checkout and the JDK, installing Docker"
    online built 'export DEBIAN_FRONTEND=noninteractive
        rm -rf /srv/* /root/.m2
        apt-get -qq purge maven docker-registry "openjdk-*"
        apt-get -qq install --no-install-recommends docker.io docker-cli busybox-static
        rm /usr/sbin/policy-rc.d' || die "cannot prepare the hosts"
}

boot_hosts() {
    local n
    for n in 1 2; do
        cp -a "$work/built" "$work/host$n"
        echo "host$n" >"$work/host$n/etc/hostname"
        tr -d - </proc/sys/kernel/random/uuid >"$work/host$n/etc/machine-id"
        boot "host$n"
    done
    link_hosts
    for n in 1 2; do
        # There is no registry to pull busybox from.
        on "host$n" "mkdir -p /tmp/image/bin; cp /usr/bin/busybox /tmp/image/bin/
            chroot /tmp/image /bin/busybox --install -s /bin
            tar -C /tmp/image -c . | docker import - busybox"
    done
}

# Runs each line of a section that has a host's prompt. A ping is repeated, as a person would while
# the hosts connect.
run_section() {
    local lines host command seconds
    lines=$(readme_lines "$1" | grep '^host[12]# ')
    while read -r host command; do
        say "readme: $host $command"
        [ "$command" != 'weave join <token>' ] || command=$(grep -a '^weave join ' "$work/log" | tail -n 1)
        seconds=0
        [[ $command != *' ping '* ]] || seconds=30
        until_true $seconds on "${host%#}" "$command" || die "failed: $command"
    done <<<"$lines"
}

test_readme() {
    build_from_clone
    test_kubernetes
    reduce_to_host
    boot_hosts
    run_section '### Hosts'
    run_section '### Docker'
    halt_all
    say "readme: ok"
}
