package weave.gossip.join;

import java.util.Base64;
import java.util.Map;
import weave.gossip.wire.Features;

/** The feature in which a joining host describes the address ring that it brings. */
public final class JoinOffer {
    private static final String FEATURE = "WeavedOffer";

    private JoinOffer() {}

    /** Empty if the host has sent none, or one that is malformed. */
    public static byte[] in(Features features) {
        try {
            return Base64.getUrlDecoder().decode(features.others().getOrDefault(FEATURE, ""));
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }

    static Map<String, String> featuresOf(String offer) {
        return offer.isEmpty() ? Map.of() : Map.of(FEATURE, offer);
    }
}
