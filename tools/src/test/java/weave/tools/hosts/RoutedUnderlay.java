package weave.tools.hosts;

import java.util.ArrayList;
import java.util.List;
import weave.testkit.NetworkNamespace;

/** Hosts on subnets of their own, behind one router. Each has an uplink MTU and a path MTU. */
final class RoutedUnderlay {
    static final int JUMBO = 9000;

    private static final String UPLINK = "uplink";

    private final NetworkNamespace router;
    private final List<Host> hosts = new ArrayList<>();

    private final boolean isIpv6;

    RoutedUnderlay(Lab lab) {
        this(lab, false);
    }

    RoutedUnderlay(Lab lab, boolean isIpv6) {
        this.isIpv6 = isIpv6;
        router = lab.namespace("router");
        String forwarding = isIpv6 ? "net.ipv6.conf.all.forwarding" : "net.ipv4.ip_forward";
        Internet.shell(router, "sysctl -qw " + forwarding + "=1");
    }

    Host add(Host host, int uplinkMtu) {
        hosts.add(host);
        String gateway = address(1);
        NetworkNamespace.join(host.namespace(), UPLINK, router, port(host));
        host.address(address(2), UPLINK, uplinkMtu);
        router.ip("link set " + port(host) + " mtu " + JUMBO);
        router.ip("addr add " + gateway + (isIpv6 ? "/64 nodad dev " : "/24 dev ") + port(host));
        host.namespace().ip("route add default via " + gateway);
        // A veth does not check the length of packets that are still to be segmented.
        Internet.shell(host.namespace(), "ethtool -K " + UPLINK + " tx-udp-segmentation off");
        setMtus(host, uplinkMtu, JUMBO);
        return host;
    }

    /**
     * @param pathMtu of packets to this host; those from it are limited by its uplink alone
     */
    void setMtus(Host host, int uplinkMtu, int pathMtu) {
        host.namespace().ip("link set " + UPLINK + " mtu " + uplinkMtu);
        router.ip(
                "route replace %s dev %s mtu lock %d"
                        .formatted(host.address(), port(host), Math.min(uplinkMtu, pathMtu)));
    }

    void filterIcmp(boolean isFiltered) {
        String program = isIpv6 ? "ip6tables" : "iptables";
        Internet.shell(router, program + " -F");
        if (isFiltered) {
            String errors = isIpv6 ? "icmpv6 --icmpv6-type packet-too-big" : "icmp";
            Internet.shell(router, program + " -A OUTPUT -p " + errors + " -j DROP");
        }
    }

    /** In the subnet of the host that was added last. */
    private String address(int member) {
        return isIpv6 ? Lab.ipv6Address(hosts.size(), member) : Lab.address(hosts.size(), member);
    }

    private String port(Host host) {
        return "port" + hosts.indexOf(host);
    }
}
