package weave.tools.cluster;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Transport;
import weave.tools.cluster.TierModel.Action;
import weave.tools.cluster.TierModel.Tier;

/**
 * NetworkPolicy objects, their JSON and their meaning as Kubernetes specifies it. It shares no code
 * with the product.
 */
final class PolicyModel {
    private PolicyModel() {}

    enum Direction {
        INGRESS("Ingress", "ingress", "from"),
        EGRESS("Egress", "egress", "to");

        private final String type;
        private final String rulesKey;
        private final String peersKey;

        Direction(String type, String rulesKey, String peersKey) {
            this.type = type;
            this.rulesKey = rulesKey;
            this.peersKey = peersKey;
        }

        String rulesKey() {
            return rulesKey;
        }

        String peersKey() {
            return peersKey;
        }
    }

    /**
     * The other end of a connection, as a policy sees it.
     *
     * @param addresses an {@code ipBlock} matches if it contains any of them
     */
    record Remote(List<String> addresses, Optional<Pod> pod) {
        static Remote of(Pod pod) {
            return new Remote(List.of(pod.address()), Optional.of(pod));
        }

        static Remote at(String... addresses) {
            return new Remote(List.of(addresses), Optional.empty());
        }
    }

    /**
     * @param server the pod whose port names apply
     */
    record Destination(Transport transport, int port, Optional<Pod> server) {}

    /** The operator {@code =} stands for an entry of {@code matchLabels}. */
    record Requirement(String key, String operator, List<String> values) {
        boolean matches(Map<String, String> labels) {
            boolean isListed = labels.containsKey(key) && values.contains(labels.get(key));
            return switch (operator) {
                case "=", "In" -> isListed;
                case "NotIn" -> !isListed;
                case "Exists" -> labels.containsKey(key);
                case "DoesNotExist" -> !labels.containsKey(key);
                default -> throw new IllegalArgumentException(operator);
            };
        }
    }

    record Selector(List<Requirement> requirements) {
        boolean matches(Map<String, String> labels) {
            return requirements.stream().allMatch(one -> one.matches(labels));
        }

        Object json() {
            Map<String, String> labels = new LinkedHashMap<>();
            requirements.stream()
                    .filter(one -> one.operator().equals("="))
                    .forEach(one -> labels.put(one.key(), one.values().getFirst()));
            List<Requirement> expressions =
                    requirements.stream().filter(one -> !one.operator().equals("=")).toList();
            return Map.of("matchLabels", labels, "matchExpressions", expressions);
        }
    }

    sealed interface Peer {
        boolean matches(Remote remote, String policyNamespace, Scenario scenario);

        Object json();
    }

    /** At least one of the selectors is present. */
    record Pods(Optional<Selector> pods, Optional<Selector> namespaces) implements Peer {
        @Override
        public boolean matches(Remote remote, String policyNamespace, Scenario scenario) {
            if (remote.pod().isEmpty()) {
                return false;
            }
            Pod pod = remote.pod().get();
            boolean isInNamespace =
                    namespaces
                            .map(one -> one.matches(scenario.namespaces().get(pod.namespace())))
                            .orElse(pod.namespace().equals(policyNamespace));
            return isInNamespace && pods.map(one -> one.matches(pod.labels())).orElse(true);
        }

        @Override
        public Object json() {
            Map<String, Object> json = new LinkedHashMap<>();
            pods.ifPresent(one -> json.put("podSelector", one.json()));
            namespaces.ifPresent(one -> json.put("namespaceSelector", one.json()));
            return json;
        }
    }

    /** Only a ClusterNetworkPolicy has this peer. */
    record Nodes(Selector selector) implements Peer {
        @Override
        public boolean matches(Remote remote, String policyNamespace, Scenario scenario) {
            return scenario.nodes().stream()
                    .filter(node -> remote.addresses().contains(node.address()))
                    .anyMatch(node ->
                            selector.matches(scenario.tiers().nodeLabels().get(node.name())));
        }

        @Override
        public Object json() {
            return Map.of("nodes", selector.json());
        }
    }

    record IpBlock(String cidr, List<String> except) implements Peer {
        @Override
        public boolean matches(Remote remote, String policyNamespace, Scenario scenario) {
            return remote.addresses().stream().anyMatch(this::contains);
        }

        private boolean contains(String address) {
            return isIn(cidr, address) && except.stream().noneMatch(one -> isIn(one, address));
        }

        private static boolean isIn(String cidr, String address) {
            String[] parts = cidr.split("/");
            return Family.of(cidr) == Family.of(address)
                    && network(address, Integer.parseInt(parts[1])).equals(cidr);
        }

