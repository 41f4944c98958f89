package weave.core.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import weave.core.policy.Service.Backend;
import weave.core.policy.Service.Kind;
import weave.core.policy.Service.State;
import weave.testkit.Seed;

/** Compares compiled tables with a model that evaluates one connection at a time. */
class RandomNetworkTest {
    private final Random random = new Random(Seed.next(RandomNetworkTest.class));
    private final RandomRules rules = new RandomRules(random);

    /** Uses neither {@link Network} nor the compiler. The first node is this host. */
    private record Model(
            List<Workload> workloads,
            List<Node> nodes,
            List<Service> services,
            boolean isOpen,
            boolean isFinalAtBridge) {
        Optional<Workload> owner(AddressPrefix address) {
            return workloads.stream().filter(one -> one.addresses().contains(address)).findFirst();
        }

        Remote remote(AddressPrefix address) {
            List<AddressPrefix> nodeAddresses =
                    nodes.stream()
                            .filter(node -> owner(address).isEmpty() && node.has(address))
                            .limit(1)
                            .filter(node -> node.bridgeAddresses().contains(address))
                            .flatMap(node -> node.addresses().stream())
                            .filter(one -> one.isIpv4() == address.isIpv4())
                            .toList();
            return new Remote(address, owner(address), nodeAddresses);
        }

        boolean isOwn(AddressPrefix address) {
            Node own = nodes.getFirst();
            return owner(address).isEmpty()
                    && (own.interfaceAddresses().contains(address)
                            || own.bridgeAddresses().contains(address));
        }

        boolean isOrdinarilyAllowed(Side side, AddressPrefix address, Protocol protocol, int port) {
            PortSet one = PortSet.of(protocol, port, port);
            return side.direction() == Direction.EGRESS && isOpen && isOwn(address)
                    ? side.judgeAtOwnNode(remote(address), one).isAllowed()
                    : side.judge(remote(address), one).isAllowed();
        }

        boolean isAllowed(Side side, AddressPrefix address, Protocol protocol, int port) {
            List<Service> frontends =
                    services.stream()
                            .filter(one -> one.protocol() == protocol && one.port() == port)
                            .filter(one ->
                                    one.address().contains(address) && owner(address).isEmpty())
                            .filter(one -> one.kind() != Kind.NODE_PORT || isOwn(address))
                            .toList();
            if (side.isOpen() || side.direction() == Direction.INGRESS || frontends.isEmpty()) {
                return isOrdinarilyAllowed(side, address, protocol, port);
            }
            Kind first = frontends.stream().map(Service::kind).sorted().findFirst().orElseThrow();
            return frontends.stream()
                    .anyMatch(one -> one.kind() == first && isAllowed(side, address, one));
        }

        private boolean isAllowed(Side side, AddressPrefix address, Service service) {
            if (service.kind() == Kind.CLUSTER_IP && isOwn(address)) {
                return isOrdinarilyAllowed(side, address, service.protocol(), service.port())
                        || isFinalAtBridge && isAnyAllowed(side, service, service.backends());
            }
            List<Backend> eligible = new ArrayList<>();
            if (!service.isNodeLocal() || service.kind() != Kind.CLUSTER_IP) {
                eligible.addAll(preferred(service.backends().stream()));
            }
            if (service.isNodeLocal()) {
                eligible.addAll(
                        preferred(service.backends().stream().filter(b -> b.node().equals("n0"))));
            }
            if (isAnyAllowed(side, service, eligible)) {
                return true;
            }
            if (!isFinalAtBridge
                    && eligible.stream().anyMatch(one -> owner(one.address()).isEmpty())) {
                return false;
            }
            return isAnyAllowed(side, service, service.backends())
                    || eligible.isEmpty()
                            && isOrdinarilyAllowed(
                                    side, address, service.protocol(), service.port());
        }

        private static List<Backend> preferred(Stream<Backend> backends) {
            List<Backend> serving = backends.filter(one -> one.state() != State.UNREADY).toList();
            boolean hasReady = serving.stream().anyMatch(one -> one.state() == State.READY);
            return serving.stream().filter(one -> !hasReady || one.state() == State.READY).toList();
        }

        private boolean isAnyAllowed(Side side, Service service, List<Backend> backends) {
            return backends.stream()
                    .anyMatch(one ->
                            isOrdinarilyAllowed(
                                    side, one.address(), service.protocol(), one.port()));
        }
    }

