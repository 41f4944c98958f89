package weave.tools.cluster;

import static weave.tools.cluster.PolicyModel.IpBlock.range;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weave.tools.cluster.PolicyModel.AllPorts;
import weave.tools.cluster.PolicyModel.Direction;
import weave.tools.cluster.PolicyModel.IpBlock;
import weave.tools.cluster.PolicyModel.NamedPort;
import weave.tools.cluster.PolicyModel.Nodes;
import weave.tools.cluster.PolicyModel.Peer;
import weave.tools.cluster.PolicyModel.Pods;
import weave.tools.cluster.PolicyModel.Policy;
import weave.tools.cluster.PolicyModel.PortRange;
import weave.tools.cluster.PolicyModel.Ports;
import weave.tools.cluster.PolicyModel.Requirement;
import weave.tools.cluster.PolicyModel.Rule;
import weave.tools.cluster.PolicyModel.Selector;
import weave.tools.cluster.Scenario.Transport;
import weave.tools.cluster.TierModel.Action;
import weave.tools.cluster.TierModel.ActionRule;
import weave.tools.cluster.TierModel.Tier;

/** Creates random policies for a scenario whose pods have their addresses. */
final class RandomPolicies {
    /** A label of nodes. */
    static final String RACK = "rack";

    private static final List<String> RACKS = List.of("left", "right");
    private static final int PRIORITIES = 1001;

    private final Dice dice;
    private final Scenario scenario;

    RandomPolicies(Dice dice, Scenario scenario) {
        this.dice = dice;
        this.scenario = scenario;
    }

    /** Names recur in each round, so that policies are created, updated and deleted. */
    Scenario create() {
        List<Policy> policies = new ArrayList<>();
        for (String namespace : scenario.namespaces().keySet()) {
            for (int i = 1 + dice.below(3); i > 0; i--) {
                policies.add(new Policy(namespace, "policy" + i, podSelector(), rules()));
            }
        }
        return scenario.withPolicies(policies, tiers());
    }

    /** A few further policies, whose names and priorities differ from the scenario's. */
    Scenario createFurther() {
        String namespace = dice.pick(List.copyOf(scenario.namespaces().keySet()));
        Set<Integer> used =
                scenario.tiers().policies().stream()
                        .map(TierModel.Policy::priority)
                        .collect(Collectors.toSet());
        List<TierModel.Policy> tiered =
                tiers().policies().stream()
                        .filter(one -> !used.contains(one.priority()))
                        .limit(2)
                        .map(one ->
                                new TierModel.Policy(
                                        "audited-" + one.name(),
                                        one.tier(),
                                        one.priority(),
                                        one.subject(),
                                        one.rules()))
                        .toList();
        return scenario.withPolicies(
                List.of(new Policy(namespace, "audited", podSelector(), rules())),
                new TierModel(tiered, scenario.tiers().nodeLabels()));
    }

    private TierModel tiers() {
        List<TierModel.Policy> policies = new ArrayList<>();
        Set<Integer> priorities = new LinkedHashSet<>();
        int count = 5 + dice.below(2);
        while (priorities.size() < count) {
            priorities.add(dice.below(PRIORITIES));
        }
        for (int priority : priorities) {
            Tier tier = Tier.values()[(policies.size() + count) % 2];
            Map<Direction, List<ActionRule>> rules = new EnumMap<>(Direction.class);
            for (Direction direction : directions()) {
                rules.put(direction, dice.several(1, 4, () -> actionRule(direction)));
            }
            policies.add(
                    new TierModel.Policy(
                            "tiered" + policies.size(), tier, priority, subject(), rules));
        }
        Map<String, Map<String, String>> labels = new TreeMap<>();
        for (Scenario.Node node : scenario.nodes()) {
            labels.put(node.name(), dice.oneIn(4) ? Map.of() : Map.of(RACK, dice.pick(RACKS)));
        }
        return new TierModel(policies, labels);
    }

    /** Selects no pod of the cluster's other namespaces. */
    private Pods subject() {
        List<Requirement> requirements = new ArrayList<>(namespaceSelector().requirements());
        List<String> own = List.copyOf(scenario.namespaces().keySet());
        requirements.add(new Requirement(RandomWorkloads.NAME_LABEL, "In", own));
        return pods(new Selector(requirements));
    }

    private Pods pods(Selector namespaces) {
        return new Pods(
                dice.oneIn(2) ? Optional.empty() : Optional.of(podSelector()),
                Optional.of(namespaces));
    }

