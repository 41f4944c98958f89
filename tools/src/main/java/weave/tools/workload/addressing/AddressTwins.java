package weave.tools.workload.addressing;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.fastdp.FastMtu;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;
import weave.tools.host.firewall.IpFamily;
import weave.tools.workload.addressing.AttachException.Kind;

/**
 * Translates between the IPv4 addresses that the ring holds and the addresses on interfaces.
 *
 * @param mapping empty without an IPv6 prefix; then no address has a twin
 * @param isIpv6Only whether containers get only the IPv6 twin
 */
public record AddressTwins(Optional<Ipv6Mapping> mapping, boolean isIpv6Only) {
    public static final AddressTwins NONE = new AddressTwins(Optional.empty(), false);

    /** The kernel disables IPv6 on an interface with a smaller MTU. */
    public static final int MTU_MIN = FastMtu.IPV6_MIN;

    /** Why an interface with this MTU cannot have IPv6 addresses here; empty if it can. */
    public static Optional<String> obstacle(int mtu) {
        if (mtu < MTU_MIN) {
            return Optional.of("the MTU is " + mtu + ", and IPv6 needs " + MTU_MIN);
        }
        return IpFamily.IPV6.isInKernel()
                ? Optional.empty()
                : Optional.of("IPv6 is disabled in the kernel");
    }

    /**
     * Checks that an interface with this MTU can have these addresses.
     *
     * @throws AttachException if one is IPv6, and it cannot
     */
    public static void requireUsable(Collection<Cidr> addresses, int mtu) {
        for (Cidr address : addresses) {
            Optional<String> obstacle = address.isIpv4() ? Optional.empty() : obstacle(mtu);
            if (obstacle.isPresent()) {
                throw new AttachException(Kind.MISUSE, address + ": " + obstacle.get());
            }
        }
    }

    /** The twin of an IPv4 address or subnet of the range. */
    public Optional<Cidr> ipv6(Cidr address) {
        return mapping.flatMap(own -> own.toIpv6(address));
    }

    /** The same without prefix lengths. */
    public Optional<InetAddress> ipv6(InetAddress address) {
        return ipv6(Cidr.ofOne(address)).map(Cidr::address);
    }

    /** The IPv4 twin of a mapped IPv6 address; any other address unchanged. */
    public Cidr inRing(Cidr address) {
        return mapping.flatMap(own -> own.toIpv4(address)).orElse(address);
    }

    /** The same without prefix lengths. */
    public InetAddress inRing(InetAddress address) {
        return inRing(Cidr.ofOne(address)).address();
    }

    /** The IPv4 addresses that an interface occupies; a pair of twins counts once. */
    public List<Cidr> inRing(Collection<Cidr> addresses) {
        List<Cidr> ring = new ArrayList<>(addresses.stream().filter(Cidr::isIpv4).toList());
        for (Cidr address : addresses) {
            if (isManaged(address) && among(ring, address).isEmpty()) {
                ring.add(inRing(address));
            }
        }
        return ring;
    }

    /** False for an IPv6 address without a twin, of which the pool keeps no record. */
    public boolean isManaged(Cidr address) {
        return inRing(address).isIpv4();
    }

    /** The candidates that are this address or its twin, with any prefix length. */
    public List<Cidr> among(Collection<Cidr> candidates, Cidr address) {
        InetAddress wanted = inRing(address.address());
        return candidates.stream().filter(one -> inRing(one.address()).equals(wanted)).toList();
    }

    /** The addresses or subnets, followed by their IPv6 twins. */
    public List<Cidr> both(Collection<Cidr> addresses) {
        Stream<Cidr> twins = addresses.stream().flatMap(one -> ipv6(one).stream());
        return Stream.concat(addresses.stream(), twins).distinct().toList();
    }

    /**
     * The addresses to configure on a container's interface. No twins are added if the container
     * has chosen an IPv6 address or subnet itself, or if its interface cannot have IPv6.
     *
     * @param granted the pool's responses to its requests
     * @throws AttachException if the container needs IPv6, and the interface cannot have it
     */
    public List<Cidr> toConfigure(List<Cidr> granted, int mtu) {
        requireUsable(granted, mtu);
        if (mapping.isEmpty()) {
            return granted;
        }
        Optional<String> obstacle = obstacle(mtu);
        if (obstacle.isPresent() && isIpv6Only) {
            throw new AttachException(
                    Kind.MISUSE, "containers are IPv6-only, but " + obstacle.get());
        }
        boolean hasChosen = !isIpv6Only && !granted.stream().allMatch(Cidr::isIpv4);
        return obstacle.isPresent() || hasChosen ? granted : byDefault(granted);
    }

    /**
     * The forms in which an interface holds its allocations. It may have been attached with other
     * settings, so these only decide for an allocation of which it shows neither twin.
     */
    public List<Cidr> asConfigured(List<Cidr> allocated, Collection<Cidr> observed) {
        List<Cidr> configured = new ArrayList<>();
        for (Cidr address : allocated) {
            List<Cidr> found = among(observed, address);
            found.forEach(one -> configured.add(one.isIpv4() ? address : one));
            if (found.isEmpty()) {
                configured.addAll(byDefault(List.of(address)));
            }
        }
        return configured;
    }

    /** A configured gateway and its twin, as far as the container has their families. */
    public List<InetAddress> gateways(InetAddress gateway, List<Cidr> container) {
        List<InetAddress> usable =
                both(List.of(inRing(Cidr.ofOne(gateway)))).stream()
                        .filter(one ->
                                container.stream().anyMatch(own -> own.isIpv4() == one.isIpv4()))
                        .map(Cidr::address)
                        .toList();
        return usable.isEmpty() ? List.of(gateway) : usable;
    }

    private List<Cidr> byDefault(List<Cidr> granted) {
        return both(granted).stream().filter(one -> !isIpv6Only || ipv6(one).isEmpty()).toList();
    }
}