    private List<AddressPrefix> addresses(int count) {
        return Stream.generate(rules::address).limit(count).toList();
    }

    private Node node(int index) {
        boolean isLocal = index == 0;
        return new Node(
                "n" + index,
                addresses(2),
                addresses(random.nextInt(3)),
                OptionalLong.empty(),
                addresses(isLocal ? 3 : 0),
                isLocal);
    }

    private Service service(List<AddressPrefix> interesting) {
        Kind kind = Kind.values()[random.nextInt(3)];
        AddressPrefix family = random.nextBoolean() ? AddressPrefix.IPV4 : AddressPrefix.IPV6;
        List<Backend> backends =
                Stream.generate(() ->
                                new Backend(
                                        pick(interesting),
                                        rules.port(),
                                        State.values()[random.nextInt(3)],
                                        "n" + random.nextInt(2)))
                        .limit(random.nextInt(4))
                        .toList();
        return new Service(
                kind == Kind.NODE_PORT ? family : pick(interesting),
                Protocol.values()[random.nextInt(2)],
                rules.port(),
                backends,
                "",
                kind,
                random.nextInt(4) == 0);
    }

    private AddressPrefix pick(List<AddressPrefix> addresses) {
        return addresses.get(random.nextInt(addresses.size()));
    }

    @Test
    void shouldAgreeWithTheModelWhenThereAreNodesAndServices() {
        for (int round = Seed.rounds(200); round > 0; round--) {
            Policies policies = rules.policies();
            List<Workload> workloads = rules.workloads(10);
            List<Node> nodes = List.of(node(0), node(1), node(2));
            List<AddressPrefix> interesting = new ArrayList<>(addresses(4));
            workloads.forEach(one -> interesting.addAll(one.addresses()));
            nodes.forEach(one -> interesting.addAll(one.bridgeAddresses()));
            interesting.addAll(nodes.getFirst().addresses());
            interesting.addAll(nodes.getFirst().interfaceAddresses());
            List<Service> services = Stream.generate(() -> service(interesting)).limit(16).toList();
            Model model =
                    new Model(
                            workloads, nodes, services, random.nextBoolean(), random.nextBoolean());
            Set<AddressPrefix> families =
                    model.isFinalAtBridge
                            ? Set.of(AddressPrefix.IPV4, AddressPrefix.IPV6)
                            : Set.of();
            List<Workload> here = workloads.subList(0, 3);

            PolicyTables tables =
                    PolicyCompiler.compile(
                            policies,
                            here,
                            new Network(workloads, nodes, services, model.isOpen, families));

            TableLookup lookup = new TableLookup(tables);
            for (Workload one : here) {
                PolicyTables.Sides sides = tables.containers().get(one);
                for (AddressPrefix address : interesting) {
                    compare(
                            model,
                            policies.side(one, Direction.INGRESS),
                            address,
                            lookup,
                            sides.ingress());
                    compare(
                            model,
                            policies.side(one, Direction.EGRESS),
                            address,
                            lookup,
                            sides.egress());
                }
            }
        }
    }

    private static void compare(
            Model model, Side side, AddressPrefix address, TableLookup lookup, int number) {
        for (Protocol protocol : List.of(Protocol.TCP, Protocol.UDP)) {
            for (int port : List.of(1, 80, 81, 82, 65_535)) {
                assertEquals(
                        model.isAllowed(side, address, protocol, port),
                        lookup.allowed(number, address).contains(protocol, port),
                        () -> side.direction() + " " + address + " " + protocol + "/" + port);
                assertEquals(
                        model.isOrdinarilyAllowed(side, address, protocol, port),
                        lookup.allowedFinal(number, address).contains(protocol, port),
                        () -> "untranslated " + address + " " + protocol + "/" + port);
            }
        }
    }
}
