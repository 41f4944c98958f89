package weave.tools.workload.addressing;

import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.Ipv6Mapping;

/**
 * The settings for containers' IPv6 addresses.
 *
 * @param prefix empty if none are allocated
 * @param isOnly whether containers get no IPv4 address
 * @param masquerade empty to masquerade only a unique local prefix
 */
public record Ipv6Settings(Optional<Cidr> prefix, boolean isOnly, Optional<Boolean> masquerade) {
    public static final Ipv6Settings NONE =
            new Ipv6Settings(Optional.empty(), false, Optional.empty());

    private static final Cidr UNIQUE_LOCAL = Cidr.parse("fc00::/7");

    /** Empty without a prefix, or if the range does not fit into it. */
    public Optional<Ipv6Mapping> mapping(Cidr range) {
        return prefix.filter(own -> Ipv6Mapping.objection(own, range).isEmpty())
                .map(own -> new Ipv6Mapping(own, range));
    }

    public AddressTwins twins(Cidr range) {
        return new AddressTwins(mapping(range), isOnly);
    }

    /** Whether an exposed subnet that is masqueraded for IPv4 is also masqueraded for IPv6. */
    public boolean isMasqueraded() {
        return masquerade.orElseGet(
                () -> prefix.filter(own -> own.isWithin(UNIQUE_LOCAL)).isPresent());
    }
}
