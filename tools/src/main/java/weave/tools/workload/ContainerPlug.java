package weave.tools.workload;

import static weave.tools.workload.namespace.ContainerInterface.ATTACHED_NAME;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.VethEnd;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.OwnLinks;
import weave.tools.workload.addressing.AddressTwins;
import weave.tools.workload.addressing.AttachException;
import weave.tools.workload.addressing.AttachException.Kind;
import weave.tools.workload.namespace.Cable;
import weave.tools.workload.namespace.ContainerInterface;
import weave.tools.workload.namespace.ContainerRoute;
import weave.tools.workload.namespace.HostEnds;
import weave.tools.workload.namespace.InterfaceAddresses;

/**
 * A container's plug on the switch as {@code weave attach} makes it.
 *
 * <pre>
 *   container │ host
 *       ethwe ─┼─ vethwepl1234 ─ bridge
 * </pre>
 */
final class ContainerPlug {
    /** Looked for by {@code wait.c}. */
    private static final String READY = "weave";

    private final Container container;
    private final HostEnds host;
    private final int mtu;
    private final AddressTwins twins;
    private final ContainerInterface member;

    /**
     * @param mtu in bytes
     */
    ContainerPlug(Container container, HostEnds host, int mtu, AddressTwins twins) {
        this.container = container;
        this.host = host;
        this.mtu = mtu;
        this.twins = twins;
        this.member = new ContainerInterface(container.namespace(), ATTACHED_NAME, twins);
    }

    /**
     * Plugs the container in unless it is, and gives it those addresses that it has not.
     *
     * @param multicastRoute whether multicast that the container sends goes to the switch
     * @return the addresses that it had not, for {@link #announce}
     * @throws LinuxException if the kernel refuses; all is then as before
     */
    List<Cidr> attach(List<Cidr> addresses, boolean multicastRoute) {
        InterfaceAddresses.requireOnePrefixLength(member.addresses(), addresses, "weave detach");
        boolean isNew = plugIn();
        List<Cidr> added = List.of();
        try {
            added =
                    member.configure(
                            new ContainerInterface.Settings(
                                    addresses,
                                    multicastRoute ? List.of(ContainerRoute.MULTICAST) : List.of(),
                                    !addresses.stream().allMatch(twins::isManaged)));
            host.awaitReady(port());
            return added;
        } catch (LinuxException refused) {
            member.remove(added);
            if (isNew) {
                member.delete();
            }
            throw refused;
        }
    }

    /** Does nothing if the container has a route to that destination. */
    void addRoute(ContainerRoute route) {
        boolean detectsDuplicates = !member.addresses().stream().allMatch(twins::isManaged);
        member.configure(
                new ContainerInterface.Settings(List.of(), List.of(route), detectsDuplicates));
    }

    /** Renames and configures the interface after it was moved back into the container. */
    void reattach(String currentName, List<Cidr> addresses) {
        container
                .namespace()
                .call(() -> {
                    try (Links links = new Links()) {
                        links.byName(currentName)
                                .ifPresent(link -> links.setName(link, ATTACHED_NAME));
                    }
                    return null;
                });
        announce(attach(addresses, true));
    }

    /**
     * Announces addresses, except those that are left to duplicate address detection. Source
     * verification drops the frames unless the addresses are registered.
     */
    void announce(List<Cidr> addresses) {
        member.announce(addresses.stream().filter(twins::isManaged).toList());
    }

    /** Has programs begin that wait in the container for all that belongs to its plug. */
    void markReady() {
        member.describe(READY);
    }

    /**
     * Takes addresses away; without any left, the plug, too.
     *
     * @return whether that was so
     */
    boolean detach(Collection<Cidr> addresses) {
        boolean isLast = member.remove(addresses).isEmpty();
        if (isLast) {
            member.delete();
        }
        return isLast;
    }

    List<Cidr> addresses() {
        return member.addresses();
    }

    /** The index of the port on the switch. */
    int port() {
        return link().peerIndex();
    }

    /** The container's end. */
    Link link() {
        return member.find()
                .orElseThrow(() -> new LinuxException("find " + ATTACHED_NAME, Errno.ENODEV));
    }

    /** The index of the port; empty as long as the container is not plugged in. */
    OptionalInt portIfThere() {
        return member.find().stream().mapToInt(Link::peerIndex).findFirst();
    }

    /** Whether that was necessary. */
    private boolean plugIn() {
        Optional<Link> present = member.find();
        if (present.isPresent()) {
            if (!present.get().kind().equals("veth")) {
                throw new AttachException(
                        Kind.CONFLICT,
                        container.asked()
                                + " has an interface "
                                + ATTACHED_NAME
                                + " that is not ours");
            }
            host.plugInAgain(present.get().peerIndex());
            return false;
        }
        try {
            host.plugIn(cable(container.linkId()));
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.EEXIST) {
                throw refused;
            }
            host.plugIn(cable(container.otherLinkId()));
        }
        return true;
    }

    private Cable cable(String id) {
        return new Cable(
                new VethEnd(OwnLinks.PORT_PREFIX + id),
                new VethEnd(ATTACHED_NAME).in(container.namespace()),
                mtu,
                true);
    }
}
