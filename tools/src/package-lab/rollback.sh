# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: a mesh with a password is upgraded from the last release without members and
# rolled back to it, host by host.

# Builds the release's package from the git history, unless it is cached. Sets `released`.
build_released_package() {
    local commit=${RELEASES[previous]} tree=$work/released
    released=$CACHE/weaved-$commit.deb
    [ ! -e "$released" ] || return 0
    set_up build package
    say "rollback: building $commit"
    build_release "$commit" "$tree" || die "cannot build $commit"
    mkdir -p "$CACHE"
    mv "$tree"/tools/target/package/weaved_*.deb "$released.$$"
    mv "$released.$$" "$released"
}

start_password_mesh() {
    local n
    for n in 1 2; do
        on "host$n" "dpkg -i /var/tmp/released.deb
            (umask 077; echo 'a password for two hosts in the lab' >/etc/weave/passwords)
            printf '%s\n' --password-file=/etc/weave/passwords host$((3 - n)) >>/etc/weave/weaved.conf
            systemctl restart weaved"
    done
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

test_rollback() {
    local released
    build_released_package
    say "rollback: making a fresh system"
    make_host_disk trixie curl
    cp "$released" "$work/disk/var/tmp/released.deb"
    cp "$package" "$work/disk/var/tmp/current.deb"
    boot_pair disk
    start_password_mesh
    expect_same_mesh

    on host1 'echo --no-such-flag >>/etc/weave/weaved.conf'
    refuse_hand_over host1 current 'does not start'
    on host1 'sed -i /no-such-flag/d /etc/weave/weaved.conf'
    hand_over host1 current
    # This one gets the flags of a new installation, some of which the release lacks.
    on host2 'dpkg-deb --fsys-tarfile /var/tmp/current.deb | tar -xO ./usr/share/weaved/weaved.conf \
        | grep ^-- | grep -vxFf /etc/weave/weaved.conf >/tmp/flags
        cat /tmp/flags >>/etc/weave/weaved.conf; cp /etc/weave/weaved.conf /tmp/flags'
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
