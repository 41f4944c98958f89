package weave.tools.host.firewall;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;

/**
 * Rules inside a container: multicast is for the members of its subnets alone.
 *
 * <pre>
 *   INPUT -i ethwe -s 10.32.0.0/12 -d 224.0.0.0/4 -j ACCEPT     one for each subnet
 *   INPUT -i ethwe -d 224.0.0.0/4 -j DROP
 * </pre>
 */
public final class MulticastRules {
    private static final Logger LOG = System.getLogger("weaved.host");
    private static final String TABLE = "filter";
    private static final String CHAIN = "INPUT";

    private MulticastRules() {}

    /**
     * Makes the container's rules fit its subnets. Trouble goes to the log: an image without room
     * for rules is attached all the same.
     *
     * @param link the container's interface
     * @param subnets like {@code 10.32.0.0/12}; none removes the rules
     */
    public static void apply(Namespace container, String link, Collection<String> subnets) {
        try {
            Optional<Iptables> iptables = Iptables.of(container);
            if (iptables.isEmpty() && Nftables.isInstalled() && Commands.exist("nsenter")) {
                applyWithNftables(container, link, subnets);
                return;
            }
            if (iptables.isEmpty()) {
                LOG.log(
                        Level.WARNING,
                        "cannot block multicast from other subnets to {0}: that needs nsenter, and"
                                + " iptables or nft",
                        container);
                return;
            }
            List<String> present = iptables.get().save(TABLE).rules(CHAIN);
            script(present, link, subnets).ifPresent(iptables.get()::restore);
            // A table from before iptables was installed would drop the multicast of new subnets.
            NftTable obsolete = new NftTable(NftTable.Kind.MULTICAST, link);
            if (Nftables.isInstalled() && container.call(obsolete::exists)) {
                Nftables.removeIn(container, obsolete);
            }
        } catch (FirewallException | LinuxException e) {
            LOG.log(
                    Level.WARNING,
                    "cannot block multicast from other subnets to "
                            + container
                            + ": "
                            + e.getMessage());
        }
    }

    private static void applyWithNftables(
            Namespace container, String link, Collection<String> subnets) {
        NftTable table = new NftTable(NftTable.Kind.MULTICAST, link);
        if (subnets.isEmpty()) {
            Nftables.removeIn(container, table);
            return;
        }
        String multicast = "iifname " + NftTable.quote(link) + " ip daddr 224.0.0.0/4";
        List<String> rules = new ArrayList<>();
        subnets.forEach(subnet -> rules.add(multicast + " ip saddr " + subnet + " accept"));
        rules.add(multicast + " drop");
        Nftables.replaceIn(container, table.chain("input", "filter hook input priority 0", rules));
    }

    /** Accepting rules go to the top, the dropping one to the end. */
    public static Optional<String> script(
            List<String> present, String link, Collection<String> subnets) {
        String drop = "-d 224.0.0.0/4 -i " + link + " -j DROP";
        List<String> wanted =
                subnets.stream()
                        .map(subnet -> "-s " + subnet + " -d 224.0.0.0/4 -i " + link + " -j ACCEPT")
                        .toList();
        List<String> lines = new ArrayList<>();
        for (String rule : present) {
            boolean isOurs = rule.contains(" -d 224.0.0.0/4 -i " + link + " ");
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
