package weave.tools.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import weave.tools.cluster.PolicyModel.Policy;
import weave.tools.cluster.Scenario.Exposure;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Routing;
import weave.tools.cluster.Scenario.Service;
import weave.tools.cluster.Scenario.Transport;

/** A scenario's Kubernetes objects, in JSON. */
final class Manifests {
    private static final ObjectMapper JSON = new ObjectMapper();

    private Manifests() {}

    /** The namespaces, pods and services. */
    static String workloads(Scenario scenario) {
        List<Object> items = new ArrayList<>();
        scenario.namespaces().forEach((name, labels) -> items.add(namespace(name, labels)));
        scenario.pods().forEach(pod -> items.add(pod(pod)));
        scenario.services().forEach(service -> items.add(service(service)));
        return list(items);
    }

    /** The policies of both kinds, and the labels of the nodes. */
    static String policies(Scenario scenario) {
        List<Object> items = new ArrayList<>();
        scenario.policies().forEach(policy -> items.add(policy(policy)));
        scenario.tiers().policies().forEach(policy -> items.add(policy(policy)));
        scenario.tiers().nodeLabels().forEach((name, labels) -> items.add(node(name, labels)));
        return list(items);
    }

    /** The policies of both kinds, with a value of the annotation for audit mode. */
    static String policiesInMode(Scenario scenario, String mode) {
        List<Object> items = new ArrayList<>();
        scenario.policies().forEach(policy -> items.add(policy(policy)));
        scenario.tiers().policies().forEach(policy -> items.add(policy(policy)));
        items.replaceAll(item -> {
            ObjectNode object = JSON.valueToTree(item);
            object.withObject("/metadata/annotations").put("weaved.org/mode", mode);
            return object;
        });
        return list(items);
    }

    static String loadBalancerStatus(List<String> addresses) {
        Object ingress = addresses.stream().map(one -> Map.of("ip", one)).toList();
        return JSON.valueToTree(
                        Map.of("status", Map.of("loadBalancer", Map.of("ingress", ingress))))
                .toString();
    }

    /** One line for each item, so that a failure's output is readable. */
    private static String list(List<Object> items) {
        List<String> lines = items.stream().map(one -> JSON.valueToTree(one).toString()).toList();
        return "{\"apiVersion\": \"v1\", \"kind\": \"List\", \"items\": [\n"
                + String.join(",\n", lines)
                + "]}\n";
    }

    private static Object namespace(String name, Map<String, String> labels) {
        return object("v1", "Namespace", Map.of("name", name, "labels", labels), Map.of());
    }

    private static Object pod(Pod pod) {
        List<Object> ports = new ArrayList<>();
        pod.namedPorts().forEach((transport, port) -> ports.add(containerPort(transport, port)));
        Map<String, Object> spec = new LinkedHashMap<>();
        spec.put("nodeName", pod.node().name());
        spec.put("terminationGracePeriodSeconds", 1);
        spec.put("automountServiceAccountToken", false);
        spec.put(
                "containers",
                List.of(Map.of("name", "main", "image", Cluster.IMAGE, "ports", ports)));
        if (!pod.isReady()) {
            spec.put("readinessGates", List.of(Map.of("conditionType", "weaved.org/never")));
        }
        Object metadata =
                Map.of("namespace", pod.namespace(), "name", pod.name(), "labels", pod.labels());
        return object("v1", "Pod", metadata, spec);
    }

    private static Object containerPort(Transport transport, int port) {
        return Map.of("name", transport.portName(), "protocol", transport, "containerPort", port);
    }

    private static Object service(Service service) {
        Routing routing = service.routing();
        Map<String, Object> spec = new LinkedHashMap<>();
        spec.put(
                "type",
                switch (service.exposure()) {
                    case CLUSTER_IP, EXTERNAL_IP -> "ClusterIP";
                    case NODE_PORT -> "NodePort";
                    case LOAD_BALANCER -> "LoadBalancer";
                });
        spec.put("ipFamilyPolicy", "PreferDualStack");
        spec.put("selector", Map.of("app", routing.app()));
        spec.put(
                "ports",
                List.of(servicePort(service, Transport.TCP), servicePort(service, Transport.UDP)));
        spec.put("sessionAffinity", routing.hasAffinity() ? "ClientIP" : "None");
        spec.put("internalTrafficPolicy", routing.isInternalLocal() ? "Local" : "Cluster");
        if (service.exposure() != Exposure.CLUSTER_IP) {
            spec.put("externalTrafficPolicy", routing.isExternalLocal() ? "Local" : "Cluster");
        }
        if (service.exposure() == Exposure.EXTERNAL_IP) {
            spec.put("externalIPs", service.externalAddresses());
        }
        Object metadata = Map.of("namespace", service.namespace(), "name", service.name());
        return object("v1", "Service", metadata, spec);
    }

    private static Object servicePort(Service service, Transport transport) {
        Object target =
                service.routing().targetPort().map(Object.class::cast).orElse(transport.portName());
        return Map.of(
                "name",
                transport.portName(),
                "protocol",
                transport,
                "port",
                service.port(),
                "targetPort",
                target);
    }

    private static Object policy(Policy policy) {
        Object metadata = Map.of("namespace", policy.namespace(), "name", policy.name());
        return object("networking.k8s.io/v1", "NetworkPolicy", metadata, policy.spec());
    }

    private static Object policy(TierModel.Policy policy) {
        Object metadata = Map.of("name", policy.name());
        return object(TieredPolicies.API_VERSION, "ClusterNetworkPolicy", metadata, policy.spec());
    }

    private static Object node(String name, Map<String, String> labels) {
        Object metadata = Map.of("name", name, "labels", labels);
        return Map.of("apiVersion", "v1", "kind", "Node", "metadata", metadata);
    }

    private static Object object(String version, String kind, Object metadata, Object spec) {
        return Map.of("apiVersion", version, "kind", kind, "metadata", metadata, "spec", spec);
    }
}
