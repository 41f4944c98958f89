package weave.tools.host.firewall.rules;

import static weave.linux.netlink.NetfilterConstants.NFT_SET_EVAL;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_INTERVAL;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_TIMEOUT;

/** How the elements of an nftables set or map are to be read. */
public enum NftSetKind {
    /** Each element is one key. */
    KEYS,

    /** The elements begin and end intervals. */
    INTERVALS,

    /** Packets or timeouts may change the elements, which causes no notification. */
    DYNAMIC;

    public static NftSetKind of(int flags) {
        if ((flags & (NFT_SET_EVAL | NFT_SET_TIMEOUT)) != 0) {
            return DYNAMIC;
        }
        return (flags & NFT_SET_INTERVAL) != 0 ? INTERVALS : KEYS;
    }
}
