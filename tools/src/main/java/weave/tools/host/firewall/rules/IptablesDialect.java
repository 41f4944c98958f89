package weave.tools.host.firewall.rules;

import static weave.linux.netlink.NetfilterConstants.NFTA_CMP_OP;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_BASE;
import static weave.linux.netlink.NetfilterConstants.NFTA_PAYLOAD_DREG;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_EQ;
import static weave.linux.netlink.NetfilterConstants.NFT_CMP_NEQ;
import static weave.linux.netlink.NetfilterConstants.NFT_PAYLOAD_TRANSPORT_HEADER;
import static weave.linux.netlink.NetfilterConstants.NFT_REG_VERDICT;

import java.util.List;
import weave.kernel.netfilter.NftExpression;
import weave.kernel.netfilter.NftRule;

/**
 * Recognises the instructions that {@code iptables-nft} writes. It lists some others without an
 * error but wrongly: it omits set lookups and stores, and shows an address range as one address.
 */
public final class IptablesDialect {
    private IptablesDialect() {}

    public static boolean expresses(List<NftRule> chain) {
        return chain.stream().allMatch(IptablesDialect::expresses);
    }

    private static boolean expresses(NftRule rule) {
        boolean holdsPort = false;
        for (NftExpression step : rule.expressions()) {
            if (!isKnown(step, holdsPort)) {
                return false;
            }
            holdsPort =
                    step.name().equals("payload")
                            && step.number(NFTA_PAYLOAD_BASE) == NFT_PAYLOAD_TRANSPORT_HEADER;
        }
        return true;
    }

    private static boolean isKnown(NftExpression step, boolean holdsPort) {
        return switch (step.name()) {
            case "match", "target", "counter", "limit", "bitwise" -> true;
            case "payload" -> step.number(NFTA_PAYLOAD_DREG) != NftExpression.ABSENT;
            case "meta" -> !NftOperand.isStore(step);
            case "immediate" -> step.number(NFTA_IMMEDIATE_DREG) == NFT_REG_VERDICT;
            case "range" -> holdsPort;
            case "cmp" ->
                    step.number(NFTA_CMP_OP) == NFT_CMP_EQ
                            || step.number(NFTA_CMP_OP) == NFT_CMP_NEQ;
            default -> false;
        };
    }
}
