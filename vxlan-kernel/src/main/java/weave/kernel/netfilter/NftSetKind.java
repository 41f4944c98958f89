package weave.kernel.netfilter;

import static weave.linux.netlink.NetfilterConstants.NFTA_SET_DESC;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_DESC_SIZE;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_CONSTANT;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_EVAL;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_INTERVAL;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_TIMEOUT;

import weave.kernel.netlink.AttributeReader;

/** How the elements of an nftables set or map are to be read. */
public enum NftSetKind {
    /** Each element is one key. */
    KEYS,

    /** The elements begin and end intervals. */
    INTERVALS,

    /** Packets or timeouts may change the elements, which causes no notification. */
    DYNAMIC;

    static NftSetKind read(AttributeReader attributes) {
        int flags = 0;
        boolean hasSize = false;
        while (attributes.next()) {
            if (attributes.type() == NFTA_SET_FLAGS) {
                flags = attributes.asNetworkInt();
            } else if (attributes.type() == NFTA_SET_DESC) {
                AttributeReader description = attributes.nested();
                while (description.next()) {
                    hasSize |= description.type() == NFTA_SET_DESC_SIZE;
                }
            }
        }
        if ((flags & (NFT_SET_EVAL | NFT_SET_TIMEOUT)) != 0) {
            return DYNAMIC;
        }
        if ((flags & NFT_SET_INTERVAL) != 0) {
            return INTERVALS;
        }
        // A rule can also add to a set without those flags. The kernel then gives the set a size.
        return hasSize && (flags & NFT_SET_CONSTANT) == 0 ? DYNAMIC : KEYS;
    }
}
