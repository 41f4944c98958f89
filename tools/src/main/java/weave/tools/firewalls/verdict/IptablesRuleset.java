package weave.tools.firewalls.verdict;

import java.util.Optional;
import java.util.function.Function;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.firewall.SavedRules;
import weave.tools.host.firewall.rules.IptablesParser;

/**
 * The filter table of iptables, in which ufw has its rules, and firewalld with its older backend.
 *
 * @param tables returns the table of a family; it is called for each packet
 */
public record IptablesRuleset(Function<IpFamily, SavedRules> tables) implements Ruleset {
    @Override
    public Verdict verdict(Packet packet) {
        return verdict(tables.apply(packet.family()), packet.hook(), packet);
    }

    @Override
    public boolean hasChain(String chain) {
        return tables.apply(IpFamily.IPV4).chains().contains(chain);
    }

    /** For any table, beginning at any chain. */
    public static Verdict verdict(SavedRules table, String first, Packet packet) {
        var evaluator = new RuleEvaluator(packet, _ -> Optional.empty());
        return new ChainWalk(chain -> IptablesParser.parse(table.byChain(), chain), evaluator)
                .from(first, table.drops(first));
    }
}
