package weave.gossip.ipam;

import java.util.List;
import java.util.Optional;
import weave.core.peer.PeerName;

/**
 * Addresses that no container may get, such as the gateway of a Docker network. Any number of peers
 * may exclude the same address; each saves it under {@link Claims#EXCLUDED} and publishes it in its
 * {@link UsageRecord}.
 *
 * <p>One of those peers also owns the address in the ring. That protects it from peers that have
 * restarted since they saw the records, and from those that do not read them.
 */
final class ExcludedAddresses {
    private final Estate estate;

    ExcludedAddresses(Estate estate) {
        this.estate = estate;
    }

    /** The addresses that this peer excludes. */
    List<Long> local() {
        return estate.claims().of(Claims.EXCLUDED).stream().map(Cidr::number).toList();
    }

    /** Another peer that excludes the address. */
    Optional<UsageRecord> remote(long address) {
        return estate.others().all().stream().filter(other -> other.excludes(address)).findFirst();
    }

    /** A peer that excludes the address, as messages show it. */
    Optional<String> excluder(long address) {
        return local().contains(address)
                ? Optional.of(estate.display(estate.self()))
                : remote(address).map(UsageRecord::display);
    }

    /**
     * Why the address cannot be excluded: a container has it. A host's bridge may have it, which
     * other peers recognise by that host excluding it too.
     */
    Optional<String> objection(Cidr cidr) {
        long address = cidr.number();
        return estate.uses()
                .workloadIn(AddressRange.of(address))
                .map(use -> "address " + cidr + " is already owned by " + use.holder())
                .or(() ->
                        estate.others()
                                .userOf(address)
                                .filter(user -> !user.excludes(address))
                                .map(UsageRecord::display)
                                .map(user -> "address " + cidr + " is in use on " + user));
    }

    /** Whether an address of our ranges may be granted to a peer because that peer excludes it. */
    boolean mayGrant(long address, PeerName recipient) {
        return estate.others().of(recipient).filter(other -> other.excludes(address)).isPresent()
                && estate.restrictions().usable().contains(address)
                && estate.others().userOf(address).filter(u -> !u.excludes(address)).isEmpty()
                && !estate.uses().active().containsKey(address)
                && estate.claims().ownerOf(address).isEmpty();
    }

    /**
     * Whether a peer's request for an address that it excludes has crossed our grant of that
     * address. A denial would fail its claim; the ring that we send shows it the new owner.
     */
    boolean hasMoved(AddressRange wanted, PeerName asker) {
        long address = wanted.start();
        return wanted.size() == 1
                && estate.others().of(asker).filter(other -> other.excludes(address)).isPresent()
                && !estate.restrictions().owns(address);
    }

    /**
     * Grants the addresses of our ranges that only other peers exclude to one of them, reachable or
     * not.
     *
     * @return whether the ring has changed
     */
    boolean grantToExcluders() {
        boolean isChanged = false;
        for (UsageRecord other : estate.restrictions().overlapping()) {
            for (long address : other.excluded()) {
                if (mayGrant(address, other.origin()) && !local().contains(address)) {
                    AddressRange wanted = AddressRange.of(address);
                    isChanged |=
                            !new Donations(estate).donate(wanted, other.origin(), false).isEmpty();
                }
            }
        }
        return isChanged;
    }
}
