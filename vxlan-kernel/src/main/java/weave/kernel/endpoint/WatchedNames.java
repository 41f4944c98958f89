package weave.kernel.endpoint;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.policy.DomainPattern;
import weave.core.policy.DomainTables;
import weave.core.policy.PolicyTables.Sides;

/**
 * What the ports record for policies that are not enforced yet. It changes no verdict.
 *
 * @param ports read their DNS answers, whether or not an enforced rule has a name
 * @param patterns whose names are kept on standby
 */
public record WatchedNames(Set<Integer> ports, Set<DomainPattern> patterns) {
    public static final WatchedNames NONE = new WatchedNames(Set.of(), Set.of());

    /** With the ports whose enforced rules have names. */
    WatchedNames plusEnforced(DomainTables tables, Map<Integer, Sides> subjects) {
        Set<Integer> sides =
                tables.grants().stream().map(DomainTables.Grant::side).collect(Collectors.toSet());
        Set<Integer> all = new HashSet<>(ports);
        subjects.keySet().stream()
                .filter(port -> sides.contains(subjects.get(port).egress()))
                .forEach(all::add);
        return new WatchedNames(all, patterns);
    }
}
