package weave.kernel.vxlan.device;

import weave.linux.bpf.BpfProgram;

/** BPF programs that move frames between containers and other hosts without the bridge. */
public interface BridgeBypass {
    /** New connections cross the bridge this long after the daemon has last renewed its lease. */
    int LEASE_SECONDS = 6;

    /** The time between two renewals. */
    int RENEWAL_SECONDS = 2;

    /**
     * Sets which frames bypass the bridge; at first none do. No frame is lost in the change. May be
     * called on any thread.
     */
    void bypass(BypassMode mode);

    /** Sets {@link BypassMode#ALL} or {@link BypassMode#OFF}. */
    default void bypass(boolean allowed) {
        bypass(allowed ? BypassMode.ALL : BypassMode.OFF);
    }

    /**
     * Checks the ports for foreign BPF programs and packet sockets, for which the kernel sends no
     * notification. Frames then go through these ports. To be called every few seconds, in the
     * host's network namespace.
     *
     * @return whether there are ports at all
     */
    boolean lookForGuests();

    /**
     * Sets the endpoint program for frames that are delivered past a container's port.
     *
     * @param guard follows the {@link weave.kernel.endpoint.maps.PortHandover}
     */
    void guardBy(BpfProgram guard);

    /** Releases the program of {@link #guardBy}; its frames go through the ports again. */
    void removeGuard();

    /** Inspects the ports soon, as endpoint programs were attached or removed. Any thread. */
    void guardsChanged();
}
