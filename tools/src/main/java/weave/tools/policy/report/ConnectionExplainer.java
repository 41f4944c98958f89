package weave.tools.policy.report;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Direction;
import weave.core.policy.PortSet;
import weave.core.policy.Protocol;
import weave.core.policy.Service;
import weave.tools.policy.file.PolicyException;
import weave.tools.policy.file.PolicyFormatter;
import weave.tools.policy.report.EndResolver.Argument;
import weave.tools.policy.report.EndVerdicts.Verdict;
import weave.tools.policy.report.Explanation.Outcome;

/** {@code weave policy explain}: whether a connection is allowed, and which policies decide. */
public final class ConnectionExplainer {
    private static final int PORT_MAX = 65_535;
    private static final Verdict WITHIN_CONTAINER =
            new Verdict(true, "as the connection stays inside the container");

    private final PolicyState state;
    private final LearnedNames learned;
    private final EndResolver resolver;
    private final EndVerdicts verdicts;
    private final ServiceExplainer services;
    private final MasqueradingGap gaps;

    public ConnectionExplainer(PolicyState state, LearnedNames learned) {
        this.state = state;
        this.learned = learned;
        this.resolver = new EndResolver(state);
        this.verdicts = new EndVerdicts(state);
        this.services = new ServiceExplainer(state, resolver, verdicts);
        this.gaps = new MasqueradingGap(state, resolver, services);
    }

    /**
     * Explains one connection; in both address families if their verdicts differ.
     *
     * @param from an IP address, or the name of a container, service or node
     * @param to the same, or a domain name
     * @param port such as {@code 5432} or {@code udp/53}; empty for all ports
     * @throws PolicyException if an argument is invalid or names nothing
     */
    public String explain(String from, String to, String port) {
        return Explanation.text(explanations(from, to, port));
    }

    List<Explanation> explanations(String from, String to, String port) {
        List<Explanation> all = new ArrayList<>(enforced(from, to, port));
        if (!state.audit().isEmpty()) {
            List<Explanation> audited =
                    new ConnectionExplainer(state.withAuditEnforced(), learned)
                            .enforced(from, to, port);
            if (!verdicts(audited).equals(verdicts(all))) {
                all.add(
                        all.removeLast()
                                .withBlock("if the audited policies were enforced:", audited));
            }
        }
        return all;
    }

    private static List<String> verdicts(List<Explanation> all) {
        return all.stream().map(Explanation::verdict).toList();
    }

    private List<Explanation> enforced(String from, String to, String port) {
        if (state.applyNanos() == 0) {
            throw new PolicyException(
                    "the enforced policies are not known yet: "
                            + state.trouble().orElse("the daemon is starting"));
        }
        Argument destinations = resolver.resolveDestination(to);
        Set<Boolean> families = new HashSet<>();
        Map<String, Explanation> byVerdict = new LinkedHashMap<>();
        for (ConnectionEnd source : resolver.resolve(from).ends()) {
            boolean isIpv4 = source.address().isIpv4();
            for (ConnectionEnd destination : destinations.ends()) {
                if (destination.address().isIpv4() == isIpv4 && families.add(isIpv4)) {
                    Explanation one =
                            port.isEmpty()
                                    ? allPorts(source, destination)
                                    : onePort(
                                            source,
                                            destination,
                                            destinations.service(),
                                            port(port));
                    byVerdict.putIfAbsent(
                            one.verdict(), GroupNotes.annotate(one, state, source, destination));
                }
            }
        }
        if (byVerdict.isEmpty()) {
            throw new PolicyException(from + " and " + to + " have no common address family");
        }
        return List.copyOf(byVerdict.values());
    }

    /** The frontends at an address if it is a ClusterIP. */
    private List<Service> clusterIp(ConnectionEnd end) {
        return services.frontendsAt(end).stream()
                .filter(one -> one.kind() == Service.Kind.CLUSTER_IP)
                .filter(_ -> !end.isContainer() && end.node().isEmpty())
                .toList();
    }

