package weave.tools.policy.report;

import java.util.List;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.Network;
import weave.core.policy.Node;
import weave.core.policy.PortSet;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.tools.policy.file.PolicyFormatter;
import weave.tools.policy.report.EndVerdicts.Verdict;

/** Explains a connection to a service frontend, for each backend that it can get. */
final class ServiceExplainer {
    private final PolicyState state;
    private final Network network;
    private final EndResolver resolver;
    private final EndVerdicts verdicts;

    ServiceExplainer(PolicyState state, EndResolver resolver, EndVerdicts verdicts) {
        this.state = state;
        this.network = state.enforced().network();
        this.resolver = resolver;
        this.verdicts = verdicts;
    }

    /** The frontends at an address, including the NodePorts of any node. */
    List<Service> frontendsAt(ConnectionEnd end) {
        return network.services().stream()
                .filter(one -> one.address().contains(end.address()))
                .filter(one -> !end.isContainer() && !network.isServedByNode(one))
                .filter(one -> one.kind() != Service.Kind.NODE_PORT || end.node().isPresent())
                .toList();
    }

    /** Whether a ClusterIP with this port is on one of this host's interfaces. */
    boolean isServedByNode(ConnectionEnd end, PortSet port) {
        return network.frontendsAt(end.address()).stream()
                .anyMatch(one -> network.isServedByNode(one) && port(one).equals(port));
    }

    static PortSet port(Service service) {
        return PortSet.of(service.protocol(), service.port(), service.port());
    }

    static String label(Service service, AddressPrefix address) {
        return "service "
                + (service.name().isEmpty() ? "" : service.name() + " ")
                + "("
                + address
                + ")";
    }

    /**
     * @param subject the beginning of the first line
     */
    Explanation explain(
            String subject, ConnectionEnd client, ConnectionEnd frontend, Service service) {
        ServicePath path = ServicePath.of(client, frontend, service, state.enforced());
        List<Backend> backends = path.backends();
        boolean mayLeave = mayLeave(path, backends);
        Explanation all =
                Explanation.of(
                        subject,
                        backends.stream().map(one -> backend(path, one, mayLeave)).toList());
        if (backends.isEmpty()) {
            boolean isRejected = mayLeave && service.eligible().isEmpty();
            all =
                    all.with(
                            "note: no backend receives new connections, so they are "
                                    + (isRejected ? "rejected" : "dropped"));
        }
        return client.isContainer() && !client.isLocalContainer()
                ? all.with("note: the result can depend on the client's node; run explain there")
                : all;
    }

    /** Whether a connection to a frontend can reach one of its backends. */
    boolean reaches(
            ConnectionEnd client, ConnectionEnd frontend, Service service, Backend backend) {
        ServicePath path = ServicePath.of(client, frontend, service, state.enforced());
        return path.backends().contains(backend)
                && backend(path, backend, mayLeave(path, path.backends())).outcome()
                        == Explanation.Outcome.PASSES;
    }

    /** The verdict at the client's port, where the packet still has the frontend's address. */
    private boolean mayLeave(ServicePath path, List<Backend> backends) {
        ConnectionEnd client = path.client();
        if (client.isLocalContainer() || !path.isAtClient() || backends.isEmpty()) {
            return atPort(path).isAllowed();
        }
        return backends.stream()
                .anyMatch(one -> egress(client, one.address(), port(path, one)).isAllowed());
    }

    private Verdict atPort(ServicePath path) {
        return verdicts.beforeTranslation(
                path.client(), path.frontend().address(), port(path.service()));
    }

    private Verdict egress(ConnectionEnd client, AddressPrefix address, PortSet port) {
        return verdicts.at(client, Direction.EGRESS, address, port);
    }

    private static PortSet port(ServicePath path, Backend backend) {
        return PortSet.of(path.service().protocol(), backend.port(), backend.port());
    }

    private Explanation backend(ServicePath path, Backend backend, boolean mayLeave) {
        ConnectionEnd end = resolver.at(backend.address());
        PortSet port = port(path, backend);
        String subject = "backend " + end.label() + ", " + PolicyFormatter.ports(port);
        Verdict leaves = leaves(path, end, port, mayLeave);
        if (end.isContainer() && path.isFromHostOf(backend, end)) {
            return Explanation.of(subject, leaves, Verdict.FROM_OWN_HOST);
        }
        AddressPrefix source = path.source(end);
        Explanation result =
                Explanation.of(subject, leaves, verdicts.at(end, Direction.INGRESS, source, port));
        if (!end.isContainer() || source.equals(path.client().address())) {
            return result;
        }
        String node = network.node(source).map(Node::name).map(name -> " of " + name).orElse("");
        return result.with("source:  " + source + node);
    }

    private Verdict leaves(ServicePath path, ConnectionEnd end, PortSet port, boolean mayLeave) {
        ConnectionEnd client = path.client();
        if (!path.isAtClient()) {
            return atPort(path);
        }
        boolean isEvaluatedAgain = end.isContainer() || network.isFinalAtBridge(end.address());
        boolean isAllowed =
                mayLeave && (!isEvaluatedAgain || egress(client, end.address(), port).isAllowed());
        return verdicts.explained(isAllowed, client, Direction.EGRESS, end.address(), port);
    }
}
