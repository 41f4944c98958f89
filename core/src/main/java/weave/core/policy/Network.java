package weave.core.policy;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.core.policy.Service.Backend;

/**
 * The owners of addresses as one host sees them: workloads, nodes and service frontends. An address
 * that a workload has never counts as a node's, so a container cannot inherit a node's access.
 */
public final class Network {
    /** Unspecified, loopback, link-local, multicast and broadcast; EC2's metadata over IPv6. */
    private static final List<AddressPrefix> SPECIAL =
            Stream.of(
                            "0.0.0.0/8",
                            "127.0.0.0/8",
                            "169.254.0.0/16",
                            "224.0.0.0/4",
                            "255.255.255.255/32",
                            "::/127",
                            "fe80::/10",
                            "ff00::/8",
                            "fd00:ec2::/32")
                    .map(text -> AddressPrefix.parse(text).orElseThrow())
                    .toList();

    private final AddressRanges ranges;
    private final List<Node> nodes;
    private final List<Service> services;
    private final boolean isEgressToNodeAllowed;
    private final Set<AddressPrefix> finalAtBridge;
    private final Optional<Node> localNode;
    private final Map<AddressPrefix, Workload> workloadsByAddress = new LinkedHashMap<>();
    private final Map<AddressPrefix, Node> nodesByAddress = new HashMap<>();
    private final Set<AddressPrefix> localAddresses = new LinkedHashSet<>();
    private final Map<AddressPrefix, List<Service>> frontends = new LinkedHashMap<>();

    private record FrontendKey(AddressPrefix address, Protocol protocol, int port) {}

    /** For a host without {@code br_netfilter}. */
    public Network(
            Collection<Workload> workloads,
            Collection<Node> nodes,
            Collection<Service> services,
            boolean isEgressToNodeAllowed) {
        this(workloads, nodes, services, isEgressToNodeAllowed, Set.of());
    }

    /** For a network whose address ranges are unknown. */
    public Network(
            Collection<Workload> workloads,
            Collection<Node> nodes,
            Collection<Service> services,
            boolean isEgressToNodeAllowed,
            Set<AddressPrefix> finalAtBridge) {
        this(workloads, nodes, services, isEgressToNodeAllowed, finalAtBridge, AddressRanges.NONE);
    }

    /**
     * @param workloads on all hosts; the first one counts if several have the same address
     * @param isEgressToNodeAllowed whether this host's containers may connect to its addresses,
     *     whatever their NetworkPolicies
     * @param finalAtBridge the address families for which {@link #isFinalAtBridge} holds
     */
    public Network(
            Collection<Workload> workloads,
            Collection<Node> nodes,
            Collection<Service> services,
            boolean isEgressToNodeAllowed,
            Set<AddressPrefix> finalAtBridge,
            AddressRanges ranges) {
        this.ranges = ranges;
        this.finalAtBridge = Set.copyOf(finalAtBridge);
        this.nodes = List.copyOf(nodes);
        this.services = services.stream().sorted(Comparator.comparing(Service::kind)).toList();
        this.isEgressToNodeAllowed = isEgressToNodeAllowed;
        this.localNode = nodes.stream().filter(Node::isLocal).findFirst();
        workloads.forEach(
                one -> one.addresses().forEach(its -> workloadsByAddress.putIfAbsent(its, one)));
        localNode.ifPresent(this::add);
        nodes.forEach(this::add);
        localNode.ifPresent(this::addLocalAddresses);
        addFrontends();
    }

    private void add(Node node) {
        Stream.of(node.bridgeAddresses(), node.addresses(), node.interfaceAddresses())
                .flatMap(List::stream)
                .filter(address -> !workloadsByAddress.containsKey(address))
                .forEach(address -> nodesByAddress.putIfAbsent(address, node));
    }

    /** A node address that no interface has is behind NAT: packets to it leave the host. */
    private void addLocalAddresses(Node node) {
        localAddresses.addAll(node.interfaceAddresses());
        localAddresses.addAll(node.bridgeAddresses());
        localAddresses.removeIf(workloadsByAddress::containsKey);
    }

    /** Any service may claim any external IP, but that displaces no ClusterIP or workload. */
    private void addFrontends() {
        Map<FrontendKey, Service.Kind> kinds = new HashMap<>();
        for (Service service : services) {
            Collection<AddressPrefix> addresses =
                    service.kind() == Service.Kind.NODE_PORT
                            ? localAddresses.stream().filter(service.address()::contains).toList()
                            : List.of(service.address());
            for (AddressPrefix address : addresses) {
                FrontendKey key = new FrontendKey(address, service.protocol(), service.port());
                if (!workloadsByAddress.containsKey(address)
                        && kinds.computeIfAbsent(key, _ -> service.kind()) == service.kind()) {
                    frontends.computeIfAbsent(address, _ -> new ArrayList<>(1)).add(service);
                }
            }
        }
    }

    public List<Node> nodes() {
        return nodes;
    }

