package weave.tools.cni;

import static weave.tools.cni.ConfigValues.list;
import static weave.tools.cni.ConfigValues.require;
import static weave.tools.cni.ConfigValues.text;
import static weave.tools.cni.ConfigValues.texts;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.gossip.ipam.Cidr;
import weave.tools.host.firewall.PublishedPorts.Mapping;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AddressTwins;

/**
 * The parsed input of netavark's {@code setup}.
 *
 * @param ports one entry for each published port and protocol
 */
record NetavarkRequest(NetavarkNetwork network, InterfaceSpec spec, List<Mapping> ports) {
    private static final int PORT_MAX = 65_535;
    private static final List<String> PROTOCOLS = List.of("tcp", "udp", "sctp");

    /** Podman's rule for names. It does not apply it to aliases. */
    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9][a-zA-Z0-9_.-]{0,252}");

    /**
     * The part of the input that {@code teardown} needs.
     *
     * @throws CniException if it is invalid
     */
    static Attachment attachment(JsonNode input) {
        String name = text(input.path("network_options"), "interface_name").orElse("");
        return new Attachment(
                Attachment.containerId("container_id", text(input, "container_id").orElse("")),
                Attachment.interfaceName("interface_name", name),
                true);
    }

    /**
     * @param defaultSubnet for networks without subnets
     * @throws CniException if a value is invalid; the message says what is accepted
     */
    static NetavarkRequest parse(JsonNode input, Optional<Cidr> defaultSubnet, AddressTwins twins) {
        Attachment attachment = attachment(input);
        NetavarkNetwork network = NetavarkNetwork.parse(input.path("network"));
        JsonNode options = input.path("network_options");
        String name = text(input, "container_name").filter(NAME.asMatchPredicate()).orElse("");
        Set<String> dnsNames =
                Stream.concat(Stream.of(name), texts(options, "aliases").stream())
                        .filter(NAME.asMatchPredicate())
                        .collect(Collectors.toSet());
        return new NetavarkRequest(
                network,
                new InterfaceSpec(
                        attachment,
                        "",
                        name,
                        network.mtu(),
                        text(options, "static_mac")
                                .map(mac -> OptionalLong.of(ConfigValues.mac("the MAC", mac)))
                                .orElse(OptionalLong.empty()),
                        true,
                        addresses(
                                texts(options, "static_ips"),
                                network.subnets(),
                                defaultSubnet,
                                twins),
                        network.hasDns() ? dnsNames : Set.of(),
                        Duration.ZERO),
                list(input, "port_mappings").stream().flatMap(NetavarkRequest::ports).toList());
    }

    /** The static addresses, and a free one of each subnet that contains none of them. */
    private static List<AddressRequest> addresses(
            List<String> staticIps,
            List<Cidr> configured,
            Optional<Cidr> defaultSubnet,
            AddressTwins twins) {
        if (staticIps.isEmpty() && configured.isEmpty()) {
            return List.of(new AddressRequest.InDefaultSubnet());
        }
        List<Cidr> subnets = configured.isEmpty() ? defaultSubnet.stream().toList() : configured;
        List<Cidr> unused = new ArrayList<>(subnets);
        List<AddressRequest> requests = new ArrayList<>();
        for (String text : staticIps) {
            Cidr address = Cidr.ofOne(ConfigValues.address("the static IP", text));
            Cidr subnet =
                    twins.both(subnets).stream()
                            .filter(address::isWithin)
                            .findFirst()
                            .orElseThrow(() -> outside(text, twins.both(subnets)));
            unused.remove(subnet);
            if (twins.isIpv6Only()) {
                unused.remove(twins.inRing(subnet));
            }
            requests.add(
                    ConfigValues.staticAddress(
                            "the static IP", address.addressText() + "/" + subnet.prefixLength()));
        }
        unused.forEach(subnet -> requests.add(new AddressRequest.InSubnet(subnet)));
        return requests;
    }

    private static CniException outside(String address, List<Cidr> subnets) {
        String present =
                subnets.stream()
                        .map(subnet -> "an address in " + subnet + ", or ")
                        .collect(Collectors.joining());
        return ConfigValues.invalid(
                "the static IP", address, present + "a network whose --subnet contains it");
    }

    private static Stream<Mapping> ports(JsonNode entry) {
        int hostPort = port(entry, "host_port");
        int containerPort = port(entry, "container_port");
        int rangeMax = PORT_MAX - Math.max(hostPort, containerPort) + 1;
        int range = ConfigValues.number("range", entry.path("range").asText("1"), 0, rangeMax);
        Optional<InetAddress> hostAddress =
                text(entry, "host_ip").map(address -> ConfigValues.address("host_ip", address));
        List<Mapping> ports = new ArrayList<>();
        for (String protocol : text(entry, "protocol").orElse("tcp").split(",", -1)) {
            require(PROTOCOLS.contains(protocol), "protocol", protocol, "tcp, udp or sctp");
            for (int i = 0; i < Math.max(range, 1); i++) {
                ports.add(new Mapping(protocol, hostAddress, hostPort + i, containerPort + i));
            }
        }
        return ports.stream();
    }

    private static int port(JsonNode entry, String name) {
        return ConfigValues.number(name, entry.path(name).asText(), 1, PORT_MAX);
    }
}
