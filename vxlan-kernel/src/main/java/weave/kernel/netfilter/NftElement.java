package weave.kernel.netfilter;

import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_DATA;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_FLAGS;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_KEY;
import static weave.linux.netlink.NetfilterConstants.NFTA_SET_ELEM_KEY_END;
import static weave.linux.netlink.NetfilterConstants.NFT_SET_ELEM_INTERVAL_END;

import java.util.Optional;
import weave.kernel.netlink.AttributeReader;

/**
 * An element of an nftables set or map.
 *
 * @param key each field padded to 4 bytes if there are several; empty for the catch-all element
 * @param isIntervalEnd whether the key is the first one after an interval
 * @param isRange whether the element has a last key of its own, as in concatenated intervals
 * @param data what a map returns
 */
public record NftElement(
        byte[] key, boolean isIntervalEnd, boolean isRange, Optional<NftData> data) {
    static NftElement read(AttributeReader attributes) {
        byte[] key = new byte[0];
        int flags = 0;
        boolean isRange = false;
        Optional<NftData> data = Optional.empty();
        while (attributes.next()) {
            switch (attributes.type()) {
                case NFTA_SET_ELEM_KEY -> {
                    if (NftData.read(attributes.nested()) instanceof NftData.Value value) {
                        key = value.bytes();
                    }
                }
                case NFTA_SET_ELEM_DATA -> data = Optional.of(NftData.read(attributes.nested()));
                case NFTA_SET_ELEM_FLAGS -> flags = attributes.asNetworkInt();
                case NFTA_SET_ELEM_KEY_END -> isRange = true;
                default -> {}
            }
        }
        return new NftElement(key, (flags & NFT_SET_ELEM_INTERVAL_END) != 0, isRange, data);
    }
}
