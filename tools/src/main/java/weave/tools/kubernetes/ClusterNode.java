package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What matters of a node.
 *
 * @param addresses IPv4 addresses at which other nodes reach it, the best one first; its own
 *     network's come before those of the outside
 * @param lostSince since when it has not been ready; empty if it is
 * @param networkReported whether its network is said to be available
 */
public record ClusterNode(
        String name, List<String> addresses, Optional<Instant> lostSince, boolean networkReported) {
    private static final String IPV4 = "[0-9]{1,3}(\\.[0-9]{1,3}){3}";

    public ClusterNode {
        addresses = List.copyOf(addresses);
    }

    /** Reads one, and remembers the version of what it read. */
    static final class Parser {
        private String name = "";
        private String version = "";
        private final List<String> inner = new ArrayList<>();
        private final List<String> outer = new ArrayList<>();
        private Instant lostSince;
        private boolean networkReported;

        /** Reads the object that begins here. */
        Parser(JsonParser in) throws IOException {
            Fields.of(
                    in,
                    field -> {
                        switch (field) {
                            case "metadata" -> metadata(in);
                            case "status" -> status(in);
                            default -> {
                                // Labels, images and the like.
                            }
                        }
                    });
        }

        /** Empty if it has no name. */
        Optional<ClusterNode> node() {
            List<String> addresses = new ArrayList<>(inner);
            addresses.addAll(outer);
            return name.isEmpty()
                    ? Optional.empty()
                    : Optional.of(
                            new ClusterNode(
                                    name,
                                    addresses,
                                    Optional.ofNullable(lostSince),
                                    networkReported));
        }

        String version() {
            return version;
        }

        private void metadata(JsonParser in) throws IOException {
            Fields.of(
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
            Fields.of(
                    in,
                    field -> {
                        switch (field) {
                            case "addresses" -> Fields.each(in, () -> address(in));
                            case "conditions" -> Fields.each(in, () -> condition(in));
                            default -> {
                                // Not needed.
                            }
                        }
                    });
        }

        private void address(JsonParser in) throws IOException {
            String[] found = {"", ""};
            Fields.of(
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
                    case "InternalIP" -> inner.add(found[1]);
                    case "ExternalIP" -> outer.add(found[1]);
                    default -> {
                        // A name.
                    }
                }
            }
        }

        private void condition(JsonParser in) throws IOException {
            String[] found = {"", "", ""};
            Fields.of(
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
                lostSince = instant(found[2]);
            } else if (found[0].equals("NetworkUnavailable")) {
                networkReported = found[1].equals("False");
            }
        }

        /** Whoever writes no time has not been away for long, as far as we know. */
        private static Instant instant(String text) {
            try {
                return Instant.parse(text);
            } catch (DateTimeParseException _) {
                return Instant.now();
            }
        }
    }
}
