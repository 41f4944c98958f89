package weave.tools.workload;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.linux.LinuxException;
import weave.tools.host.OwnLinks;
import weave.tools.workload.AttachException.Kind;
import weave.tools.workload.AttachedContainers.Attached;

/**
 * Reads the current addresses and counters of attached interfaces from the kernel. Unlike the
 * registry, it shows an address that a container has configured itself. Thread-safe.
 */
public final class Roster {
    private static final Logger LOG = System.getLogger("weaved.host");

    private final String bridge;
    private final ContainerFinder finder;

    /**
     * @param bridge whose ports are looked at
     */
    public Roster(String bridge, ContainerFinder finder) {
        this.bridge = bridge;
        this.finder = finder;
    }

    /**
     * An interface on the bridge.
     *
     * @param ident whose it is: the id or name under which its addresses go, in full, or a pod's
     *     name; {@link AddressPool#EXPOSE} for the host
     * @param interfaceName what it is called there
     * @param mac 48 bits
     */
    public record Member(String ident, String interfaceName, long mac, List<Cidr> addresses) {
        /** The ident as tables show it: ids are cut, names are not. */
        public String shownIdent() {
            return Identity.shown(ident);
        }
    }

    /**
     * Everyone who is attached, the host itself first.
     *
     * @param asked these containers only; none means all
     * @throws AttachException if one of them cannot be found
     */
    public List<Member> list(List<String> asked) {
        Set<Long> wanted = new HashSet<>();
        boolean isHostWanted = asked.isEmpty() || asked.contains(AddressPool.EXPOSE);
        Map<Integer, String> pods = pods();
        for (String name : asked) {
            if (!name.equals(AddressPool.EXPOSE) && !pods.containsValue(name)) {
                wanted.add(inode(name));
            }
        }
        List<Member> members = new ArrayList<>();
        try {
            if (isHostWanted) {
                host().ifPresent(members::add);
            }
            for (Attached attached : new AttachedContainers(bridge).list()) {
                String pod = pods.get(attached.port());
                if (asked.isEmpty() || wanted.contains(attached.inode()) || asked.contains(pod)) {
                    members.add(member(attached, pod == null ? attached.ident() : pod));
                }
            }
        } catch (LinuxException refused) {
            throw new AttachException(
                    Kind.FAILED, "cannot list containers: " + refused.getMessage(), refused);
        }
        return members;
    }

    /** Somebody on the bridge, and what went through the interface. */
    public record Talker(Member member, Traffic traffic) {}

    /**
     * Everyone who is attached but the host.
     *
     * @throws AttachException if the kernel refuses to tell
     */
    public List<Talker> talkers() {
        try {
            Map<Integer, String> pods = pods();
            return new AttachedContainers(bridge)
                    .list().stream()
                            .map(one ->
                                    new Talker(
                                            member(one, pods.getOrDefault(one.port(), one.ident())),
                                            one.traffic()))
                            .toList();
        } catch (LinuxException refused) {
            throw new AttachException(
                    Kind.FAILED, "cannot list containers: " + refused.getMessage(), refused);
        }
    }

    /**
     * Whether the text is an address of the bridge, or denotes an attached container in a way that
     * the registry does not know, such as by a pid, the path of its namespace, or an address on a
     * port that it has not scanned yet.
     */
    public boolean isHere(String place) {
        try {
            if (isAmong(ContainerInterface.of(bridge), place)) {
                return true;
            }
            List<Attached> present = new AttachedContainers(bridge).list();
            return present.stream().anyMatch(one -> isAmong(one.addresses(), place))
                    || isFound(place, present);
        } catch (LinuxException refused) {
            LOG.log(Level.DEBUG, refused.getMessage());
            return false;
        }
    }

    private static boolean isAmong(List<Cidr> addresses, String place) {
        return addresses.stream().anyMatch(address -> address.addressText().equals(place));
    }

    /** As Docker calls it, or by a process of it. */
    private boolean isFound(String place, List<Attached> present) {
        try {
            long inode = inode(place);
            return present.stream().anyMatch(one -> one.inode() == inode);
        } catch (AttachException unknown) {
            return false;
        }
    }

    private long inode(String name) {
        try (Container container = finder.find(name)) {
            return container.namespace().inode();
        }
    }

    private Optional<Member> host() {
        try (Links links = new Links()) {
            Optional<Link> own = links.byName(bridge);
            return own.map(link ->
                    new Member(
                            AddressPool.EXPOSE, bridge, link.mac(), ContainerInterface.of(bridge)));
        }
    }

    private static Member member(Attached attached, String ident) {
        return new Member(ident, attached.name(), attached.mac(), attached.addresses());
    }

    /** The names of pods, by the indexes of their ports: container runtimes tell them. */
    private static Map<Integer, String> pods() {
        try (Links links = new Links()) {
            return links.all().stream()
                    .filter(link -> link.name().startsWith(OwnLinks.CNI_PORT_PREFIX))
                    .filter(link -> !link.alias().isEmpty())
                    .collect(Collectors.toMap(Link::index, Link::alias));
        }
    }
}
