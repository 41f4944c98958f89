package weave.tools.workload.namespace;

import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.Collection;
import java.util.List;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Addresses;
import weave.kernel.link.ArpAnnouncement;
import weave.kernel.link.Link;
import weave.kernel.link.NeighbourAdvertisement;
import weave.linux.Errno;
import weave.linux.LinuxException;
import weave.tools.host.InterfaceSettings;
import weave.tools.workload.addressing.AttachException;

/**
 * Adds and removes single addresses of an interface, in the namespace that the calling thread is
 * in. A refusal by the kernel is a {@link LinuxException}.
 */
public final class InterfaceAddresses {
    private InterfaceAddresses() {}

    /**
     * @param isUnique whether IPv6 may skip duplicate address detection
     */
    public static void add(Addresses addresses, Link link, Cidr cidr, boolean isUnique) {
        if (!cidr.isIpv4()) {
            // Docker switches IPv6 off in its containers, administrators do on hosts.
            InterfaceSettings.withIpv6(link.name());
        }
        if (isUnique) {
            addresses.addUnique(link, cidr.address(), cidr.prefixLength());
        } else {
            addresses.add(link, cidr.address(), cidr.prefixLength());
        }
    }

    /**
     * Checks that an interface can have the wanted addresses beside its present ones.
     *
     * @param remedy the command that removes an address
     * @throws AttachException if an IPv6 address would have two prefix lengths, which only IPv4
     *     allows
     */
    public static void requireOnePrefixLength(
            List<Cidr> present, Collection<Cidr> wanted, String remedy) {
        for (Cidr cidr : wanted) {
            for (Cidr other : present) {
                if (!cidr.isIpv4()
                        && other.address().equals(cidr.address())
                        && !other.equals(cidr)) {
                    throw new AttachException(
                            AttachException.Kind.MISUSE,
                            "cannot add %s: the interface already has %s; run %s %s first"
                                    .formatted(cidr, other, remedy, other));
                }
            }
        }
    }

    /** Replaces the MAC that neighbours have cached for the address's previous holder. */
    public static void announce(Link link, Cidr cidr, boolean isRouter) {
        if (cidr.address() instanceof Inet6Address address) {
            NeighbourAdvertisement.send(link, address, isRouter);
        } else {
            ArpAnnouncement.send(link, (Inet4Address) cidr.address());
        }
    }

    /**
     * Removes those that it has, and no others: the first address of a subnet takes the later ones
     * with it, unless the kernel is told otherwise.
     *
     * @return those that are left
     */
    public static List<Cidr> remove(Addresses addresses, Link link, Collection<Cidr> unwanted) {
        List<Cidr> before = ContainerInterface.of(addresses, link);
        List<Cidr> wanted = before.stream().filter(cidr -> !unwanted.contains(cidr)).toList();
        InterfaceSettings.keepingLaterAddresses(link.name());
        for (Cidr cidr : before) {
            if (unwanted.contains(cidr)) {
                delete(addresses, link, cidr);
            }
        }
        // Where settings of the kernel are read-only, they have gone all the same.
        List<Cidr> left = ContainerInterface.of(addresses, link);
        wanted.stream()
                .filter(cidr -> !left.contains(cidr))
                .forEach(cidr -> add(addresses, link, cidr, true));
        return wanted;
    }

    private static void delete(Addresses addresses, Link link, Cidr cidr) {
        try {
            addresses.delete(link, cidr.address(), cidr.prefixLength());
        } catch (LinuxException refused) {
            if (refused.errno() != Errno.EADDRNOTAVAIL) {
                throw refused;
            }
        }
    }
}
