package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import weave.tools.docker.proxy.ProxySettings;

/** Gives containers a host name by which others find them, unless they have one. */
final class HostName {
    /** The kernel's limit for name and domain together, and DNS's for a label. */
    private static final int WHOLE_LENGTH_MAX = 64;

    private static final int LENGTH_MAX = 63;

    private final ProxySettings settings;
    private final Optional<String> domain;

    /**
     * @param domain of the names here, without a dot at its end; empty if there are none
     */
    HostName(ProxySettings settings, Optional<String> domain) {
        this.settings = settings;
        this.domain = domain;
    }

    /**
     * @param name of the container; empty if Docker is to choose one
     */
    void addTo(ObjectNode request, String name) {
        boolean isOfHost = request.path("HostConfig").path("UTSMode").asText().equals("host");
        if (isOfHost || !request.path("Hostname").asText("").isEmpty()) {
            return;
        }
        String derived =
                settings.hostnameMatch()
                        .matcher(source(request, name))
                        .replaceAll(settings.hostnameReplacement());
        String own = request.path("Domainname").asText("");
        String whole = own.isEmpty() ? domain.orElse("") : own;
        int room = Math.min(LENGTH_MAX, WHOLE_LENGTH_MAX - whole.length() - 1);
        String hostname =
                derived.substring(0, Math.clamp(room, 0, derived.length()))
                        .replaceFirst("[._-]+$", "");
        if (!hostname.isEmpty()) {
            request.put("Hostname", hostname);
            request.put("Domainname", whole);
        }
    }

    private String source(ObjectNode request, String name) {
        JsonNode labels = request.path("Labels");
        return settings.hostnameLabel()
                .map(label -> labels.path(label).asText(""))
                .filter(value -> !value.isEmpty())
                .orElse(name.replaceFirst("^/", ""));
    }
}
