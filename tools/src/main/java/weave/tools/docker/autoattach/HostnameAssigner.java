package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import weave.tools.docker.proxy.ProxySettings;

/** Derives a host name from the name or a label of a container that has none. */
final class HostnameAssigner {
    /** The kernel's limit for host name and domain together. */
    private static final int WHOLE_LENGTH_MAX = 64;

    /** The DNS limit for a label. */
    private static final int LENGTH_MAX = 63;

    private final ProxySettings settings;
    private final String domain;

    /**
     * @param domain the DNS domain with its trailing dot; empty if DNS is disabled
     */
    HostnameAssigner(ProxySettings settings, Optional<String> domain) {
        this.settings = settings;
        this.domain = domain.orElse("").replaceFirst("\\.$", "");
    }

    /**
     * @param name of the container; empty if Docker will generate one
     */
    void addTo(ObjectNode request, String name) {
        boolean sharesHostUts = request.path("HostConfig").path("UTSMode").asText().equals("host");
        if (sharesHostUts || !request.path("Hostname").asText("").isEmpty()) {
            return;
        }
        String derived = settings.hostnameRewrite().apply(source(request, name));
        String own = request.path("Domainname").asText("");
        String whole = own.isEmpty() ? domain : own;
        int room = Math.min(LENGTH_MAX, WHOLE_LENGTH_MAX - whole.length() - 1);
        String hostname =
                derived.substring(0, Math.clamp(room, 0, derived.length()))
                        .replaceFirst("[._-]+$", "");
        if (!hostname.isEmpty()) {
            request.put("Hostname", hostname);
            request.put("Domainname", whole);
        }
    }

    /** Whether a create request gives the container a host name with a domain. */
    static boolean isQualified(JsonNode request) {
        String hostname = request.path("Hostname").asText("");
        return hostname.contains(".")
                || (!hostname.isEmpty() && !request.path("Domainname").asText("").isEmpty());
    }

    private String source(ObjectNode request, String name) {
        JsonNode labels = request.path("Labels");
        return settings.hostnameLabel()
                .map(label -> labels.path(label).asText(""))
                .filter(value -> !value.isEmpty())
                .orElse(name.replaceFirst("^/", ""));
    }
}
