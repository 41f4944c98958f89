package weave.kernel.netfilter;

import static weave.linux.netlink.NetfilterConstants.NFTA_DATA_VALUE;
import static weave.linux.netlink.NetfilterConstants.NFTA_DATA_VERDICT;
import static weave.linux.netlink.NetfilterConstants.NFTA_VERDICT_CHAIN;
import static weave.linux.netlink.NetfilterConstants.NFTA_VERDICT_CODE;
import static weave.linux.netlink.NetfilterConstants.NF_DROP;

import weave.kernel.netlink.AttributeReader;

/** A constant of nftables: the operand of an expression, or a part of a set element. */
public sealed interface NftData {
    /** Bytes as they would be in a register. */
    record Value(byte[] bytes) implements NftData {}

    /**
     * @param code such as {@code NF_DROP} or {@code NFT_JUMP}
     * @param chain the destination of a jump or goto; otherwise empty
     */
    record Verdict(int code, String chain) implements NftData {}

    /** Data of an unknown kind is an empty value. */
    static NftData read(AttributeReader attributes) {
        while (attributes.next()) {
            if (attributes.type() == NFTA_DATA_VALUE) {
                return new Value(attributes.asBytes());
            }
            if (attributes.type() == NFTA_DATA_VERDICT) {
                return readVerdict(attributes.nested());
            }
        }
        return new Value(new byte[0]);
    }

    private static Verdict readVerdict(AttributeReader attributes) {
        int code = NF_DROP;
        String chain = "";
        while (attributes.next()) {
            switch (attributes.type()) {
                case NFTA_VERDICT_CODE -> code = attributes.asNetworkInt();
                case NFTA_VERDICT_CHAIN -> chain = attributes.asString();
                default -> {}
            }
        }
        return new Verdict(code, chain);
    }
}
