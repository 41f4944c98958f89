package weave.tools.cluster;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import weave.tools.cluster.Probe.Kind;
import weave.tools.cluster.Scenario.Host;
import weave.tools.cluster.Scenario.Node;
import weave.tools.cluster.Scenario.Outside;
import weave.tools.cluster.Scenario.Service;
import weave.tools.cluster.Scenario.Transport;

/** Chooses random connections in a scenario. */
final class RandomProbes {
    private final Dice dice;
    private final Scenario scenario;

    RandomProbes(Dice dice, Scenario scenario) {
        this.dice = dice;
        this.scenario = scenario;
    }

    List<Probe> create(int count) {
        return Stream.generate(this::probe)
                .filter(RandomProbes::involvesAPod)
                .limit(count)
                .toList();
    }

    /** Leaves out loopback traffic, and traffic between hosts that have no policies. */
    private static boolean involvesAPod(Probe probe) {
        return switch (probe.kind()) {
            case POD -> !probe.address().equals(probe.client().address());
            case HOST -> probe.client() instanceof Scenario.Pod;
            default -> true;
        };
    }

    private Probe probe() {
        Host client = dice.oneIn(3) ? nodeOrOutside() : dice.pick(scenario.pods());
        Transport transport = dice.pick(List.of(Transport.values()));
        return switch (dice.below(10)) {
            case 0, 1 -> {
                Host pod = dice.pick(scenario.pods());
                yield direct(client, Kind.POD, transport, pod, dice.pick(Scenario.POD_PORTS));
            }
            case 2 -> direct(client, Kind.HOST, transport, nodeOrOutside(), Scenario.HOST_PORT);
            case 3, 4 -> nodePort(client, transport);
            case 5, 6 -> {
                Service service = service(one -> one.externalHost().isPresent());
                String address = scenario.family().among(service.externalAddresses());
                yield virtual(client, Kind.EXTERNAL, transport, service, address);
            }
            default -> {
                Service service = dice.pick(scenario.services());
                String address = service.allocation().clusterIp();
                yield virtual(client, Kind.CLUSTER_IP, transport, service, address);
            }
        };
    }

    private Host nodeOrOutside() {
        return dice.oneIn(3) ? Outside.in(scenario.family()) : dice.pick(scenario.nodes());
    }

    private Service service(Predicate<Service> condition) {
        return dice.pick(scenario.services().stream().filter(condition).toList());
    }

    private Probe nodePort(Host client, Transport transport) {
        Service service = service(one -> !one.allocation().nodePorts().isEmpty());
        Node node = dice.pick(scenario.nodes());
        return new Probe(
                client,
                Kind.NODE_PORT,
                transport,
                node.address(),
                service.allocation().nodePorts().get(transport),
                Optional.of(node),
                Optional.of(service));
    }

    private static Probe direct(Host client, Kind kind, Transport transport, Host to, int port) {
        return new Probe(
                client, kind, transport, to.address(), port, Optional.of(to), Optional.empty());
    }

    private static Probe virtual(
            Host client, Kind kind, Transport transport, Service service, String address) {
        return new Probe(
                client,
                kind,
                transport,
                address,
                service.port(),
                Optional.empty(),
                Optional.of(service));
    }
}
