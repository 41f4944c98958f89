package weave.tools.mesh.hosts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.function.Supplier;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.gossip.containers.Entry;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.store.StateStore;
import weave.linux.LinuxException;
import weave.tools.daemon.Service;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.report.Report;
import weave.tools.host.firewall.BridgeFilters;
import weave.tools.host.monitor.HostSnapshot;
import weave.tools.host.monitor.HostState;
import weave.tools.support.http.Routes;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Announces this host's bridge addresses, whether or not it enforces policies: other hosts may. It
 * also lists the addresses and versions of all hosts. With policy, it probes for those that are not
 * announced, and retains those of absent hosts.
 *
 * <pre>
 *   LocalHost ───────────────▶ HostGossip ─▶ mesh
 *   HostGossip, BridgeProbe ─▶ HostTable ──▶ SavedHosts, nodes()
 * </pre>
 */
public final class HostService implements Service {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

    /** Announcements within this interval are processed together. */
    private static final Duration COALESCE_INTERVAL = Duration.ofMillis(100);

    private final HostState state;
    private final NodeConfig config;
    private final ControlLoop loop;
    private final StateStore store;
    private final boolean hasPolicy;
    private final HostGossip gossip;
    private final HostTable table;
    private final BridgeProbe probe = new BridgeProbe();
    private final Task task =
            new Task("hosts", this::refresh)
                    .every(POLL_INTERVAL)
                    .failsWith("cannot read the addresses of hosts");

    /** Addresses by which peers have known this host; they outlast the connections. */
    private final Set<AddressPrefix> knownAddresses = new HashSet<>();

    private Optional<Entry> announced = Optional.empty();

    /** This host first; empty until its addresses have been read. */
    private volatile List<Node> nodes = List.of();

    private volatile Map<PeerName, Node> peers = Map.of();
    private volatile Set<AddressPrefix> finalAtBridge = Set.of();
    private volatile List<String> withoutAudit = List.of();
    private volatile Runnable listener = () -> {};

    /** {@code null} until the host has been read. */
    private Local local;

    /**
     * This host, and the inputs that it was derived from: a host may have thousands of addresses.
     */
    private record Local(
            List<?> inputs,
            LocalHost host,
            Node node,
            Entry entry,
            Set<AddressPrefix> finalAtBridge) {}

    /** Read in one task, so that a poll wakes the control loop only once. */
    private record MeshView(
            Set<AddressPrefix> ownAddresses,
            List<Node> others,
            Set<PeerName> revoked,
            List<String> withoutAudit) {}

    /**
     * @param mesh has not started yet
     * @param ring called on the control loop; empty without IPAM
     * @param ipv6 gives the IPv6 twins of a range
     */
    public HostService(
            HostState state,
            NodeConfig config,
            MeshRouter mesh,
            ControlLoop loop,
            StateStore store,
            Optional<Supplier<IpamStatus>> ring,
            Function<Cidr, Optional<Ipv6Mapping>> ipv6,
            boolean hasPolicy) {
        this.state = state;
        this.config = config;
        this.loop = loop;
        this.store = store;
        this.hasPolicy = hasPolicy;
        Runnable changed = hasPolicy ? () -> task.triggerAfter(COALESCE_INTERVAL) : () -> {};
        this.gossip = new HostGossip(mesh, loop, ring, ipv6, changed);
        this.table = new HostTable(hasPolicy ? SavedHosts.read(store) : Map.of(), loop.nanoTime());
        if (hasPolicy) {
            gossip.askPeers();
        }
    }

    @Override
    public String name() {
        return "hosts";
    }

    /** Reads this host's addresses at once, because the first policies wait for them. */
    @Override
    public void begin(Scheduler scheduler) {
        try {
            publish(describe(Set.of()), table.hosts().values());
        } catch (LinuxException _) {
            // The task reports and retries it.
        }
        scheduler.start(task);
    }

