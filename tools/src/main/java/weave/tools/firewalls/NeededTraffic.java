package weave.tools.firewalls;

import static weave.tools.firewalls.verdict.Packet.TCP;
import static weave.tools.firewalls.verdict.Packet.UDP;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Route;
import weave.kernel.netfilter.BridgeNetfilter;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.firewalls.verdict.Packet;
import weave.tools.host.firewall.ContainerBridges;
import weave.tools.host.firewall.IpFamily;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;

/**
 * The packets that the host's firewall must allow in the host's present state.
 *
 * @param bridged between containers; netfilter sees them only with br_netfilter
 * @param outbound from containers to other networks, once the bridge is exposed
 * @param dns from containers to the bridge's addresses
 * @param dockerDns from Docker's containers to the address of its bridge
 * @param mesh for each address of an uplink, the packets to the mesh ports. One is enough.
 */
record NeededTraffic(
        List<Packet> bridged,
        List<Packet> outbound,
        List<Packet> dns,
        List<Packet> dockerDns,
        List<List<Packet>> mesh) {
    /** No rule names this interface. */
    static final String OTHER_LINK = "/";

    private static final Pattern GUEST_BRIDGE = Pattern.compile("lo|(virbr|lxcbr|lxdbr|cni)\\d+");

    /**
     * @param hasIpv6Route whether the host routes the containers' IPv6 addresses to the bridge
     */
    static NeededTraffic of(
            FirewallService.Settings settings,
            HostState host,
            BridgeNetfilter netfilter,
            boolean hasIpv6Route) {
        HostSnapshot now = host.snapshot();
        NodeConfig node = settings.node();
        String bridge = node.bridge();
        var traffic =
                new NeededTraffic(
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>(),
                        new ArrayList<>());
        List<InetAddress> exposed = now.routableAddresses(bridge);
        if (netfilter.iptables()) {
            InetAddress peer =
                    exposed.stream()
                            .filter(one -> IpFamily.of(one) == IpFamily.IPV4)
                            .findFirst()
                            .or(() -> settings.range().map(Cidr::address))
                            .orElse(null);
            traffic.bridged.add(
                    new Packet(IpFamily.IPV4, bridge, bridge, peer, peer, TCP, 0, true));
        }
        if (netfilter.ip6tables() && settings.ipv6Block().isPresent()) {
            InetAddress peer = settings.ipv6Block().get().address();
            traffic.bridged.add(
                    new Packet(IpFamily.IPV6, bridge, bridge, peer, peer, TCP, 0, hasIpv6Route));
        }
        List<String> uplinks = traffic.addMesh(node, now, host.defaultRoutes());
        for (InetAddress own : exposed) {
            // The bridge's address stands for a container of the same subnet.
            for (String uplink : uplinks) {
                traffic.outbound.add(
                        new Packet(IpFamily.of(own), bridge, uplink, own, null, TCP, 0, true));
            }
            if (settings.dnsPort() != 0) {
                traffic.dns.add(Packet.toHost(bridge, own, own, UDP, settings.dnsPort()));
            }
        }
        if (settings.dnsPort() != 0) {
            traffic.addDockerDns(node.dockerBridge(), now, settings.dnsPort());
        }
        return traffic;
    }

    /** Returns the names of the uplinks. Findings name the first, which has a default route. */
    private List<String> addMesh(NodeConfig node, HostSnapshot now, List<Route> defaults) {
        List<Integer> preferred = defaults.stream().map(Route::linkIndex).toList();
        List<LinkAddress> addresses = new ArrayList<>(now.addresses());
        addresses.sort(Comparator.comparing(own -> !preferred.contains(own.linkIndex())));
        List<String> uplinks = new ArrayList<>();
        for (LinkAddress own : addresses) {
            Optional<String> link =
                    now.link(own.linkIndex())
                            .filter(one ->
                                    isUplink(node, one) && !own.address().isLinkLocalAddress())
                            .map(Link::name);
            link.filter(name -> !uplinks.contains(name)).ifPresent(uplinks::add);
            link.ifPresent(name ->
                    mesh.add(
                            List.of(
                                    Packet.toHost(name, null, own.address(), TCP, node.port()),
                                    Packet.toHost(name, null, own.address(), UDP, node.port()),
                                    Packet.toHost(
                                            name, null, own.address(), UDP, node.port() + 1))));
        }
        return uplinks;
    }

    static boolean isUplink(NodeConfig node, Link link) {
        return link.isUp()
                && !new ContainerBridges(node.bridge(), node.dockerBridge()).has(link.name())
                && !GUEST_BRIDGE.matcher(link.name()).matches();
    }

    private void addDockerDns(String dockerBridge, HostSnapshot now, int port) {
        for (InetAddress server : now.routableAddresses(dockerBridge)) {
            for (String link : List.of(dockerBridge, "docker_gwbridge")) {
                if (now.link(link).isPresent() && IpFamily.of(server) == IpFamily.IPV4) {
                    dockerDns.add(Packet.toHost(link, null, server, UDP, port));
                }
            }
        }
    }
}
