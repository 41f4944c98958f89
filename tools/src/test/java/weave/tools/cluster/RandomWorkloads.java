package weave.tools.cluster;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import weave.tools.cluster.Scenario.Allocation;
import weave.tools.cluster.Scenario.Exposure;
import weave.tools.cluster.Scenario.Node;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Routing;
import weave.tools.cluster.Scenario.Service;
import weave.tools.cluster.Scenario.Transport;

/** Creates random namespace labels, pods and services, and changes them from round to round. */
final class RandomWorkloads {
    static final List<String> APPS = List.of("web", "db");
    static final List<String> TIERS = List.of("front", "back");
    static final List<String> TEAMS = List.of("red", "blue");
    static final String NAME_LABEL = "kubernetes.io/metadata.name";

    private static final int PODS = 9;
    private static final int SERVICES = 8;
    private static final int EXTERNAL_ADDRESSES = 250;

    private final Dice dice;
    private final List<String> namespaces;
    private final List<Node> nodes;
    private int podCount;
    private int serviceCount;

    RandomWorkloads(Dice dice, List<String> namespaces, List<Node> nodes) {
        this.dice = dice;
        this.namespaces = namespaces;
        this.nodes = nodes;
    }

    Scenario first() {
        List<Pod> pods = new ArrayList<>();
        for (int i = 0; i < PODS; i++) {
            pods.add(pod(namespaces.get(i % namespaces.size()), nodes.get(i % nodes.size())));
        }
        List<Service> services = new ArrayList<>();
        for (int i = 0; i < SERVICES; i++) {
            services.add(service(Exposure.values()[i % Exposure.values().length]));
        }
        return scenario(pods, services);
    }

    /** Replaces a pod and a service, relabels two pods, and reconfigures three services. */
    Scenario next(Scenario previous) {
        List<Pod> pods = new ArrayList<>(previous.pods());
        int replaced = dice.below(PODS);
        pods.set(replaced, pod(pods.get(replaced).namespace(), dice.pick(nodes)));
        for (int i = 0; i < 2; i++) {
            int index = dice.below(PODS);
            pods.set(index, pods.get(index).labelled(podLabels()));
        }
        List<Service> services = new ArrayList<>(previous.services());
        replaced = dice.below(SERVICES);
        services.set(replaced, service(services.get(replaced).exposure()));
        for (int i = 0; i < 3; i++) {
            int index = dice.below(SERVICES);
            Service service = services.get(index);
            services.set(index, service.with(routing(service.exposure()), service.allocation()));
        }
        return scenario(pods, services);
    }

    private Scenario scenario(List<Pod> pods, List<Service> services) {
        Map<String, Map<String, String>> labels = new TreeMap<>();
        for (String namespace : namespaces) {
            Map<String, String> own = new TreeMap<>(Map.of(NAME_LABEL, namespace));
            if (!dice.oneIn(4)) {
                own.put("team", dice.pick(TEAMS));
            }
            labels.put(namespace, own);
        }
        return new Scenario(
                labels, nodes, pods, services, List.of(), TierModel.NONE, dice.pick(nodes));
    }

    private Pod pod(String namespace, Node node) {
        Map<Transport, Integer> namedPorts = new EnumMap<>(Transport.class);
        for (Transport transport : Transport.values()) {
            if (!dice.oneIn(5)) {
                namedPorts.put(transport, dice.pick(Scenario.POD_PORTS));
            }
        }
        String name = "pod" + podCount++;
        return new Pod(namespace, name, node, podLabels(), namedPorts, !dice.oneIn(7), "");
    }

    private Map<String, String> podLabels() {
        return dice.oneIn(3)
                ? Map.of("app", dice.pick(APPS))
                : Map.of("app", dice.pick(APPS), "tier", dice.pick(TIERS));
    }

    private Service service(Exposure exposure) {
        int number = serviceCount++;
        boolean hasAddress = exposure == Exposure.EXTERNAL_IP || exposure == Exposure.LOAD_BALANCER;

        return new Service(
                dice.pick(namespaces),
                "service" + number,
                exposure,
                dice.pick(List.of(80, 443, 8080)),
                hasAddress ? Optional.of(1 + number % EXTERNAL_ADDRESSES) : Optional.empty(),
                routing(exposure),
                Allocation.PENDING);
    }

    private Routing routing(Exposure exposure) {
        return new Routing(
                dice.pick(APPS),
                dice.oneIn(3) ? Optional.empty() : Optional.of(dice.pick(Scenario.POD_PORTS)),
                dice.oneIn(5),
                exposure != Exposure.CLUSTER_IP && dice.oneIn(3),
                dice.oneIn(8));
    }
}
