package weave.tools.workload.namespace;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.host.OwnLinks;
import weave.tools.host.SwitchPorts;

/**
 * The host's half of plugging in: makes the {@linkplain Cable cables} and the ports of the switch
 * that are their one end. What the other end is to have is its {@link ContainerInterface}'s
 * business, or that of whoever fetches it. A refusal by the kernel is a {@link LinuxException}.
 */
public final class HostEnds {
    /** It is a matter of milliseconds; a bridge that filters for itself may never pass on. */
    private static final long READY_WITHIN_NANOS = 500_000_000;

    private static final long LONGEST_PAUSE_MILLIS = 16;

    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final SwitchPorts ports;

    /**
     * @param bridge whose ports they become
     * @param ports how they do
     */
    public HostEnds(String bridge, SwitchPorts ports) {
        this.bridge = bridge;
        this.ports = ports;
    }

    /**
     * Makes a cable and plugs it into the switch. Its other end is down.
     *
     * @return the port
     * @throws LinuxException if the kernel refuses; nothing is then left of it. {@code EEXIST} if
     *     the name of an end is taken
     */
    public Link plugIn(Cable cable) {
        return plugIn(cable, "");
    }

    /**
     * Like {@link #plugIn(Cable)}, and sets the workload's name as the port's alias, for {@code ip
     * link} and the next daemon.
     */
    public Link plugIn(Cable cable, String who) {
        try (Links links = new Links()) {
            Link to = bridge(links);
            Link port = links.createVethPair(cable.port(), cable.member(), cable.mtu());
            try {
                plugIn(links, port, to, cable.hairpin(), who);
                return port;
            } catch (LinuxException refused) {
                links.deleteIfThere(port.name());
                throw refused;
            }
        }
    }

    /** Creates a veth pair whose host end stays down and off the bridge, and sets its alias. */
    public Link createDetached(Cable cable, String who) {
        try (Links links = new Links()) {
            Link port = links.createVethPair(cable.port(), cable.member(), cable.mtu());
            if (!who.isEmpty()) {
                links.setAlias(port, who);
            }
            return port;
        }
    }

    /**
     * Adds a port from {@link #createDetached} to the bridge. A failure is only logged: {@link
     * HostWatch} retries every registered port that is on no bridge.
     */
    public void plugInDetached(Link port, boolean hairpin) {
        try (Links links = new Links()) {
            plugIn(links, port, bridge(links), hairpin, "");
        } catch (LinuxException refused) {
            LOG.log(Level.WARNING, refused.getMessage());
        }
    }

    /** Removes a port, and its cable with it. Nothing happens if it is gone. */
    public void unplug(String port) {
        try (Links links = new Links()) {
            links.deleteIfThere(port);
        }
    }

    /** Removes the port of somebody who is gone, if it is there and one of {@code weave attach}. */
    public static void remove(int index) {
        try (Links links = new Links()) {
            links.byIndex(index)
                    .filter(port -> port.name().startsWith(OwnLinks.PORT_PREFIX))
                    .ifPresent(port -> links.deleteIfThere(port.name()));
        }
    }

    /**
     * Puts a port back that is on no bridge: the one it was on was deleted. It is then in hairpin
     * mode.
     *
     * @param index of the port, which may be gone
     * @throws LinuxException if there is no bridge, or the kernel refuses
     */
    public void plugInAgain(int index) {
        try (Links links = new Links()) {
            plugInAgain(links, index, bridge(links));
        }
    }

    /**
     * The same for many.
     *
     * @return how many were on no bridge; 0 as long as there is none to put them on
     */
    public long plugInAgain(List<Integer> indexes) {
        try (Links links = new Links()) {
            return links.byName(bridge)
                    .map(to -> indexes.stream().filter(i -> plugInAgain(links, i, to)).count())
                    .orElse(0L);
        }
    }

    private boolean plugInAgain(Links links, int index, Link to) {
        Optional<Link> loose = links.byIndex(index).filter(HostEnds::isLoose);
        loose.ifPresent(port -> plugIn(links, port, to, true, port.alias()));
        return loose.isPresent();
    }

    /** Whether it is the host's end of a container's interface, and on no bridge. */
    public static boolean isLoose(Link link) {
        return link.masterIndex() == 0 && OwnLinks.isPort(link);
    }

    /** Waits until the switch has noticed that a port has come up: it drops all before. */
    public void awaitReady(int port) {
        long deadline = System.nanoTime() + READY_WITHIN_NANOS;
        try (Links links = new Links()) {
            for (long pause = 1;
                    System.nanoTime() < deadline
                            && links.byIndex(port).filter(link -> !ports.isReady(link)).isPresent();
                    pause = Math.min(2 * pause, LONGEST_PAUSE_MILLIS)) {
                Thread.sleep(pause);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void plugIn(Links links, Link port, Link to, boolean hairpin, String who) {
        InterfaceSettings.withoutRouters(port.name());
        ports.add(links, port, to, hairpin, who);
    }

    private Link bridge(Links links) {
        return links.byName(bridge)
                .orElseThrow(() -> new LinuxException("find bridge " + bridge, Errno.ENODEV));
    }
}
