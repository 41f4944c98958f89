package weave.tools.policy;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.NamespacePolicy;
import weave.core.policy.Peer;
import weave.core.policy.Policies;
import weave.core.policy.PolicyPort;
import weave.core.policy.PolicyRule;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Selector;
import weave.core.policy.Workload;

/** Generates random policies and containers, to cover cases that no written test has. */
final class RandomPolicies {
    static final int[] PORTS = {1, 53, 80, 81, 443, 1000, 61_000, 65_535};
    private static final String[] KEYS = {"app", "tier", "env"};
    private static final String[] VALUES = {"a", "b", "c"};
    private static final String[] PORT_NAMES = {"web", "dns"};

    private final Random random;
    private final int namespaces;

    RandomPolicies(Random random, int namespaces) {
        this.random = random;
        this.namespaces = namespaces;
    }

    private <T> T any(T[] all) {
        return all[random.nextInt(all.length)];
    }

    private String namespace() {
        return "n" + random.nextInt(namespaces);
    }

    /**
     * Containers with addresses of one family or both, from {@code 10.x.y.z} and {@code fd00::}.
     */
    List<Workload> workloads(int count) {
        return IntStream.range(0, count)
                .mapToObj(number -> {
                    List<AddressPrefix> addresses = new ArrayList<>();
                    int kind = random.nextInt(4);
                    if (kind != 0) {
                        addresses.add(AddressPrefix.ofIpv4(0x0A00_0000 + number * 37));
                    }
                    if (kind == 0 || kind == 1) {
                        addresses.add(new AddressPrefix(0xFD00L << 48, number * 37L + 1, 128));
                    }
                    return new Workload(
                            namespace(), "w" + number, labels(), addresses, namedPorts());
                })
                .toList();
    }

    private Map<String, String> labels() {
        return switch (random.nextInt(4)) {
            case 0 -> Map.of();
            case 1 -> Map.of(any(KEYS), any(VALUES));
            default -> Map.of(KEYS[0], any(VALUES), KEYS[1], any(VALUES));
        };
    }

    private List<Workload.NamedPort> namedPorts() {
        return random.nextInt(3) == 0
                ? List.of()
                : List.of(
                        new Workload.NamedPort("web", Protocol.TCP, port()),
                        new Workload.NamedPort("dns", Protocol.UDP, port()));
    }

    int port() {
        return PORTS[random.nextInt(PORTS.length)];
    }

    Policies policies(int count) {
        List<NamespacePolicy> policies = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Map<Direction, List<PolicyRule>> rules = new EnumMap<>(Direction.class);
            rules.put(Direction.INGRESS, rules());
            rules.put(Direction.EGRESS, rules());
            Set<Direction> directions =
                    random.nextBoolean()
                            ? EnumSet.allOf(Direction.class)
                            : EnumSet.of(any(Direction.values()));
            policies.add(new NamespacePolicy(namespace(), "p" + i, selector(), directions, rules));
        }
        Map<String, Map<String, String>> labels = new HashMap<>();
        for (int i = 0; i < namespaces; i++) {
            labels.put("n" + i, Map.of("team", VALUES[i % VALUES.length]));
        }
        return new Policies(List.of(), policies, List.of(), labels);
    }

    private List<PolicyRule> rules() {
        return IntStream.range(0, random.nextInt(3))
                .mapToObj(_ ->
                        new PolicyRule(
                                IntStream.range(0, random.nextInt(3))
                                        .mapToObj(_ -> peer())
                                        .toList(),
                                IntStream.range(0, random.nextInt(3))
                                        .mapToObj(_ -> policyPort())
                                        .toList()))
                .toList();
    }

    private Peer peer() {
        return switch (random.nextInt(5)) {
            case 0 -> block();
            case 1 -> new Peer.Workloads(selector(), Optional.empty());
            case 2 -> new Peer.Workloads(Selector.ALL, Optional.of(teams()));
            default -> new Peer.Workloads(selector(), Optional.of(teams()));
        };
    }

    private Peer block() {
        boolean isIpv4 = random.nextInt(3) > 0;
        AddressPrefix address = address(isIpv4);
        int bits = isIpv4 ? 96 + random.nextInt(33) : random.nextInt(129);
        AddressPrefix prefix = new AddressPrefix(address.high(), address.low(), bits);
        int inner = bits + random.nextInt(129 - bits);
        return new Peer.Block(
                prefix,
                random.nextBoolean()
                        ? List.of()
                        : List.of(new AddressPrefix(address.high(), address.low(), inner)));
    }

    /** A container's address, or one near it. */
    AddressPrefix address(boolean isIpv4) {
        int low = random.nextInt(3000);
        return isIpv4
                ? AddressPrefix.ofIpv4(0x0A00_0000 + low)
                : new AddressPrefix(0xFD00L << 48, low, 128);
    }

    private Selector teams() {
        return random.nextInt(3) == 0
                ? Selector.ALL
                : new Selector(Map.of("team", any(VALUES)), List.of(), List.of(), List.of());
    }

    private Selector selector() {
        return switch (random.nextInt(4)) {
            case 0 -> Selector.ALL;
            case 1 -> new Selector(Map.of(any(KEYS), any(VALUES)), List.of(), List.of(), List.of());
            default -> {
                Selector.Operator operator = any(Selector.Operator.values());
                boolean hasValues =
                        operator == Selector.Operator.IN || operator == Selector.Operator.NOT_IN;
                yield new Selector(
                        Map.of(),
                        List.of(
                                new Selector.Term(
                                        any(KEYS),
                                        operator,
                                        hasValues ? Set.of(any(VALUES)) : Set.of())),
                        List.of(),
                        List.of());
            }
        };
    }

    private PolicyPort policyPort() {
        Protocol protocol = any(Protocol.values());
        int first = port();
        return switch (random.nextInt(4)) {
            case 0 -> new PolicyPort.Numbers(PortSet.of(protocol));
            case 1 -> new PolicyPort.Name(any(PORT_NAMES), protocol);
            case 2 ->
                    new PolicyPort.Numbers(
                            PortSet.of(
                                    protocol,
                                    first,
                                    Math.min(65_535, first + random.nextInt(500))));
            default -> new PolicyPort.Numbers(PortSet.of(protocol, first, first));
        };
    }
}
