package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The fields of a Node that the daemon uses.
 *
 * @param addresses its IPv4 addresses in order of preference: internal before external
 * @param notReadySince when it stopped being ready; empty if it is ready
 * @param isNetworkAvailable whether its condition NetworkUnavailable is False
 */
public record ClusterNode(
        String name,
        List<String> addresses,
        Optional<Instant> notReadySince,
        boolean isNetworkAvailable) {
    private static final String IPV4 = "[0-9]{1,3}(\\.[0-9]{1,3}){3}";

    public ClusterNode {
        addresses = List.copyOf(addresses);
    }

    /** Parses one Node and keeps its resource version. */
    static final class Parser {
        private String name = "";
        private String version = "";
        private final List<String> internal = new ArrayList<>();
        private final List<String> external = new ArrayList<>();
        private Instant notReadySince;
        private boolean isNetworkAvailable;

        /** Parses the object at the current token. */
        Parser(JsonParser in) throws IOException {
            JsonFields.forEachField(
                    in,
                    field -> {
                        switch (field) {
                            case "metadata" -> metadata(in);
                            case "status" -> status(in);
                            default -> {
                                // Not needed.
                            }
                        }
                    });
        }

        /** Empty if it has no name. */
        Optional<ClusterNode> node() {
            List<String> addresses = new ArrayList<>(internal);
            addresses.addAll(external);
            return name.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            new ClusterNode(
                                    name,
                                    addresses,
                                    Optional.ofNullable(notReadySince),
                                    isNetworkAvailable));
        }

        String version() {
            return version;
        }

        private void metadata(JsonParser in) throws IOException {
            JsonFields.forEachField(
                    in,
                    field -> {
                        switch (field) {
                            case "name" -> name = in.getValueAsString("");
                            case "resourceVersion" -> version = in.getValueAsString("");
                            default -> {
                                // Not needed.
                            }
                        }
                    });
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
            String[] found = {"", ""};
            JsonFields.forEachField(
                    in,
                    field -> {
                        switch (field) {
                            case "type" -> found[0] = in.getValueAsString("");
                            case "address" -> found[1] = in.getValueAsString("");
                            default -> {
                                // Not needed.
                            }
                        }
                    });
            if (found[1].matches(IPV4)) {
                switch (found[0]) {
                    case "InternalIP" -> internal.add(found[1]);
                    case "ExternalIP" -> external.add(found[1]);
                    default -> {
                        // A host name.
                    }
                }
            }
        }

        private void condition(JsonParser in) throws IOException {
            String[] found = {"", "", ""};
            JsonFields.forEachField(
                    in,
                    field -> {
                        switch (field) {
                            case "type" -> found[0] = in.getValueAsString("");
                            case "status" -> found[1] = in.getValueAsString("");
                            case "lastTransitionTime" -> found[2] = in.getValueAsString("");
                            default -> {
                                // Not needed.
                            }
                        }
                    });
            if (found[0].equals("Ready") && !found[1].equals("True")) {
                notReadySince = instant(found[2]);
            } else if (found[0].equals("NetworkUnavailable")) {
                isNetworkAvailable = found[1].equals("False");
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
