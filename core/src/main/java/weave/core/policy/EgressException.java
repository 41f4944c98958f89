package weave.core.policy;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import weave.core.policy.Service.Backend;

/**
 * An address whose egress verdicts differ from those of its group, because it has service frontends
 * or is always reachable. Addresses with equal exceptions get equal verdicts from every side.
 *
 * @param group of the address as an ordinary one
 * @param isReachable see {@link Network#isAlwaysReachable}
 */
record EgressException(int group, boolean isReachable, List<Frontend> frontends) {
    /** The ports that one side allows for an address of a group. */
    @FunctionalInterface
    interface Lookup {
        PortSet of(int group, boolean isReachable);
    }

    /** A backend, reduced to what decides its verdict. */
    record Target(int group, boolean isReachable, int port) {}

    /**
     * @param targets the port is allowed if one of these is
     * @param isOrdinaryToo whether the port is also allowed as an ordinary one: if the node itself
     *     may respond, or no backend receives new connections and kube-proxy rejects them
     */
    record Frontend(Protocol protocol, int port, Set<Target> targets, boolean isOrdinaryToo) {
        boolean isAllowed(Lookup verdicts, PortSet ordinary) {
            for (Target target : targets) {
                if (verdicts.of(target.group, target.isReachable).contains(protocol, target.port)) {
                    return true;
                }
            }
            return isOrdinaryToo && ordinary.contains(protocol, port);
        }
    }

    static EgressException of(AddressPrefix address, Network network, Groups groups) {
        return new EgressException(
                groups.of(address),
                network.isAlwaysReachable(address),
                network.frontendsAt(address).stream()
                        .map(service -> frontend(service, network, groups))
                        .toList());
    }

    /** The exception for packets that no frontend has translated. */
    EgressException withoutFrontends() {
        return new EgressException(group, isReachable, List.of());
    }

    /**
     * Unready backends count, for the sake of their established connections. The exception is a
     * frontend that sends new connections outside the overlay, if no second evaluation would stop
     * those to a forbidden backend.
     */
    private static Frontend frontend(Service service, Network network, Groups groups) {
        List<Backend> eligible = network.eligible(service);
        boolean isFinalAtBridge = network.isFinalAtBridge(service.address());
        boolean isServedByNode = network.isServedByNode(service);
        if (isServedByNode && !isFinalAtBridge) {
            // Nothing would stop a packet that the node takes although only a backend is allowed.
            return new Frontend(service.protocol(), service.port(), Set.of(), true);
        }
        boolean isEvaluatedAgain =
                isFinalAtBridge
                        || eligible.stream()
                                .allMatch(one -> network.workload(one.address()).isPresent());
        Set<Target> targets = new HashSet<>();
        for (Backend backend : isEvaluatedAgain ? service.backends() : eligible) {
            AddressPrefix address = backend.address();
            targets.add(
                    new Target(
                            groups.of(address),
                            network.isAlwaysReachable(address),
                            backend.port()));
        }
        return new Frontend(
                service.protocol(), service.port(), targets, isServedByNode || eligible.isEmpty());
    }

    /** The ports that an egress side allows. A port of several services needs one to allow it. */
    PortSet allowed(Lookup verdicts) {
        PortSet ordinary = verdicts.of(group, isReachable);
        List<PortSet> allowed = new ArrayList<>();
        List<PortSet> withdrawn = new ArrayList<>();
        for (Frontend frontend : frontends) {
            if (frontend.isAllowed(verdicts, ordinary)) {
                allowed.add(PortSet.of(frontend.protocol, frontend.port, frontend.port));
            } else if (ordinary.contains(frontend.protocol, frontend.port)) {
                withdrawn.add(PortSet.of(frontend.protocol, frontend.port, frontend.port));
            }
        }
        PortSet rest = withdrawn.isEmpty() ? ordinary : ordinary.minus(PortSet.of(withdrawn));
        return rest.plus(PortSet.of(allowed));
    }
}
