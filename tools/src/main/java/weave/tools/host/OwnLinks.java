package weave.tools.host;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.kernel.vxlan.device.VxlanNames;
import weave.tools.host.monitor.HostSnapshot;

/**
 * The links that a daemon has on its host: the bridge, the host's ends of containers' interfaces,
 * and what leads to other hosts. While one of them is down, frames are lost in silence.
 */
public final class OwnLinks {
    /**
     * How the names of the host's ends of containers' interfaces begin for {@code weave attach}.
     */
    public static final String PORT_PREFIX = "vethwepl";

    /** How they begin for container runtimes, which ask by CNI. */
    public static final String CNI_PORT_PREFIX = "vethwec";

    /** How they begin for networks of Docker's. */
    public static final String DOCKER_PORT_PREFIX = "vethwl";

    /** The prefix of the other end of such a port, while it is in the host's namespace. */
    public static final String DOCKER_PEER_PREFIX = "vethwg";

    /** How much of a Docker endpoint's id is in the names of its veth pair, as in Weave Net. */
    public static final int ENDPOINT_ID_LENGTH = 9;

    private static final String VETH_PREFIX = "vethwe";
    private static final Pattern TUNNEL = Pattern.compile("vxlan-[0-9]+");

    private final String bridge;
    private final int fastPort;
    private final Set<String> names = new HashSet<>();

    /** Those that were up: one that is being made is not switched on yet. */
    private final Set<Integer> wereUp = new HashSet<>();

    /**
     * @param fastPort the UDP port of the fast datapath
     */
    public OwnLinks(String bridge, int fastPort) {
        this.bridge = bridge;
        this.fastPort = fastPort;
        OdpNames pair = OdpNames.of(bridge);
        names.addAll(List.of(bridge, pair.bridgeEnd(), pair.datapathEnd()));
        names.addAll(List.of(WeaveBridge.tapName(bridge), WeaveBridge.upcallTapName(bridge)));
        names.addAll(VxlanNames.devices(fastPort));
        names.addAll(List.of(VxlanNames.standIn(fastPort), VxlanNames.standInEnd(fastPort)));
    }

    /**
     * The daemon's links on a host, without the bridge ports that an operator has added.
     *
     * @param datapath the name of the Open vSwitch datapath behind the bridge
     * @param registered the indexes of the containers' ports, wherever they are attached
     */
    public List<Link> on(HostSnapshot host, String datapath, Set<Integer> registered) {
        Set<Integer> switches = new HashSet<>();
        host.link(bridge).ifPresent(link -> switches.add(link.index()));
        host.link(datapath)
                .filter(WeaveDatapath::isOne)
                .ifPresent(link -> switches.add(link.index()));
        long self = host.link(bridge).map(Link::mac).orElse(-1L);
        Predicate<Link> isAttached = link -> switches.contains(link.masterIndex());
        Predicate<Link> isOwnPort =
                link ->
                        isPort(link)
                                && (isAttached.test(link)
                                        || link.masterIndex() == 0
                                        || registered.contains(link.index()));
        // There is one for each UDP port that a peer uses.
        Predicate<Link> isTunnel =
                link ->
                        TUNNEL.matcher(link.name()).matches()
                                && (link.mac() == self || isAttached.test(link));
        return host.links().stream()
                .filter(link ->
                        names.contains(link.name())
                                || switches.contains(link.index())
                                || isOwnPort.or(isTunnel).test(link))
                .toList();
    }

    /** Shell patterns for these links, and for those that the daemon may create later. */
    public List<String> patterns(List<Link> present) {
        String vxlan = VxlanNames.devices(fastPort).getFirst();
        List<String> prefixes =
                List.of(vxlan + "-", VETH_PREFIX, DOCKER_PORT_PREFIX, DOCKER_PEER_PREFIX);
        Stream<String> others =
                Stream.concat(names.stream(), present.stream().map(Link::name))
                        .filter(name -> prefixes.stream().noneMatch(name::startsWith));
        return Stream.concat(others.distinct().sorted(), prefixes.stream().map(it -> it + "*"))
                .toList();
    }

    /** Those among these that are down. */
    public List<Link> down(List<Link> all) {
        int index =
                all.stream()
                        .filter(link -> link.name().equals(bridge))
                        .mapToInt(Link::index)
                        .findFirst()
                        .orElse(-1);
        return all.stream()
                .filter(link ->
                        names.contains(link.name()) || link.masterIndex() == index && isPort(link))
                .filter(link -> !link.isUp())
                .toList();
    }

    /** Those that are down, and were up at an earlier look. */
    List<Link> switchedOff(List<Link> all) {
        List<Link> down = down(all);
        Set<Integer> indexes = new HashSet<>();
        all.forEach(link -> indexes.add(link.index()));
        wereUp.retainAll(indexes);
        down.forEach(link -> indexes.remove(link.index()));
        wereUp.addAll(indexes);
        return down.stream().filter(link -> wereUp.contains(link.index())).toList();
    }

    /** The name of the port of a Docker endpoint. */
    public static String dockerPort(String endpointId) {
        return DOCKER_PORT_PREFIX + shortEndpointId(endpointId);
    }

    /** The name of the other end of that port, while it is in the host's namespace. */
    public static String dockerPortPeer(String endpointId) {
        return DOCKER_PEER_PREFIX + shortEndpointId(endpointId);
    }

    private static String shortEndpointId(String id) {
        return id.substring(0, Math.min(id.length(), ENDPOINT_ID_LENGTH));
    }

    /** Whether it is the host's end of a container's interface, on this bridge or another. */
    public static boolean isPort(Link link) {
        return Stream.of(PORT_PREFIX, CNI_PORT_PREFIX, DOCKER_PORT_PREFIX)
                .anyMatch(link.name()::startsWith);
    }
}
