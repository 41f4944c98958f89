package weave.tools.membership;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import weave.gossip.membership.JoinToken;
import weave.gossip.mesh.AddressText;
import weave.gossip.traversal.HostNetwork;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Route;
import weave.kernel.link.Routes;
import weave.linux.LinuxException;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.host.firewall.ContainerBridges;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * Chooses the addresses at which another host can reach this one, for a token.
 *
 * @param advertised those of {@code --advertise-address}, unresolved
 */
public record DialAddresses(NodeConfig config, HostState host, List<InetSocketAddress> advertised) {
    /** More would make the token long, and a join slow when the first ones do not answer. */
    private static final int INTERFACE_ADDRESSES_MAX = 6;

    /** Documentation addresses, which normally only a default route leads to. */
    private static final List<String> DISTANT = List.of("203.0.113.255", "2001:db8:ffff::ffff");

    /** The bridges of local containers and virtual machines, and those of service addresses. */
    private static final String INTERNAL = "(virbr|lxcbr|lxdbr|incusbr|cni|kube-ipvs)[0-9]+";

    /**
     * May block.
     *
     * @param observed this host's addresses as peers beyond a NAT see them
     * @return as {@code host:port}, the most promising first
     */
    List<String> choose(List<InetAddress> observed) {
        List<InetAddress> own =
                config.host() == null ? ofInterfaces(host.snapshot()) : List.of(config.host());
        return Stream.concat(
                        advertised.stream().map(DialAddresses::text),
                        Stream.concat(own.stream(), observed.stream())
                                .map(address -> AddressText.of(address, config.port())))
                .distinct()
                .limit(JoinToken.ADDRESSES_MAX)
                .toList();
    }

    static String text(InetSocketAddress address) {
        String name = address.getHostString();
        return (name.contains(":") ? "[" + name + "]" : name) + ":" + address.getPort();
    }

    private List<InetAddress> ofInterfaces(HostSnapshot now) {
        List<Route> defaults = defaultRoutes();
        List<InetAddress> sources = defaults.stream().map(Route::source).toList();
        Set<Integer> uplinks = Set.copyOf(defaults.stream().map(Route::linkIndex).toList());
        Comparator<LinkAddress> order =
                Comparator.<LinkAddress, Boolean>comparing(it -> !uplinks.contains(it.linkIndex()))
                        .thenComparing(it -> it.address() instanceof Inet6Address)
                        .thenComparing(it -> now.isExpiring(it.address()))
                        .thenComparing(it -> !sources.contains(it.address()));
        return now.addresses().stream()
                .filter(it -> HostNetwork.canBeAnotherHost(it.address()))
                .filter(it -> !it.address().isLinkLocalAddress())
                .filter(it ->
                        sources.contains(it.address())
                                || now.link(it.linkIndex()).filter(this::leadsOut).isPresent())
                .sorted(order)
                .map(LinkAddress::address)
                .limit(INTERFACE_ADDRESSES_MAX)
                .toList();
    }

    private boolean leadsOut(Link link) {
        return link.isUp()
                && link.hasCarrier()
                && !link.kind().equals("dummy")
                && !link.name().matches(INTERNAL)
                && !new ContainerBridges(config.bridge(), config.dockerBridge()).has(link.name());
    }

    private static List<Route> defaultRoutes() {
        List<Route> found = new ArrayList<>();
        for (String address : DISTANT) {
            try (Routes routes = new Routes()) {
                routes.to(AddressText.literal(address), Optional.empty()).ifPresent(found::add);
            } catch (LinuxException _) {
                // This family has no default route.
            }
        }
        return found;
    }
}
