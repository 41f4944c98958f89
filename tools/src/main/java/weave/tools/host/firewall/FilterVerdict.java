package weave.tools.host.firewall;

import java.util.Map;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.AddressRoles;

/**
 * What the host's netfilter rules allow to bypass them.
 *
 * @param reason why not every frame may bypass; empty only with {@link BridgeRules#NONE}
 * @param translationObstacle why ClusterIPs must be left to kube-proxy; empty if they may be
 *     translated at the port, and never empty with {@link BridgeRules#FOREIGN}
 * @param heldAddresses the connections that must be left to netfilter nevertheless, as a table for
 *     longest-prefix matching; an address without a matching prefix has no role
 */
public record FilterVerdict(
        BridgeRules rules,
        String reason,
        String translationObstacle,
        Map<AddressPrefix, AddressRoles> heldAddresses) {
    public static final FilterVerdict NONE = new FilterVerdict(BridgeRules.NONE, "", "");

    public static final FilterVerdict STANDARD =
            new FilterVerdict(BridgeRules.STANDARD, "only standard rules apply", "");

    /** A verdict that does not depend on addresses. */
    public FilterVerdict(BridgeRules rules, String reason, String translationObstacle) {
        this(rules, reason, translationObstacle, Map.of());
    }

    public static FilterVerdict foreign(String reason) {
        return new FilterVerdict(BridgeRules.FOREIGN, reason, reason);
    }

    FilterVerdict withTranslationObstacle(String obstacle) {
        return new FilterVerdict(rules, reason, obstacle, heldAddresses);
    }

    boolean isUnreadable() {
        return translationObstacle.startsWith(WatchedFilters.UNREADABLE);
    }
}
