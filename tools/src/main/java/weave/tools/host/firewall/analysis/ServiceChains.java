package weave.tools.host.firewall.analysis;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.tools.host.firewall.rules.AddressSpan;
import weave.tools.host.firewall.rules.Match;
import weave.tools.host.firewall.rules.Match.Side;
import weave.tools.host.firewall.rules.Rule;
import weave.tools.host.firewall.rules.Target;

/**
 * Verifies that the chains behind a ClusterIP do nothing but choose an endpoint and translate to
 * it, so that translation at the port has the same effect. Reads each chain once.
 */
final class ServiceChains {
    /** A service's chain leads to its endpoints' chains, and no further. */
    private static final int DEPTH_MAX = 2;

    private final HostFacts host;
    private final RuleTable table;
    private final Map<String, List<Obstacle>> verified = new HashMap<>();

    ServiceChains(HostFacts host, RuleTable table) {
        this.host = host;
        this.table = table;
    }

    /**
     * @param rule that leads to the target
     * @param target what the rule does with packets for a ClusterIP
     * @param chain that holds the rule
     */
    List<Obstacle> check(Rule rule, Target target, String chain) {
        return isMarking(rule) ? checkMarking(rule, chain) : follow(rule, target, chain, 1);
    }

    private List<Obstacle> follow(Rule rule, Target target, String from, int depth) {
        if (!(target instanceof Target.Jump(String chain, _)) || depth > DEPTH_MAX) {
            return List.of(Obstacle.in(from, rule.text()));
        }
        if (verified.containsKey(chain)) {
            return verified.get(chain);
        }
        List<Rule> rules = table.uncachedRules(chain);
        Set<Obstacle> found = new LinkedHashSet<>();
        for (int i = 0; i < rules.size(); i++) {
            found.addAll(
                    i == rules.size() - 1
                            ? checkLast(rules.get(i), chain, depth)
                            : checkEarlier(rules.get(i), rules.getLast(), chain, depth));
        }
        List<Obstacle> obstacles = List.copyOf(found);
        verified.put(chain, obstacles);
        return obstacles;
    }

    /** The last rule, and no other, takes every packet. */
    private List<Obstacle> checkLast(Rule rule, String chain, int depth) {
        if (rule.target() instanceof Target.Dnat
                && hasOnly(rule, Match.Kind.PROTOCOL, Match.Kind.AFFINITY)) {
            return List.of();
        }
        if (!rule.matches().isEmpty()) {
            return List.of(Obstacle.in(chain, rule.text()));
        }
        List<Target> endpoints =
                rule.target() instanceof Target.RandomMap map
                        ? map.targets()
                        : List.of(rule.target());
        return endpoints.stream()
                .flatMap(endpoint -> follow(rule, endpoint, chain, depth + 1).stream())
                .toList();
    }

    private List<Obstacle> checkEarlier(Rule rule, Rule last, String chain, int depth) {
        if (rule.matches().isEmpty() && rule.target() == Target.Kind.REMEMBER_SOURCE) {
            return List.of();
        }
        if (!rule.matches().isEmpty() && hasOnly(rule, Match.Kind.RANDOM, Match.Kind.AFFINITY)) {
            return follow(rule, rule.target(), chain, depth + 1);
        }
        if (!isMarking(rule)) {
            return List.of(Obstacle.in(chain, rule.text()));
        }
        boolean isHairpin =
                last.target() instanceof Target.Dnat(Optional<AddressSpan> endpoint)
                        && endpoint.isPresent()
                        && endpoint.equals(rule.address(Side.SOURCE));
        return isHairpin ? List.of() : checkMarking(rule, chain);
    }

    /**
     * kube-proxy marks for SNAT what does not come from pods, as far as it can identify them. The
     * obstacle for other clients is the same for all services, so that it outlasts each of them.
     */
    private List<Obstacle> checkMarking(Rule rule, String chain) {
        if (rule.matches().stream().anyMatch(this::excludesBridge)) {
            return List.of();
        }
        Optional<List<AddressSpan>> pods =
                rule.excludedAddresses(Side.SOURCE)
                        .filter(spans -> spans.stream().anyMatch(host::coversPods));
        if (pods.isPresent()) {
            Region others = Region.of(Side.SOURCE, AddressSet.of(pods.get()).complement());
            return List.of(new Obstacle("", "", Obstacle.Kind.STANDARD, others));
        }
        boolean isKubeProxys = rule.addresses(Side.DESTINATION).isPresent();
        Obstacle.Kind kind = isKubeProxys ? Obstacle.Kind.MASQUERADE : Obstacle.Kind.OTHER;
        return List.of(new Obstacle(chain, rule.text(), kind, Region.ALL));
    }

    private boolean excludesBridge(Match match) {
        return match instanceof Match.Device device
                && device.side() == Side.SOURCE
                && !host.holdsForBridge(device);
    }

    private boolean isMarking(Rule rule) {
        return table.markSetBy(rule.target()).isPresent();
    }

    private static boolean hasOnly(Rule rule, Match.Kind one, Match.Kind other) {
        return rule.matches().stream().allMatch(match -> match == one || match == other);
    }
}