    /** In order of precedence. */
    public List<Service> services() {
        return services;
    }

    public Optional<Node> localNode() {
        return localNode;
    }

    public Optional<Workload> workload(AddressPrefix address) {
        return Optional.ofNullable(workloadsByAddress.get(address));
    }

    public Optional<Node> node(AddressPrefix address) {
        return Optional.ofNullable(nodesByAddress.get(address));
    }

    /** An address with all that policies can match it by. */
    public Remote remote(AddressPrefix address) {
        Optional<Workload> workload = workload(address);
        Optional<Node> owningNode = node(address);
        List<AddressPrefix> nodeAddresses =
                owningNode
                        .filter(node -> node.bridgeAddresses().contains(address))
                        .map(Node::addresses)
                        .orElse(List.of());
        return new Remote(
                address,
                workload,
                nodeAddresses.isEmpty()
                        ? nodeAddresses
                        : nodeAddresses.stream()
                                .filter(one -> one.isIpv4() == address.isIpv4())
                                .toList(),
                owningNode
                        .filter(node ->
                                node.addresses().contains(address)
                                        || node.bridgeAddresses().contains(address))
                        .flatMap(Node::labels),
                workload.isEmpty() && owningNode.isEmpty() && isInOverlay(address),
                List.of());
    }

    /** The addresses of a range that have no owner. */
    Remote range(AddressPrefix prefix) {
        return new Remote(
                prefix,
                Optional.empty(),
                List.of(),
                Optional.empty(),
                isInOverlay(prefix),
                List.of());
    }

    private boolean isInOverlay(AddressPrefix address) {
        return ranges.overlay().stream().anyMatch(range -> range.contains(address));
    }

    public AddressRanges ranges() {
        return ranges;
    }

    /**
     * Whether a domain name can allow an address. The owner of an allowed name must not be able to
     * open the network's own addresses.
     */
    public boolean isLearnable(AddressPrefix address) {
        return !workloadsByAddress.containsKey(address)
                && !nodesByAddress.containsKey(address)
                && !frontends.containsKey(address)
                && unlearnableRanges().noneMatch(range -> range.contains(address));
    }

    /** All addresses for which {@link #isLearnable} is false. */
    Set<AddressPrefix> unlearnable() {
        List<AddressPrefix> wide = unlearnableRanges().toList();
        Set<AddressPrefix> all = new LinkedHashSet<>(wide);
        Stream.of(workloadsByAddress.keySet(), nodesByAddress.keySet(), frontends.keySet())
                .flatMap(Set::stream)
                .filter(address -> wide.stream().noneMatch(range -> range.contains(address)))
                .forEach(all::add);
        return all;
    }

    private Stream<AddressPrefix> unlearnableRanges() {
        return Stream.of(SPECIAL, ranges.overlay(), ranges.services()).flatMap(List::stream);
    }

    /** Whether this host's containers may connect to an address whatever their NetworkPolicies. */
    public boolean isAlwaysReachable(AddressPrefix address) {
        return isEgressToNodeAllowed && localAddresses.contains(address);
    }

    /**
     * Whether this host applies DNAT before a packet to the address leaves the bridge, so that
     * policy sees every backend, and knows when a frontend is not translated.
     */
    public boolean isFinalAtBridge(AddressPrefix address) {
        return finalAtBridge.contains(address.isIpv4() ? AddressPrefix.IPV4 : AddressPrefix.IPV6);
    }

    /** Whether one of this host's interfaces has the ClusterIP, as with NodeLocal DNSCache. */
    public boolean isServedByNode(Service service) {
        return service.kind() == Service.Kind.CLUSTER_IP
                && localAddresses.contains(service.address());
    }

    /** The frontends that this host translates at an address, including its own NodePorts. */
    public List<Service> frontendsAt(AddressPrefix address) {
        return frontends.getOrDefault(address, List.of());
    }

    /** The backends that may receive a new connection from a container on this host. */
    public List<Backend> eligible(Service service) {
        if (!service.isNodeLocal() || localNode.isEmpty()) {
            return service.eligible();
        }
        List<Backend> local = service.eligibleOn(localNode.get().name());
        // kube-proxy exempts pods from the external traffic policy if it can recognise them.
        return service.kind() == Service.Kind.CLUSTER_IP
                ? local
                : Stream.concat(service.eligible().stream(), local.stream()).distinct().toList();
    }

    /** The addresses that policies may treat differently from the range around them. */
    Stream<AddressPrefix> identifiedAddresses() {
        return Stream.concat(
                workloadsByAddress.keySet().stream(),
                nodes.stream().flatMap(node -> node.bridgeAddresses().stream()));
    }

    /** The addresses for which egress is not decided by the policies alone. */
    Set<AddressPrefix> egressExceptions() {
        Set<AddressPrefix> all = new LinkedHashSet<>(frontends.keySet());
        if (isEgressToNodeAllowed) {
            all.addAll(localAddresses);
        }
        return all;
    }
}
