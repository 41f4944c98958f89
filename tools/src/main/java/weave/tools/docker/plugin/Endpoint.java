package weave.tools.docker.plugin;

import java.util.Optional;
import java.util.regex.Pattern;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.tools.host.OwnLinks;

/**
 * An interface of a container as Docker names it: by ids, of which the names of the cable's ends
 * are made as Weave Net does it.
 */
record Endpoint(String network, String id) {
    private static final int PART_LENGTH = 9;
    private static final Pattern ID = Pattern.compile("[0-9a-zA-Z]{" + PART_LENGTH + ",128}");

    /**
     * @throws PluginException if that is no id
     */
    static Endpoint of(String network, String id) {
        if (!ID.matcher(id).matches()) {
            throw new PluginException("EndpointID is \"" + id + "\": want 64 hex digits");
        }
        return new Endpoint(network, id);
    }

    /** That of a port that was there before; of its id only the part is known, and no network. */
    static Optional<Endpoint> ofPort(String name) {
        return name.startsWith(OwnLinks.DOCKER_PORT_PREFIX)
                ? Optional.of(
                        new Endpoint("", name.substring(OwnLinks.DOCKER_PORT_PREFIX.length())))
                : Optional.empty();
    }

    /** The host's end, a port of the switch. */
    String port() {
        return OwnLinks.DOCKER_PORT_PREFIX + part();
    }

    /** The index of that port; 0 if it is not there. */
    int portIndex() {
        try (Links links = new Links()) {
            return links.byName(port()).map(Link::index).orElse(0);
        }
    }

    /** The other one, until Docker fetches it. */
    String member() {
        return "vethwg" + part();
    }

    /** How its id begins: all that is left of it in the names. */
    String part() {
        return id.substring(0, Math.min(id.length(), PART_LENGTH));
    }
}
