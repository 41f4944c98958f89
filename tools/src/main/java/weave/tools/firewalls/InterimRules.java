package weave.tools.firewalls;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.tools.firewalls.verdict.FirewalldRuleset;
import weave.tools.firewalls.verdict.Ruleset;
import weave.tools.host.firewall.Commands;
import weave.tools.host.firewall.FirewallException;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.Iptables;
import weave.tools.host.firewall.WantedTable;

/**
 * Stands in for the bridge's zone while firewalld must not be reloaded: the zone's rules, for the
 * bridge alone, in the kernel's chains of the default zone. firewalld does not know of them, so
 * {@code --runtime-to-permanent} cannot save them, and the reload that loads the zone removes them.
 * Methods throw a {@link FirewallException} if they fail.
 *
 * @param comment marks the rules
 */
record InterimRules(String bridge, String comment) {
    private static final String NFT = "nft";
    private static final String TABLE = "inet firewalld";
    private static final Pattern CHAIN = Pattern.compile("\\s*chain (\\S+) \\{.*");

    /**
     * Replaces the rules.
     *
     * @param zone the one that the bridge's packets enter
     * @param dnsPort 0 without DNS
     * @return why this host cannot have them
     */
    Optional<String> install(Ruleset firewalld, String zone, int dnsPort) {
        if (!firewalld.hasChain("IN_" + zone)) {
            return Optional.of("the bridge's packets enter no zone");
        }
        // The zone's denying rules and the operator's earlier policies precede these chains.
        String input = "IN_" + zone + "_allow";
        // Before version 1.0, a zone had a chain for each direction.
        String forward = (firewalld.hasChain("FWDI_" + zone) ? "FWDI_" : "FWD_") + zone + "_allow";
        if (!(firewalld instanceof FirewalldRuleset)) {
            for (IpFamily family : IpFamily.values()) {
                replaceInIptables(family, iptablesRules(family, input, forward, dnsPort));
            }
            return Optional.empty();
        }
        if (!Commands.exist(NFT)) {
            return Optional.of("temporary rules need the package nftables");
        }
        try {
            replaceInNftables(nftRules(input, forward, dnsPort));
            return Optional.empty();
        } catch (FirewallException refused) {
            // From version 2.2 on, firewalld may own its table.
            if (refused.getMessage().contains("Operation not permitted")) {
                return Optional.of("firewalld permits no temporary rules");
            }
            throw refused;
        }
    }

    void remove(Ruleset firewalld) {
        if (!(firewalld instanceof FirewalldRuleset)) {
            List.of(IpFamily.values()).forEach(family -> replaceInIptables(family, List.of()));
        } else if (Commands.exist(NFT)) {
            replaceInNftables(List.of());
        }
    }

    /** Each rule is inserted before the previous one. */
    private List<String> nftRules(String input, String forward, int dnsPort) {
        List<String> ends = new ArrayList<>(List.of("reject with icmpx type admin-prohibited"));
        ends.add("meta l4proto { 1, 58 } accept");
        if (dnsPort != 0) {
            ends.add("tcp dport " + dnsPort + " accept");
            ends.add("udp dport " + dnsPort + " accept");
        }
        String rule = "insert rule %s filter_%s iifname \"%s\" %s comment \"%s\"";
        List<String> rules = new ArrayList<>();
        ends.forEach(end -> rules.add(rule.formatted(TABLE, input, bridge, end, comment)));
        rules.add(rule.formatted(TABLE, forward, bridge, "accept", comment));
        return rules;
    }

    private void replaceInNftables(List<String> rules) {
        List<String> script = new ArrayList<>();
        String mark = " comment \"" + comment + "\" # handle ";
        String chain = "";
        for (String line :
                Commands.run(List.of(NFT, "-a", "list table " + TABLE), "").lines().toList()) {
            Matcher header = CHAIN.matcher(line);
            if (header.matches()) {
                chain = header.group(1);
            } else if (line.contains(mark)) {
                String handle = line.substring(line.indexOf(mark) + mark.length());
                script.add("delete rule " + TABLE + " " + chain + " handle " + handle);
            }
        }
        script.addAll(rules);
        if (!script.isEmpty()) {
            Commands.run(
                    List.of(NFT, "-f", "-"),
                    String.join("\n", script) + "\n",
                    errors -> errors.lines().findFirst().orElse(""));
        }
    }

    private List<String> iptablesRules(IpFamily family, String input, String forward, int dnsPort) {
        List<String> ends = new ArrayList<>(List.of("-j REJECT"));
        ends.add("-p " + (family == IpFamily.IPV4 ? "icmp" : "ipv6-icmp") + " -j ACCEPT");
        if (dnsPort != 0) {
            ends.add("-p tcp --dport " + dnsPort + " -j ACCEPT");
            ends.add("-p udp --dport " + dnsPort + " -j ACCEPT");
        }
        String rule = "-I %s -i %s -m comment --comment %s %s";
        List<String> rules = new ArrayList<>();
        ends.forEach(end -> rules.add(rule.formatted(input, bridge, comment, end)));
        rules.add(rule.formatted(forward, bridge, comment, "-j ACCEPT"));
        return rules;
    }

    private void replaceInIptables(IpFamily family, List<String> rules) {
        Optional<Iptables> ofHost = Iptables.ofHost().filter(_ -> family.isInKernel());
        if (ofHost.isEmpty()) {
            return;
        }
        Iptables iptables = family.programs(ofHost.get());
        List<String> script = new ArrayList<>();
        iptables.save("filter")
                .byChain()
                .forEach((chain, present) ->
                        present.stream()
                                .filter(rule -> rule.contains(" --comment " + comment + " "))
                                .forEach(rule -> script.add("-D " + chain + " " + rule)));
        script.addAll(rules);
        WantedTable.script("filter", script).ifPresent(iptables::restore);
    }
}
