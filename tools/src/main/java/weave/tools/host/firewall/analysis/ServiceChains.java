package weave.tools.host.firewall.analysis;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.tools.host.firewall.analysis.Match.Side;

/**
 * Verifies that the chains behind a ClusterIP do nothing but choose an endpoint and translate to
 * it, so that translation at the port has the same effect. Reads each chain once.
 */
final class ServiceChains {
    /** A service's chain leads to its endpoints' chains, and no further. */
    private static final int DEPTH_MAX = 2;

    private final HostFacts host;
    private final RuleTable table;
    private final Set<String> verified = new HashSet<>();

    ServiceChains(HostFacts host, RuleTable table) {
        this.host = host;
        this.table = table;
    }

    /**
     * @param rule whose condition is a ClusterIP
     * @param chain that holds it
     */
    Optional<Obstacle> check(Rule rule, String chain) {
        return isMarking(rule) ? checkMarking(rule, chain) : follow(rule.target(), chain);
    }

    /** Checks the chain of a service, to which {@code from} jumps. */
    Optional<Obstacle> follow(Target target, String from) {
        return follow(target, from, 1);
    }

    private Optional<Obstacle> follow(Target target, String from, int depth) {
        if (!(target instanceof Target.Jump(String chain, _)) || depth > DEPTH_MAX) {
            return Optional.of(Obstacle.in(from));
        }
        if (verified.contains(chain)) {
            return Optional.empty();
        }
        List<Rule> rules = table.uncachedRules(chain);
        for (int i = 0; i < rules.size(); i++) {
            Optional<Obstacle> obstacle =
                    i == rules.size() - 1
                            ? checkLast(rules.get(i), chain, depth)
                            : checkEarlier(rules.get(i), rules.getLast(), chain, depth);
            if (obstacle.isPresent()) {
                return obstacle;
            }
        }
        verified.add(chain);
        return Optional.empty();
    }

    /** The last rule, and no other, takes every packet. */
    private Optional<Obstacle> checkLast(Rule rule, String chain, int depth) {
        if (rule.target() instanceof Target.Dnat
                && hasOnly(rule, Match.Kind.PROTOCOL, Match.Kind.AFFINITY)) {
            return Optional.empty();
        }
        if (!rule.matches().isEmpty()) {
            return Optional.of(Obstacle.in(chain));
        }
        List<Target> endpoints =
                rule.target() instanceof Target.RandomMap map
                        ? map.targets()
                        : List.of(rule.target());
        return endpoints.stream()
                .map(endpoint -> follow(endpoint, chain, depth + 1))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private Optional<Obstacle> checkEarlier(Rule rule, Rule last, String chain, int depth) {
        if (rule.matches().isEmpty() && rule.target() == Target.Kind.REMEMBER_SOURCE) {
            return Optional.empty();
        }
        if (!rule.matches().isEmpty() && hasOnly(rule, Match.Kind.RANDOM, Match.Kind.AFFINITY)) {
            return follow(rule.target(), chain, depth + 1);
        }
        if (!isMarking(rule)) {
            return Optional.of(Obstacle.in(chain));
        }
        boolean isHairpin =
                last.target() instanceof Target.Dnat(Optional<AddressSpan> endpoint)
                        && endpoint.isPresent()
                        && endpoint.equals(rule.address(Side.SOURCE));
        return isHairpin ? Optional.empty() : checkMarking(rule, chain);
    }

    /** kube-proxy marks for SNAT what does not come from pods, as far as it can identify them. */
    private Optional<Obstacle> checkMarking(Rule rule, String chain) {
        if (rule.matches().stream().anyMatch(this::excludesPods)) {
            return Optional.empty();
        }
        return Optional.of(new Obstacle(chain, rule.addresses(Side.DESTINATION).isPresent()));
    }

    private boolean excludesPods(Match match) {
        return switch (match) {
            case Match.Device device ->
                    device.side() == Side.SOURCE && !device.holdsFor(host.bridge());
            case Match.Address address ->
                    address.side() == Side.SOURCE
                            && address.isNegated()
                            && address.spans().stream().anyMatch(host::coversPods);
            default -> false;
        };
    }

    private boolean isMarking(Rule rule) {
        return table.markSetBy(rule.target()).isPresent();
    }

    private static boolean hasOnly(Rule rule, Match.Kind one, Match.Kind other) {
        return rule.matches().stream().allMatch(match -> match == one || match == other);
    }
}
