package weave.tools.docker.plugin;

import java.util.regex.Pattern;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.host.OwnLinks;

/**
 * A container's interface on a network, by Docker's ids. The ends of its veth pair are named after
 * the endpoint's id, as in Weave Net.
 */
record Endpoint(String network, String id) {
    private static final Pattern ID =
            Pattern.compile("[0-9a-zA-Z]{" + OwnLinks.ENDPOINT_ID_LENGTH + ",128}");

    /**
     * @throws PluginException if the id is malformed
     */
    static Endpoint of(String network, String id) {
        if (!ID.matcher(id).matches()) {
            throw new PluginException("invalid EndpointID \"" + id + "\": expected 64 hex digits");
        }
        return new Endpoint(network, id);
    }

    /** Whether a link is the host's end of an endpoint. */
    static boolean isPort(Link link) {
        return link.name().startsWith(OwnLinks.DOCKER_PORT_PREFIX) && link.kind().equals("veth");
    }

    /** The name of the host's end, which is a port of the bridge. */
    String port() {
        return OwnLinks.dockerPort(id);
    }

    /** The interface index of that port; 0 if it does not exist. */
    int portIndex() {
        try (Links links = new Links()) {
            return links.byName(port()).map(Link::index).orElse(0);
        }
    }

    /** The name of the container's end while it is in the host's namespace. */
    String containerEnd() {
        return OwnLinks.dockerPortPeer(id);
    }
}
