package weave.kernel.uplink;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.kernel.link.Link;
import weave.kernel.link.Links;

/**
 * How the links of one network namespace are stacked. A link sends through its parent, as a VLAN or
 * macvlan does, or through its members: those of a bond or team, the ports of a bridge, or the
 * virtual function of a paravirtual NIC. The graph ends at the namespace's boundary.
 */
public interface DeviceGraph {
    /** The graph of links that have been read before. It sends no request. */
    static DeviceGraph of(List<Link> links) {
        return new ListedDevices(links);
    }

    /** The graph as it is at each call, while {@code links} is open. */
    static DeviceGraph of(Links links) {
        return new KernelDevices(links);
    }

    Optional<Link> link(int index);

    /** The links whose master this is. From the kernel, they cost a filtered dump. */
    List<Link> members(Link master);

    /** Empty if the link has none, or if that is in another namespace. */
    default Optional<Link> parent(Link link) {
        // The kernel reports a veth's peer in the attribute of the parent.
        boolean hasParent = link.peerNamespaceId() < 0 && !link.kind().equals("veth");
        return hasParent ? link(link.peerIndex()) : Optional.empty();
    }

    /** A link and all links below it, level by level from the top. */
    default List<Link> stack(Link top) {
        List<Link> stack = new ArrayList<>(List.of(top));
        Set<Integer> seen = new HashSet<>(Set.of(top.index()));
        for (int i = 0; i < stack.size(); i++) {
            lower(stack.get(i)).filter(link -> seen.add(link.index())).forEach(stack::add);
        }
        return stack;
    }

    /**
     * The highest NICs at or below a link. Those of one master are ordered by name, so that eth2
     * precedes eth10.
     *
     * @param isNic netlink does not say which links are hardware
     */
    default List<Link> nics(Link top, Predicate<Link> isNic) {
        return nics(top, isNic, new HashSet<>());
    }

    private List<Link> nics(Link link, Predicate<Link> isNic, Set<Integer> seen) {
        // A bridge's port may be a tunnel whose parent is that bridge.
        if (!seen.add(link.index())) {
            return List.of();
        }
        if (isNic.test(link)) {
            return List.of(link);
        }
        Comparator<Link> byLength = Comparator.comparingInt(one -> one.name().length());
        return lower(link)
                .sorted(byLength.thenComparing(Link::name))
                .flatMap(lower -> nics(lower, isNic, seen).stream())
                .toList();
    }

    /**
     * Reads the GSO, GRO and TSO limits of each link in the {@link #stack}. Any of them segments a
     * packet above its own limit.
     *
     * @return lowest first, without the links that are gone
     */
    default SequencedMap<Link, LinkOffloads.State> limits(Link top, LinkOffloads kernel) {
        SequencedMap<Link, LinkOffloads.State> limits = new LinkedHashMap<>();
        for (Link link : stack(top).reversed()) {
            kernel.read(link).ifPresent(state -> limits.put(link, state));
        }
        return limits;
    }

    private Stream<Link> lower(Link link) {
        return Stream.concat(parent(link).stream(), members(link).stream());
    }
}
