package weave.tools.firewalls.verdict;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;

import java.util.Optional;
import weave.kernel.netfilter.NftablesReader;
import weave.kernel.netfilter.RulesetMark;
import weave.linux.LinuxException;

/**
 * The table {@code inet firewalld}, read by netlink: this needs neither nft nor D-Bus, which a
 * daemon in a container lacks. Each chain is read once, so an instance shows one moment.
 */
public final class FirewalldRuleset implements Ruleset, AutoCloseable {
    private final NftRuleset table =
            new NftRuleset(NFPROTO_INET, "firewalld", _ -> Optional.empty());

    /** Whether the kernel has nftables, without which nothing else here can be used. */
    public static boolean isSupported() {
        try {
            var _ = RulesetMark.ofNftables();
            return true;
        } catch (LinuxException absent) {
            return false;
        }
    }

    public boolean exists() {
        return hasChain("INPUT");
    }

    @Override
    public boolean hasChain(String chain) {
        return !table.rules("filter_" + chain).isEmpty();
    }

    /** Whether firewalld is rebuilding its table, during which another table drops all packets. */
    public static boolean isReloading() {
        try (var blocker = new NftablesReader(NFPROTO_INET, "firewalld_policy_drop")) {
            return !blocker.rules("filter_input").isEmpty();
        }
    }

    @Override
    public Verdict verdict(Packet packet) {
        // The reverse path filter of IPv6.
        Verdict early = walk("filter_PREROUTING", packet);
        return early.isBlocked() ? early : walk("filter_" + packet.hook(), packet);
    }

    private Verdict walk(String baseChain, Packet packet) {
        return table.verdict(baseChain, false, packet);
    }

    @Override
    public void close() {
        table.close();
    }
}
