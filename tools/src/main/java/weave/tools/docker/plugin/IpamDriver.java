package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Claims;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.namespace.AddressesInUse;

/**
 * Docker's IPAM driver. It allocates from the pool that all hosts share, so networks with the same
 * subnet on several hosts form one network.
 *
 * <p>Docker does not name the container in a request, so each address is filed under an ident made
 * from the address. Gateways and auxiliary addresses are the same on every host of a network, and
 * are filed under {@link Claims#EXCLUDED}. For the same reason an IPv6 address is an allocation of
 * its own, which is filed as its IPv4 twin.
 */
final class IpamDriver {
    private static final String ADDRESS_TYPE = "RequestAddressType";

    /** dockerd has no timeout of its own, and blocks its client meanwhile. */
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /** Docker requests one pool after another for as long as they overlap a route of the host. */
    private static final int DEFAULT_POOL_REQUESTS_MAX = 8;

    /** The first and the last address of a subnet are never allocated. */
    private static final int SUBNET_MIN = 4;

    private final String name;
    private final AddressPool pool;
    private final Optional<DockerNetworks> networks;
    private final RecentRequests requests;
    private final PendingPools pending;
    private int defaultPoolRequests;

    /**
     * @param name Docker's name for this driver, and for the network driver on the same socket
     * @param pool one that has a range
     * @param networks empty without Docker's API
     */
    IpamDriver(
            String name,
            AddressPool pool,
            Optional<DockerNetworks> networks,
            RecentRequests requests) {
        this.name = name;
        this.pool = pool.within(TIMEOUT);
        this.networks = networks;
        this.requests = requests;
        this.pending = new PendingPools(requests);
    }

    /** For networks without a subnet of their own. */
    private Cidr defaultSubnet() {
        return pool.defaultSubnet().orElseThrow();
    }

    private Cidr defaultIpv6Subnet() {
        return twin(defaultSubnet()).orElse(mapping().block());
    }

    private Optional<Cidr> twin(Cidr subnet) {
        return mapping().toIpv6(subnet).filter(twin -> twin.isWithin(mapping().block()));
    }

    /** The twin of the network's IPv4 pool, so that subnets separate networks in both families. */
    private PoolId defaultIpv6Pool() {
        Cidr fallback = defaultIpv6Subnet();
        return pending.ipv4()
                .flatMap(ipv4 ->
                        twin(ipv4.subnet())
                                .map(twin -> new PoolId(twin, twin(ipv4.range()).orElse(twin))))
                .orElse(new PoolId(fallback, fallback));
    }

    /** The subnets of the network {@code weave}, for interfaces with this MTU. */
    List<Cidr> defaultSubnets(int mtu) {
        return pool.mapping().isPresent() && AddressTwins.obstacle(mtu).isEmpty()
                ? List.of(defaultSubnet(), defaultIpv6Subnet())
                : List.of(defaultSubnet());
    }

    private Ipv6Mapping mapping() {
        String reason =
                "IPv6 allocation requires weaved's --ipv6-prefix: set it, or create the network"
                        + " without --ipv6";
        return pool.mapping().orElseThrow(() -> new PluginException(reason));
    }

    /** Nothing would keep the addresses of another IPv6 subnet unique. */
    private void requireMapped(Cidr subnet) {
        if (!subnet.isIpv4() && !subnet.isWithin(mapping().block())) {
            throw new PluginException(
                    "cannot allocate in %s: create the network with a subnet of %s"
                            .formatted(subnet, mapping().block()));
        }
    }

    /** The ident of a container's address, which is also its key in {@link RecentRequests}. */
    static String ident(Cidr address) {
        return AddressPool.DOCKER + address.addressText();
    }

    /** The key of an excluded address in {@link RecentRequests}. */
    static String exclusion(Cidr address) {
        return "the reserved address " + address.addressText();
    }

