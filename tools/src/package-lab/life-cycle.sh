# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: the package from installation to purge, on the machine `disk`.

# The daemon's class path is that of the installed package, and it uses the start cache.
RUNS_INSTALLED_FILES='main=/proc/$(systemctl show --value -p MainPID weaved)
    [ "$(tr "\0:" "\n\n" <$main/cmdline | grep "\.jar$")" = "$(ls /usr/lib/weaved/lib/*.jar)" ]
    grep "/weaved\.aot$" $main/maps >/dev/null'
NOTHING_LEFT='left=$(ip -o link show type bridge
        find /etc /run /usr /var/lib -xdev -name "*weave*" ! -path "/run/systemd/*" ! -path "/run/netns/*")
    [ -z "$left" ] || { echo "left behind: $left"; exit 1; }'

inside() { on disk "$1"; }

# The second host is a namespace of the machine, with a daemon that no upgrade touches.
make_hosts() {
    inside '
        ip netns add host2; ip netns add one; ip netns add two
        ip link add eth0 type veth peer name eth0 netns host2
        ip addr add 192.0.2.1/24 dev eth0; ip link set eth0 up
        ip -n host2 addr add 192.0.2.2/24 dev eth0; ip -n host2 link set eth0 up; ip -n host2 link set lo up
        mkdir /var/tmp/host2; cp -a /usr/lib/weaved /var/tmp/host2/
        ip netns exec two iperf3 -s -D'
}

# join_hosts OVERLAY [FLAG]: has both daemons run with the flag, and waits until the overlay carries.
join_hosts() {
    inside '
        printf "%s\n" 192.0.2.2 '"${2:-}"' >/etc/weave/weaved.conf
        systemctl restart weaved
        systemctl stop host2 2>/dev/null || true
        systemd-run --quiet --collect --unit=host2 ip netns exec host2 /var/tmp/host2/weaved/bin/weaved \
            --name=02:00:5e:00:53:02 --db-prefix=/var/tmp/host2/weave 192.0.2.1 '"${2:-}"'
        until ip netns exec host2 weave status >/dev/null 2>&1; do sleep 0.2; done
        weave attach 10.2.0.1/16 one
        ip netns exec host2 weave attach 10.2.0.2/16 two
        until ip netns exec one ping -q -c 1 -W 1 10.2.0.2; do :; done
        until weave status connections | grep "established .*'"$1"'"; do sleep 0.2; done'
    # As status has it: "encrypted fastdp", for example.
    carrier=$(tail -n 1 "$work/log" | sed 's/.*established *//; s/ *[0-9a-f]*:.*//')
}

# under_stream WHAT COMMANDS: the stream must go on, and the daemon hand over. Prints its longest gap.
under_stream() {
    inside '
        ip netns exec one iperf3 -c 10.2.0.2 -R -b 50M -i 0.1 -t 300 -f k --forceflush >/var/tmp/stream 2>&1 &
        stream=$!
        sleep 2
        before=$(systemctl show --value -p MainPID weaved)
        '"$2"'
        [ "$before" != "$(systemctl show --value -p MainPID weaved)" ]
        journalctl --sync; journalctl _PID=$before | grep "Handing over to a new daemon"
        '"$RUNS_INSTALLED_FILES"'
        tries=0
        while tail -n 5 /var/tmp/stream | grep " 0.00 Kbits/sec"; do
            tries=$((tries + 1))
            [ $tries -lt 300 ]
            sleep 0.2
        done
        kill -0 $stream
        kill -INT $stream; wait $stream || true'
    awk -v what="$1 ($carrier)" -v program="$program" '
        !/bits\/sec/ || /sender|receiver/ { next }
        / 0.00 Kbits\/sec/ { if (++still > longest) longest = still; next }
        { still = 0 }
        END { printf "%s: %s: the stream stood still for %.1f s at most\n", program, what, longest / 10 }' \
        "$work/disk/var/tmp/stream"
}

# make_host_disk RELEASE [PACKAGES]
make_host_disk() {
    local ssl
    case $1 in bullseye) ssl=libssl1.1 ;; bookworm) ssl=libssl3 ;; *) ssl=libssl3t64 ;; esac
    make_disk disk "$1" \
        "udev,dbus,iputils-ping,iperf3,procps,libstdc++6,iproute2,iptables,kmod,conntrack,libsodium23,$ssl${2:+,$2}"
}

