package weave.tools.firewalls;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.tools.host.firewall.SavedRules.BUILT_IN_CHAINS;

import java.util.List;
import java.util.Optional;
import weave.kernel.netfilter.BaseChain;
import weave.tools.firewalls.Ipv6Need.Accept;
import weave.tools.firewalls.verdict.IptablesRuleset;
import weave.tools.firewalls.verdict.NftRuleset;
import weave.tools.firewalls.verdict.Packet;
import weave.tools.host.firewall.SavedRules;
import weave.tools.support.ShellWord;

/** A netfilter table that IPv6 packets pass. A packet must pass every table. */
sealed interface Ipv6Table {
    /**
     * @param chain the one that drops a packet
     * @param remedyChain the one at whose top an accepting rule takes effect
     */
    record Drop(String chain, String remedyChain) {}

    /** Such as {@code nftables table inet filter}. */
    String name();

    /** One for each base chain of the hook that drops the packet. */
    List<Drop> drops(String hook, Packet packet);

    /** The command that inserts a rule. */
    String insertion(String chain, Accept rule);

    /** A table of nftables. */
    record Nft(List<BaseChain> chains, NftRuleset rules) implements Ipv6Table {
        private String table() {
            BaseChain any = chains.getFirst();
            return (any.family() == NFPROTO_INET ? "inet " : "ip6 ") + any.table();
        }

        @Override
        public String name() {
            return "nftables table " + table();
        }

        @Override
        public List<Drop> drops(String hook, Packet packet) {
            return chains.stream()
                    .filter(base -> hook.equals(BUILT_IN_CHAINS.get(base.hook())))
                    .flatMap(base ->
                            rules
                                    .verdict(base.name(), base.drops(), packet)
                                    .blockingChain()
                                    .map(chain -> new Drop(chain, base.name()))
                                    .stream())
                    .toList();
        }

        @Override
        public String insertion(String chain, Accept rule) {
            String command = "insert rule " + table() + " " + chain + " " + rule.nft() + " accept";
            return "nft " + ShellWord.of(command);
        }
    }

    /**
     * A table of ip6tables.
     *
     * @param program such as {@code ip6tables-legacy}
     * @param holdsOwnRules whether the daemon keeps its accepting rules at the top of FORWARD
     */
    record Saved(String program, String table, SavedRules rules, boolean holdsOwnRules)
            implements Ipv6Table {
        /** The only chain that the daemon's own rules let decide first. */
        private static final String DOCKER_USER = "DOCKER-USER";

        @Override
        public String name() {
            return program + " table " + table;
        }

        @Override
        public List<Drop> drops(String hook, Packet packet) {
            if (holdsOwnRules && hook.equals("FORWARD")) {
                boolean isBridged = packet.input().equals(packet.output());
                return drop(DOCKER_USER, packet).filter(_ -> isBridged).stream().toList();
            }
            return drop(hook, packet).stream().toList();
        }

        private Optional<Drop> drop(String first, Packet packet) {
            return IptablesRuleset.verdict(rules, first, packet)
                    .blockingChain()
                    .filter(chain -> !isReportedElsewhere(chain))
                    .map(chain -> new Drop(chain, first));
        }

        /** ufw and firewalld have findings with their own commands. */
        private boolean isReportedElsewhere(String chain) {
            boolean isOfUfw = chain.startsWith("ufw") || BUILT_IN_CHAINS.containsValue(chain);
            return (isOfUfw && rules.chains().contains("ufw6-before-input"))
                    || ActiveFirewalls.FIREWALLD_CHAINS.stream().anyMatch(rules.chains()::contains);
        }

        @Override
        public String insertion(String chain, Accept rule) {
            return "%s -t %s -I %s %s -j ACCEPT".formatted(program, table, chain, rule.iptables());
        }
    }
}
