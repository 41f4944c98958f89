package weave.tools.cni;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import weave.gossip.ipam.Cidr;
import weave.tools.daemon.config.Arguments;
import weave.tools.daemon.config.UsageException;

/**
 * The value of {@code --address-annotations}: which pods may choose which addresses and subnets.
 *
 * @param grants a choice is allowed if one of them covers it
 */
public record AnnotationLimits(List<Grant> grants) {
    public static final String FLAG = "--address-annotations";

    private static final String ANY = "any";
    private static final String RANGE = "range";
    private static final String NONE = "none";
    private static final Pattern NAMESPACE = Pattern.compile("[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?");

    /**
     * One entry of the list.
     *
     * @param namespace empty for all
     * @param scope {@code any}, {@code range} or a subnet
     */
    record Grant(Optional<String> namespace, String scope) {
        boolean covers(Cidr chosen, boolean isAddress, Optional<Cidr> range) {
            if (scope.equals(ANY)) {
                return true;
            }
            Optional<Cidr> subnet = scope.equals(RANGE) ? range : Optional.of(Cidr.parse(scope));
            if (subnet.filter(chosen::isWithin).isPresent()) {
                return true;
            }
            // An address of a part of the range usually has the prefix length of the whole.
            return isAddress
                    && subnet.filter(Cidr.ofOne(chosen.address())::isWithin).isPresent()
                    && range.filter(chosen::isWithin).isPresent();
        }
    }

    /**
     * Reads {@code none}, or a list such as {@code range,infra=198.51.100.0/24}.
     *
     * @throws UsageException if it is neither
     */
    public static AnnotationLimits parse(String given) {
        List<String> entries = Arguments.split(List.of(given));
        if (entries.isEmpty()) {
            throw wrong(given);
        }
        List<Grant> grants = new ArrayList<>();
        if (!(entries.size() == 1 && entries.getFirst().equalsIgnoreCase(NONE))) {
            entries.forEach(entry -> grants.add(grant(entry)));
        }
        return new AnnotationLimits(List.copyOf(grants));
    }

    private static Grant grant(String entry) {
        int equals = entry.indexOf('=');
        Optional<String> namespace =
                equals < 0 ? Optional.empty() : Optional.of(entry.substring(0, equals).strip());
        if (namespace.isPresent() && !NAMESPACE.matcher(namespace.get()).matches()) {
            throw wrong(entry);
        }
        String scope = Arguments.word(entry.substring(equals + 1).strip(), "");
        if (scope.equals(ANY) || scope.equals(RANGE)) {
            return new Grant(namespace, scope);
        }
        Cidr subnet;
        try {
            subnet = Cidr.parse(scope);
        } catch (IllegalArgumentException _) {
            throw wrong(entry);
        }
        if (!subnet.isNetwork()) {
            throw Arguments.wrong(FLAG, entry, "a subnet, such as " + subnet.network());
        }
        return new Grant(namespace, scope);
    }

    private static UsageException wrong(String given) {
        return Arguments.wrong(
                FLAG,
                given,
                "none, or a list of [<namespace>=]range|any|<cidr> such as"
                        + " range,infra=198.51.100.0/24");
    }

    /**
     * Whether pods of a namespace may choose this address. Its prefix length counts, because it
     * becomes a route.
     *
     * @param range the allocation range; empty if there is none
     */
    public boolean allowsAddress(String namespace, Cidr address, Optional<Cidr> range) {
        return of(namespace).stream().anyMatch(grant -> grant.covers(address, true, range));
    }

    /** The same for any address of a subnet. */
    public boolean allowsSubnet(String namespace, Cidr subnet, Optional<Cidr> range) {
        return of(namespace).stream().anyMatch(grant -> grant.covers(subnet, false, range));
    }

    /** The subnets that pods of a namespace may choose from, for messages. */
    public List<String> subnets(String namespace, Optional<Cidr> range) {
        return of(namespace).stream()
                .map(Grant::scope)
                .flatMap(scope ->
                        (scope.equals(RANGE) ? range.map(Cidr::toString) : Optional.of(scope))
                                .stream())
                .distinct()
                .toList();
    }

    private List<Grant> of(String namespace) {
        return grants.stream()
                .filter(grant -> grant.namespace().map(namespace::equals).orElse(true))
                .toList();
    }
}
