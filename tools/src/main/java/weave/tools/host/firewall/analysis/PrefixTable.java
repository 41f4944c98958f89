package weave.tools.host.firewall.analysis;

import java.math.BigInteger;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.AddressRoles;

/** Turns the roles of consecutive addresses into a small table for longest-prefix matching. */
public final class PrefixTable {
    private static final AddressRoles NO_ROLE = new AddressRoles(0, 0, 0);

    private final NavigableMap<BigInteger, AddressRoles> roles;
    private final boolean isIpv6;
    private final Map<AddressPrefix, AddressRoles> table = new HashMap<>();

    private PrefixTable(NavigableMap<BigInteger, AddressRoles> roles, boolean isIpv6) {
        this.roles = roles;
        this.isIpv6 = isIpv6;
    }

    /**
     * @param roles by the first address that has them, beginning at 0
     */
    static Map<AddressPrefix, AddressRoles> of(
            NavigableMap<BigInteger, AddressRoles> roles, boolean isIpv6) {
        PrefixTable builder = new PrefixTable(roles, isIpv6);
        builder.cover(BigInteger.ZERO, isIpv6 ? AddressPrefix.LENGTH_MAX : Integer.SIZE, NO_ROLE);
        return builder.table;
    }

    /** One table for both families, in which no IPv4 address inherits the roles of {@code ::/0}. */
    public static Map<AddressPrefix, AddressRoles> join(
            Map<AddressPrefix, AddressRoles> ipv4, Map<AddressPrefix, AddressRoles> ipv6) {
        Map<AddressPrefix, AddressRoles> both = new HashMap<>(ipv6);
        both.keySet().removeIf(AddressPrefix::isIpv4);
        if (!both.isEmpty()) {
            both.put(AddressPrefix.IPV4, NO_ROLE);
        }
        both.putAll(ipv4);
        return Map.copyOf(both);
    }

    /** A prefix gets an entry if one run of addresses fills more than half of it. */
    private void cover(BigInteger first, int hostBits, AddressRoles inherited) {
        BigInteger size = BigInteger.ONE.shiftLeft(hostBits);
        BigInteger half = size.shiftRight(1);
        BigInteger middle = first.add(half);
        BigInteger end = first.add(size);
        Map.Entry<BigInteger, AddressRoles> run = roles.floorEntry(middle);
        BigInteger next = roles.higherKey(middle);
        BigInteger filled = (next == null ? end : next.min(end)).subtract(run.getKey().max(first));
        AddressRoles own = filled.compareTo(half) > 0 ? run.getValue() : inherited;
        if (!own.equals(inherited)) {
            table.put(prefix(first, hostBits), own);
        }
        if (!filled.equals(size)) {
            cover(first, hostBits - 1, own);
            cover(middle, hostBits - 1, own);
        }
    }

    private AddressPrefix prefix(BigInteger first, int hostBits) {
        long low = isIpv6 ? first.longValue() : AddressPrefix.ofIpv4(first.intValue()).low();
        long high = first.shiftRight(Long.SIZE).longValue();
        return new AddressPrefix(high, low, AddressPrefix.LENGTH_MAX - hostBits);
    }
}