    Map<String, UnaryOperator<JsonNode>> calls() {
        return Map.of(
                "/IpamDriver.GetCapabilities",
                _ -> object().put("RequiresMACAddress", false).put("RequiresRequestReplay", false),
                "/IpamDriver.GetDefaultAddressSpaces",
                _ ->
                        object().put("Error", "")
                                .put("LocalDefaultAddressSpace", NetworkDriver.ADDRESS_SPACE)
                                .put("GlobalDefaultAddressSpace", "weaveglobal"),
                "/IpamDriver.RequestPool",
                this::requestPool,
                "/IpamDriver.ReleasePool",
                this::releasePool,
                "/IpamDriver.RequestAddress",
                this::requestAddress,
                "/IpamDriver.ReleaseAddress",
                this::releaseAddress);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private PoolId requestedPool(JsonNode request) {
        String wanted = request.path("Pool").asText("");
        countRequest(wanted.isEmpty());
        if (wanted.isEmpty() && request.path("V6").asBoolean()) {
            return defaultIpv6Pool();
        }
        Cidr subnet = wanted.isEmpty() ? defaultSubnet() : subnet(wanted);
        String part = request.path("SubPool").asText("");
        return new PoolId(subnet, part.isEmpty() ? subnet : subnet(part));
    }

    private JsonNode requestPool(JsonNode request) {
        PoolId id = requestedPool(request);
        Cidr subnet = id.subnet();
        Cidr range = id.range();
        if (!range.isWithin(subnet)) {
            throw new PluginException("the range " + range + " is not within " + subnet);
        }
        requireMapped(subnet);
        if (pool.twins().inRing(range).size() < SUBNET_MIN) {
            throw new PluginException(
                    range + " is too small: use at least " + SUBNET_MIN + " addresses");
        }
        pending.add(id);
        ObjectNode response = object().put("Error", "");
        response.put("PoolID", id.toString()).put("Pool", subnet.toString());
        // Otherwise Docker allocates an address for a gateway that does not exist.
        response.putObject("Data").put("com.docker.network.gateway", subnet.toString());
        return response;
    }

    /** Docker also sends this instead of CreateNetwork when it fails to create a network. */
    private JsonNode releasePool(JsonNode request) {
        PoolId id = PoolId.parse(request.path("PoolID").asText(""), defaultSubnet());
        pending.remove(id.subnet());
        return object();
    }

    private synchronized void countRequest(boolean isForDefaultPool) {
        defaultPoolRequests = isForDefaultPool ? defaultPoolRequests + 1 : 0;
        if (defaultPoolRequests > DEFAULT_POOL_REQUESTS_MAX) {
            defaultPoolRequests = 0;
            throw new PluginException(
                    "%s overlaps a route of this host: specify --subnet=%1$s or another subnet"
                            .formatted(defaultSubnet()));
        }
    }

    private static Cidr subnet(String text) {
        return DockerNetwork.cidr(text)
                .orElseThrow(() -> new PluginException("invalid CIDR address: " + text))
                .network();
    }

    private static Cidr address(PoolId id, String text) {
        return DockerNetwork.cidr(text + "/" + id.subnet().prefixLength())
                .orElseThrow(() -> new PluginException("invalid address: " + text));
    }

    private JsonNode requestAddress(JsonNode request) {
        countRequest(false);
        PoolId id = PoolId.parse(request.path("PoolID").asText(""), defaultSubnet());
        requireMapped(id.subnet());
        String wanted = request.path("Address").asText("");
        boolean isGateway =
                request.path("Options").path(ADDRESS_TYPE).asText("").endsWith("network.gateway");
        Cidr address = wanted.isEmpty() ? allocate(id) : address(id, wanted);
        // The subnet's own address is the placeholder for a network without a gateway.
        if (!wanted.isEmpty() && !address.equals(id.subnet())) {
            Cidr filed = pool.twins().inRing(address);
            filed.objection()
                    .ifPresent(reason -> {
                        throw new PluginException(reason);
                    });
            if (isGateway || isAuxiliary(id.subnet())) {
                exclude(filed);
            } else {
                claim(address);
            }
        }
        return object().put("Error", "").put("Address", address.toString()).putNull("Data");
    }

    private Cidr allocate(PoolId id) {
        Cidr all = pool.range().orElseThrow();
        if (!pool.twins().inRing(id.range()).isWithin(all)) {
            throw new PluginException(
                    "%s is outside --ipalloc-range: use a subnet of %s, or give each container --ip"
                            .formatted(id.range(), all));
        }
        String temporary = AddressPool.DOCKER + UUID.randomUUID();
        requests.add(temporary);
        Cidr address = pool.allocate(temporary, Optional.of(id.range()));
        String ident = ident(pool.twins().inRing(address));
        requests.add(ident);
        pool.handOver(temporary, ident, address);
        requests.remove(temporary);
        return new Cidr(address.address(), id.subnet().prefixLength());
    }

    /**
     * An address that Docker could not release while weaved was down is still filed, and may be
     * claimed again at once.
     */
    private void claim(Cidr address) {
        Cidr filed = pool.twins().inRing(address);
        String ident = ident(filed);
        if (!pool.all(ident).isEmpty()
                && (requests.contains(ident) || pool.hasAny(ident, AddressesInUse.now()))) {
            throw new PluginException(
                    address.isIpv4()
                            ? address.addressText() + " is in use by another container of this host"
                            : "%s or its twin %s is in use on this host: choose another --ip6"
                                    .formatted(address.addressText(), filed.addressText()));
        }
        requests.add(ident);
        pool.claim(ident, address);
    }

    /**
     * Docker sends the same request for {@code --aux-address} and for {@code --ip}, but the former
     * only between RequestPool and CreateNetwork. A container of another network with this subnet
     * may start just then. {@link #checkEndpoint} catches that for our network driver; if another
     * driver has such a network, the request counts as a container's.
     */
    private boolean isAuxiliary(Cidr subnet) {
        return pending.contains(subnet)
                && networks.isPresent()
                && !mayHaveNetwork(n -> !n.driver().equals(name) && n.subnets().contains(subnet));
    }

    /** Whether Docker lists such a network with this IPAM driver, or does not respond. */
    private boolean mayHaveNetwork(Predicate<DockerNetwork> wanted) {
        try {
            return networks.isPresent()
                    && networks.get().list().stream()
                            .anyMatch(wanted.and(network -> network.ipamDriver().equals(name)));
        } catch (IOException _) {
            return true;
        }
    }

    private void exclude(Cidr address) {
        requests.add(exclusion(address));
        pool.claim(Claims.EXCLUDED, address);
    }

    private boolean isExcluded(InetAddress address) {
        return pool.all(Claims.EXCLUDED).stream().map(Cidr::address).anyMatch(address::equals);
    }

    /** Called by the network driver when Docker has requested all addresses of a new network. */
    void networkCreated(Cidr subnet) {
        pending.remove(subnet);
    }

    /**
     * Called by the network driver before it creates an interface with this address.
     *
     * @throws PluginException if a network reserves the address
     */
    void checkEndpoint(Cidr configured) {
        Cidr address = pool.twins().inRing(configured);
        if (isExcluded(address.address())) {
            throw new PluginException(
                    configured.addressText() + " is reserved by a Docker network: try again");
        }
        // If the previous daemon granted it, it is filed but does not count as in use.
        pool.all(ident(address)).forEach(filed -> pool.adopt(ident(address), filed));
    }

    /**
     * Excludes the reserved addresses of existing networks: the state may have been lost, or
     * written by a version that filed them like a container's.
     *
     * @return the reason if one of them cannot be excluded
     */
    Optional<String> restoreExclusions(List<DockerNetwork> listed) {
        Optional<String> refusal = Optional.empty();
        for (DockerNetwork network : listed) {
            try {
                if (network.ipamDriver().equals(name)) {
                    pool.twins().inRing(network.reserved()).forEach(this::restoreExclusion);
                }
            } catch (AttachException refused) {
                refusal = Optional.of("network " + network.name() + ": " + refused.getMessage());
            }
        }
        return refusal;
    }

    private void restoreExclusion(Cidr address) {
        if (isExcluded(address.address())) {
            return;
        }
        if (pool.all(ident(address)).isEmpty()
                || pool.hasAny(ident(address), AddressesInUse.now())) {
            pool.claim(Claims.EXCLUDED, address);
        } else {
            pool.handOver(ident(address), Claims.EXCLUDED, address);
        }
    }

    private JsonNode releaseAddress(JsonNode request) {
        PoolId id = PoolId.parse(request.path("PoolID").asText(""), defaultSubnet());
        Cidr address = pool.twins().inRing(address(id, request.path("Address").asText("")));
        if (!pool.all(ident(address)).isEmpty()) {
            requests.remove(ident(address));
            pool.free(ident(address), address.address());
        } else if (isExcluded(address.address())) {
            // Docker no longer lists the network that it is deleting.
            if (!mayHaveNetwork(one -> !pool.twins().among(one.reserved(), address).isEmpty())) {
                pool.free(Claims.EXCLUDED, address.address());
            }
        } else if (id.subnet().isIpv4() && !address.equals(id.subnet())) {
            // Weave Net's wording.
            throw new PluginException(
                    "400 Bad Request: Delete: no addresses for " + address.addressText() + "\n");
        }
        return object();
    }
}
