package weave.tools.membership.join;

import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import weave.tools.support.TerminalText;

/**
 * The settings that all hosts of a network must share, as a token's issuer sends them. One that a
 * host lacks is not compared.
 *
 * @param hasPathLimits whether the host works with neighbours that have another MTU
 * @param ring from {@code Ipam.describeRing}
 */
record NetworkFacts(
        Optional<String> mtu,
        boolean hasPathLimits,
        Optional<String> ipv6Prefix,
        Optional<byte[]> ring) {
    private static final String MTU = "mtu";
    private static final String PATH_LIMITS = "path-limits";
    private static final String IPV6_PREFIX = "ipv6-prefix";
    private static final String RING = "ring";

    /** Ignores the facts of later versions. */
    static NetworkFacts of(Map<String, String> facts) {
        return new NetworkFacts(
                Optional.ofNullable(facts.get(MTU)),
                facts.containsKey(PATH_LIMITS),
                Optional.ofNullable(facts.get(IPV6_PREFIX)),
                Optional.ofNullable(facts.get(RING)).map(NetworkFacts::decode));
    }

    Map<String, String> toMap() {
        Map<String, String> facts = new LinkedHashMap<>();
        mtu.ifPresent(value -> facts.put(MTU, value));
        if (hasPathLimits) {
            facts.put(PATH_LIMITS, "true");
        }
        ipv6Prefix.ifPresent(value -> facts.put(IPV6_PREFIX, value));
        ring.ifPresent(value -> facts.put(RING, Base64.getUrlEncoder().encodeToString(value)));
        return facts;
    }

    /**
     * The first flag that differs on this host, with the remedy. The rings are not compared.
     *
     * @param isMtuAutomatic whether this host adopts an older network's MTU
     */
    Optional<String> mismatch(NetworkFacts own, boolean isMtuAutomatic) {
        return mismatch(MTU, mtu, own.mtu)
                .filter(_ -> !hasPathLimits && !isMtuAutomatic)
                .or(() -> mismatch(IPV6_PREFIX, ipv6Prefix, own.ipv6Prefix));
    }

    private static Optional<String> mismatch(
            String flag, Optional<String> theirs, Optional<String> own) {
        return theirs.filter(_ -> own.isPresent() && !own.equals(theirs))
                .map(value ->
                        ("the network has --%s=%s, and this host has %s; set that flag, restart"
                                        + " weaved, and join again")
                                .formatted(flag, TerminalText.oneLine(value), own.orElseThrow()));
    }

    private static byte[] decode(String base64) {
        try {
            return Base64.getUrlDecoder().decode(base64);
        } catch (IllegalArgumentException _) {
            return new byte[0];
        }
    }
}
