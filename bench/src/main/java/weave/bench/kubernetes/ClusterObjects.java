package weave.bench.kubernetes;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import weave.bench.carrier.ServicePort;
import weave.bench.lab.Lab;
import weave.bench.lab.Side;

/** The API objects of a lab's cluster: two nodes with a pod each, services, and no policy. */
final class ClusterObjects {
    /** The resource version of everything, since nothing changes. */
    static final String VERSION = "1";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private ClusterObjects() {}

    /** Returns the JSON text of each list, by its path. */
    static Map<String, String> lists(Services services) {
        List<Side> sides = List.of(Side.values());
        return Map.of(
                "/api/v1/nodes", list(sides, ClusterObjects::node),
                "/api/v1/pods", list(sides, ClusterObjects::pod),
                "/api/v1/namespaces", list(List.of(Services.NAMESPACE), ClusterObjects::object),
                "/api/v1/services", list(services.all(), ClusterObjects::service),
                "/apis/discovery.k8s.io/v1/endpointslices",
                        list(services.all(), ClusterObjects::endpointSlice),
                "/apis/networking.k8s.io/v1/networkpolicies",
                        list(List.<String>of(), ClusterObjects::object));
    }

    private static <T> String list(List<T> items, Function<T, ObjectNode> toJson) {
        ObjectNode list = JSON.objectNode();
        list.putObject("metadata").put("resourceVersion", VERSION);
        list.putArray("items").addAll(items.stream().map(toJson).toList());
        return list.toString();
    }

    private static ObjectNode object(String name) {
        ObjectNode object = JSON.objectNode();
        object.putObject("metadata").put("name", name).put("resourceVersion", VERSION);
        return object;
    }

    private static ObjectNode namespaced(String name) {
        ObjectNode object = object(name);
        object.withObject("/metadata").put("namespace", Services.NAMESPACE);
        return object;
    }

    private static String nodeName(Side side) {
        return "host" + side.number();
    }

    private static ObjectNode node(Side side) {
        ObjectNode node = object(nodeName(side));
        ObjectNode status = node.putObject("status");
        status.putArray("addresses")
                .addObject()
                .put("type", "InternalIP")
                .put("address", Lab.hostIp(side));
        ArrayNode conditions = status.putArray("conditions");
        conditions.addObject().put("type", "Ready").put("status", "True");
        conditions.addObject().put("type", "NetworkUnavailable").put("status", "False");
        return node;
    }

    private static ObjectNode pod(Side side) {
        ObjectNode pod = namespaced("box" + side.number());
        pod.putObject("spec").put("nodeName", nodeName(side));
        pod.putObject("status").put("phase", "Running").put("podIP", Lab.containerIp(side));
        return pod;
    }

    private static ObjectNode service(Services.Service service) {
        ObjectNode object = namespaced(service.name());
        ObjectNode spec = object.putObject("spec");
        spec.put("type", "ClusterIP").put("clusterIP", service.clusterIp());
        spec.putArray("clusterIPs").add(service.clusterIp());
        ArrayNode ports = spec.putArray("ports");
        for (ServicePort port : service.ports()) {
            addPort(ports, port).put("port", port.port()).put("targetPort", port.backendPort());
        }
        return object;
    }

    private static ObjectNode endpointSlice(Services.Service service) {
        ObjectNode slice = namespaced(service.name());
        slice.withObject("/metadata/labels").put("kubernetes.io/service-name", service.name());
        slice.put("addressType", "IPv4");
        ObjectNode endpoint = slice.putArray("endpoints").addObject();
        endpoint.put("nodeName", nodeName(Side.RIGHT));
        endpoint.putArray("addresses").add(Services.BACKEND_IP);
        endpoint.putObject("conditions").put("ready", true).put("serving", true);
        ArrayNode ports = slice.putArray("ports");
        service.ports().forEach(port -> addPort(ports, port).put("port", port.backendPort()));
        return slice;
    }

    private static ObjectNode addPort(ArrayNode ports, ServicePort port) {
        return ports.addObject().put("name", Services.portName(port)).put("protocol", "TCP");
    }
}