    private void refresh() throws InterruptedException, ExecutionException {
        MeshView view =
                onLoop(() ->
                        new MeshView(
                                gossip.ownAddresses(),
                                hasPolicy ? List.of() : gossip.others(),
                                gossip.revokedAmong(peers.keySet()),
                                hasPolicy ? gossip.withoutAudit() : List.of()));
        table.remove(view.revoked());
        withoutAudit = view.withoutAudit();
        Set<AddressPrefix> seen = view.ownAddresses();
        Local now = describe(seen);
        Entry entry = now.entry();
        // Not before the first connection: peers would replace a complete record with an empty one.
        if (announced.map(last -> !last.equals(entry)).orElse(!seen.isEmpty())) {
            loop.execute(() -> gossip.announce(entry));
            announced = Optional.of(entry);
        }
        try {
            if (hasPolicy) {
                updateTable(now.host());
            }
        } finally {
            publish(now, hasPolicy ? table.hosts().values() : view.others());
        }
    }

    private void updateTable(LocalHost host) throws InterruptedException, ExecutionException {
        HostTable.Peers known = onLoop(gossip::peers);
        boolean areAllAnnounced =
                known.silent().isEmpty()
                        && known.announced().keySet().containsAll(table.hosts().keySet());
        Map<AddressPrefix, Long> neighbours = Map.of();
        try {
            if (!areAllAnnounced && host.bridge().isPresent()) {
                neighbours = probe.poll(host.bridge().get(), table, known, loop.nanoTime());
            }
        } finally {
            // Announcements count even if the kernel refuses a probe.
            table.update(known, neighbours, loop.nanoTime());
        }
    }

    private <T> T onLoop(Supplier<T> task) throws InterruptedException, ExecutionException {
        return CompletableFuture.supplyAsync(task, loop).get();
    }

    private Local describe(Set<AddressPrefix> seen) {
        HostSnapshot snapshot = state.snapshot();
        List<?> inputs = List.of(snapshot, seen, hasPolicy ? BridgeFilters.sysctlMark() : 0);
        if (local == null || !local.inputs().equals(inputs)) {
            LocalHost host = LocalHost.of(snapshot, config.bridge());
            knownAddresses.addAll(seen);
            knownAddresses.retainAll(Set.copyOf(host.reachable()));
            Node node = localNode(host);
            Set<AddressPrefix> families = hasPolicy ? host.finalAtBridge() : Set.of();
            local = new Local(inputs, host, node, gossip.entry(node, host), families);
        }
        return local;
    }

    private Node localNode(LocalHost host) {
        return new Node(
                config.nickname(),
                host.identifying(knownAddresses),
                LocalHost.prefixes(host.bridgeAddresses()),
                host.bridge().map(link -> OptionalLong.of(link.mac())).orElse(OptionalLong.empty()),
                host.reachable(),
                true);
    }

    private void publish(Local now, Collection<Node> others) {
        if (hasPolicy) {
            peers = Map.copyOf(table.hosts());
            Set<AddressPrefix> families = now.finalAtBridge();
            if (!families.equals(finalAtBridge)) {
                finalAtBridge = families;
                listener.run();
            }
        }
        List<Node> all = new ArrayList<>(List.of(now.node()));
        all.addAll(others);
        if (!all.equals(nodes)) {
            nodes = List.copyOf(all);
            listener.run();
            if (hasPolicy) {
                SavedHosts.write(store, table.hosts());
            }
        }
    }

    /** All hosts, this one first; the same list until one changes. */
    public List<Node> nodes() {
        return nodes;
    }

    /** The other hosts, also absent ones; empty without policy. */
    public Map<PeerName, Node> peers() {
        return peers;
    }

    /** The address families for which {@link weave.core.policy.Network#isFinalAtBridge} holds. */
    public Set<AddressPrefix> finalAtBridge() {
        return finalAtBridge;
    }

    /** The nicknames of the peers that would enforce an audited policy; empty without policy. */
    public List<String> withoutAudit() {
        return withoutAudit;
    }

    /** Sets the one listener for changes of {@link #nodes} and {@link #finalAtBridge}. */
    public void onChange(Runnable changed) {
        listener = changed;
    }

    /** Network policy replaces the route, because it also knows the cluster's nodes. */
    @Override
    public void addRoutes(Routes routes) {
        KnownHosts.addRoute(routes, () -> KnownHosts.of(nodes, false));
    }

    @Override
    public Report addTo(Report report) {
        return report.with(gossip.versions());
    }

    @Override
    public Optional<String> trouble() {
        return task.trouble();
    }

    @Override
    public void close() {
        task.cancel();
    }
}
