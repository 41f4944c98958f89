package weave.tools.host.firewall;

import static weave.linux.netlink.NetfilterConstants.NFPROTO_INET;
import static weave.linux.netlink.NetfilterConstants.NFPROTO_IPV4;
import static weave.linux.netlink.NetfilterConstants.NF_INET_FORWARD;

import java.util.ArrayList;
import java.util.List;
import weave.kernel.netfilter.BaseChain;
import weave.linux.LinuxException;

/** What the host lets pass between interfaces, for those who only look. */
public final class ForwardRules {
    private ForwardRules() {}

    /**
     * A rule a line, as {@code iptables -S FORWARD} has them; nothing if there is no iptables, and
     * why if it cannot be asked.
     */
    public static String listed() {
        if (!Commands.exist("iptables")) {
            return "";
        }
        try {
            return Commands.run(List.of("iptables", "-w", "5", "-S", "FORWARD"), "");
        } catch (FirewallException unknown) {
            return unknown.getMessage();
        }
    }

    /**
     * The nftables forward chains that drop by default, in tables that never name the bridge. No
     * rule of weaved's can override them. Empty without nft, or the privilege to ask.
     */
    public static List<String> droppingChains(String bridge) {
        List<String> found = new ArrayList<>();
        try {
            for (int family : List.of(NFPROTO_IPV4, NFPROTO_INET)) {
                for (BaseChain chain : BaseChain.of(family)) {
                    String table = (family == NFPROTO_INET ? "inet " : "ip ") + chain.table();
                    if (dropsForwarded(chain)
                            && !Nftables.list(table).contains(NftTable.quote(bridge))) {
                        found.add(table + " " + chain.name());
                    }
                }
            }
        } catch (FirewallException | LinuxException unknown) {
            return List.of();
        }
        return found;
    }

    /** Not iptables' own chain, in which the daemon accepts the bridge's traffic itself. */
    private static boolean dropsForwarded(BaseChain chain) {
        boolean isOfIptables = chain.name().equals("FORWARD") && Commands.exist("iptables");
        return chain.hook() == NF_INET_FORWARD && chain.drops() && !isOfIptables;
    }
}
