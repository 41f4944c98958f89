package weave.tools.policy.source;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.kernel.endpoint.Resolvers;
import weave.kernel.endpoint.maps.Sources;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/**
 * The addresses that {@link ResolverSettings} stand for at one moment.
 *
 * @param reserved the addresses from which trusted answers are sent, before or after NAT
 * @param findings about addresses that are not trusted, because a service has claimed them
 */
public record TrustedResolvers(
        Resolvers resolvers, Set<AddressPrefix> reserved, List<Finding> findings) {
    public static final TrustedResolvers NONE =
            new TrustedResolvers(Resolvers.NONE, Set.of(), List.of());

    private static final int DNS_PORT = 53;

    /** The first is that of kubeadm, k3s and Talos; Kubespray and RKE2 use the others. */
    private static final Set<String> CLUSTER_DNS =
            Set.of(
                    "kube-system/kube-dns",
                    "kube-system/coredns",
                    "kube-system/coredns-secondary",
                    "kube-system/rke2-coredns-rke2-coredns");

    /**
     * @param onHost the addresses of the trusted servers that run on this host itself
     */
    static TrustedResolvers of(
            ResolverSettings settings, Network network, Collection<AddressPrefix> onHost) {
        Set<String> names = new HashSet<>(settings.services());
        if (settings.trustsCluster()) {
            names.addAll(CLUSTER_DNS);
        }
        List<Service> onDnsPort =
                network.services().stream().filter(one -> one.port() == DNS_PORT).toList();
        Set<AddressPrefix> trusted = new HashSet<>(settings.addresses());
        trusted.addAll(onHost);
        for (Service service : onDnsPort) {
            if (service.kind() == Service.Kind.CLUSTER_IP && names.contains(service.name())) {
                trusted.add(service.address());
                directBackends(service, network).forEach(trusted::add);
            } else if (service.kind() == Service.Kind.EXTERNAL
                    && settings.services().contains(service.name())) {
                trusted.add(service.address());
            }
        }
        Map<String, Finding> findings = new TreeMap<>();
        for (Service service : onDnsPort) {
            if (service.kind() != Service.Kind.CLUSTER_IP && !names.contains(service.name())) {
                for (AddressPrefix address : addressesOf(service, trusted, network)) {
                    findings.putIfAbsent(address.toString(), claimed(address, service));
                    trusted.remove(address);
                }
            }
        }
        Set<AddressPrefix> reserved = new HashSet<>(trusted);
        onDnsPort.stream()
                .filter(service -> !addressesOf(service, trusted, network).isEmpty())
                .flatMap(service -> service.backends().stream())
                .forEach(backend -> reserved.add(backend.address()));
        List<AddressPrefix> atBridge =
                network.localNode().map(Node::bridgeAddresses).orElse(List.of());
        return new TrustedResolvers(
                new Resolvers(
                        Set.copyOf(trusted),
                        Set.copyOf(atBridge),
                        (int) settings.grace().toSeconds()),
                reserved,
                new ArrayList<>(findings.values()));
    }

    /** An EndpointSlice may still list an address that a pod of another namespace has by now. */
    private static Stream<AddressPrefix> directBackends(Service service, Network network) {
        return service.backends().stream()
                .filter(backend -> backend.port() == DNS_PORT)
                .map(Backend::address)
                .filter(address ->
                        network.workload(address)
                                .map(pod -> service.name().startsWith(pod.namespace() + "/"))
                                .orElse(true));
    }

    /** Those of some addresses at which a frontend receives queries. */
    private static List<AddressPrefix> addressesOf(
            Service service, Set<AddressPrefix> among, Network network) {
        return among.stream()
                .filter(address ->
                        service.kind() == Service.Kind.NODE_PORT
                                ? network.frontendsAt(address).contains(service)
                                : address.equals(service.address()))
                .toList();
    }

    private static Finding claimed(AddressPrefix address, Service service) {
        return Finding.fail(
                Reasons.RESOLVER_ADDRESS_CLAIMED,
                address.toString(),
                "answers from %s allow nothing, because service %s claims its port 53"
                        .formatted(address, service.name()),
                "remove the address from that service, or add %s to %s if you trust it"
                        .formatted(service.name(), ResolverSettings.FLAG));
    }

    /** Gives each reserved address an owner, so that no other container can send from it. */
    public Sources protect(Sources sources) {
        if (sources.addresses().keySet().containsAll(reserved)) {
            return sources;
        }
        Map<AddressPrefix, Integer> owners = new HashMap<>(sources.addresses());
        reserved.forEach(address -> owners.putIfAbsent(address, Sources.ELSEWHERE));
        return new Sources(sources.isStrict(), owners, sources.macs(), sources.exemptPorts());
    }
}
