# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: the package from installation to purge, on the machine `disk`.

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

# under_stream WHAT COMMANDS: the stream must go on, and the daemon be another one afterwards. Prints its longest gap.
under_stream() {
    inside '
        ip netns exec one iperf3 -c 10.2.0.2 -R -b 50M -i 0.1 -t 300 -f k --forceflush >/var/tmp/stream 2>&1 &
        stream=$!
        sleep 2
        before=$(systemctl show --value -p MainPID weaved)
        '"$2"'
        [ "$before" != "$(systemctl show --value -p MainPID weaved)" ]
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

test_life_cycle() {
    local install='apt-get -qq install --reinstall --allow-downgrades' ssl
    say "$1: making a fresh system"
    case $1 in bullseye) ssl=libssl1.1 ;; bookworm) ssl=libssl3 ;; *) ssl=libssl3t64 ;; esac
    make_disk disk "$1" "udev,dbus,iputils-ping,iperf3,procps,libstdc++6,iproute2,iptables,kmod,conntrack,libsodium23,$ssl"
    cp "$package" "$work/disk/var/tmp/one.deb"
    cp "$work/next.deb" "$work/disk/var/tmp/next.deb"
    boot disk
    say "$1: install, and attach containers"
    inside "$install /var/tmp/one.deb; systemctl -q is-active weaved; systemctl -q is-enabled weaved"
    make_hosts
    patiently "attaching" join_hosts fastdp
    under_stream "$1: upgrade" "$install /var/tmp/next.deb"
    under_stream "$1: downgrade" "$install /var/tmp/one.deb"
    patiently "joining them anew" join_hosts sleeve --datapath=sleeve
    under_stream "$1: upgrade" "$install /var/tmp/next.deb"
    patiently "joining them anew" join_hosts encrypted --password=not-so-long
    under_stream "$1: downgrade" "$install /var/tmp/one.deb"
    say "$1: power failure"
    inside 'weave expose 10.2.0.9/16'
    halt disk
    boot disk
    inside 'systemctl -q is-active weaved; until ip addr show weave | grep 10.2.0.9/16; do sleep 0.2; done'
    say "$1: remove and purge"
    inside 'apt-get -qq remove weaved; ip link show weave
        apt-get -qq purge weaved
        left=$(ip -o link show type bridge
            ls -d /etc/weave /var/lib/weave /run/weave /usr/lib/weaved 2>/dev/null || true)
        [ -z "$left" ] || { echo "left behind: $left"; exit 1; }'
    halt disk
    say "$1: ok"
}

# Checks the package with lintian, and makes a copy of it with a higher version.
prepare_package() {
    say "lintian"
    lintian --fail-on error "$package" || die "lintian has found errors"
    dpkg-deb -R "$package" "$work/next"
    sed -i 's/^Version: .*/&+next/' "$work/next/DEBIAN/control"
    dpkg-deb -Zgzip -z1 -b "$work/next" "$work/next.deb" >/dev/null
    rm -rf "$work/next"
}
