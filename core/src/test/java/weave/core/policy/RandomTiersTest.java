package weave.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.core.policy.ClusterRule.Action;
import weave.core.policy.TieredPolicy.Tier;
import weave.testkit.Seed;

/** Compares the tables for generated egress tiers with a model that walks the rules. */
class RandomTiersTest {
    private static final List<String> PATTERNS =
            List.of("a.x", "b.a.x", "*.a.x", "*.x", "*.b.a.x", "b.x");
    private static final List<String> NAMES =
            List.of("x", "a.x", "b.a.x", "c.a.x", "c.b.a.x", "ba.x", "y");
    private static final int FIRST = 0x0A00_0000;

    /** Of 64 addresses, these 16 are the overlay's. The last one is the own node's. */
    private static final AddressPrefix OVERLAY = AddressPrefix.parse("10.0.0.0/28").orElseThrow();

    private static final List<Workload> PODS = List.of(pod("a", 1), pod("b", 2), pod("b", 20));
    private static final List<Node> NODES =
            List.of(node("a", 63, 3, true), node("b", 40, 4, false));

    private final Random random = new Random(Seed.next(RandomTiersTest.class));
    private int allowedByName;

    private static AddressPrefix address(int number) {
        return AddressPrefix.ofIpv4(FIRST + number);
    }

    private static Workload pod(String label, int number) {
        return new Workload(
                "default", "p" + number, Map.of("k", label), List.of(address(number)), List.of());
    }

    private static Node node(String label, int number, int bridge, boolean isLocal) {
        List<AddressPrefix> own = List.of(address(number));
        return new Node(
                label,
                own,
                List.of(address(bridge)),
                OptionalLong.empty(),
                isLocal ? own : List.of(),
                isLocal,
                Optional.of(Map.of("k", label)));
    }

