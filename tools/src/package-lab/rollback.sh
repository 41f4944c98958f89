# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: a mesh is upgraded from a release and rolled back to it, host by host. One mesh
# has a password and the last release without members, the other has members and the latest release.

# build_released_package NAME: builds that one of RELEASES from the git history, unless it is cached. Sets
# `released`.
build_released_package() {
    local commit=${RELEASES[$1]} tree=$work/released-$1
    released=$CACHE/weaved-$commit.deb
    [ ! -e "$released" ] || return 0
    set_up build package
    say "rollback: building $commit"
    build_release "$commit" "$tree" || die "cannot build $commit"
    mkdir -p "$CACHE"
    mv "$tree"/tools/target/package/weaved_*.deb "$released.$$"
    mv "$released.$$" "$released"
}

# boot_with_release NAME: two machines that have the release's package and the current one in /var/tmp.
boot_with_release() {
    local released
    build_released_package "$1"
    say "rollback: making a fresh system"
    make_host_disk trixie curl
    cp "$released" "$work/disk/var/tmp/released.deb"
    cp "$package" "$work/disk/var/tmp/current.deb"
    boot_pair disk
}

start_password_mesh() {
    local n flags=--password-file=/etc/weave/passwords
    # The changelog's step for 0.1.0, which cannot hand over while this kernel verifies its flow programs.
    [[ $(uname -r) != 6.18.* ]] || flags+=' --flows=false'
    for n in 1 2; do
        on "host$n" "dpkg -i /var/tmp/released.deb
            (umask 077; echo 'a password for two hosts in the lab' >/etc/weave/passwords)
            printf '%s\n' $flags host$((3 - n)) >>/etc/weave/weaved.conf
            systemctl restart weaved"
    done
}

start_member_mesh() {
    on host1 'dpkg -i /var/tmp/released.deb; weave invite'
    local join
    join=$(grep -a '^weave join ' "$work/log" | tail -n 1)
    on host2 "dpkg -i /var/tmp/released.deb; $join" || die "host2 cannot join"
}

start_stream() {
    local n
    for n in 1 2; do
        on "host$n" "ip netns add box$n; weave attach -h box$n.weave.local box$n
            weave ps | sort >/tmp/containers"
    done
    on host2 'systemd-run ip netns exec box2 iperf3 -s'
    until_true 60 on host1 'ip netns exec box1 iperf3 -c "$(weave dns-lookup box2.weave.local)" -n 1' \
        || die "box1 does not reach box2"
    on host1 'systemd-run --unit=stream -p StandardOutput=file:/tmp/stream \
        ip netns exec box1 iperf3 -c "$(weave dns-lookup box2.weave.local)" -R -b 1M -t 0 -f k --forceflush'
}

# The one TCP connection still carries data, and addresses, names and encryption are as before.
expect_same_mesh() {
    local n
    on host1 'seen=$(($(wc -l </tmp/stream) + 2))
        until tail -n +$seen /tmp/stream | grep -E "[1-9][0-9]* Kbits"; do systemctl is-active stream; sleep 0.5; done
        systemctl is-active stream' || die "the stream has ended"
    for n in 1 2; do
        until_true 60 on "host$n" "weave ps | sort | diff /tmp/containers -
            weave status connections | grep 'established *encrypted'
            ip netns exec box$n ping -c 1 -W 2 \$(weave dns-lookup box$((3 - n)).weave.local)" \
            || die "host$n has changed"
    done
}

# hand_over HOST PACKAGE: the package's daemon must take over, with the files of that package alone.
hand_over() {
    say "rollback: $1 installs the $2 package"
    on "$1" 'before=$(systemctl show --value -p MainPID weaved)
        dpkg -i /var/tmp/'"$2"'.deb
        [ "$before" != "$(systemctl show --value -p MainPID weaved)" ]
        journalctl --sync; journalctl _PID=$before | grep "Handing over to a new daemon"
        '"$RUNS_INSTALLED_FILES" || { on "$1" 'journalctl -u weaved -n 20'; die "$1 has not handed over"; }
    expect_same_mesh
}

