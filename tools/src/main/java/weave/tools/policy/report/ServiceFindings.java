package weave.tools.policy.report;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Network;
import weave.core.policy.PolicyTables;
import weave.core.policy.Service;
import weave.core.policy.Service.Backend;
import weave.core.policy.Side;
import weave.core.policy.TableLookup;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;

/** Finds the services for which this host's egress policies do not do what they seem to say. */
public final class ServiceFindings {
    private final Network network;
    private final TableLookup lookup;
    private final List<Side> sides;

    /** The first container of each restricted egress side, by the side's number. */
    private final Map<Integer, String> clients = new TreeMap<>();

    private ServiceFindings(Network network, PolicyTables tables) {
        this.network = network;
        this.lookup = new TableLookup(tables);
        this.sides = tables.sides();
        tables.containers()
                .forEach((client, own) ->
                        clients.merge(own.egress(), client.fullName(), ServiceFindings::first));
        clients.remove(PolicyTables.OPEN);
    }

    private static String first(String one, String other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    public static List<Finding> of(Network network, PolicyTables tables) {
        return find(network, tables, new HashMap<>());
    }

    /** The policies that a service's unchecked backends get past, each with one such finding. */
    static Map<String, Finding> byPolicy(Network network, PolicyTables tables) {
        Map<String, Finding> byPolicy = new HashMap<>();
        find(network, tables, byPolicy);
        return byPolicy;
    }

    private static List<Finding> find(
            Network network, PolicyTables tables, Map<String, Finding> bypassed) {
        if (tables.containers().values().stream()
                .allMatch(one -> one.egress() == PolicyTables.OPEN)) {
            return List.of();
        }
        List<Service> suspects =
                network.services().stream()
                        .filter(one -> network.isServedByNode(one) || isUnchecked(network, one))
                        .toList();
        if (suspects.isEmpty()) {
            return List.of();
        }
        ServiceFindings finder = new ServiceFindings(network, tables);
        Map<String, Finding> byService = new TreeMap<>();
        for (Service service : suspects) {
            finder.check(service, bypassed)
                    .ifPresent(one -> byService.putIfAbsent(service.name(), one));
        }
        return new ArrayList<>(byService.values());
    }

    private static boolean isUnchecked(Network network, Service service) {
        return !network.isFinalAtBridge(service.address())
                && service.backends().stream().anyMatch(one -> isOutside(network, one));
    }

    private static boolean isOutside(Network network, Backend backend) {
        return network.workload(backend.address()).isEmpty();
    }

    private Optional<Finding> check(Service service, Map<String, Finding> bypassed) {
        List<Backend> backends = network.eligible(service);
        for (int side : clients.keySet()) {
            List<Backend> forbidden =
                    backends.stream()
                            .filter(one -> !allows(side, service, one.address(), one.port()))
                            .toList();
            if (forbidden.size() == backends.size()) {
                continue;
            }
            Optional<Finding> finding =
                    network.isServedByNode(service)
                            ? servedByNode(side, service)
                            : forbidden.stream()
                                    .filter(one -> isOutside(network, one))
                                    .findFirst()
                                    .map(one -> unchecked(side, service, one));
            if (finding.isPresent()) {
                if (!network.isServedByNode(service)) {
                    sides.get(side - 1)
                            .policies()
                            .forEach(name -> bypassed.putIfAbsent(name, finding.get()));
                }
                return finding;
            }
        }
        return Optional.empty();
    }

    private boolean allows(int side, Service service, AddressPrefix address, int port) {
        return lookup.allowedFinal(side, address).contains(service.protocol(), port);
    }

    private Optional<Finding> servedByNode(int side, Service service) {
        if (allows(side, service, service.address(), service.port())) {
            return Optional.empty();
        }
        return Optional.of(
                Finding.warn(
                        Reasons.SERVICE_ADDRESS_ON_NODE,
                        service.name(),
                        "%s may reach the backends of service %s but not %s, which this node serves"
                                .formatted(clients.get(side), service.name(), service.address()),
                        remedy(side, service)));
    }

    /** No NetworkPolicy overrides an Admin rule, and a new one would isolate the container. */
    private String remedy(int side, Service service) {
        AddressPrefix address = service.address();
        return sides.get(side - 1)
                .judge(network.remote(address), ServiceExplainer.port(service))
                .decision()
                .map(deny -> "accept " + address + " with networks before " + RuleText.of(deny))
                .orElse("allow " + address + " with an ipBlock in the egress policy");
    }

    private Finding unchecked(int side, Service service, Backend backend) {
        return Finding.warn(
                Reasons.SERVICE_BACKEND_UNCHECKED,
                service.name(),
                "%s can reach %s through service %s, although its policy allows only other backends"
                        .formatted(clients.get(side), backend.address(), service.name()),
                "allow all of the service's backends or none, or set net.bridge.bridge-nf-call-%s=1"
                                .formatted(service.address().isIpv4() ? "iptables" : "ip6tables")
                        + " and run kube-proxy in iptables or nftables mode");
    }
}
