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

    RoutedUnderlay(Lab lab) {
        router = lab.namespace("router");
        Internet.shell(router, "sysctl -qw net.ipv4.ip_forward=1");
    }

    Host add(Host host, int uplinkMtu) {
        hosts.add(host);
        String gateway = Lab.address(hosts.size(), 1);
        NetworkNamespace.join(host.namespace(), UPLINK, router, port(host));
        host.address(Lab.address(hosts.size(), 2), UPLINK, uplinkMtu);
        router.ip("link set " + port(host) + " mtu " + JUMBO);
        router.ip("addr add " + gateway + "/24 dev " + port(host));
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
        Internet.shell(
                router, "iptables -F" + (isFiltered ? "; iptables -A OUTPUT -p icmp -j DROP" : ""));
    }

    private String port(Host host) {
        return "port" + hosts.indexOf(host);
    }
}
