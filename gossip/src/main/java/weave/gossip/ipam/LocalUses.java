package weave.gossip.ipam;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The addresses that are in use on this host, which may differ from the saved {@link Claims}.
 *
 * <ul>
 *   <li>An <em>unfiled</em> address is on an interface but has no claim yet. It is in use.
 *   <li>A <em>dormant</em> claim was restored from the disk and not seen since, or its container
 *       has ended. It keeps the address from others here, but is not in use.
 * </ul>
 */
final class LocalUses {
    private final Claims claims;
    private final Map<String, List<Cidr>> unfiled = new LinkedHashMap<>();
    private final Map<String, Set<Long>> dormant = new HashMap<>();
    private long version;
    private long cachedVersion = -1;
    private NavigableMap<Long, List<Use>> active;
    private List<AddressRange> addresses;

    /**
     * One holder of an address.
     *
     * @param isReservation whether it was requested over HTTP without a container; then an
     *     interface with the same address is most likely the requester's own
     */
    record Use(String holder, Cidr cidr, boolean isReservation) {}

    LocalUses(Claims claims) {
        this.claims = claims;
    }

    /** A number that grows with every change. */
    long version() {
        return version + claims.version();
    }

    /** Begins with the host's interfaces. Reservations cannot be seen there, and stay in use. */
    void begin(HostInventory inventory) {
        claims.all()
                .forEach((ident, holding) -> {
                    if (!isReservation(ident, holding)) {
                        suspend(ident);
                    }
                });
        inventory.addresses().forEach((holder, cidrs) -> cidrs.forEach(c -> addUnfiled(holder, c)));
    }

    void addUnfiled(String holder, Cidr cidr) {
        List<Cidr> cidrs = unfiled.computeIfAbsent(holder, _ -> new ArrayList<>());
        if (!cidrs.contains(cidr)) {
            cidrs.add(cidr);
            version++;
        }
    }

    /** Removes an unfiled address of a holder; returns whether there was one. */
    boolean removeUnfiled(String holder, long address) {
        List<Cidr> cidrs = unfiled.get(holder);
        if (cidrs == null || !cidrs.removeIf(cidr -> cidr.number() == address)) {
            return false;
        }
        if (cidrs.isEmpty()) {
            unfiled.remove(holder);
        }
        version++;
        return true;
    }

    /** Removes all unfiled addresses of a holder; returns whether there were any. */
    boolean removeUnfiled(String holder) {
        boolean had = unfiled.remove(holder) != null;
        version += had ? 1 : 0;
        return had;
    }

    /** Removes one unfiled use of an address, because a claim has taken its place. */
    void filed(String ident, long address) {
        if (!removeUnfiled(ident, address) && !ident.equals(HostInventory.HOST)) {
            for (String holder : List.copyOf(unfiled.keySet())) {
                if (!holder.equals(HostInventory.HOST) && removeUnfiled(holder, address)) {
                    return;
                }
            }
        }
    }

    /** A live view. */
    Map<String, List<Cidr>> unfiled() {
        return unfiled;
    }

    /** Makes all claims of an ident dormant. */
    void suspend(String ident) {
        for (Cidr cidr : claims.of(ident)) {
            dormant.computeIfAbsent(ident, _ -> new HashSet<>()).add(cidr.number());
            version++;
        }
    }

    /** Notes that a claim is in use or gone; returns whether it was dormant. */
    boolean wake(String ident, long address) {
        Set<Long> suspended = dormant.get(ident);
        if (suspended == null || !suspended.remove(address)) {
            return false;
        }
        if (suspended.isEmpty()) {
            dormant.remove(ident);
        }
        version++;
        return true;
    }

    boolean isDormant(String ident, long address) {
        return dormant.getOrDefault(ident, Set.of()).contains(address);
    }

    /** The holders of every address that is in use. */
    NavigableMap<Long, List<Use>> active() {
        refresh();
        return active;
    }

    /** A use of an address of a range by something other than the host itself. */
    Optional<Use> workloadIn(AddressRange range) {
        return active().subMap(range.start(), range.end()).values().stream()
                .flatMap(List::stream)
                .filter(use -> !use.holder().equals(HostInventory.HOST))
                .findFirst();
    }

    /** The addresses that are in use. */
    List<AddressRange> addresses() {
        refresh();
        return addresses;
    }

    private void refresh() {
        if (cachedVersion == version()) {
            return;
        }
        cachedVersion = version();
        active = new TreeMap<>();
        claims.all()
                .forEach((ident, holding) -> {
                    for (Cidr cidr : holding.cidrs()) {
                        if (!isDormant(ident, cidr.number()) && !ident.equals(Claims.EXCLUDED)) {
                            add(new Use(ident, cidr, isReservation(ident, holding)), active);
                        }
                    }
                });
        unfiled.forEach(
                (holder, cidrs) -> cidrs.forEach(c -> add(new Use(holder, c, false), active)));
        AddressSet set = new AddressSet();
        active.keySet().forEach(address -> set.add(AddressRange.of(address)));
        addresses = set.ranges();
    }

    private static void add(Use use, Map<Long, List<Use>> to) {
        to.computeIfAbsent(use.cidr().number(), _ -> new ArrayList<>(1)).add(use);
    }

    private static boolean isReservation(String ident, Claims.Holding holding) {
        return !holding.isContainer() && !ident.equals(HostInventory.HOST);
    }
}
