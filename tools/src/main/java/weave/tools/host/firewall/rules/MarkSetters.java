package weave.tools.host.firewall.rules;

import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_MASK;
import static weave.linux.netlink.NetfilterConstants.NFTA_BITWISE_XOR;
import static weave.linux.netlink.NetfilterConstants.NFTA_CT_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_IMMEDIATE_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_LOOKUP_DREG;
import static weave.linux.netlink.NetfilterConstants.NFTA_META_KEY;
import static weave.linux.netlink.NetfilterConstants.NFT_CT_MARK;
import static weave.linux.netlink.NetfilterConstants.NFT_META_MARK;
import static weave.linux.netlink.NetfilterConstants.NFT_REG_VERDICT;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import weave.kernel.netfilter.NftExpression;
import weave.kernel.netfilter.NftRule;

/**
 * What the rules of one chain may do to marks, whatever their conditions are. The marks of packets
 * and of connections count alike, so a rule that copies one to the other sets nothing new.
 *
 * @param bits that the rules may set
 * @param jumps the chains that they lead to
 */
public record MarkSetters(int bits, List<String> jumps) {
    private static final int ANY = -1;
    private static final Pattern TARGET = Pattern.compile("(?:^| )-[jg] (\\S+)");
    private static final Pattern VALUE =
            Pattern.compile(" --(?:set-xmark|set-mark|tproxy-mark) 0x(\\p{XDigit}{1,8})");
    private static final Pattern COMPUTED =
            Pattern.compile("-j HMARK| --map-mark| --(left|right)-shift-mark");

    /** Text in a comment can only add to the result. */
    public static MarkSetters ofIptables(List<String> rules) {
        int bits = 0;
        List<String> jumps = new ArrayList<>();
        for (String rule : rules) {
            TARGET.matcher(rule).results().forEach(target -> jumps.add(target.group(1)));
            Matcher value = VALUE.matcher(rule);
            while (value.find()) {
                bits |= Integer.parseUnsignedInt(value.group(1), 16);
            }
            bits |= COMPUTED.matcher(rule).find() ? ANY : 0;
        }
        return new MarkSetters(bits, jumps);
    }

    public static MarkSetters ofNftables(List<NftRule> rules, NftSets sets) {
        int bits = 0;
        List<String> jumps = new ArrayList<>();
        for (NftRule rule : rules) {
            // nft computes a value immediately before it stores it.
            int computed = ANY;
            for (NftExpression step : rule.expressions()) {
                boolean isMark = isMark(step);
                // The operands of a target of iptables are not read.
                if (step.name().equals("target")) {
                    bits = ANY;
                } else if (isMark && NftOperand.isStore(step)) {
                    bits |= computed;
                } else {
                    computed = isMark ? 0 : result(step, computed);
                }
                for (Target target : targets(step, sets)) {
                    if (target instanceof Target.Jump jump) {
                        jumps.add(jump.chain());
                    }
                }
            }
        }
        return new MarkSetters(bits, jumps);
    }

    private static boolean isMark(NftExpression step) {
        return (step.name().equals("meta") && step.number(NFTA_META_KEY) == NFT_META_MARK)
                || (step.name().equals("ct") && step.number(NFTA_CT_KEY) == NFT_CT_MARK);
    }

    private static int result(NftExpression step, int operand) {
        return switch (step.name()) {
            case "immediate" -> NftOperand.number(step.bytes(NFTA_IMMEDIATE_DATA)).orElse(ANY);
            case "bitwise" ->
                    (operand & NftOperand.number(step.bytes(NFTA_BITWISE_MASK)).orElse(ANY))
                            | NftOperand.number(step.bytes(NFTA_BITWISE_XOR)).orElse(ANY);
            default -> ANY;
        };
    }

    private static List<Target> targets(NftExpression step, NftSets sets) {
        if (step.name().equals("lookup") && step.number(NFTA_LOOKUP_DREG) == NFT_REG_VERDICT) {
            return sets.verdicts(step.set());
        }
        return step.name().equals("immediate")
                ? List.of(NftSets.verdict(step.data().get(NFTA_IMMEDIATE_DATA)))
                : List.of();
    }
}
