package weave.tools.docker.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.AddressPool;
import weave.tools.workload.AddressesInUse;

/**
 * Hands out addresses to Docker's networks, of the pool that all hosts share, so that networks of
 * the same name on several hosts are one. Docker does not say for whom an address is: each goes
 * under an ident made of itself.
 */
public final class IpamDriver {
    private static final String ADDRESS_TYPE = "RequestAddressType";

    /** dockerd waits without an end, and keeps whoever asked it waiting. */
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    /**
     * Docker asks again and again, holding what it has got, as long as that overlaps a route of the
     * host.
     */
    private static final int SAME_QUESTIONS_MAX = 8;

    /** The first and the last address of a subnet are nobody's. */
    private static final int SUBNET_MIN = 4;

    /** Between the two, Docker makes the container. */
    private static final long SOON_ON_INTERFACE_NANOS = Duration.ofMinutes(1).toNanos();

    private final AddressPool pool;
    private int sameQuestions;

    /** When those were given away that somebody had chosen. */
    private final Map<InetAddress, Long> givenNanos = new ConcurrentHashMap<>();

    /**
     * @param pool one that has a range
     */
    public IpamDriver(AddressPool pool) {
        this.pool = pool.within(PATIENCE);
    }

    /** For networks without a subnet of their own. */
    private Cidr defaultSubnet() {
        return pool.defaultSubnet().orElseThrow();
    }

    static String ident(String address) {
        return AddressPool.DOCKER + address;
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
                _ -> object(),
                "/IpamDriver.RequestAddress",
                this::requestAddress,
                "/IpamDriver.ReleaseAddress",
                this::releaseAddress);
    }

    private static ObjectNode object() {
        return JsonNodeFactory.instance.objectNode();
    }

    private JsonNode requestPool(JsonNode asked) {
        if (asked.path("V6").asBoolean()) {
            throw new PluginException("addresses of IPv6 are not handed out: leave --ipv6 out");
        }
        String wished = asked.path("Pool").asText("");
        noteQuestion(wished.isEmpty());
        Cidr subnet = wished.isEmpty() ? defaultSubnet() : subnet(wished);
        String part = asked.path("SubPool").asText("");
        Cidr range = part.isEmpty() ? subnet : subnet(part);
        if (!range.isWithin(subnet)) {
            throw new PluginException("the range " + range + " is not within " + subnet);
        }
        if (range.size() < SUBNET_MIN) {
            throw new PluginException(range + ": want " + SUBNET_MIN + " addresses or more");
        }
        ObjectNode answer = object().put("Error", "");
        answer.put("PoolID", new PoolId(subnet, range).toString()).put("Pool", subnet.toString());
        // Else Docker takes an address away for a gateway that there is none of.
        answer.putObject("Data").put("com.docker.network.gateway", subnet.toString());
        return answer;
    }

    private synchronized void noteQuestion(boolean isForAny) {
        sameQuestions = isForAny ? sameQuestions + 1 : 0;
        if (sameQuestions > SAME_QUESTIONS_MAX) {
            sameQuestions = 0;
            throw new PluginException(
                    defaultSubnet()
                            + " overlaps a route of this host: name it by --subnet="
                            + defaultSubnet()
                            + ", or another subnet");
        }
    }

    private static Cidr subnet(String text) {
        try {
            return Cidr.parseIpv4(text).network();
        } catch (IllegalArgumentException malformed) {
            throw new PluginException("invalid CIDR address: " + text, malformed);
        }
    }

    private JsonNode requestAddress(JsonNode asked) {
        noteQuestion(false);
        PoolId id = PoolId.parse(asked.path("PoolID").asText(""), defaultSubnet());
        String wished = asked.path("Address").asText("");
        boolean isGateway =
                asked.path("Options").path(ADDRESS_TYPE).asText("").endsWith("network.gateway");
        InetAddress address = wished.isEmpty() ? allocated(id) : claimed(id, wished, isGateway);
        ObjectNode answer = object().put("Error", "");
        answer.put("Address", new Cidr(address, id.subnet().prefixLength()).toString());
        return answer.putNull("Data");
    }

    private InetAddress allocated(PoolId id) {
        Cidr all = pool.range().orElseThrow();
        if (!id.range().isWithin(all)) {
            throw new PluginException(
                    "addresses of "
                            + id.range()
                            + " are not handed out: take a subnet of "
                            + all
                            + ", or give each container its --ip");
        }
        String nobody = AddressPool.DOCKER + UUID.randomUUID();
        Cidr address = pool.allocate(nobody, Optional.of(id.range()));
        pool.handOver(nobody, ident(address.addressText()), address);
        return address.address();
    }

    /**
     * The network's own address stands for a gateway that it has not; nobody is ever given it.
     *
     * @param isGateway Docker asks for the same again each time it starts
     */
    private InetAddress claimed(PoolId id, String wished, boolean isGateway) {
        InetAddress address;
        try {
            address = Cidr.literal(wished);
        } catch (IllegalArgumentException malformed) {
            throw new PluginException("invalid address: " + wished, malformed);
        }
        Cidr cidr = new Cidr(address, id.subnet().prefixLength());
        String ident = ident(cidr.addressText());
        if (address.equals(id.subnet().address())) {
            return address;
        }
        cidr.objection()
                .ifPresent(reason -> {
                    throw new PluginException(reason);
                });
        if (!isGateway && !pool.all(ident).isEmpty() && isInUse(address)) {
            throw new PluginException(wished + " is in use by another container of this host");
        }
        pool.claim(ident, cidr);
        givenNanos.put(address, System.nanoTime());
        return address;
    }

    /**
     * Whether somebody has an address, or is about to. If Docker could not give it back, because no
     * daemon ran, it may be had again at once.
     */
    private boolean isInUse(InetAddress address) {
        Long given = givenNanos.get(address);
        return given != null && System.nanoTime() - given < SOON_ON_INTERFACE_NANOS
                || AddressesInUse.now().contains(address);
    }

    private JsonNode releaseAddress(JsonNode asked) {
        PoolId id = PoolId.parse(asked.path("PoolID").asText(""), defaultSubnet());
        String address = asked.path("Address").asText("");
        if (!address.equals(id.subnet().addressText())) {
            List<Cidr> own = pool.all(ident(address));
            if (own.isEmpty()) {
                // In the words that Weave Net has for it.
                throw new PluginException(
                        "400 Bad Request: Delete: no addresses for " + address + "\n");
            }
            own.forEach(cidr -> {
                pool.free(ident(address), cidr.address());
                givenNanos.remove(cidr.address());
            });
        }
        return object();
    }
}
