package weave.kernel.endpoint.maps;

import java.util.Map;
import java.util.Set;
import weave.core.policy.AddressPrefix;

/**
 * The owners of addresses, against which the sources of containers' frames are verified.
 *
 * @param isStrict whether a container may use only its own addresses; otherwise it may also use
 *     those without an owner
 * @param addresses the port of each single IP address, or {@link #ELSEWHERE}
 * @param macs the port of each MAC address (first byte in bits 40 to 47), or {@link #ELSEWHERE}. A
 *     port without one may use any MAC address that has no owner
 * @param exemptPorts ports that may use any source
 */
public record Sources(
        boolean isStrict,
        Map<AddressPrefix, Integer> addresses,
        Map<Long, Integer> macs,
        Set<Integer> exemptPorts) {
    /** The owner is a host, or a workload on another host. */
    public static final int ELSEWHERE = 0;

    /** No address has an owner, so every source passes. */
    public static final Sources NONE = new Sources(false, Map.of(), Map.of(), Set.of());
}
