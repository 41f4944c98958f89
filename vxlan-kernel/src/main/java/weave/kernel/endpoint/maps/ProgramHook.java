package weave.kernel.endpoint.maps;

/** Where an endpoint program runs. */
public enum ProgramHook {
    /** The ingress of a container's port. */
    FROM_CONTAINER,

    /** The ingress of a bridge port that is neither a container's nor the daemon's. */
    FROM_GUEST,

    /** The egress of a container's port. */
    TO_CONTAINER,

    /** A datapath's tail call, in place of {@link #TO_CONTAINER}; see {@link PortHandover}. */
    PAST_PORT,

    /** The egress of the bridge device, and of each bridge port that is not a container's. */
    BRIDGE_EXIT,

    /** The ingress of the bridge device, where packets leave the bridge for the host's stack. */
    BRIDGE_INPUT;

    /** Whether a local container or guest is the packet's source. */
    public boolean isOutbound() {
        return isAtSender() || isAtBridge();
    }

    /** Whether the frame is about to enter the bridge by its sender's port. */
    public boolean isAtSender() {
        return this == FROM_CONTAINER || this == FROM_GUEST;
    }

    /** Whether the program has nothing to do without policy. */
    public boolean needsPolicy() {
        return this == FROM_GUEST || this == BRIDGE_INPUT;
    }

    /**
     * Whether the frame may never have passed a driver's receive path, which reads its EtherType.
     */
    public boolean mayClaimProtocol() {
        return this == TO_CONTAINER || this == BRIDGE_EXIT || this == FROM_GUEST;
    }

    /** Whether the program only evaluates again what a container's port has passed. */
    public boolean isAtBridge() {
        return this == BRIDGE_EXIT || this == BRIDGE_INPUT;
    }
}
