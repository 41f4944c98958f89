package weave.tools.cni;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import weave.tools.workload.addressing.AddressRequest;

/**
 * The interface that a runtime requests, independent of the plugin protocol.
 *
 * @param network the name in the CNI configuration; empty for netavark, which has no GC
 * @param containerName such as {@code default/web-1}; empty if the runtime passes none
 * @param mtu the bridge's if empty
 * @param mac 48 bits; random if empty
 * @param hairpin whether the bridge may send a frame back to the port that it came from
 * @param dnsNames to register; the DNS domain is appended to those without a dot
 * @param bandwidthTimeout see {@link BandwidthChain#timeout}
 */
record InterfaceSpec(
        Attachment attachment,
        String network,
        String containerName,
        OptionalInt mtu,
        OptionalLong mac,
        boolean hairpin,
        List<AddressRequest> addresses,
        Set<String> dnsNames,
        Duration bandwidthTimeout) {}
