package weave.kernel.vxlan.device;

import java.util.Set;

/** A BPF map that {@link BridgePorts} keeps in step with the bridge's forwarding database. */
public interface MacMirror {
    /**
     * Notes the port behind which the bridge has learned an address.
     *
     * @param kind a local kind of {@code DatapathMaps}, or {@code DatapathMaps.BEHIND_TAP}
     */
    void put(long mac, int kind, int linkIndex);

    void remove(long mac);

    /** Removes all addresses but these. */
    void retainAll(Set<Long> macs);
}
