package weave.kernel.vxlan;

import weave.linux.bpf.BpfProgram;

/** BPF programs that move frames between containers and other hosts without the bridge. */
public interface BridgeBypass {
    /**
     * Sets whether frames may bypass the bridge. At first they may not, and the bridge's rules
     * apply to them. No frame is lost in the change. May be called on any thread.
     */
    void bypass(boolean allowed);

    /**
     * Checks the ports for foreign BPF programs and packet sockets, for which the kernel sends no
     * notification. Frames then go through these ports. To be called every few seconds, always on
     * the same thread in the host's network namespace.
     *
     * @return whether there are ports at all
     */
    boolean lookForGuests();

    /**
     * Passes frames for containers under network policy to the policy program before delivery.
     *
     * @param guard gets the index of a container's port in {@code cb[0]}, and delivers there
     */
    void guardBy(BpfProgram guard);
}
