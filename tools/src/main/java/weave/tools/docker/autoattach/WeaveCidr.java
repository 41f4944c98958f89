package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.workload.addressing.AddressRequest;
import weave.tools.workload.addressing.AttachException;

/**
 * The value of a container's {@code WEAVE_CIDR} environment variable or label.
 *
 * @param isAttached false for {@code none}
 * @param addresses empty for one address from the default subnet
 */
record WeaveCidr(boolean isAttached, List<AddressRequest> addresses) {
    /** For a container that is attached without specifying addresses. */
    static final WeaveCidr DEFAULT = new WeaveCidr(true, List.of());

    private static final String NAME = "WEAVE_CIDR";

    /**
     * Parses a value.
     *
     * @param text {@code none}, or arguments of {@code weave attach} separated by spaces or commas
     * @throws IllegalArgumentException if it is malformed; the message is one line
     */
    static WeaveCidr parse(String text) {
        if (text.strip().equals("none")) {
            return new WeaveCidr(false, List.of());
        }
        try {
            List<AddressRequest> addresses =
                    Arrays.stream(text.split("[\\s,]+"))
                            .filter(one -> !one.isEmpty())
                            .map(AddressRequest::parse)
                            .toList();
            AddressRequest.checkAll(addresses);
            return new WeaveCidr(true, addresses);
        } catch (IllegalArgumentException | AttachException e) {
            throw new IllegalArgumentException(NAME + ": " + e.getMessage(), e);
        }
    }

    /**
     * Finds the value. The environment takes precedence over labels.
     *
     * @param configurations the container's and optionally the image's, in order of precedence
     * @return empty if there is none
     */
    static Optional<String> textIn(JsonNode... configurations) {
        return Stream.concat(
                        Arrays.stream(configurations).map(WeaveCidr::inEnvironment),
                        Arrays.stream(configurations).map(WeaveCidr::inLabels))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<String> inEnvironment(JsonNode configuration) {
        String value = null;
        for (JsonNode variable : configuration.path("Env")) {
            String[] parts = variable.asText().split("=", 2);
            if (parts[0].equals(NAME) && parts.length == 2) {
                value = parts[1];
            }
        }
        return Optional.ofNullable(value);
    }

    private static Optional<String> inLabels(JsonNode configuration) {
        JsonNode label = configuration.path("Labels").path(NAME);
        return label.isTextual() ? Optional.of(label.asText()) : Optional.empty();
    }
}
