package weave.core.policy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Policies of all three lists, containers and addresses, few of each kind so that they meet. */
final class RandomRules {
    private static final int[] PORTS = {1, 80, 81, 65_535};

    private final Random random;

    RandomRules(Random random) {
        this.random = random;
    }

    private <T> List<T> some(int most, Supplier<T> one) {
        return Stream.generate(one).limit(random.nextInt(most + 1)).toList();
    }

    private String letter() {
        return "abc".charAt(random.nextInt(3)) + "";
    }

    Policies policies() {
        return new Policies(
                some(3, this::clusterRule),
                some(4, this::policy),
                some(3, this::clusterRule),
                Map.of("a", Map.of("team", "a"), "b", Map.of("team", "b")));
    }

    private ClusterRule clusterRule() {
        return new ClusterRule(
                "cluster-" + letter(),
                "rule",
                selector(),
                random.nextBoolean() ? Optional.empty() : Optional.of(team()),
                direction(),
                ClusterRule.Action.values()[random.nextInt(3)],
                rule());
    }

    private NamespacePolicy policy() {
        Map<Direction, List<PolicyRule>> rules = new EnumMap<>(Direction.class);
        rules.put(direction(), some(3, this::rule));
        return new NamespacePolicy(
                letter(),
                "p" + random.nextInt(1000),
                selector(),
                random.nextBoolean() ? EnumSet.allOf(Direction.class) : EnumSet.of(direction()),
                rules);
    }

    private Direction direction() {
        return random.nextBoolean() ? Direction.INGRESS : Direction.EGRESS;
    }

    private PolicyRule rule() {
        return new PolicyRule(some(2, this::peer), some(2, this::ports));
    }

    private Selector team() {
        return new Selector(Map.of("team", letter()), List.of(), List.of(), List.of());
    }

    private Selector selector() {
        return switch (random.nextInt(4)) {
            case 0 -> Selector.ALL;
            case 1 ->
                    new Selector(
                            Map.of(),
                            List.of(),
                            List.of(Pattern.compile(letter() + ".*")),
                            List.of());
            case 2 -> new Selector(Map.of(), List.of(), List.of(), List.of(range()));
            default -> new Selector(Map.of("app", letter()), List.of(), List.of(), List.of());
        };
    }

    private Peer peer() {
        return switch (random.nextInt(3)) {
            case 0 -> new Peer.Block(range(), some(2, this::range));
            case 1 -> new Peer.Workloads(selector(), Optional.empty());
            default -> new Peer.Workloads(selector(), Optional.of(team()));
        };
    }

    private PolicyPort ports() {
        Protocol protocol = Protocol.values()[random.nextInt(3)];
        return random.nextInt(3) == 0
                ? new PolicyPort.Name(letter(), protocol)
                : new PolicyPort.Numbers(PortSet.of(protocol, port(), 65_535));
    }

    int port() {
        return PORTS[random.nextInt(PORTS.length)];
    }

    /** Of 64 for each family. */
    AddressPrefix address() {
        int low = random.nextInt(64);
        return random.nextBoolean()
                ? AddressPrefix.ofIpv4(0x0A00_0000 + low)
                : new AddressPrefix(0xFD00L << 48, low, AddressPrefix.LENGTH_MAX);
    }

    private AddressPrefix range() {
        AddressPrefix address = address();
        int length = random.nextInt(8) == 0 ? 96 : 121 + random.nextInt(8);
        return new AddressPrefix(address.high(), address.low(), length);
    }

    List<Workload> workloads(int count) {
        List<Workload> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            all.add(
                    new Workload(
                            letter(),
                            letter() + i,
                            random.nextBoolean() ? Map.of() : Map.of("app", letter()),
                            some(2, this::address),
                            some(
                                    2,
                                    () ->
                                            new Workload.NamedPort(
                                                    letter(),
                                                    Protocol.values()[random.nextInt(3)],
                                                    port()))));
        }
        return all;
    }

    /** Somebody's address or nobody's; the first one who has it counts. */
    Remote remote(List<Workload> all) {
        AddressPrefix address = address();
        return new Remote(
                address, all.stream().filter(one -> one.addresses().contains(address)).findFirst());
    }
}
