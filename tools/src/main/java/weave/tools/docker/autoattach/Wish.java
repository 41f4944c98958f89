package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.tools.workload.AddressRequest;
import weave.tools.workload.AttachException;

/**
 * What a container wishes by {@code WEAVE_CIDR}, in its environment or as a label.
 *
 * @param isAttached whether it is to be on the switch at all
 * @param addresses none means one of the default subnet
 */
record Wish(boolean isAttached, List<AddressRequest> addresses) {
    /** Of a container that says nothing, but is to be attached. */
    static final Wish ANY = new Wish(true, List.of());

    private static final String NAME = "WEAVE_CIDR";

    /**
     * Reads one.
     *
     * @param text {@code none}, or what {@code weave attach} takes, separated by blanks or commas
     * @throws IllegalArgumentException if it is anything else; the message is one line
     */
    static Wish parse(String text) {
        if (text.strip().equals("none")) {
            return new Wish(false, List.of());
        }
        try {
            List<AddressRequest> addresses =
                    Arrays.stream(text.split("[\\s,]+"))
                            .filter(one -> !one.isEmpty())
                            .map(AddressRequest::parse)
                            .toList();
            AddressRequest.checkAll(addresses);
            return new Wish(true, addresses);
        } catch (IllegalArgumentException | AttachException e) {
            throw new IllegalArgumentException(NAME + ": " + e.getMessage(), e);
        }
    }

    /**
     * The text, where Docker keeps it.
     *
     * @param configurations of a container, and of its image if that is apart; the first one counts
     * @return empty if there is none
     */
    static Optional<String> textIn(JsonNode... configurations) {
        return Stream.concat(
                        Arrays.stream(configurations).map(Wish::inEnvironment),
                        Arrays.stream(configurations).map(Wish::inLabels))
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
