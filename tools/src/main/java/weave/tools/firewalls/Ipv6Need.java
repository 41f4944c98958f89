package weave.tools.firewalls;

import static weave.tools.firewalls.verdict.Packet.ICMPV6;
import static weave.tools.firewalls.verdict.Packet.TCP;
import static weave.tools.firewalls.verdict.Packet.UDP;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import weave.tools.daemon.findings.Finding.Severity;
import weave.tools.firewalls.verdict.Packet;
import weave.tools.host.firewall.IpFamily;
import weave.tools.support.ShellWord;

/**
 * A kind of IPv6 traffic that containers need, with the rules that allow it.
 *
 * @param severity a warning if an operator may block it on purpose
 * @param packets alternatives: one that passes is enough
 * @param rules for the hook that filters the packets. They allow the related kinds too, which a
 *     rule that cannot be evaluated may also block.
 */
record Ipv6Need(String text, Severity severity, List<Packet> packets, List<Accept> rules) {
    private static final int SOLICITATION = 135;
    private static final int ADVERTISEMENT = 136;

    /** The matches of an accepting rule, in both syntaxes. */
    record Accept(String iptables, String nft) {
        static Accept from(String bridge) {
            return new Accept("-i " + ShellWord.of(bridge), "iifname \"" + bridge + "\"");
        }

        static Accept to(String bridge) {
            return new Accept("-o " + ShellWord.of(bridge), "oifname \"" + bridge + "\"");
        }

        private Accept and(Accept other) {
            return new Accept(iptables + " " + other.iptables, nft + " " + other.nft);
        }

        private Accept icmp() {
            return and(new Accept("-p icmpv6", "meta l4proto 58"));
        }

        private Accept port(String protocol, String field, int port) {
            return and(
                    new Accept(
                            "-p " + protocol + " --" + field + " " + port,
                            protocol + " " + field + " " + port));
        }

        private Accept replies() {
            return and(
                    new Accept(
                            "-m conntrack --ctstate RELATED,ESTABLISHED",
                            "ct state established,related"));
        }
    }

    /** Between containers; netfilter sees it only with br_netfilter. */
    static List<Ipv6Need> bridged(String bridge, InetAddress container, boolean hasRoute) {
        List<Accept> rules = List.of(Accept.from(bridge).and(Accept.to(bridge)));
        List<Ipv6Need> needs = new ArrayList<>();
        for (int protocol : List.of(TCP, UDP, ICMPV6)) {
            boolean isIcmp = protocol == ICMPV6;
            var packet =
                    new Packet(
                            IpFamily.IPV6,
                            bridge,
                            bridge,
                            container,
                            isIcmp ? null : container,
                            protocol,
                            isIcmp ? SOLICITATION : 0,
                            hasRoute);
            Severity severity = protocol == UDP ? Severity.WARN : Severity.FAIL;
            needs.add(new Ipv6Need("traffic between containers", severity, List.of(packet), rules));
        }
        return needs;
    }

    /**
     * To the host's address on the bridge, which also stands for a container of its subnet.
     *
     * @param dnsPort 0 without DNS
     */
    static List<Ipv6Need> toGateway(String bridge, InetAddress own, int dnsPort) {
        List<Accept> in = hostRules(Accept.from(bridge), "dport", dnsPort);
        List<Accept> out = hostRules(Accept.to(bridge), "sport", dnsPort);
        String discovery = "neighbour discovery of the containers' gateway";
        var request = new Packet(IpFamily.IPV6, bridge, "", own, null, ICMPV6, SOLICITATION, true);
        var reply = new Packet(IpFamily.IPV6, "", bridge, own, own, ICMPV6, ADVERTISEMENT, true);
        List<Ipv6Need> needs = new ArrayList<>();
        needs.add(new Ipv6Need(discovery, Severity.FAIL, List.of(request), in));
        needs.add(new Ipv6Need(discovery, Severity.FAIL, List.of(reply), out));
        for (int protocol : dnsPort == 0 ? List.<Integer>of() : List.of(UDP, TCP)) {
            Packet query = Packet.toHost(bridge, own, own, protocol, dnsPort);
            Severity severity = protocol == TCP ? Severity.WARN : Severity.FAIL;
            needs.add(new Ipv6Need("DNS queries of containers", severity, List.of(query), in));
        }
        return needs;
    }

    private static List<Accept> hostRules(Accept link, String field, int dnsPort) {
        return dnsPort == 0
                ? List.of(link.icmp())
                : List.of(
                        link.icmp(),
                        link.port("udp", field, dnsPort),
                        link.port("tcp", field, dnsPort));
    }

    /** From the subnet of the host's address on the bridge, by any of the uplinks. */
    static Ipv6Need outbound(String bridge, InetAddress own, List<String> uplinks) {
        return new Ipv6Need(
                "traffic from containers to other networks",
                Severity.WARN,
                uplinks.stream()
                        .map(link ->
                                new Packet(IpFamily.IPV6, bridge, link, own, null, TCP, 0, true))
                        .toList(),
                List.of(Accept.from(bridge), Accept.to(bridge).replies()));
    }
}
