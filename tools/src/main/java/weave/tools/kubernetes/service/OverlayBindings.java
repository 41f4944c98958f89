package weave.tools.kubernetes.service;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.gossip.ipam.Cidr;
import weave.tools.kubernetes.cluster.SliceEndpoint;
import weave.tools.workload.registry.Workload;

/**
 * The MAC addresses of the workloads that this node's workloads reach without a router, by IP
 * address. Immutable.
 *
 * <p>A backend in another subnet replies through its gateway, where conntrack would see only one
 * direction of a translated connection. One table serves all clients of a node, so a workload is
 * listed only if its subnet contains all of their addresses in that family.
 */
record OverlayBindings(Map<AddressPrefix, List<Binding>> byAddress) {
    static final OverlayBindings NONE = new OverlayBindings(Map.of());

    static final long UNKNOWN_MAC = 0;

    /**
     * A workload that has an address.
     *
     * @param pod {@code namespace/name}; empty if it is not known to be a pod
     */
    record Binding(String pod, long mac) {}

    static OverlayBindings of(List<Workload> local, List<Workload> remote) {
        List<Cidr> clients =
                local.stream()
                        .flatMap(one -> one.addresses().stream())
                        .map(cidr -> Cidr.ofOne(cidr.address()))
                        .toList();
        Map<Cidr, Boolean> isShared = new HashMap<>();
        Map<AddressPrefix, List<Binding>> byAddress = new HashMap<>();
        for (Workload workload : Stream.concat(local.stream(), remote.stream()).toList()) {
            String pod = workload.isPod() ? workload.displayName() : "";
            for (Workload.Interface link : workload.interfaces()) {
                for (Cidr cidr : link.addresses()) {
                    if (isShared.computeIfAbsent(
                            cidr.network(), subnet -> containsAll(subnet, clients))) {
                        byAddress
                                .computeIfAbsent(
                                        AddressPrefix.of(cidr.address().getAddress()).orElseThrow(),
                                        _ -> new ArrayList<>(1))
                                .add(new Binding(pod, link.mac()));
                    }
                }
            }
        }
        return new OverlayBindings(byAddress);
    }

    private static boolean containsAll(Cidr subnet, List<Cidr> addresses) {
        return addresses.stream()
                .filter(address -> address.isIpv4() == subnet.isIpv4())
                .allMatch(address -> address.isWithin(subnet));
    }

    /** The MAC of each address whose bindings agree. */
    Map<AddressPrefix, Long> macs() {
        Map<AddressPrefix, Long> macs = new HashMap<>();
        byAddress.forEach((address, bindings) -> {
            long mac = bindings.getFirst().mac();
            if (mac != UNKNOWN_MAC && bindings.stream().allMatch(one -> one.mac() == mac)) {
                macs.put(address, mac);
            }
        });
        return macs;
    }

    /**
     * The endpoint's MAC, or {@link #UNKNOWN_MAC}. When an address is reused, gossip and the API
     * server report that at different times. So another pod's binding does not count, and neither
     * do bindings that contradict each other.
     */
    long macOf(SliceEndpoint endpoint) {
        long mac = UNKNOWN_MAC;
        for (Binding binding : byAddress.getOrDefault(endpoint.address(), List.of())) {
            boolean areBothNamed = !binding.pod().isEmpty() && !endpoint.pod().isEmpty();
            if (areBothNamed && !binding.pod().equals(endpoint.pod())) {
                continue;
            }
            if (binding.mac() == UNKNOWN_MAC || (mac != UNKNOWN_MAC && mac != binding.mac())) {
                return UNKNOWN_MAC;
            }
            mac = binding.mac();
        }
        return mac;
    }
}
