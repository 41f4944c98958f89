package weave.kernel.vxlan.device;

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
    PER_CONNECTION,

    /**
     * The same while an operator's rules decide by address. Ports with the programs of an earlier
     * release, which do not know those addresses, use the bridge too.
     */
    BY_ADDRESS;

    /** Whether the endpoint programs decide. */
    public boolean isPerConnection() {
        return this == PER_CONNECTION || this == BY_ADDRESS;
    }
}