# life_cycle NAME INSTALL REMOVE PURGE: INSTALL is a command in which $1 is `one` or `next`.
life_cycle() {
    local name=$1 remove=$3 purge=$4 one="set one; $2" next="set next; $2" host
    say "$name: the README's quick start"
    boot_pair disk
    for host in host1 host2; do on $host "$one"; done
    run_section '### Hosts' >>"$work/log"
    say "$name: purge a member, and join it again"
    on host2 "$remove; $purge; $NOTHING_LEFT"
    tail -n 5 "$work/log" | grep -aq 'revoke it on an administrator' || die "the purge does not advise a revocation"
    on host1 'weave revoke host2; weave invite'
    on host2 "$one; $(grep -a '^weave join ' "$work/log" | tail -n 1)"
    halt_all

    boot disk
    say "$name: install, and attach containers"
    inside "$one; systemctl -q is-active weaved; systemctl -q is-enabled weaved; $RUNS_INSTALLED_FILES
        grep -x -e --http-read-only /etc/weave/weaved.conf"
    make_hosts
    patiently "attaching" join_hosts fastdp
    under_stream "$name: upgrade" "$next"
    under_stream "$name: downgrade" "$one"
    patiently "joining them anew" join_hosts sleeve --datapath=sleeve
    under_stream "$name: upgrade" "$next"
    patiently "joining them anew" join_hosts encrypted --password=not-so-long
    under_stream "$name: downgrade" "$one"
    say "$name: power failure"
    inside 'weave expose 10.2.0.9/16'
    halt disk
    boot disk
    inside 'systemctl -q is-active weaved; until ip addr show weave | grep 10.2.0.9/16; do sleep 0.2; done'
    say "$name: remove, install again, and purge"
    inside "$remove; ip link show weave; [ ! -e /usr/lib/weaved ]; [ -e /etc/weave/weaved.conf ]
        if systemctl -q is-active weaved; then exit 1; fi
        $one; systemctl -q is-active weaved; systemctl -q is-enabled weaved"
    # A service that the operator has disabled stays so.
    inside "systemctl disable --now weaved; $next; $remove; $one
        if systemctl -q is-active weaved || systemctl -q is-enabled weaved; then exit 1; fi
        $remove; $purge; $NOTHING_LEFT"
    halt disk
    say "$name: ok"
}

test_release() {
    say "$1: making a fresh system"
    make_host_disk "$1"
    cp "$package" "$work/disk/var/tmp/one.deb"
    cp "$work/next.deb" "$work/disk/var/tmp/next.deb"
    life_cycle "$1" 'apt-get -qq install --reinstall --allow-downgrades /var/tmp/$1.deb' \
        'apt-get -qq remove weaved' 'apt-get -qq purge weaved'
}

# convert_to_rpm DEB FILE
convert_to_rpm() {
    local rpm
    cp "$1" "$work/converted.deb"
    rpm=$("$top/tools/src/main/package/rpm/build" "$work/converted.deb")
    mv "$rpm" "$2"
}

test_rpm() {
    say "rpm: making a fresh system"
    make_host_disk trixie rpm
    convert_to_rpm "$package" "$work/disk/var/tmp/one.rpm"
    convert_to_rpm "$work/next.deb" "$work/disk/var/tmp/next.rpm"
    # As on Fedora, RHEL and openSUSE.
    echo 'disable *' >"$work/disk/usr/lib/systemd/system-preset/99-default-disable.preset"
    rm "$work"/disk/usr/bin/deb-systemd-{helper,invoke}
    # Without --oldpackage rpm refuses what it does not take for an upgrade.
    life_cycle rpm '[ $1 = next ] && older= || older=--oldpackage
        rpm -U --nodeps $older /var/tmp/$1.rpm; rpm -V --nodeps weaved' \
        'rpm -e weaved' 'sh /var/lib/weave/programs/purge'
}

# Checks the package with lintian, and makes a copy of it with a higher version and one more jar. The start
# cache still fits a class path that is longer at its end.
prepare_package() {
    say "lintian"
    lintian --fail-on error "$package" || die "lintian has found errors"
    dpkg-deb -R "$package" "$work/next"
    sed -i 's/^Version: .*/&+next/' "$work/next/DEBIAN/control"
    cp -a "$work"/next/usr/lib/weaved/lib/{HdrHistogram-*,zz-next}.jar
    dpkg-deb -Zgzip -z1 -b "$work/next" "$work/next.deb" >/dev/null
    rm -rf "$work/next"
}
