package weave.tools.host.firewall;

/**
 * What the host's netfilter rules allow to bypass them.
 *
 * @param reason why not every frame may bypass; empty only with {@link BridgeRules#NONE}
 * @param translationObstacle why ClusterIPs must be left to kube-proxy; empty if they may be
 *     translated at the port, and never empty with {@link BridgeRules#FOREIGN}
 */
public record FilterVerdict(BridgeRules rules, String reason, String translationObstacle) {
    public static final FilterVerdict NONE = new FilterVerdict(BridgeRules.NONE, "", "");

    public static final FilterVerdict STANDARD =
            new FilterVerdict(BridgeRules.STANDARD, "only standard rules apply", "");

    public static FilterVerdict foreign(String reason) {
        return new FilterVerdict(BridgeRules.FOREIGN, reason, reason);
    }

    public boolean mayTranslateServices() {
        return translationObstacle.isEmpty();
    }

    FilterVerdict withTranslationObstacle(String obstacle) {
        return new FilterVerdict(rules, reason, obstacle);
    }

    boolean isUnreadable() {
        return translationObstacle.startsWith(WatchedFilters.UNREADABLE);
    }
}
