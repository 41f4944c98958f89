package weave.tools.flows.policy;

import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import weave.core.policy.PortSet;

/** The names and ports of one suggested ClusterNetworkPolicy. */
final class DomainRules {
    /** The API's limit for each list in a ClusterNetworkPolicy. */
    static final int ITEMS_MAX = 25;

    private final SortedMap<String, PortSet> byName = new TreeMap<>();

    /** Returns false if the policy might have no room for it. */
    boolean allow(String name, PortSet port) {
        PortSet ports = byName.getOrDefault(name, PortSet.NONE).plus(port);
        if (ports.equals(byName.get(name))) {
            return true;
        }
        Map<String, PortSet> all = new HashMap<>(byName);
        all.put(name, ports);
        boolean fits =
                all.size() <= ITEMS_MAX * ITEMS_MAX
                        && ports.ranges().size() <= ITEMS_MAX
                        && Set.copyOf(all.values()).size() <= ITEMS_MAX;
        if (fits) {
            byName.put(name, ports);
        }
        return fits;
    }

    SortedMap<String, PortSet> byName() {
        return byName;
    }
}
