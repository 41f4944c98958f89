package weave.core.policy;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The part of {@link PolicyTables} for domain names. A connection that its side does not allow is
 * evaluated again for each name under which the container has resolved the address.
 *
 * <pre>
 *   name ──most specific pattern──▶ class ─┐
 *                    the container's side ─┴──▶ a side of additional ports, with rows of its own
 * </pre>
 *
 * @param isNeeded whether any policy has a domain name, also if it selects no container here
 * @param classes of the patterns; patterns that the same rules match share one
 * @param excluded the addresses that no name allows
 */
public record DomainTables(
        boolean isNeeded,
        Map<DomainPattern, Integer> classes,
        List<Grant> grants,
        Set<AddressPrefix> excluded) {
    public static final DomainTables NONE = new DomainTables(false, Map.of(), List.of(), Set.of());

    /** The names of a class allow the containers of {@code side} what {@code extension} does. */
    public record Grant(int side, int domainClass, int extension) {}
}
