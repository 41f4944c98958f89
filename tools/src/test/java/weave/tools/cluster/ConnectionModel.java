package weave.tools.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weave.tools.cluster.PolicyModel.Destination;
import weave.tools.cluster.PolicyModel.Direction;
import weave.tools.cluster.PolicyModel.Remote;
import weave.tools.cluster.Probe.Kind;
import weave.tools.cluster.Scenario.Backend;
import weave.tools.cluster.Scenario.Host;
import weave.tools.cluster.Scenario.Node;
import weave.tools.cluster.Scenario.Outside;
import weave.tools.cluster.Scenario.Pod;
import weave.tools.cluster.Scenario.Routing;

/**
 * Predicts a connection's fate from kube-proxy's documented behaviour and the policy manual: the
 * servers it can be sent to, the source each of them sees, and the verdict. It shares no code with
 * the product.
 */
final class ConnectionModel {
    private final Scenario scenario;
    private final List<String> stages = new ArrayList<>();

    /**
     * @param servers whether the connection is allowed, for each {@code address:port} that it can
     *     be sent to
     * @param isSticky whether all of the client's connections go to the same one
     */
    record Prediction(Map<String, Boolean> servers, boolean isSticky) {
        Set<String> allowed() {
            return servers.keySet().stream().filter(servers::get).collect(Collectors.toSet());
        }

        boolean alwaysPasses() {
            return !servers.isEmpty() && !servers.containsValue(false);
        }

        boolean neverPasses() {
            return !servers.containsValue(true);
        }
    }

    ConnectionModel(Scenario scenario) {
        this.scenario = scenario;
    }

    Prediction predict(Probe probe) {
        if (probe.service().isPresent()) {
            return throughService(probe);
        }
        Host server = probe.owner().orElseThrow();
        boolean isAllowed =
                server instanceof Pod pod ? toPod(probe, pod) : mayLeaveForAddress(probe);
        return new Prediction(Map.of(probe.address() + ":" + probe.port(), isAllowed), false);
    }

    /** The first node that the connection's packets reach. */
    Node firstNode(Probe probe) {
        return switch (probe.client()) {
            case Pod pod -> pod.node();
            case Node node -> node;
            case Outside _ ->
                    probe.owner().orElse(null) instanceof Node node ? node : scenario.gateway();
        };
    }

    private boolean toPod(Probe probe, Pod server) {
        Backend backend = new Backend(server, probe.port());
        return mayLeaveFor(probe, backend)
                && mayArrive(probe, probe.client(), firstNode(probe), isRelayed(probe), backend);
    }

    /** Whether a node forwards an outside client to another node's pod, and so masquerades it. */
    boolean isRelayed(Probe probe) {
        return probe.client() instanceof Outside
                && probe.owner().orElse(null) instanceof Pod pod
                && !pod.node().equals(scenario.gateway());
    }

    private Prediction throughService(Probe probe) {
        Routing routing = probe.service().orElseThrow().routing();
        Node first = firstNode(probe);
        Node proxy = probe.kind() == Kind.NODE_PORT ? (Node) probe.owner().orElseThrow() : first;
        // To another node's port, a pod's connection leaves with the address of the pod's node.
        boolean leavesNode = !proxy.equals(first);
        Host client = leavesNode ? first : probe.client();
        boolean isExternal = leavesNode || client instanceof Outside;

        boolean isLocalOnly;
        boolean isMasqueraded;
        if (probe.kind() == Kind.CLUSTER_IP) {
            isLocalOnly = routing.isInternalLocal();
            isMasqueraded = isExternal;
        } else {
            isLocalOnly = routing.isExternalLocal() && isExternal;
            isMasqueraded = !routing.isExternalLocal();
        }

        Map<String, Boolean> servers = new TreeMap<>();
        for (Backend backend : scenario.backends(probe.service().get(), probe.transport())) {
            Pod pod = backend.pod();
            if (pod.isReady() && (!isLocalOnly || pod.node().equals(proxy))) {
                boolean mayLeave =
                        leavesNode ? mayLeaveForAddress(probe) : mayLeaveFor(probe, backend);
                servers.put(
                        pod.address() + ":" + backend.port(),
                        mayLeave && mayArrive(probe, client, proxy, isMasqueraded, backend));
            }
        }
        return new Prediction(servers, routing.hasAffinity());
    }

    private boolean mayLeaveForAddress(Probe probe) {
        Destination to = new Destination(probe.transport(), probe.port(), Optional.empty());
        return mayLeave(probe.client(), Remote.at(probe.address()), to);
    }

    private boolean mayLeaveFor(Probe probe, Backend backend) {
        return mayLeave(probe.client(), Remote.of(backend.pod()), destination(probe, backend));
    }

    private boolean mayLeave(Host client, Remote server, Destination to) {
        return !(client instanceof Pod pod) || allows(pod, Direction.EGRESS, server, to);
    }

    /**
     * @param client the client as {@code entry} sees it
     * @param entry the node that sends the connection into the pod network
     */
    private boolean mayArrive(
            Probe probe, Host client, Node entry, boolean isMasqueraded, Backend backend) {
        boolean isLocal = backend.pod().node().equals(entry);
        if (client.equals(entry) && isLocal) {
            return true;
        }
        Remote node = Remote.at(entry.bridgeAddress(), entry.address());
        Remote source;
        if (client instanceof Pod pod) {
            source = isMasqueraded && !isLocal ? node : Remote.of(pod);
        } else {
            source = isMasqueraded || client.equals(entry) ? node : Remote.at(client.address());
        }
        return allows(backend.pod(), Direction.INGRESS, source, destination(probe, backend));
    }

    private boolean allows(Pod subject, Direction direction, Remote remote, Destination to) {
        PolicyModel.Verdict verdict = PolicyModel.judge(scenario, subject, direction, remote, to);
        stages.addAll(verdict.stages());
        return verdict.isAllowed();
    }

    /** The stages of all verdicts so far. */
    List<String> stages() {
        return List.copyOf(stages);
    }

    private static Destination destination(Probe probe, Backend backend) {
        return new Destination(probe.transport(), backend.port(), Optional.of(backend.pod()));
    }
}
