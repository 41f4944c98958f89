package weave.kernel.vxlan;

/** Which frames bypass the bridge, and with it netfilter. */
public enum BypassMode {
    /** None. */
    OFF,

    /** All unicast frames between known addresses. */
    ALL,

    /**
     * Those of connections that conntrack need not see, as the endpoint programs decide. Ports
     * without these programs use the bridge.
     */
    PER_CONNECTION
}
