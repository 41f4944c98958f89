package weave.tools.policy.source;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import weave.core.policy.AddressPrefix;
import weave.tools.daemon.config.Arguments;

/**
 * The DNS servers whose answers count for rules with domain names.
 *
 * @param trustsCluster whether the cluster's DNS service and node-local cache are trusted
 * @param trustsWeave whether this daemon's DNS server is trusted
 * @param services trusted Kubernetes services, as {@code namespace/name}
 * @param grace for how long an address stays allowed after its TTL
 */
public record ResolverSettings(
        boolean trustsCluster,
        boolean trustsWeave,
        Set<AddressPrefix> addresses,
        Set<String> services,
        Duration grace) {
    public static final String FLAG = "--policy-resolvers";
    public static final String GRACE_FLAG = "--policy-dns-grace";

    private static final String CLUSTER = "cluster";
    private static final String WEAVE = "weave";
    private static final Pattern SERVICE = Pattern.compile("[a-z0-9-]+/[a-z][a-z0-9-]*");
    private static final Duration GRACE_DEFAULT = Duration.ofSeconds(60);

    /**
     * @param lists comma-separated words, addresses and services
     * @param grace {@code null} for the default
     * @throws weave.tools.daemon.config.UsageException if a value is invalid
     */
    public static ResolverSettings parse(List<String> lists, String grace) {
        List<String> given = Arguments.split(lists);
        List<String> items = given.isEmpty() ? List.of(CLUSTER, WEAVE) : given;
        Set<AddressPrefix> addresses = new HashSet<>();
        Set<String> services = new HashSet<>();
        for (String item : items) {
            Optional<AddressPrefix> address = AddressPrefix.parseSingle(item);
            if (address.isPresent()) {
                addresses.add(address.get());
            } else if (SERVICE.matcher(item).matches()) {
                services.add(item);
            } else if (!item.equals(CLUSTER) && !item.equals(WEAVE)) {
                throw Arguments.wrong(
                        FLAG,
                        item,
                        "cluster, weave, an IP address without a port, or <namespace>/<service>");
            }
        }
        return new ResolverSettings(
                items.contains(CLUSTER),
                items.contains(WEAVE),
                Set.copyOf(addresses),
                Set.copyOf(services),
                Arguments.interval(GRACE_FLAG, grace, GRACE_DEFAULT));
    }
}
