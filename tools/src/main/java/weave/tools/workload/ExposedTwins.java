package weave.tools.workload;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.addressing.AddressPool;
import weave.tools.workload.addressing.AddressTwins;

/**
 * Gives each exposed address of the range its IPv6 twin, also when containers are IPv6-only. Twins
 * are derived and never stored, so a host that is restarted with a prefix gains them.
 */
record ExposedTwins(BridgeAddresses bridge, AddressPool pool) {
    /** The addresses, followed by the twins that the bridge can have. */
    List<Exposed> of(Collection<Exposed> exposed) {
        List<Exposed> all = new ArrayList<>(exposed);
        if (pool.mapping().isPresent() && AddressTwins.obstacle(bridge.mtu()).isEmpty()) {
            exposed.forEach(one -> twin(one).ifPresent(all::add));
        }
        return List.copyOf(all);
    }

    private Optional<Exposed> twin(Exposed one) {
        boolean isMasqueraded = one.masqueraded() && pool.ipv6().isMasqueraded();
        return pool.twins()
                .ipv6(one.cidr())
                .map(cidr -> new Exposed(cidr, isMasqueraded, one.names()));
    }

    /** Adds those of the addresses and their twins that the bridge lacks, and returns them. */
    List<Cidr> configure(Collection<Exposed> exposed) {
        return of(exposed).stream()
                .map(Exposed::cidr)
                .filter(cidr -> bridge.add(cidr, pool.twins().isManaged(cidr)))
                .toList();
    }

    /** Removes an address and its twin from the bridge. */
    void remove(Cidr address) {
        pool.twins().both(List.of(address)).forEach(bridge::remove);
    }

    /** Removes the twin that an address had before the range was replaced. May wait. */
    void removeFormer(Cidr address) {
        pool.formerRange()
                .flatMap(pool.ipv6()::mapping)
                .flatMap(former -> former.toIpv6(address))
                .ifPresent(bridge::remove);
    }
}
