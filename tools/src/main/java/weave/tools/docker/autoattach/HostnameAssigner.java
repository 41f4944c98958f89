package weave.tools.docker.autoattach;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Optional;
import weave.tools.docker.proxy.ProxySettings;
import weave.tools.workload.registry.RuntimeContainer;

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
        Optional<String> label =
                settings.hostnameLabel()
                        .map(key -> request.path("Labels").path(key).asText(""))
                        .filter(value -> !value.isEmpty());
        String ownDomain = request.path("Domainname").asText("");
        String domainname = ownDomain.isEmpty() ? domain : ownDomain;
        String hostname = derive(label.orElse(name.replaceFirst("^/", "")), domainname);
        if (hostname.isEmpty()) {
            return;
        }
        request.put("Hostname", hostname);
        request.put("Domainname", domainname);
        if (label.isEmpty() && !name.isEmpty()) {
            // Makes the DNS name follow docker rename.
            ObjectNode labels =
                    request.path("Labels") instanceof ObjectNode present
                            ? present
                            : request.putObject("Labels");
            labels.put(RuntimeContainer.DERIVED_HOSTNAME, hostname);
        }
    }

    /** The host name for a container with this name, in the default domain. */
    String derive(String name) {
        return derive(name, domain);
    }

    private String derive(String source, String domainname) {
        String derived = settings.hostnameRewrite().apply(source);
        int room = Math.min(LENGTH_MAX, WHOLE_LENGTH_MAX - domainname.length() - 1);
        return derived.substring(0, Math.clamp(room, 0, derived.length()))
                .replaceFirst("[._-]+$", "");
    }

    /** Whether a create request gives the container a host name with a domain. */
    static boolean isQualified(JsonNode request) {
        String hostname = request.path("Hostname").asText("");
        return hostname.contains(".")
                || (!hostname.isEmpty() && !request.path("Domainname").asText("").isEmpty());
    }
}