    private Explanation onePort(
            ConnectionEnd source, ConnectionEnd destination, String service, PortSet port) {
        Optional<Service> frontend =
                services.frontendsAt(destination).stream()
                        .filter(one -> ServiceExplainer.port(one).equals(port))
                        .findFirst();
        if (frontend.isEmpty()
                && !service.isEmpty()
                && !services.isServedByNode(destination, port)) {
            throw new PolicyException(
                    "service " + service + " has no port " + PolicyFormatter.ports(port));
        }
        String target =
                " -> "
                        + frontend.map(one -> ServiceExplainer.label(one, destination.address()))
                                .orElse(destination.label())
                        + ", "
                        + PolicyFormatter.ports(port);
        List<Service> clients = clusterIp(source);
        if (clients.isEmpty()) {
            return connection(source.label() + target, source, destination, frontend, port);
        }
        // No packet has a ClusterIP as its source, so the service stands for its backends.
        List<Explanation> parts =
                clients.stream()
                        .flatMap(one -> one.eligible().stream())
                        .map(Service.Backend::address)
                        .distinct()
                        .map(resolver::at)
                        .map(one ->
                                connection("from " + one.label(), one, destination, frontend, port))
                        .toList();
        String subject = ServiceExplainer.label(clients.getFirst(), source.address()) + target;
        Explanation all = Explanation.of(subject, parts);
        return parts.isEmpty() ? all.with("note: the source has no ready backend") : all;
    }

    private Explanation connection(
            String subject,
            ConnectionEnd source,
            ConnectionEnd destination,
            Optional<Service> frontend,
            PortSet port) {
        DomainExplainer domains = new DomainExplainer(state, learned, source, destination);
        Explanation plain =
                frontend.isPresent()
                        ? services.explain(subject, source, destination, frontend.get())
                        : direct(subject, source, destination, domains.names(), port);
        Explanation named = domains.annotate(plain, port);
        return gaps.warning(source, destination, frontend, port).map(named::with).orElse(named);
    }

    private Explanation direct(
            String subject,
            ConnectionEnd source,
            ConnectionEnd destination,
            List<String> names,
            PortSet port) {
        if (isWithinContainer(source, destination)) {
            return Explanation.of(subject, WITHIN_CONTAINER, WITHIN_CONTAINER);
        }
        AddressPrefix seen = seenSource(source, destination);
        Explanation result =
                Explanation.of(
                        subject,
                        verdicts.leaves(source, destination.address(), names, port),
                        isFromOwnHost(source, destination)
                                ? Verdict.FROM_OWN_HOST
                                : verdicts.at(destination, Direction.INGRESS, seen, port));
        if (services.isServedByNode(destination, port)) {
            return result.with(
                    "note: this node has the ClusterIP; without NOTRACK rules for it, kube-proxy"
                            + " translates it and the backend's verdict applies");
        }
        if (!source.isContainer() && source.node().isEmpty()) {
            return withMasqueradingNote(result, destination, port);
        }
        if (result.outcome() == Explanation.Outcome.BLOCKED && mayHost(source, destination)) {
            return result.with(
                    "note: it passes if the container runs on that node; run explain there");
        }
        return source.node()
                .filter(node -> node.bridgeAddresses().isEmpty() && destination.isContainer())
                .filter(_ -> !isFromOwnHost(source, destination))
                .map(node ->
                        result.with(
                                "note: no bridge address of "
                                        + node.name()
                                        + " is known, so traffic from its bridge does not count as"
                                        + " the node's"))
                .orElse(result);
    }

    /** Adds the outcome for an outside client that this host forwards, if that differs. */
    private Explanation withMasqueradingNote(
            Explanation direct, ConnectionEnd destination, PortSet port) {
        if (destination.isLocalContainer() && state.enforced().keepsClientAddresses()) {
            return direct;
        }
        return state.enforced()
                .network()
                .localNode()
                .flatMap(node -> EndVerdicts.bridgeAddress(node, destination.address()))
                .map(bridge -> verdicts.at(destination, Direction.INGRESS, bridge, port))
                .map(verdict -> verdict.isAllowed() ? Outcome.PASSES : Outcome.BLOCKED)
                .filter(outcome -> outcome != direct.outcome())
                .map(outcome ->
                        direct.with("note: if this host masquerades it, it " + outcome.text()))
                .orElse(direct);
    }

    private static boolean isWithinContainer(ConnectionEnd source, ConnectionEnd destination) {
        return source.isContainer() && source.address().equals(destination.address());
    }

