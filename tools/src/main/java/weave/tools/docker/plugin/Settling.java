package weave.tools.docker.plugin;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.workload.ContainerInterface;
import weave.tools.workload.HostEnds;

/**
 * What is left to do at a container's interface when Docker has fetched it and given it its
 * address: the neighbours hear of it, as somebody else may have had that address a moment ago.
 */
final class Settling {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** Docker takes some hundredths of a second; if it fails, nobody tells. */
    private static final int LOOKS_MAX = 16;

    private final HostEnds host;

    Settling(HostEnds host) {
        this.host = host;
    }

    /**
     * Begins to wait for it.
     *
     * @param sandbox the path of the container's network namespace; empty if Docker does not say
     */
    void begin(Endpoint endpoint, String sandbox) {
        if (!sandbox.isEmpty()) {
            Thread.ofVirtual()
                    .name("weaved-newcomer")
                    .start(() -> settle(endpoint, Path.of(sandbox)));
        }
    }

    private void settle(Endpoint endpoint, Path sandbox) {
        try {
            Pauses pauses = new Pauses();
            for (int look = 0; look < LOOKS_MAX && pauses.next(); look++) {
                int port = endpoint.portIndex();
                // Docker makes the namespace only when the container's process begins.
                if (port == 0 || Files.exists(sandbox) && isSettled(sandbox, port)) {
                    return;
                }
            }
        } catch (LinuxException gone) {
            LOG.log(Level.DEBUG, "not announced: {0}", gone.getMessage());
        }
    }

    /** The name of the port's other end, if it is here and switched on. */
    private static Optional<String> fetched(int port) {
        try (Links links = new Links()) {
            return links.all().stream()
                    .filter(link -> link.peerIndex() == port && link.isUp())
                    .map(Link::name)
                    .findFirst();
        }
    }

    private boolean isSettled(Path sandbox, int port) {
        try (Namespace namespace = Namespace.ofPath(sandbox)) {
            Optional<String> member = namespace.call(() -> fetched(port));
            if (member.isEmpty()) {
                return false;
            }
            ContainerInterface there = ContainerInterface.withoutRules(namespace, member.get());
            List<Cidr> addresses = there.addresses();
            if (!addresses.isEmpty()) {
                namespace.call(() -> {
                    InterfaceSettings.ofMember(member.get());
                    return null;
                });
                host.awaitReady(port);
                there.announce(addresses);
            }
            return !addresses.isEmpty();
        }
    }
}
