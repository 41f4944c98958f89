package weave.kernel.netfilter;

import static weave.linux.netlink.NetfilterConstants.NFTA_RULE_EXPRESSIONS;

import java.util.ArrayList;
import java.util.List;
import weave.kernel.netlink.AttributeReader;

/** A rule of nftables: its instructions in the order in which the kernel runs them. */
public record NftRule(List<NftExpression> expressions) {
    static NftRule read(AttributeReader attributes) {
        List<NftExpression> expressions = new ArrayList<>();
        while (attributes.next()) {
            if (attributes.type() == NFTA_RULE_EXPRESSIONS) {
                AttributeReader list = attributes.nested();
                while (list.next()) {
                    expressions.add(NftExpression.read(list.nested()));
                }
            }
        }
        return new NftRule(expressions);
    }
}
