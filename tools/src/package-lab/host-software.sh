# shellcheck shell=bash disable=SC2154,SC2016 # variables of the other parts; single quotes expand in the machine
# Part of tools/package-lab: the README's quick start for hosts, beside the software that hosts run.

# start_NAME, restart_NAME and check_NAME are commands for each piece of software.
declare -A SOFTWARE=(
    [start_firewalld]='systemctl start firewalld; firewall-cmd --state'
    [restart_firewalld]='firewall-cmd --reload; systemctl restart firewalld; firewall-cmd --state'
    [check_firewalld]='firewall-cmd --zone=weaved --query-interface=weave'

    [start_ufw]='ufw --force enable'
    [restart_ufw]='ufw reload; ufw disable; ufw --force enable'
    [check_ufw]='ufw status | grep "Status: active"'

    [start_resolved]='systemctl start systemd-resolved; ln -sf /run/systemd/resolve/stub-resolv.conf /etc/resolv.conf'
    [restart_resolved]='systemctl restart systemd-resolved'
    [check_resolved]='dig +short @127.0.0.53 localhost | grep -x 127.0.0.1'

    # It manages the uplink, whose profile has the same address.
    [start_NetworkManager]='systemctl start systemd-udevd; udevadm trigger -c add -s net; udevadm settle
        address=$(ip -o -4 address show eth0 | sed "s/.* inet //; s/ .*//")
        systemctl start NetworkManager
        nmcli device set eth0 managed yes
        nmcli connection add type ethernet ifname eth0 con-name uplink ip4 "$address" ipv6.method ignore
        nmcli connection up uplink'
    [restart_NetworkManager]='systemctl restart NetworkManager; nm-online -s'
    [check_NetworkManager]='nmcli -t -f DEVICE,STATE device >/tmp/devices; cat /tmp/devices
        grep -x eth0:connected /tmp/devices; grep -x weave:unmanaged /tmp/devices
        if grep -vE "^(eth0|lo|virbr0):|:unmanaged$" /tmp/devices; then exit 1; fi'

    [start_libvirt]='systemctl start libvirtd; virsh net-list --name | grep -x default || virsh net-start default'
    [restart_libvirt]='virsh net-destroy default; virsh net-start default'
    [check_libvirt]='ss -Hlnup src 192.168.122.1:53 | grep dnsmasq'
)

# with_each STEP HOST SOFTWARE...
with_each() {
    local step=$1 host=$2 one seconds=0
    shift 2
    [ "$step" != check ] || seconds=30
    for one; do
        until_true $seconds on "$host" "${SOFTWARE[${step}_$one]}" || die "$host: cannot $step $one"
    done
}

make_software_disk() {
    say "hosts: creating a Debian 13 with firewalls, resolvers and NetworkManager"
    make_disk software trixie "udev,dbus,polkitd,iproute2,iptables,kmod,iputils-ping,bind9-dnsutils,busybox,\
firewalld,ufw,systemd-resolved,network-manager,libvirt-daemon,libvirt-daemon-driver-network,\
libvirt-daemon-config-network,libvirt-daemon-driver-qemu,libvirt-clients,dnsmasq-base,rpm"
    cp "$package" "$work/software/var/tmp/weaved.deb"
    convert_to_rpm "$package" "$work/software/var/tmp/weaved.rpm"
    # The link to systemd-resolved's file leads nowhere until that runs.
    install -m 644 /dev/null "$work/software/etc/resolv.conf"
}

# The README's line for each firewall among the arguments.
open_ports() {
    local host=$1 one line
    shift
    for one; do
        case $one in
            firewalld) line=$(readme_lines '### Hosts' | grep '^firewall-cmd ') ;;
            ufw) line=$(readme_lines '### Hosts' | grep '^ufw ') ;;
            *) continue ;;
        esac
        on "$host" "$line" || die "failed: $line"
    done
}

# Unlike ping, which ufw forwards anyway.
expect_tcp() {
    until_true 30 on host1 'ip netns exec box1 busybox wget -qO- http://box2.weave.local/hosts' \
        || die "box1 does not reach box2 by TCP"
}

# quick_start_beside INSTALL before|after SOFTWARE...: leaves the hosts running.
quick_start_beside() {
    local install=$1 order=$2 host
    shift 2
    say "hosts: $* started $order $install"
    boot_pair software
    for host in host1 host2; do
        [ "$order" != before ] || with_each start $host "$@"
        on $host "$install; systemctl -q is-active weaved" || die "weaved does not start"
        [ "$order" != after ] || with_each start $host "$@"
        open_ports $host "$@"
    done
    run_section '### Hosts' >>"$work/log"
    on host2 'systemd-run ip netns exec box2 busybox httpd -f -h /etc'
    expect_tcp
    for host in host1 host2; do
        with_each check $host "$@"
        with_each restart $host "$@"
        with_each check $host "$@"
    done
    expect_tcp
    for host in host1 host2; do
        until_true 60 on $host 'weave status connections | grep "established.*encrypted"
            weave check >/tmp/check || { cat /tmp/check; exit 1; }
            if grep -i firewall /tmp/check; then exit 1; fi' || die "$host is not healthy"
    done
}

# The distributions that use rpm run these two. firewalld does not start if a zone names a missing service.
rpm_beside_defaults() {
    quick_start_beside 'rpm -i --nodeps /var/tmp/weaved.rpm' before firewalld NetworkManager
    on host1 'firewall-cmd --permanent --add-service=weaved
        rpm --reinstall --nodeps /var/tmp/weaved.rpm; [ ! -e /etc/firewalld/services/weaved.xml ]'
    expect_tcp
    on host1 "rpm -e weaved; ${SOFTWARE[restart_firewalld]}
        sh /var/lib/weave/programs/purge; ${SOFTWARE[restart_firewalld]}"
    halt_all
}

test_host_software() {
    local software order
    make_software_disk
    rpm_beside_defaults
    for software in firewalld ufw resolved NetworkManager libvirt \
        'firewalld resolved NetworkManager libvirt' 'ufw resolved NetworkManager libvirt'; do
        for order in before after; do
            # shellcheck disable=SC2086 # a list
            quick_start_beside 'dpkg -i /var/tmp/weaved.deb' $order $software
            halt_all
        done
    done
    say "hosts: ok"
}