        /** The range around an address that is as large as an IPv4 network of that length. */
        static String range(String address, int ipv4Length) {
            return network(address, ipv4Length + Family.of(address).choose(0, 96));
        }

        private static String network(String address, int length) {
            byte[] bytes = InetAddress.ofLiteral(address).getAddress();
            for (int bit = length; bit < bytes.length * Byte.SIZE; bit++) {
                bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> (bit % Byte.SIZE));
            }
            return NetUtil.bytesToIpAddress(bytes) + "/" + length;
        }

        @Override
        public Object json() {
            return Map.of("ipBlock", Map.of("cidr", cidr, "except", except));
        }
    }

    sealed interface Ports {
        boolean matches(Destination destination);

        Object json();
    }

    record AllPorts(Transport transport) implements Ports {
        @Override
        public boolean matches(Destination destination) {
            return destination.transport() == transport;
        }

        @Override
        public Object json() {
            return Map.of("protocol", transport);
        }
    }

    record PortRange(Transport transport, int first, int last) implements Ports {
        @Override
        public boolean matches(Destination destination) {
            return destination.transport() == transport
                    && destination.port() >= first
                    && destination.port() <= last;
        }

        @Override
        public Object json() {
            return first == last
                    ? Map.of("protocol", transport, "port", first)
                    : Map.of("protocol", transport, "port", first, "endPort", last);
        }
    }

    /** The port that a pod declares under {@link Transport#portName}. */
    record NamedPort(Transport transport) implements Ports {
        @Override
        public boolean matches(Destination destination) {
            return destination.transport() == transport
                    && destination
                            .server()
                            .map(pod -> pod.namedPorts().get(transport))
                            .equals(Optional.of(destination.port()));
        }

        @Override
        public Object json() {
            return Map.of("protocol", transport, "port", transport.portName());
        }
    }

    /** An empty list matches everything. */
    record Rule(List<Peer> peers, List<Ports> ports) {
        boolean matches(Remote remote, Destination to, String namespace, Scenario scenario) {
            boolean hasPeer =
                    peers.isEmpty()
                            || peers.stream()
                                    .anyMatch(one -> one.matches(remote, namespace, scenario));
            return hasPeer && (ports.isEmpty() || ports.stream().anyMatch(one -> one.matches(to)));
        }

        Object json(Direction direction) {
            return Map.of(
                    direction.peersKey,
                    peers.stream().map(Peer::json).toList(),
                    "ports",
                    ports.stream().map(Ports::json).toList());
        }
    }

    /**
     * @param rules has a key for each direction in which the policy isolates
     */
    record Policy(String namespace, String name, Selector pods, Map<Direction, List<Rule>> rules) {
        boolean isolates(Pod pod, Direction direction) {
            return pod.namespace().equals(namespace)
                    && pods.matches(pod.labels())
                    && rules.containsKey(direction);
        }

        Object spec() {
            Map<String, Object> spec = new LinkedHashMap<>();
            spec.put("podSelector", pods.json());
            spec.put("policyTypes", rules.keySet().stream().map(one -> one.type).toList());
            rules.forEach((direction, list) ->
                    spec.put(
                            direction.rulesKey,
                            list.stream().map(rule -> rule.json(direction)).toList()));
            return spec;
        }
    }

    /**
     * @param stages what each stage that was consulted did, such as {@code ADMIN PASS}
     */
    record Verdict(boolean isAllowed, List<String> stages) {}

    /** Consults the Admin tier, the NetworkPolicies and the Baseline tier, until one decides. */
    static Verdict judge(
            Scenario scenario, Pod subject, Direction direction, Remote remote, Destination to) {
        List<String> stages = new ArrayList<>();
        List<Policy> isolating =
                scenario.policies().stream()
                        .filter(one -> one.isolates(subject, direction))
                        .toList();
        for (Tier tier : Tier.values()) {
            if (tier == Tier.BASELINE && !isolating.isEmpty()) {
                boolean isAllowed =
                        isolating.stream()
                                .flatMap(one -> one.rules().get(direction).stream())
                                .anyMatch(rule ->
                                        rule.matches(remote, to, subject.namespace(), scenario));
                stages.add("NAMESPACE " + (isAllowed ? Action.ACCEPT : Action.DENY));
                return new Verdict(isAllowed, stages);
            }
            Optional<Action> action =
                    scenario.tiers().action(tier, scenario, subject, direction, remote, to);
            action.ifPresent(one -> stages.add(tier + " " + one));
            if (action.isPresent() && action.get() != Action.PASS) {
                return new Verdict(action.get() == Action.ACCEPT, stages);
            }
        }
        return new Verdict(true, stages);
    }
}
