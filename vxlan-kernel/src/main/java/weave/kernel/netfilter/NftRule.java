package weave.kernel.netfilter;

import static weave.linux.netlink.NetfilterConstants.NFTA_RULE_EXPRESSIONS;
import static weave.linux.netlink.NetfilterConstants.NFTA_RULE_USERDATA;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import weave.kernel.netlink.AttributeReader;

/**
 * A rule of nftables.
 *
 * @param expressions its instructions in the order in which the kernel runs them
 * @param comment empty if it has none
 */
public record NftRule(List<NftExpression> expressions, String comment) {
    /** The type of a comment among the rule's user data, which libnftnl defines. */
    private static final int COMMENT = 0;

    /** A rule without a comment. */
    public NftRule(List<NftExpression> expressions) {
        this(expressions, "");
    }

    static NftRule read(AttributeReader attributes) {
        List<NftExpression> expressions = new ArrayList<>();
        String comment = "";
        while (attributes.next()) {
            if (attributes.type() == NFTA_RULE_EXPRESSIONS) {
                AttributeReader list = attributes.nested();
                while (list.next()) {
                    expressions.add(NftExpression.read(list.nested()));
                }
            } else if (attributes.type() == NFTA_RULE_USERDATA) {
                comment = comment(attributes.asBytes());
            }
        }
        return new NftRule(expressions, comment);
    }

    /** Each item has one byte for its type and one for its length. */
    private static String comment(byte[] items) {
        int at = 0;
        while (at + 2 <= items.length) {
            int length = Math.min(Byte.toUnsignedInt(items[at + 1]), items.length - at - 2);
            if (items[at] == COMMENT) {
                return new String(items, at + 2, length, StandardCharsets.UTF_8).replace("\0", "");
            }
            at += 2 + length;
        }
        return "";
    }
}
