package weave.tools.host.firewall;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The rules of {@link PublishedPorts} for a host without iptables. They are translated from
 * iptables' syntax, in which daemons of all releases save them.
 */
final class NftPortRules {
    private static final Pattern DNAT =
            Pattern.compile(
                    "(?:-d ([0-9a-f.:]+)/(?:32|128) )?-p (tcp|udp|sctp) -m \\2 --dport (\\d+)"
                            + " -j DNAT --to-destination ((?:[\\d.]+|\\[[0-9a-f:]+\\]):\\d+)");
    private static final Pattern MASQUERADE =
            Pattern.compile(
                    "-d ([0-9a-f.:]+)/(?:32|128) -m conntrack --ctstate DNAT -j MASQUERADE");

    private NftPortRules() {}

    /**
     * @throws FirewallException if a rule has another form than {@link PublishedPorts} writes
     */
    static NftTable table(
            IpFamily family, String bridge, List<String> dnat, List<String> masquerade) {
        String link = NftTable.quote(bridge);
        List<String> guards =
                family == IpFamily.IPV6
                        ? List.of()
                        : List.of(
                                "iifname " + link + " ip daddr 127.0.0.0/8 drop",
                                "iifname " + link + " ip saddr 127.0.0.0/8 drop");
        List<String> forwarding = dnat.stream().map(rule -> dnat(family, rule)).toList();
        List<String> masquerading =
                masquerade.stream().map(rule -> masquerade(family, link, rule)).toList();
        return new NftTable(NftTable.Kind.PORTS, family, bridge)
                .chain("guard", "filter hook prerouting priority -150", guards)
                .chain("prerouting", "nat hook prerouting priority -100", forwarding)
                .chain("output", "nat hook output priority -100", forwarding)
                .chain("postrouting", "nat hook postrouting priority 100", masquerading);
    }

    private static String dnat(IpFamily family, String rule) {
        Matcher parts = parse(DNAT, rule);
        String any = family == IpFamily.IPV6 ? "ip6 daddr != ::1 " : "";
        String address =
                parts.group(1) == null ? any : family.keyword() + " daddr " + parts.group(1) + " ";
        return "fib daddr type local %s%s dport %s dnat to %s"
                .formatted(address, parts.group(2), parts.group(3), parts.group(4));
    }

    private static String masquerade(IpFamily family, String link, String rule) {
        return "oifname %s %s daddr %s ct status dnat masquerade"
                .formatted(link, family.keyword(), parse(MASQUERADE, rule).group(1));
    }

    private static Matcher parse(Pattern form, String rule) {
        Matcher parts = form.matcher(rule);
        if (!parts.matches()) {
            throw new FirewallException("cannot translate a saved rule for nft: " + rule);
        }
        return parts;
    }
}