    private <T> List<T> some(int least, int most, Supplier<T> one) {
        return Stream.generate(one).limit(random.nextInt(least, most + 1)).toList();
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private Selector selector() {
        return new Selector(Map.of("k", pick(List.of("a", "b"))), List.of(), List.of(), List.of());
    }

    private Peer peer(Action action) {
        return switch (random.nextInt(action == Action.ACCEPT ? 8 : 4)) {
            case 0 -> new Peer.Workloads(selector(), Optional.of(Selector.ALL), true);
            case 1 -> new Peer.Nodes(selector());
            case 2, 3 ->
                    new Peer.Block(
                            new AddressPrefix(
                                    0, address(random.nextInt(64)).low(), random.nextInt(121, 129)),
                            List.of());
            default -> new Peer.Domain(DomainPattern.of(pick(PATTERNS)));
        };
    }

    private PolicyPort port() {
        int first = random.nextInt(1, 4);
        return new PolicyPort.Numbers(PortSet.of(Protocol.TCP, first, random.nextInt(first, 4)));
    }

    private TieredPolicy policy() {
        String name = "p" + random.nextInt();
        Supplier<ClusterRule> rule =
                () -> {
                    Action action =
                            pick(List.of(Action.ACCEPT, Action.ACCEPT, Action.DENY, Action.PASS));
                    PolicyRule connections =
                            new PolicyRule(
                                    some(action == Action.DENY ? 0 : 1, 3, () -> peer(action)),
                                    some(0, 2, this::port));
                    return new ClusterRule(
                            name,
                            "",
                            random.nextInt(4) == 0 ? selector() : Selector.ALL,
                            Optional.empty(),
                            Direction.EGRESS,
                            action,
                            connections);
                };
        return new TieredPolicy(
                name, pick(List.of(Tier.values())), random.nextInt(3), some(1, 4, rule));
    }

    private record Connection(Workload client, AddressPrefix to, int port, List<String> names) {
        Optional<Workload> pod() {
            return PODS.stream().filter(one -> one.addresses().contains(to)).findFirst();
        }

        Optional<Node> node() {
            return NODES.stream().filter(one -> one.has(to)).findFirst();
        }

        boolean isOwned() {
            return pod().isPresent() || node().isPresent();
        }

        boolean matches(Peer peer, Action action) {
            return switch (peer) {
                case Peer.Workloads pods ->
                        pod().filter(one -> one.labels().equals(pods.selector().labels()))
                                        .isPresent()
                                || action == Action.DENY && !isOwned() && OVERLAY.contains(to);
                case Peer.Nodes nodes ->
                        node().flatMap(Node::labels).equals(Optional.of(nodes.selector().labels()));
                case Peer.Block block ->
                        block.prefix().contains(to)
                                || node().filter(one ->
                                                block.prefix().contains(one.addresses().getFirst()))
                                        .isPresent();
                case Peer.Domain domain -> {
                    String regex =
                            domain.pattern().toString().replace(".", "\\.").replace("*", ".+");
                    yield !isOwned()
                            && !OVERLAY.contains(to)
                            && names.stream().anyMatch(name -> name.matches(regex));
                }
                case Peer.UnknownPods _, Peer.UnknownGroups _ ->
                        throw new IllegalArgumentException("no policy has it");
            };
        }

        Action action(List<TieredPolicy> policies, Tier tier) {
            return policies.stream()
                    .filter(policy -> policy.tier() == tier)
                    .sorted(
                            Comparator.comparingInt(TieredPolicy::priority)
                                    .thenComparing(TieredPolicy::name))
                    .flatMap(policy -> policy.rules().stream())
                    .filter(rule -> rule.selector().selects(client))
                    .filter(rule ->
                            rule.connections().ports(List.of()).contains(Protocol.TCP, port))
                    .filter(rule ->
                            rule.connections().peers().isEmpty()
                                    || rule.connections().peers().stream()
                                            .anyMatch(peer -> matches(peer, rule.action())))
                    .map(ClusterRule::action)
                    .findFirst()
                    .orElse(Action.PASS);
        }

        /** The NetworkPolicy isolates the pods labelled b, and allows nothing. */
        boolean isAllowed(List<TieredPolicy> policies, boolean isOwnNodeExempt) {
            Action admin = action(policies, Tier.ADMIN);
            if (admin != Action.PASS) {
                return admin == Action.ACCEPT;
            }
            return client.labels().containsValue("b")
                    ? isOwnNodeExempt && node().filter(Node::isLocal).isPresent()
                    : action(policies, Tier.BASELINE) != Action.DENY;
        }
    }

    @Test
    void shouldAgreeWithTheModelWhenRulesHaveNodesNamesAndUnknownPods() {
        Selector isolated = new Selector(Map.of("k", "b"), List.of(), List.of(), List.of());
        NamespacePolicy closed =
                new NamespacePolicy(
                        "default", "closed", isolated, Set.of(Direction.EGRESS), Map.of());
        for (int round = Seed.rounds(300); round > 0; round--) {
            List<TieredPolicy> tiered = some(1, 5, this::policy);
            Policies policies = Policies.of(tiered, List.of(closed), Map.of());
            boolean isExempt = random.nextBoolean();
            Network network =
                    new Network(
                            PODS,
                            NODES,
                            List.of(),
                            isExempt,
                            Set.of(),
                            new AddressRanges(List.of(OVERLAY), List.of()));
            PolicyTables tables = PolicyCompiler.compile(policies, PODS, network);
            TableLookup lookup = new TableLookup(tables);
            for (int number = 0; number < 64; number++) {
                Workload client = pick(PODS);
                List<String> names = some(0, 2, () -> pick(NAMES));
                Connection connection =
                        new Connection(client, address(number), random.nextInt(1, 4), names);
                boolean expected = connection.isAllowed(tiered, isExempt);
                int side = tables.containers().get(client).egress();
                Supplier<String> text = () -> connection + " under " + tiered;
                assertEquals(
                        expected,
                        lookup.allowed(side, connection.to, names)
                                .contains(Protocol.TCP, connection.port),
                        text);
                assertEquals(expected, judge(policies, network, connection).isAllowed(), text);
            }
        }
        assertTrue(allowedByName > 100);
    }

    private Judgement judge(Policies policies, Network network, Connection connection) {
        Side side = policies.side(connection.client, Direction.EGRESS);
        Remote remote =
                network.remote(connection.to)
                        .named(network.isLearnable(connection.to) ? connection.names : List.of());
        PortSet port = PortSet.of(Protocol.TCP, connection.port, connection.port);
        Judgement judgement =
                network.isAlwaysReachable(connection.to)
                        ? side.judgeAtOwnNode(remote, port)
                        : side.judge(remote, port);
        allowedByName += judgement.decision().flatMap(Judgement.Match::domain).isPresent() ? 1 : 0;
        return judgement;
    }
}
