package weave.tools.cni;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;

/**
 * Parses the values that CNI and netavark configurations have in common. An invalid one is a {@link
 * CniException} that names it by {@code name} and says what is accepted.
 */
final class ConfigValues {
    /** The minimum MTU of IPv4, and its largest packet. */
    private static final int MTU_MIN = 68;

    private static final int MTU_MAX = 65_535;

    private ConfigValues() {}

    /** A string field; empty if it is missing, null or blank. */
    static Optional<String> text(JsonNode node, String name) {
        JsonNode value = node.path(name);
        require(isAbsent(value) || value.isTextual(), name, value.toString(), "text");
        return Optional.ofNullable(value.textValue()).filter(text -> !text.isBlank());
    }

    /** The elements of an array field; none if it is missing or null. */
    static List<JsonNode> list(JsonNode node, String name) {
        JsonNode all = node.path(name);
        require(isAbsent(all) || all.isArray(), name, all.toString(), "a list");
        List<JsonNode> elements = new ArrayList<>();
        all.forEach(elements::add);
        return elements;
    }

    static List<String> texts(JsonNode node, String name) {
        return list(node, name).stream().map(JsonNode::asText).toList();
    }

    static boolean isAbsent(JsonNode value) {
        return value.isMissingNode() || value.isNull();
    }

    static int number(String name, String text, int min, int max) {
        String wanted = min + " to " + max;
        int number = parse(name, text, wanted, Integer::valueOf);
        require(number >= min && number <= max, name, text, wanted);
        return number;
    }

    static int mtu(String text) {
        return number("mtu", text, MTU_MIN, MTU_MAX);
    }

    static long mac(String name, String text) {
        return parse(name, text, "an address like 02:00:00:00:00:01", PeerName::parse).value();
    }

    static InetAddress address(String name, String text) {
        return parse(name, text, "an address", Cidr::literal);
    }

    /** A subnet to allocate from. */
    static Cidr subnet(String name, String text) {
        Cidr subnet = parse(name, text, "a subnet like 10.40.0.0/16", Cidr::parse);
        require(
                subnet.isNetwork(),
                name,
                text,
                "a subnet, which is " + subnet.network() + " for this address");
        checked(name, new AddressRequest.InSubnet(subnet));
        return subnet;
    }

    /** A static address with its prefix length. */
    static AddressRequest.Given staticAddress(String name, String text) {
        Cidr cidr = parse(name, text, "an address like 10.40.0.7/16", Cidr::parse);
        return checked(name, new AddressRequest.Given(cidr));
    }

    /** The destination of a route. Unlike a subnet, it may have the prefix length 0. */
    static Cidr destination(String name, String text) {
        return parse(
                name,
                text,
                "a subnet like 10.99.0.0/16",
                cidr ->
                        cidr.endsWith("/0")
                                ? new Cidr(Cidr.literal(cidr.substring(0, cidr.length() - 2)), 0)
                                : Cidr.parse(cidr));
    }

    private static <T extends AddressRequest> T checked(String name, T request) {
        try {
            AddressRequest.checkAll(List.of(request));
            return request;
        } catch (AttachException invalid) {
            throw new CniException(
                    CniException.BAD_CONFIGURATION, name + ": " + invalid.getMessage(), invalid);
        }
    }

    private static <T> T parse(
            String name, String text, String wanted, Function<String, T> parser) {
        try {
            return parser.apply(text.strip());
        } catch (IllegalArgumentException _) {
            throw invalid(name, text, wanted);
        }
    }

    static void require(boolean isValid, String name, String text, String wanted) {
        if (!isValid) {
            throw invalid(name, text, wanted);
        }
    }

    static CniException invalid(String name, String text, String wanted) {
        return new CniException(
                CniException.BAD_CONFIGURATION, name + " is \"" + text + "\": want " + wanted);
    }
}