    private static boolean isFromOwnHost(ConnectionEnd source, ConnectionEnd destination) {
        return source.isLocalNode() && destination.isLocalContainer();
    }

    /** A host reaches containers from its bridge address. */
    private static AddressPrefix seenSource(ConnectionEnd source, ConnectionEnd destination) {
        return source.node()
                .filter(node -> !node.bridgeAddresses().contains(source.address()))
                .flatMap(node -> EndVerdicts.bridgeAddress(node, destination.address()))
                .orElse(source.address());
    }

    private Explanation allPorts(ConnectionEnd source, ConnectionEnd destination) {
        if (!clusterIp(source).isEmpty()) {
            throw new PolicyException("the source is a service: add a port, such as 5432");
        }
        List<Service> frontends = clusterIp(destination);
        if (!frontends.isEmpty()) {
            return allFrontends(source, destination, frontends);
        }
        DomainExplainer domains = new DomainExplainer(state, learned, source, destination);
        boolean isInside = isWithinContainer(source, destination);
        AddressPrefix seen = seenSource(source, destination);
        PortSet egress =
                isInside
                        ? PortSet.ALL
                        : verdicts.mayLeave(source, destination.address(), domains.names());
        PortSet ingress =
                isInside || isFromOwnHost(source, destination)
                        ? PortSet.ALL
                        : verdicts.allowed(destination, Direction.INGRESS, seen);
        Explanation result =
                new Explanation(
                        source.label() + " -> " + destination.label(),
                        Outcome.PASSES,
                        egress.isEmpty(),
                        Optional.empty(),
                        List.of(
                                "may leave:  " + formatPorts(egress),
                                "may arrive: " + formatPorts(ingress)));
        for (String rule :
                verdicts.denials(source, Direction.EGRESS, destination.address(), egress)) {
            result = result.with("denied at egress by " + rule);
        }
        for (String rule : verdicts.denials(destination, Direction.INGRESS, seen, ingress)) {
            result = result.with("denied at ingress by " + rule);
        }
        if (!services.frontendsAt(destination).isEmpty()) {
            result = result.with("note: services use this address; add a port for their backends");
        }
        return domains.annotate(result, PortSet.ALL).passing(egress.common(ingress));
    }

    private Explanation allFrontends(
            ConnectionEnd source, ConnectionEnd destination, List<Service> frontends) {
        List<Explanation> parts = new ArrayList<>();
        PortSet passing = PortSet.NONE;
        for (Service frontend : frontends) {
            PortSet port = ServiceExplainer.port(frontend);
            Explanation part =
                    services.explain(PolicyFormatter.ports(port), source, destination, frontend);
            parts.add(part);
            passing = part.outcome() == Outcome.PASSES ? passing.plus(port) : passing;
        }
        String label = ServiceExplainer.label(frontends.getFirst(), destination.address());
        boolean isMixed = parts.stream().anyMatch(part -> part.outcome() == Outcome.MIXED);
        Explanation all = Explanation.of(source.label() + " -> " + label, parts);
        return isMixed ? all : all.passing(passing);
    }

    private static String formatPorts(PortSet ports) {
        return ports.isEmpty() ? "nothing" : PolicyFormatter.ports(ports);
    }

    private static PortSet port(String text) {
        String[] parts = text.split("/", -1);
        String number = parts[parts.length - 1];
        Optional<Protocol> protocol =
                parts.length == 1
                        ? Optional.of(Protocol.TCP)
                        : Protocol.of(parts[0].toUpperCase(Locale.ROOT));
        boolean isPort =
                parts.length <= 2
                        && protocol.isPresent()
                        && number.matches("[0-9]{1,5}")
                        && Integer.parseInt(number) <= PORT_MAX;
        if (!isPort) {
            throw new PolicyException(
                    "invalid port \"" + text + "\": expected one like 5432, udp/53 or sctp/5000");
        }
        int port = Integer.parseInt(number);
        return PortSet.of(protocol.get(), port, port);
    }

    /** This host does not know on which other node a remote container runs. */
    private static boolean mayHost(ConnectionEnd node, ConnectionEnd container) {
        return node.node().isPresent()
                && !node.isLocalNode()
                && container.isContainer()
                && !container.isLocalContainer();
    }
}
