package weave.tools.host.firewall.analysis;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static weave.linux.netlink.NetfilterConstants.NF_INET_POST_ROUTING;
import static weave.linux.netlink.NetfilterConstants.NF_INET_PRE_ROUTING;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import weave.core.policy.AddressPrefix;
import weave.kernel.endpoint.maps.AddressRoles;

/**
 * Collects the connections of one family that rules decide about by address. Each condition becomes
 * one bit of {@link AddressRoles}.
 */
public final class Conditions {
    private final boolean isIpv6;
    private final Set<Condition> conditions = new LinkedHashSet<>();

    private record Condition(AddressSet clients, AddressSet servers, AddressSet frontends) {
        static Condition covering(Collection<Condition> all) {
            return new Condition(
                    AddressSet.union(all.stream().map(Condition::clients).distinct().toList()),
                    AddressSet.union(all.stream().map(Condition::servers).distinct().toList()),
                    AddressSet.union(all.stream().map(Condition::frontends).distinct().toList()));
        }

        List<AddressSet> sets() {
            return List.of(clients, servers, frontends);
        }

        BigInteger size() {
            return clients.size().multiply(servers.size().add(frontends.size()));
        }
    }

    public Conditions(boolean isIpv6) {
        this.isIpv6 = isIpv6;
    }

    /**
     * Adds the connections that have a packet to which the obstacle applies. A chain at a hook with
     * NAT may come before it or after it, so both the ClusterIP and the backend count there.
     */
    public void add(Obstacle obstacle, EntryChain entry, Traffic traffic) {
        AddressSet from = obstacle.region().sources();
        AddressSet to = obstacle.region().destinations();
        boolean beforeDnat = traffic == Traffic.SERVICES && entry.hook() == NF_INET_PRE_ROUTING;
        boolean afterUndo = traffic == Traffic.SERVICES && entry.hook() == NF_INET_POST_ROUTING;
        AddressSet servers = beforeDnat && entry.isNat() ? AddressSet.NONE : to;
        conditions.add(new Condition(from, servers, beforeDnat ? to : AddressSet.NONE));
        if (!entry.isNat()) {
            conditions.add(new Condition(to, from, afterUndo ? from : AddressSet.NONE));
        }
    }

    /** The table for longest-prefix matching; empty if there is no condition. */
    public Map<AddressPrefix, AddressRoles> table() {
        List<Condition> merged = merged();
        NavigableMap<BigInteger, AddressRoles> roles = new TreeMap<>();
        roles.put(BigInteger.ZERO, rolesOf(BigInteger.ZERO, merged));
        merged.stream()
                .flatMap(condition -> condition.sets().stream())
                .flatMap(set -> set.bounds().stream())
                .forEach(bound -> roles.computeIfAbsent(bound, _ -> rolesOf(bound, merged)));
        return PrefixTable.of(roles, isIpv6);
    }

    /** Conditions that share a side merge exactly; if too many remain, the narrowest share one. */
    private List<Condition> merged() {
        List<Condition> byClients = merge(conditions, Condition::clients);
        List<Condition> all = merge(byClients, one -> List.of(one.servers, one.frontends));
        if (all.size() > Long.SIZE) {
            all.sort(Comparator.comparing(Condition::size).reversed());
            List<Condition> narrowest = all.subList(Long.SIZE - 1, all.size());
            Condition superset = Condition.covering(narrowest);
            narrowest.clear();
            all.add(superset);
        }
        return all;
    }

    private static List<Condition> merge(
            Collection<Condition> all, Function<Condition, Object> side) {
        List<Condition> merged = new ArrayList<>();
        Map<Object, List<Condition>> groups =
                all.stream().collect(groupingBy(side, LinkedHashMap::new, toList()));
        groups.values().forEach(group -> merged.add(Condition.covering(group)));
        return merged;
    }

    private static AddressRoles rolesOf(BigInteger address, List<Condition> all) {
        long asClient = 0;
        long asServer = 0;
        long asFrontend = 0;
        for (int i = 0; i < all.size(); i++) {
            Condition condition = all.get(i);
            asClient |= condition.clients.contains(address) ? 1L << i : 0;
            asServer |= condition.servers.contains(address) ? 1L << i : 0;
            asFrontend |= condition.frontends.contains(address) ? 1L << i : 0;
        }
        return new AddressRoles(asClient, asServer, asFrontend);
    }
}
