package weave.kernel.endpoint;

/** Where an endpoint program runs. */
enum ProgramHook {
    /** The ingress of a container's port. */
    FROM_CONTAINER,

    /** The egress of a container's port. */
    TO_CONTAINER,

    /** A datapath's tail call, in place of {@link #TO_CONTAINER}; see {@link PortHandover}. */
    PAST_PORT,

    /** The egress of the bridge device, and of each bridge port that is not a container's. */
    BRIDGE_EXIT,

    /** The ingress of the bridge device, where packets leave the bridge for the host's stack. */
    BRIDGE_INPUT;

    /** Whether a local container is the packet's source. */
    boolean isOutbound() {
        return this == FROM_CONTAINER || isAtBridge();
    }

    /** Whether the frame is being sent, and may never have passed a driver's receive path. */
    boolean isEgress() {
        return this == TO_CONTAINER || this == BRIDGE_EXIT;
    }

    /** Whether the program only evaluates again what a container's port has passed. */
    boolean isAtBridge() {
        return this == BRIDGE_EXIT || this == BRIDGE_INPUT;
    }
}
