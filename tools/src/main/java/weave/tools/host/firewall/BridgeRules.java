package weave.tools.host.firewall;

/** Classifies the netfilter rules that a bypass would skip, from least to most restrictive. */
public enum BridgeRules {
    /** No rule applies: every frame may bypass. */
    NONE,

    /**
     * Only rules that leave TCP and UDP between containers alone, such as kube-proxy's and
     * Docker's. A connection may bypass if conntrack sees neither of its directions.
     */
    STANDARD,

    /** Also other rules, all of which decide by address. Other connections may bypass. */
    BY_ADDRESS,

    /** Any other rule, or rules that cannot be read: nothing may bypass. */
    FOREIGN
}
