package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import weave.kernel.link.Namespace;
import weave.kernel.netfilter.BaseChain;
import weave.linux.LinuxException;
import weave.linux.netlink.NetfilterConstants;

/**
 * Rules inside a container: multicast is for the members of its subnets alone.
 *
 * <pre>
 *   INPUT -i ethwe -s 10.32.0.0/12 -d 224.0.0.0/4 -j ACCEPT     one for each subnet
 *   INPUT -i ethwe -d 224.0.0.0/4 -j DROP
 * </pre>
 *
 * <p>For IPv6 only UDP is dropped, because neighbour discovery is multicast too. Link-local sources
 * belong to no subnet, and are accepted.
 */
public final class MulticastRules {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String TABLE = "filter";
    private static final String CHAIN = "INPUT";
    private static final String LINK_LOCAL = "fe80::/10";

    private MulticastRules() {}

    /**
     * Makes the container's rules fit its subnets. Trouble goes to the log: an image without room
     * for rules is attached all the same.
     *
     * @param link the container's interface
     * @param subnets like {@code 10.32.0.0/12}; none removes the rules
     */
    public static void apply(Namespace container, String link, Collection<String> subnets) {
        apply(IpFamily.IPV4, container, link, IpFamily.IPV4.select(subnets));
        List<String> ipv6 = new ArrayList<>(IpFamily.IPV6.select(subnets));
        if (!ipv6.isEmpty()) {
            ipv6.add(LINK_LOCAL);
        }
        if (!ipv6.isEmpty() || hasIpv6Tables(container)) {
            apply(IpFamily.IPV6, container, link, ipv6);
        }
    }

    /** Runs no program, so that containers without IPv6 attach no slower. */
    private static boolean hasIpv6Tables(Namespace container) {
        try {
            return container.call(() ->
                    !Iptables.legacyTablesOfIpv6().isEmpty()
                            || !BaseChain.of(NetfilterConstants.NFPROTO_IPV6).isEmpty());
        } catch (LinuxException unknown) {
            return false;
        }
    }

    private static void apply(
            IpFamily family, Namespace container, String link, Collection<String> subnets) {
        try {
            ContainerRules.write(
                    container,
                    family,
                    iptables ->
                            script(family, iptables.save(TABLE).rules(CHAIN), link, subnets)
                                    .ifPresent(iptables::restore),
                    nftTable(family, link, subnets));
        } catch (FirewallException | LinuxException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot block multicast from other subnets to "
                            + container
                            + ": "
                            + e.getMessage());
        }
    }

    private static NftTable nftTable(IpFamily family, String link, Collection<String> subnets) {
        NftTable table = new NftTable(NftTable.Kind.MULTICAST, family, link);
        if (subnets.isEmpty()) {
            return table;
        }
        String ip = " " + family.keyword();
        String multicast = "iifname " + NftTable.quote(link) + ip + " daddr " + family.multicast();
        List<String> rules = new ArrayList<>();
        subnets.forEach(subnet -> rules.add(multicast + ip + " saddr " + subnet + " accept"));
        rules.add(multicast + (family == IpFamily.IPV6 ? " meta l4proto udp" : "") + " drop");
        return table.chain("input", "filter hook input priority 0", rules);
    }

    /** Accepting rules go to the top, the dropping one to the end. */
    static Optional<String> script(
            IpFamily family, List<String> present, String link, Collection<String> subnets) {
        String match = "-d " + family.multicast() + " -i " + link;
        String drop = match + (family == IpFamily.IPV6 ? " -p udp" : "") + " -j DROP";
        List<String> wanted =
                subnets.stream()
                        .map(subnet -> "-s " + subnet + " " + match + " -j ACCEPT")
                        .toList();
        List<String> lines = new ArrayList<>();
        for (String rule : present) {
            boolean isOurs = rule.contains(" " + match + " ");
            if (isOurs && rule.startsWith("-s ") && !wanted.contains(rule)) {
                lines.add("-D " + CHAIN + " " + rule);
            }
        }
        wanted.stream()
                .filter(rule -> !present.contains(rule))
                .forEach(rule -> lines.add("-I " + CHAIN + " 1 " + rule));
        if (subnets.isEmpty() && present.contains(drop)) {
            lines.add("-D " + CHAIN + " " + drop);
        } else if (!subnets.isEmpty() && !present.contains(drop)) {
            lines.add("-A " + CHAIN + " " + drop);
        }
        return WantedTable.script(TABLE, lines);
    }
}
