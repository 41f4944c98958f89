package weave.tools.hosts;

import java.util.ArrayList;
import java.util.List;
import weave.testkit.NetworkNamespace;
import weave.tools.cable.LossyCable;

/**
 * A router between public hosts and sites, each with a NAT of Linux in front of 192.168.1.0/24.
 * Uplinks are cables in user space: over a veth, an ICMP error would arrive while the kernel is
 * still sending the SYN, and would be ignored for that reason alone.
 */
final class Internet implements AutoCloseable {
    private static final String FILTER =
            "iptables -A INPUT -i wan -j DROP; iptables -A FORWARD -i wan"
                    + " -m conntrack ! --ctstate ESTABLISHED,RELATED,DNAT -j DROP";
    private static final String MASQUERADE = "iptables -t nat -A POSTROUTING -o wan -j MASQUERADE";

    /** The rules of a site's router. */
    enum Nat {
        /** As home routers have them. */
        FILTERED(MASQUERADE, FILTER),
        /** Resets unsolicited SYNs, and tracks unsolicited datagrams. */
        UNFILTERED(MASQUERADE),
        RANDOM_PORTS(MASQUERADE + " --random-fully", FILTER),
        UDP_BLOCKED(MASQUERADE, FILTER, "iptables -I FORWARD -p udp -j DROP");

        private final String rules;

        Nat(String... commands) {
            rules = String.join("; ", commands);
        }
    }

    /** A LAN and its router. */
    record Site(NetworkNamespace router, String publicAddress) {
        Host add(Host host, int number) {
            host.plug(router, "lan" + number, privateAddress(number), Lab.ETHERNET_MTU);
            connect(host.namespace(), number);
            return host;
        }

        /** Adds a machine without a daemon. */
        void add(NetworkNamespace machine, int number) {
            String end = "lan" + number;
            NetworkNamespace.join(machine, end, router, end);
            machine.ip("addr add " + privateAddress(number) + "/24 dev " + end);
            machine.ip("link set " + end + " up");
            connect(machine, number);
        }

        /** Forwards a public port, TCP and UDP, to a host's mesh port. */
        void forward(int port, Host host) {
            for (String protocol : List.of("tcp", "udp")) {
                shell(
                        router,
                        "iptables -t nat -A PREROUTING -i wan -p %s --dport %d -j DNAT --to %s:6783"
                                .formatted(protocol, port, host.address()));
            }
        }

        private void connect(NetworkNamespace machine, int number) {
            router.ip("link set lan" + number + " master lan up");
            machine.ip("route add default via " + privateAddress(254));
        }
    }

    private final Lab lab;
    private final NetworkNamespace core;
    private final List<LossyCable> cables = new ArrayList<>();

    Internet(Lab lab) {
        this.lab = lab;
        core = lab.namespace("internet");
        shell(core, "sysctl -qw net.ipv4.ip_forward=1");
    }

    static String privateAddress(int number) {
        return "192.168.1." + number;
    }

    static void shell(NetworkNamespace namespace, String commands) {
        namespace.run("sh", "-ec", commands).orFail();
    }

    Host addPublic(Host host) {
        String prefix = uplink(host.namespace());
        host.address(prefix + "2", "wan", Lab.ETHERNET_MTU);
        host.namespace().ip("route add default via " + prefix + "1");
        return host;
    }

    Site addSite(Nat nat) {
        NetworkNamespace router = lab.namespace("nat");
        String prefix = uplink(router);
        shell(
                router,
                """
                ip addr add %1$s2/24 dev wan; ip link set wan up; ip route add default via %1$s1
                ip link add lan type bridge; ip addr add %2$s/24 dev lan; ip link set lan up
                sysctl -qw net.ipv4.ip_forward=1; %3$s
                """
                        .formatted(prefix, privateAddress(254), nat.rules));
        return new Site(router, prefix + "2");
    }

    /** Returns the first three numbers of the uplink's subnet. */
    private String uplink(NetworkNamespace far) {
        String end = "up" + cables.size();
        String prefix = "198.18." + cables.size() + ".";
        cables.add(LossyCable.join(core, far, end));
        core.ip("addr add " + prefix + "1/24 dev " + end);
        shell(far, "ip link set " + end + " down; ip link set " + end + " name wan");
        return prefix;
    }

    @Override
    public void close() {
        cables.forEach(LossyCable::close);
    }
}