# refuse_hand_over HOST PACKAGE WARNING: the running daemon must go on, although its jars are deleted.
refuse_hand_over() {
    say "rollback: $1 installs the $2 package, whose daemon cannot start"
    on "$1" 'before=$(systemctl show --value -p MainPID weaved)
        dpkg -i /var/tmp/'"$2"'.deb 2>&1 | tee /tmp/said
        grep -e "'"$3"'" /tmp/said; grep "previous daemon keeps running\|previous one keeps running" /tmp/said
        [ "$before" = "$(systemctl show --value -p MainPID weaved)" ]
        weave report >/dev/null; ip netns add late; weave attach late; weave detach late; ip netns del late
        curl -fsS -o /dev/null -H "Accept: text/html" http://127.0.0.1:6784/
        journalctl --sync
        if journalctl _PID=$before | grep "NoClassDefFound\|ClassNotFound\|NoSuchFile"; then exit 1; fi' \
        || die "$1 has not kept its daemon"
    expect_same_mesh
}

# add_new_flags HOST: the flags of a new installation, some of which the release lacks. /tmp/flags is a copy
# of the resulting file.
add_new_flags() {
    on "$1" 'dpkg-deb --fsys-tarfile /var/tmp/current.deb | tar -xO ./usr/share/weaved/weaved.conf \
        | grep ^-- | grep -vxFf /etc/weave/weaved.conf >/tmp/flags
        cat /tmp/flags >>/etc/weave/weaved.conf; cp /etc/weave/weaved.conf /tmp/flags'
}

test_rollback() {
    boot_with_release previous
    start_password_mesh
    start_stream
    expect_same_mesh

    on host1 'echo --no-such-flag >>/etc/weave/weaved.conf'
    refuse_hand_over host1 current 'does not start'
    on host1 'sed -i /no-such-flag/d /etc/weave/weaved.conf'
    hand_over host1 current
    add_new_flags host2
    hand_over host2 current
    hand_over host1 released
    hand_over host2 released
    hand_over host2 current
    on host2 'diff /tmp/flags /etc/weave/weaved.conf' || die "the upgrade has not restored the flags"

    # The release cannot be a member. The warning's advice must work.
    on host2 'weave invite'
    refuse_hand_over host2 released 'lacks --identity-file'
    on host2 'sed -i /^--identity-file/d /etc/weave/weaved.conf; systemctl reload weaved; '"$RUNS_INSTALLED_FILES"
    expect_same_mesh
    halt_all
    say "rollback: ok"
}

# expect_members ROLE: both hosts list the same two keys as at first, and host2 has the role.
expect_members() {
    local n
    for n in 1 2; do
        until_true 60 on "host$n" 'weave members >/tmp/members; cat /tmp/members
            grep -E "^host2 .* '"$1"' " /tmp/members
            awk "/^Network / { print \$2 } /^host[12] / { print \$1, \$2, \$3 }" /tmp/members | sort >/tmp/keys
            [ -e /tmp/first-keys ] || cp /tmp/keys /tmp/first-keys
            [ "$(wc -l </tmp/keys)" = 3 ]; diff /tmp/first-keys /tmp/keys' || die "host$n lists other members"
    done
}

# Each version must read the log, and whatever else the other version has stored.
test_members() {
    boot_with_release latest
    start_member_mesh
    start_stream
    expect_same_mesh
    expect_members member

    hand_over host1 current
    on host1 'weave members promote host2'
    expect_members administrator
    add_new_flags host2
    hand_over host2 current
    on host1 'echo "{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: kept},
        spec: {podSelector: {}, ingress: [{}]}}" >/tmp/policy.yaml'
    until_true 60 on host1 'weave policy apply /tmp/policy.yaml' || die "the members accept no policy"
    on host1 'weave invite --reusable --group=workers'
    expect_members administrator

    hand_over host1 released
    expect_members administrator
    hand_over host2 released
    on host1 'weave members demote host2'
    expect_members member

    hand_over host2 current
    on host2 'diff /tmp/flags /etc/weave/weaved.conf' || die "the upgrade has not restored the flags"
    hand_over host1 current
    expect_members member
    until_true 60 on host2 'weave policy show | grep kept' || die "the network's policy is lost"
    halt_all
    say "members: ok"
}
