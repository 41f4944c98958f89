package weave.tools.host.firewall;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import weave.kernel.link.Namespace;

/**
 * Rules inside a container that redirect its DNS queries to sockets on its loopback interface.
 *
 * <pre>
 *   nat  OUTPUT      -o lo -j WEAVE-DNS
 *        WEAVE-DNS   -d 172.17.0.1 -p udp --dport 53 -j DNAT --to 127.0.0.1:PORT
 * </pre>
 *
 * @param servers the IPv4 addresses that the container queries
 * @param port of those servers
 */
public record DnsRedirect(
        List<InetAddress> servers, int port, InetSocketAddress udp, InetSocketAddress tcp) {
    private static final String CHAIN = "WEAVE-DNS";
    private static final String LOOPBACK = "lo";

    /**
     * Replaces the rules of an earlier call.
     *
     * @throws FirewallException or {@link weave.linux.LinuxException} if that fails
     */
    public void applyTo(Namespace container) {
        ContainerRules.write(
                container, IpFamily.IPV4, iptables -> iptables.establish(table()), nftTable());
    }

    private WantedTable table() {
        List<String> rules =
                rules("-d %1$s/32 -p %2$s -m %2$s --dport %3$s -j DNAT --to-destination %4$s");
        Map<String, List<String>> jump =
                Map.of("OUTPUT", List.of("-o " + LOOPBACK + " -j " + CHAIN));
        return new WantedTable("nat", true, Map.of(CHAIN, rules), Map.of(), jump, Sharing.NONE);
    }

    /** It precedes iptables' nat table, where a predecessor's rules may lead to closed sockets. */
    private NftTable nftTable() {
        List<String> rules =
                rules(
                        "oifname "
                                + NftTable.quote(LOOPBACK)
                                + " ip daddr %s %s dport %s dnat to %s");
        return new NftTable(NftTable.Kind.DNS, LOOPBACK)
                .chain("output", "nat hook output priority -101", rules);
    }

    /**
     * @param form takes the server, the protocol, the port and the socket
     */
    private List<String> rules(String form) {
        List<String> rules = new ArrayList<>();
        for (InetAddress server : servers) {
            rules.add(form.formatted(server.getHostAddress(), "udp", port, text(udp)));
            rules.add(form.formatted(server.getHostAddress(), "tcp", port, text(tcp)));
        }
        return rules;
    }

    private static String text(InetSocketAddress socket) {
        return socket.getAddress().getHostAddress() + ":" + socket.getPort();
    }
}
