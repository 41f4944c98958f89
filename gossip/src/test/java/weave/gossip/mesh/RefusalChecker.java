package weave.gossip.mesh;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.membership.HostIdentity;
import weave.gossip.membership.MeshMembership;

/** Checks that a refused or failed request has changed nothing and blocks nothing, on any host. */
final class RefusalChecker {
    /** A host that allocates this fast before a request is checked after it. */
    private static final double PROMPT_SECONDS = 2;

    /** Allows for donors that deny, but not for the 20 s or 60 s of a join's hold. */
    private static final double ALLOCATION_SECONDS = 15;

    /** Long enough for any change to be stored and gossiped. */
    private static final double SPREAD_SECONDS = 2;

    /** Longer than a host's wait before its first ring, and than a round of periodic gossip. */
    private static final double REST_SECONDS = 35;

    private static final String PROBE = "probe";

    private final HistoryNetwork network;
    private final List<HistoryHost> allocating;
    private final List<State> before;

    /** What a user can see of one host. */
    private record State(
            HistoryHost host,
            HostIdentity identity,
            HistoryHost.Records known,
            HistoryHost.Records stored,
            List<String> ring,
            List<List<Cidr>> addresses,
            List<String> directPeers,
            Set<PeerName> neighbours) {
        static State of(HistoryHost host) {
            return new State(
                    host,
                    host.identity,
                    host.known,
                    host.stored,
                    host.allocator().status().entries().stream()
                            .map(it -> it.token() + " " + it.peer())
                            .toList(),
                    host.machine.interfaces.keySet().stream()
                            .map(host.allocator().all()::get)
                            .toList(),
                    host.router().given(),
                    host.router().membership().neighbours().stream()
                            .map(MeshMembership.Neighbour::name)
                            .collect(Collectors.toSet()));
        }
    }

    private RefusalChecker(HistoryNetwork network, List<HistoryHost> allocating) {
        this.network = network;
        this.allocating = allocating;
        this.before = states(network);
    }

    /** For a request that is answered at once. */
    static void checkAround(HistoryNetwork network, Runnable request) {
        List<State> before = states(network);
        request.run();
        assertEquals(before, states(network), "a refused request has changed a host");
    }

    /**
     * For a request that takes time: lets the network come to rest, and notes which hosts allocate.
     *
     * @return empty if an ephemeral host may expire meanwhile
     */
    static Optional<RefusalChecker> beforeRequest(HistoryNetwork network) {
        network.hosts.forEach(it -> it.machine.cancelPending());
        network.members.settle();
        boolean wasAtRest = isAtRest(network);
        // A first allocation would create the ring that a request must not create or drop.
        List<HistoryHost> allocating = new ArrayList<>(network.hosts(RefusalChecker::isNew));
        allocating.addAll(allocate(network, network.hosts(HistoryHost::hasRing), PROMPT_SECONDS));
        List<State> last;
        do {
            last = states(network);
            network.pass(REST_SECONDS);
        } while (!last.equals(states(network)));
        return Optional.of(new RefusalChecker(network, allocating))
                .filter(_ -> wasAtRest && isAtRest(network));
    }

    void checkAfterRefusal() {
        network.pass(SPREAD_SECONDS);
        List<State> after = states(network);
        for (int i = 0; i < after.size(); i++) {
            // A connection that was due anyway brings changes of its own.
            if (!before.get(i).neighbours().containsAll(after.get(i).neighbours())) {
                return;
            }
        }
        network.note("refusal checked");
        for (int i = 0; i < after.size(); i++) {
            assertEquals(before.get(i), after.get(i), "a refused request has changed a host");
        }
        assertEquals(
                allocating,
                allocate(network, allocating, ALLOCATION_SECONDS),
                "the hosts that allocate after a refused request");
    }

    /** Whether no host is about to expire another, or to request or withhold addresses. */
    private static boolean isAtRest(HistoryNetwork network) {
        return network.hosts(HistoryHost::isUp).stream()
                        .noneMatch(it ->
                                it.allocator().isChecking()
                                        || it.daemon.ipam().isJoinPending()
                                        || !it.allocator().status().conflicts().isEmpty())
                && network.certified().stream()
                        .allMatch(host ->
                                host.membership().administration().ephemeralHosts().stream()
                                        .allMatch(it ->
                                                host.router().peers().find(it.name()).isPresent()));
    }

    /** Whether a host is alone, without a ring, and free to create one. */
    private static boolean isNew(HistoryHost host) {
        return host.isUp()
                && host.isUnspoilt
                && !host.hasRing()
                && !host.isDiskFull()
                && host.router().peers().count() == 1;
    }

    /** Returns the hosts that have got an address in time. */
    private static List<HistoryHost> allocate(
            HistoryNetwork network, List<HistoryHost> hosts, double seconds) {
        hosts.forEach(it -> it.machine.attach(PROBE));
        network.passUntil(
                seconds, () -> hosts.stream().noneMatch(it -> it.machine.isPending(PROBE)));
        List<HistoryHost> served =
                hosts.stream().filter(it -> it.machine.interfaces.containsKey(PROBE)).toList();
        for (HistoryHost host : hosts) {
            host.machine.cancelPending();
            host.machine.detach(PROBE);
        }
        return served;
    }

    private static List<State> states(HistoryNetwork network) {
        return network.hosts(HistoryHost::isUp).stream().map(State::of).toList();
    }
}
