package weave.tools.kubernetes.cluster;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.policy.AddressPrefix;
import weave.tools.kubernetes.api.JsonFields;
import weave.tools.kubernetes.api.ObjectWatch;

/**
 * The fields of a Node that the daemon uses.
 *
 * @param addresses in order of preference: IPv4, which every release carries, before IPv6; then
 *     internal before external
 * @param notReadySince when it stopped being ready; empty if it is ready
 * @param isNetworkAvailable whether its condition NetworkUnavailable is False
 */
public record ClusterNode(
        String name,
        List<String> addresses,
        Optional<Instant> notReadySince,
        boolean isNetworkAvailable,
        Map<String, String> labels) {
    private static final String ZONE_LABEL = "topology.kubernetes.io/zone";
    private static final Interner INTERNER = new Interner();

    public ClusterNode {
        addresses = List.copyOf(addresses);
    }

    /** Its label {@code topology.kubernetes.io/zone}; empty if it has none. */
    public String zone() {
        return labels.getOrDefault(ZONE_LABEL, "");
    }

    /** The preferred address in a family that the caller has too; otherwise the first. */
    public Optional<String> addressFor(Optional<ClusterNode> caller) {
        List<Boolean> families =
                caller.stream()
                        .flatMap(node -> node.addresses.stream())
                        .map(ClusterNode::isIpv6)
                        .toList();
        return addresses.stream()
                .filter(address -> families.contains(isIpv6(address)))
                .findFirst()
                .or(() -> addresses.stream().findFirst());
    }

    private static boolean isIpv6(String address) {
        return address.contains(":");
    }

    /** Parses the Node at the current token. */
    public static ObjectWatch.Item<ClusterNode> read(JsonParser in) throws IOException {
        return new Parser(in).item();
    }

    /** Collects the fields of one Node. */
    private static final class Parser {
        private final ObjectMeta metadata;
        private final List<String> internal = new ArrayList<>();
        private final List<String> external = new ArrayList<>();
        private Instant notReadySince;
        private boolean isNetworkAvailable;

        /** Parses the object at the current token. */
        Parser(JsonParser in) throws IOException {
            metadata =
                    ObjectMeta.ofObject(
                            in,
                            INTERNER,
                            field -> {
                                if (field.equals("status")) {
                                    status(in);
                                }
                            });
        }

        ObjectWatch.Item<ClusterNode> item() {
            List<String> addresses = new ArrayList<>(internal);
            addresses.addAll(external);
            addresses.sort(Comparator.comparing(ClusterNode::isIpv6));
            ClusterNode node =
                    new ClusterNode(
                            metadata.name(),
                            addresses,
                            Optional.ofNullable(notReadySince),
                            isNetworkAvailable,
                            metadata.labels());
            return metadata.item(Optional.of(node));
        }

        private void status(JsonParser in) throws IOException {
            JsonFields.forEachField(
                    in,
                    field -> {
                        switch (field) {
                            case "addresses" -> JsonFields.forEachElement(in, () -> address(in));
                            case "conditions" -> JsonFields.forEachElement(in, () -> condition(in));
                            default -> {
                                // Not needed.
                            }
                        }
                    });
        }

        private void address(JsonParser in) throws IOException {
            Map<String, String> entry = JsonFields.texts(in, "type", "address");
            Optional<AddressPrefix> parsed =
                    AddressPrefix.parseSingle(entry.getOrDefault("address", ""));
            if (parsed.isPresent()) {
                String address = parsed.get().toString();
                switch (entry.getOrDefault("type", "")) {
                    case "InternalIP" -> internal.add(address);
                    case "ExternalIP" -> external.add(address);
                    default -> {
                        // A host name.
                    }
                }
            }
        }

        private void condition(JsonParser in) throws IOException {
            Map<String, String> condition =
                    JsonFields.texts(in, "type", "status", "lastTransitionTime");
            String type = condition.getOrDefault("type", "");
            String status = condition.getOrDefault("status", "");
            if (type.equals("Ready") && !status.equals("True")) {
                notReadySince = instant(condition.getOrDefault("lastTransitionTime", ""));
            } else if (type.equals("NetworkUnavailable")) {
                isNetworkAvailable = status.equals("False");
            }
        }

        /** Without a valid time, assume that the node has only just become not ready. */
        private static Instant instant(String text) {
            try {
                return Instant.parse(text);
            } catch (DateTimeParseException _) {
                return Instant.now();
            }
        }
    }
}