    /** The API allows named ports only where all peers are pods. */
    private ActionRule actionRule(Direction direction) {
        List<Peer> peers = dice.several(1, 2, () -> tieredPeer(direction));
        boolean allowsNames = peers.stream().allMatch(Pods.class::isInstance);
        List<Ports> ports =
                (dice.oneIn(4) ? List.<Ports>of() : dice.several(1, 3, this::ports))
                        .stream()
                                .filter(one -> allowsNames || !(one instanceof NamedPort))
                                .toList();
        return new ActionRule(dice.pick(List.of(Action.values())), new Rule(peers, ports));
    }

    private Peer tieredPeer(Direction direction) {
        return switch (direction == Direction.INGRESS ? 0 : dice.below(3)) {
            case 0 -> pods(namespaceSelector());
            case 1 -> new IpBlock(ipBlock().cidr(), List.of());
            default ->
                    new Nodes(
                            new Selector(
                                    dice.oneIn(4) ? List.of() : List.of(requirement(RACK, RACKS))));
        };
    }

    private List<Direction> directions() {
        List<Direction> both = List.of(Direction.values());
        return dice.oneIn(3) ? both : List.of(dice.pick(both));
    }

    private Map<Direction, List<Rule>> rules() {
        Map<Direction, List<Rule>> rules = new EnumMap<>(Direction.class);
        for (Direction direction : directions()) {
            rules.put(direction, dice.oneIn(8) ? List.of() : dice.several(1, 3, this::rule));
        }
        return rules;
    }

    private Rule rule() {
        return new Rule(
                dice.oneIn(10) ? List.of() : dice.several(1, 3, this::peer),
                dice.oneIn(3) ? List.of() : dice.several(1, 3, this::ports));
    }

    private Peer peer() {
        return switch (dice.below(6)) {
            case 0 -> new Pods(Optional.of(podSelector()), Optional.empty());
            case 1 -> new Pods(Optional.empty(), Optional.of(namespaceSelector()));
            case 2 -> new Pods(Optional.of(podSelector()), Optional.of(namespaceSelector()));
            default -> ipBlock();
        };
    }

    private Selector podSelector() {
        List<Requirement> requirements = new ArrayList<>();
        if (dice.oneIn(2)) {
            requirements.add(requirement("app", RandomWorkloads.APPS));
        }
        if (dice.oneIn(3)) {
            requirements.add(requirement("tier", RandomWorkloads.TIERS));
        }
        return new Selector(requirements);
    }

    private Selector namespaceSelector() {
        return new Selector(
                dice.oneIn(3) ? List.of() : List.of(requirement("team", RandomWorkloads.TEAMS)));
    }

    private Requirement requirement(String key, List<String> values) {
        String operator = dice.pick(List.of("=", "=", "In", "NotIn", "Exists", "DoesNotExist"));
        return new Requirement(
                key,
                operator,
                switch (operator) {
                    case "Exists", "DoesNotExist" -> List.of();
                    case "In" -> dice.several(1, 2, () -> dice.pick(values));
                    default -> List.of(dice.pick(values));
                });
    }

    private IpBlock ipBlock() {
        Family family = scenario.family();
        String nodeRange = range(family.outside(), 24);
        String pod = dice.pick(scenario.pods()).address();
        String node = range(dice.pick(scenario.nodes()).address(), 32);
        String outside = range(family.outside(), 32);
        return switch (dice.below(9)) {
            case 0 -> block(range(pod, 32));
            case 1 -> block(range(pod, dice.pick(List.of(16, 30))));
            case 2 -> block(family.podRange(), range(pod, 32), range(pod, 16));
            case 3 -> block(node);
            case 4 -> block(outside);
            case 5, 6 -> block(nodeRange, node, outside);
            // A service's own address must not open its backends.
            case 7 -> block(dice.pick(List.of(family.serviceRange(), family.externalRange())));
            default ->
                    block(
                            family.everything(),
                            family.podRange(),
                            family.serviceRange(),
                            nodeRange,
                            node,
                            range(pod, 32));
        };
    }

    private IpBlock block(String cidr, String... possibleExceptions) {
        List<String> except = new ArrayList<>();
        for (String exception : possibleExceptions) {
            if (dice.oneIn(3)) {
                except.add(exception);
            }
        }
        return new IpBlock(cidr, except);
    }

    private Ports ports() {
        Transport transport = dice.pick(List.of(Transport.values()));
        int port = dice.pick(List.of(80, 81, 443, 8080, Scenario.HOST_PORT));
        return switch (dice.below(8)) {
            case 0 -> new AllPorts(transport);
            case 1, 2 -> new NamedPort(transport);
            case 3 -> new PortRange(transport, port, dice.pick(List.of(port + 1, 9200, 32_767)));
            case 4 -> new PortRange(transport, 30_000, 32_767);
            default -> new PortRange(transport, port, port);
        };
    }
}
