package weave.tools.flows.directory;

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.MeshRouter;
import weave.tools.flows.EndDirectory;
import weave.tools.flows.directory.ClusterMetadata.Owner;
import weave.tools.flows.directory.ClusterMetadata.Pod;
import weave.tools.flows.model.FlowEnd;
import weave.tools.mesh.hosts.HostService;
import weave.tools.policy.file.PolicyNamespaces;
import weave.tools.policy.source.HostSource;
import weave.tools.workload.registry.Workload;
import weave.tools.workload.registry.WorkloadRegistry;

/** Describes the ends of flows from the data of the mesh and, if there is one, of the cluster. */
public final class NetworkDirectory implements EndDirectory {
    private final Function<PeerName, String> nicknames;
    private final Optional<? extends ClusterMetadata> cluster;
    private final ListIndex<Node, AddressPrefix> hosts;
    private final ListIndex<Service, Frontend> services;

    private record Frontend(AddressPrefix address, Protocol protocol, int port) {}

    NetworkDirectory(
            Function<PeerName, String> nicknames,
            Supplier<List<Node>> hosts,
            Optional<? extends ClusterMetadata> cluster) {
        this.nicknames = nicknames;
        this.cluster = cluster;
        this.hosts =
                new ListIndex<>(
                        hosts,
                        NetworkDirectory::addresses,
                        Comparator.comparing(node -> !node.isLocal()));
        this.services =
                new ListIndex<>(
                        () -> cluster.map(ClusterMetadata::services).orElse(List.of()),
                        one -> Stream.of(new Frontend(one.address(), one.protocol(), one.port())),
                        Comparator.comparing(Service::kind));
    }

    /**
     * @param mesh has not started yet
     * @param cluster empty outside Kubernetes
     */
    public static EndDirectory of(
            MeshRouter mesh,
            WorkloadRegistry registry,
            HostService hosts,
            Optional<? extends ClusterMetadata> cluster) {
        Nicknames nicknames = new Nicknames(mesh.peers());
        registry.addListener(nicknames);
        return new NetworkDirectory(nicknames::of, hosts::nodes, cluster);
    }

    private static Stream<AddressPrefix> addresses(Node node) {
        return Stream.of(node.addresses(), node.bridgeAddresses(), node.interfaceAddresses())
                .flatMap(List::stream);
    }

    @Override
    public FlowEnd describe(Workload workload) {
        List<String> addresses = workload.addresses().stream().map(Cidr::addressText).toList();
        return workload.isPod() ? pod(workload, addresses) : container(workload, addresses);
    }

    /** A pod that the API server has not listed is its own workload, of no kind. */
    private FlowEnd pod(Workload workload, List<String> addresses) {
        Optional<Pod> listed =
                cluster.flatMap(all -> all.pod(workload.namespace(), workload.name()))
                        .filter(pod -> isSame(pod, workload));
        Owner owner = listed.map(Pod::owner).orElseGet(() -> new Owner("", workload.name()));
        return new FlowEnd(
                FlowEnd.Kind.POD,
                workload.namespace(),
                owner.name(),
                owner.kind(),
                workload.name(),
                workload.host().map(nicknames).or(() -> listed.map(Pod::node)).orElse(""),
                addresses,
                listed.map(pod -> pod.workload().labels()).orElse(workload.labels()),
                listed.map(pod -> pod.workload().ports()).orElse(List.of()));
    }

    /** Another cluster in the mesh may have a pod of the same name. */
    private boolean isSame(Pod pod, Workload workload) {
        if (workload.interfaces().stream()
                .noneMatch(one -> one.source() == Workload.Source.GOSSIP)) {
            return true;
        }
        List<AddressPrefix> listed = pod.workload().addresses();
        return listed.isEmpty()
                ? workload.host().map(nicknames).equals(Optional.of(pod.node()))
                : workload.addresses().stream()
                        .flatMap(cidr -> AddressPrefix.of(cidr.address().getAddress()).stream())
                        .anyMatch(listed::contains);
    }

    private FlowEnd container(Workload workload, List<String> addresses) {
        String name = HostSource.nameOr(workload.name(), workload.id());
        ComposeService service = ComposeService.of(name, workload.labels());
        return new FlowEnd(
                FlowEnd.Kind.CONTAINER,
                service.project(),
                service.name(),
                "",
                name,
                workload.host().map(nicknames).orElse(""),
                addresses,
                workload.labels(),
                List.of());
    }

    @Override
    public Optional<String> hostAt(AddressPrefix address) {
        return hosts.find(address).map(Node::name);
    }

    @Override
    public Optional<Service> serviceAt(AddressPrefix address, Protocol protocol, int port) {
        AddressPrefix anyNode = address.isIpv4() ? AddressPrefix.IPV4 : AddressPrefix.IPV6;
        return services.find(new Frontend(address, protocol, port))
                .or(() ->
                        hosts.find(address)
                                .flatMap(
                                        _ -> services.find(new Frontend(anyNode, protocol, port))));
    }

    @Override
    public Map<String, Map<String, String>> namespaces() {
        Map<String, Map<String, String>> all =
                new HashMap<>(cluster.map(ClusterMetadata::namespaces).orElse(Map.of()));
        all.computeIfAbsent(
                PolicyNamespaces.DEFAULT, name -> Map.of(PolicyNamespaces.NAME_LABEL, name));
        return all;
    }
}
