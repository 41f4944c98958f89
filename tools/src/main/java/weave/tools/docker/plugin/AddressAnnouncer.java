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
import weave.tools.support.task.Threads;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.HostEnds;

/**
 * Announces an address once Docker has configured a container's interface, because another
 * container may have had the address a moment ago. It polls: Docker's first event comes only after
 * the container's program has started.
 */
final class AddressAnnouncer {
    private static final Logger LOG = System.getLogger("weaved.plugin");

    /** Docker takes some tens of milliseconds, and does not report a failure. */
    private static final int POLLS_MAX = 16;

    private static final long PAUSE_MAX_MILLIS = 5_000;

    private final HostEnds host;

    AddressAnnouncer(HostEnds host) {
        this.host = host;
    }

    /**
     * Starts to wait for an endpoint's interface.
     *
     * @param sandbox the path of the container's network namespace; empty if Docker gives none
     */
    void announceWhenConfigured(Endpoint endpoint, String sandbox) {
        if (!sandbox.isEmpty()) {
            Threads.start("weaved-plugin-arp", () -> poll(endpoint, Path.of(sandbox)));
        }
    }

    private void poll(Endpoint endpoint, Path sandbox) {
        try {
            for (int poll = 1; poll <= POLLS_MAX; poll++) {
                Thread.sleep(Math.min(1L << poll, PAUSE_MAX_MILLIS));
                int port = endpoint.portIndex();
                // Docker creates the namespace only when the container's process starts.
                if (port == 0 || Files.exists(sandbox) && announce(sandbox, port)) {
                    return;
                }
            }
        } catch (LinuxException gone) {
            LOG.log(Level.DEBUG, "cannot announce an address: {0}", gone.getMessage());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** The name of the port's other end, if it is in the current namespace and up. */
    private static Optional<String> peerOf(int port) {
        try (Links links = new Links()) {
            return links.all().stream()
                    .filter(link -> link.peerIndex() == port && link.isUp())
                    .map(Link::name)
                    .findFirst();
        }
    }

    /** Returns false if the interface has no address yet. */
    private boolean announce(Path sandbox, int port) {
        try (Namespace namespace = Namespace.ofPath(sandbox)) {
            Optional<String> name = namespace.call(() -> peerOf(port));
            if (name.isEmpty()) {
                return false;
            }
            ContainerInterface inside = ContainerInterface.withoutRules(namespace, name.get());
            List<Cidr> addresses = inside.addresses();
            if (!addresses.isEmpty()) {
                namespace.call(() -> {
                    InterfaceSettings.ofMember(name.get());
                    if (!addresses.stream().allMatch(Cidr::isIpv4)) {
                        InterfaceSettings.withIpv6(name.get());
                    }
                    return null;
                });
                host.awaitReady(port);
                inside.announce(addresses);
            }
            return !addresses.isEmpty();
        }
    }
}
