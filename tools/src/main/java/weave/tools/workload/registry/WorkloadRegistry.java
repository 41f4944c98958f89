package weave.tools.workload.registry;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.gossip.store.StateStore;
import weave.tools.host.monitor.HostState;
import weave.tools.support.KeyedSequencer;
import weave.tools.workload.namespace.AttachedContainers;
import weave.tools.workload.namespace.Identity;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/**
 * The one list of workloads, of this host and of all others.
 *
 * <pre>
 *   attach, CNI ─────────────────▶ ┐             ┌─▶ listeners: policy, DNS names, gossip
 *   Docker, by RuntimeReconciler ▶ ├─ registry ──┤
 *   the kernel, by PortScanner ──▶ │             └─▶ snapshots: DNS server, ps, trace, the page
 *   gossip, the API server ──────▶ ┘
 * </pre>
 *
 * Any thread may read a {@link #snapshot}. Reports about local workloads return when the listeners
 * have run, so the control loop must not make them. After a restart the registry is rebuilt from
 * the kernel and the runtime, within the limits of the {@link PortRecord} if policy is on.
 */
public final class WorkloadRegistry {
    private static final Logger LOG = System.getLogger("weaved.containers");

    private final HostState host;
    private final PeerName self;
    private final String bridge;
    private final PortScanner scanner = new PortScanner();
    private final Optional<? extends ContainerRuntime> runtime;
    private final List<WorkloadListener> listeners = new CopyOnWriteArrayList<>();

    /** Listeners may block for seconds, so reports are ordered only for the same id. */
    private final KeyedSequencer reports = new KeyedSequencer();

    private volatile WorkloadSnapshot snapshot = WorkloadSnapshot.EMPTY;
    private volatile Optional<PortRecord> portRecord = Optional.empty();

    /**
     * @param runtime provides the names and labels of containers; empty if there is none
     */
    public WorkloadRegistry(
            HostState host,
            PeerName self,
            String bridge,
            Optional<? extends ContainerRuntime> runtime) {
        this.host = host;
        this.self = self;
        this.bridge = bridge;
        this.runtime = runtime;
    }

    /** The host whose ports it lists. */
    public HostState host() {
        return host;
    }

    public WorkloadSnapshot snapshot() {
        return snapshot;
    }

    /**
     * Sets whether addresses are identities, as they are in network policies. Those of each port
     * are then stored, and a restart accepts no others. Must be called before the first report.
     */
    public void protectIdentities(boolean isOn, StateStore store) {
        if (isOn) {
            portRecord = Optional.of(new PortRecord(host, store));
        } else {
            PortRecord.discard(store);
        }
    }

    public boolean protectsIdentities() {
        return portRecord.isPresent();
    }

    /** What the previous daemon has left. Valid after {@link #protectIdentities}. */
    public Predecessor predecessor() {
        return portRecord.map(PortRecord::predecessor).orElse(Predecessor.NONE);
    }

    /** The previous daemon on this host, as far as network policy is concerned. */
    public enum Predecessor {
        /** It enforced no policy, or its ports are gone, as after a reboot. */
        NONE,
        /** A release that enforced policy, but did not save the other hosts' workloads. */
        WITHOUT_SAVED_WORKLOADS,
        WITH_SAVED_WORKLOADS
    }

    void savePorts() {
        portRecord.ifPresent(record -> record.save(() -> snapshot.localInterfaces()));
    }

    /** Adds a listener for the changes from now on. */
    public void addListener(WorkloadListener listener) {
        listeners.add(listener);
    }

    /**
     * The runtime's record of a local container. Blocks if the runtime has to be queried.
     *
     * @return empty if that is no container id, or none of the runtime's
     * @throws IOException if the runtime does not respond
     */
    public Optional<RuntimeContainer> container(String id) throws IOException {
        Optional<RuntimeContainer> known = snapshot.local(id).flatMap(Workload::container);
        return known.isPresent() || runtime.isEmpty() || !Identity.isContainerId(id)
                ? known
                : runtime.get().container(id);
    }

    /**
     * Reports an interface, or further addresses of one.
     *
     * @param name {@code namespace/name} for a pod; empty if unknown, or if the runtime knows it
     */
    public void attached(String id, String name, Interface added) {
        report(id, name, () -> added);
        // CNI does not wait for the disk: a port without an entry is unrestricted until the scan.
        if (added.source() == Source.ATTACH) {
            savePorts();
        }
    }

    /** Reports an endpoint that Docker is about to move into a container. Does not query Docker. */
    public void joining(String id, String name, Map<String, String> labels, Interface added) {
        UnaryOperator<Workload> join =
                one ->
                        one.isPod()
                                ? one
                                : attach(one, "", Optional.empty(), added).called("", name, labels);
        reports.run(id, () -> update(id, join));
    }

    /** Reports an interface as read from inside its container, which may have reconfigured it. */
    public void observed(String id, String name, Interface found) {
        report(id, name, () -> restricted(found));
    }

    /** Reads the interfaces behind ports from the kernel, {@link #restricted}, by port. Blocks. */
    public Map<Integer, Interface> read(Set<Integer> ports) {
        Map<Integer, Interface> interfaces = new HashMap<>();
        for (AttachedContainers.Attached one : AttachedContainers.behind(ports)) {
            var found = new Interface(Source.DISCOVERED, one.port(), one.mac(), one.addresses());
            interfaces.put(one.port(), restricted(found));
        }
        return interfaces;
    }

    /** The interface without the addresses that its port is known not to own. */
    public Interface restricted(Interface found) {
        return portRecord.map(record -> record.restrict(found)).orElse(found);
    }

    /** The interface is evaluated under the registry's lock. */
    private void report(String id, String name, Supplier<Interface> added) {
        reports.run(
                id,
                () -> {
                    Optional<RuntimeContainer> container =
                            name.isEmpty() ? containerIfReachable(id) : Optional.empty();
                    update(id, one -> attach(one, name, container, added.get()));
                });
    }

    /**
     * Reports that the workloads at a port are a pod.
     *
     * @param name {@code namespace/name}
     * @param isOwn whether an address is the pod's; the port loses all others
     */
    public void identified(int port, String name, Predicate<Cidr> isOwn) {
        List<Workload> sharers;
        synchronized (this) {
            sharers = snapshot.localAt(port);
            List<Interface> verified =
                    snapshot.localInterfaces().stream()
                            .filter(own -> own.port() == port)
                            .map(own -> own.with(isOwn))
                            .toList();
            portRecord.ifPresent(record -> record.limitTo(port, verified));
        }
        UnaryOperator<Workload> identify =
                one -> named(one, name, Optional.empty()).at(port, own -> own.with(isOwn));
        // A concurrent report may have replaced a workload under another id.
        while (!sharers.isEmpty()) {
            sharers.forEach(one -> reports.run(one.id(), () -> update(one.id(), identify)));
            sharers =
                    snapshot.localAt(port).stream()
                            .filter(one -> !one.displayName().equals(name))
                            .toList();
        }
        savePorts();
    }

    /** Reports an interface's new MAC. It is ignored if another workload has it. */
    public void macChanged(String id, int port, long mac) {
        UnaryOperator<Workload> change = one -> one.at(port, own -> withMacIfFree(own, mac));
        reports.run(id, () -> update(id, change));
    }

    private Interface withMacIfFree(Interface own, long mac) {
        return own.mac() == mac || snapshot.hasMac(mac) ? own : own.withMac(mac);
    }

    /** If the runtime does not respond, its next comparison supplies the name and the labels. */
    private Optional<RuntimeContainer> containerIfReachable(String id) {
        try {
            return container(id);
        } catch (IOException e) {
            LOG.log(Level.DEBUG, "{0} has no name and labels yet: {1}", id, e.getMessage());
            return Optional.empty();
        }
    }

    private static Workload named(Workload one, String name, Optional<RuntimeContainer> container) {
        int slash = name.indexOf('/');
        if (name.isEmpty()) {
            return container.filter(_ -> !one.isPod()).map(one::with).orElse(one);
        }
        return one.called(
                name.substring(0, Math.max(0, slash)), name.substring(slash + 1), Map.of());
    }

    private Workload attach(
            Workload one, String name, Optional<RuntimeContainer> container, Interface added) {
        if (added.source() == Source.DISCOVERED && isIdentified(added.port())) {
            return one;
        }
        List<Interface> interfaces = new ArrayList<>(one.interfaces());
        interfaces.removeIf(own -> own.port() == added.port() && own.source() != added.source());
        interfaces.replaceAll(own ->
                own.port() == added.port() ? withMacIfFree(added.addedTo(own), added.mac()) : own);
        if (interfaces.stream().noneMatch(own -> own.port() == added.port())) {
            interfaces.add(added);
        }
        String known = name.isEmpty() ? discoveredPod(added) : name;
        return named(one, known, container).with(interfaces);
    }

    /** The name of the discovered pod that a report replaces, perhaps under another id; or "". */
    private String discoveredPod(Interface added) {
        return snapshot.localAt(added.port()).stream()
                .filter(Workload::isPod)
                .filter(one -> one.interfaces().stream().allMatch(Interface::isDiscovered))
                .map(Workload::displayName)
                .findFirst()
                .orElse("");
    }

    private boolean isIdentified(int port) {
        return snapshot.localInterfaces().stream()
                .anyMatch(own -> own.port() == port && !own.isUnconfigured());
    }

    /** Reports that a workload has lost addresses. An interface goes with its last address. */
    public void detached(String id, Collection<Cidr> addresses) {
        UnaryOperator<Workload> detach =
                one ->
                        one.with(
                                one.interfaces().stream()
                                        .map(own -> own.without(addresses))
                                        .filter(own -> !own.addresses().isEmpty())
                                        .toList());
        reports.run(id, () -> update(id, detach));
    }

    /**
     * Reports that a container has ended. Its interfaces in Docker networks follow the runtime
     * alone: if it still has one, it has only lost its other interfaces, or was started again.
     */
    public void ended(String id) {
        reports.run(
                id,
                () -> {
                    update(id, one -> without(one, own -> !own.isOfDockerNetwork()));
                    if (snapshot.local(id).isEmpty()) {
                        publish(listener -> listener.containerEnded(id));
                    }
                });
    }

    /** Reports that a port no longer leads to a workload. */
    public void portRemoved(int port) {
        Predicate<Interface> isGone = own -> own.port() == port;
        for (Workload known : snapshot.local()) {
            if (known.interfaces().stream().anyMatch(isGone)) {
                reports.run(known.id(), () -> update(known.id(), one -> without(one, isGone)));
            }
        }
    }

    /**
     * Adds the ports of the bridge that no service has reported. Blocks.
     *
     * @return whether all ports were known, with their addresses
     * @throws weave.linux.LinuxException if the kernel refuses
     */
    public boolean scanPorts() {
        return scanner.scan(host, bridge, this);
    }

    /** The indexes of the local workloads' ports. */
    public List<Integer> ports() {
        return snapshot.localInterfaces().stream().map(Interface::port).distinct().toList();
    }

    /** Sets the pods that the API server lists. The collection must not change afterwards. */
    public synchronized void setPods(Collection<weave.core.policy.Workload> pods) {
        snapshot = snapshot.withPods(pods);
    }

    /** Sets the {@link WorkloadSnapshot#retained} workloads. */
    public synchronized void setRetained(List<Workload> workloads) {
        snapshot = snapshot.withRetained(workloads);
    }

    /**
     * Reports the runtime's current record of a container.
     *
     * @param endpoints all its interfaces in Docker networks of our driver
     */
    public void updated(RuntimeContainer container, List<Interface> endpoints) {
        List<Integer> ports = endpoints.stream().map(Interface::port).toList();
        UnaryOperator<Workload> replace =
                one -> {
                    List<Interface> interfaces = new ArrayList<>(one.interfaces());
                    interfaces.removeIf(own ->
                            own.source() == Source.DOCKER_NETWORK || ports.contains(own.port()));
                    interfaces.addAll(endpoints);
                    return one.isPod() ? one : one.with(container).with(interfaces);
                };
        reports.run(container.id(), () -> update(container.id(), replace));
    }

    /** Reports that a container has left a shared namespace, where its addresses stay in use. */
    public void handOver(String from, String to, int port) {
        Predicate<Interface> isShared = own -> own.port() == port;
        if (from.equals(to)) {
            return;
        }
        snapshot.local(from).stream()
                .flatMap(one -> one.interfaces().stream())
                .filter(isShared)
                .map(own -> new Interface(own.source(), port, own.mac(), own.addresses()))
                .forEach(unnamed -> attached(to, "", unnamed));
        reports.run(from, () -> update(from, one -> without(one, isShared)));
    }

    /** Reports that the runtime has stopped a container, which disconnects it from its networks. */
    public void stopped(String id) {
        Predicate<Interface> isEndpoint = own -> own.source() == Source.DOCKER_NETWORK;
        reports.run(id, () -> update(id, one -> without(one, isEndpoint)));
    }

    public void runtimeSynchronized() {
        publish(WorkloadListener::runtimeSynchronized);
    }

    /** Sets what the peers announce; the first reader evaluates it. On the control loop. */
    void setGossiped(Supplier<List<Workload>> workloads) {
        synchronized (this) {
            snapshot = snapshot.withGossiped(workloads);
        }
        publish(WorkloadListener::remoteChanged);
    }

    private static Workload without(Workload one, Predicate<Interface> unwanted) {
        return one.with(one.interfaces().stream().filter(unwanted.negate()).toList());
    }

    /** A workload exists as long as it has an interface. */
    private void update(String id, UnaryOperator<Workload> change) {
        WorkloadSnapshot before;
        WorkloadSnapshot after;
        List<String> changed = new ArrayList<>(List.of(id));
        synchronized (this) {
            before = snapshot;
            Workload now = change.apply(before.local(id).orElseGet(() -> unattached(id)));
            if (now.equals(before.local(id).orElse(null))
                    || now.interfaces().isEmpty() && before.local(id).isEmpty()) {
                return;
            }
            after = before.withLocal(now);
            // In the same snapshot, so that a port is never without a workload.
            List<Integer> ports = now.interfaces().stream().map(Interface::port).toList();
            Predicate<Interface> isReplaced =
                    own -> own.source() == Source.DISCOVERED && ports.contains(own.port());
            for (Workload other : before.local()) {
                if (!other.id().equals(id) && other.interfaces().stream().anyMatch(isReplaced)) {
                    after = after.withLocal(without(other, isReplaced));
                    changed.add(other.id());
                }
            }
            snapshot = after;
        }
        // Before the change is enforced: after a restart, an outdated entry would block the port.
        if (protectsIdentities()
                && PortRecord.isAnyPortChanged(before.localInterfaces(), after.localInterfaces())) {
            savePorts();
        }
        for (String one : changed) {
            Optional<Workload> current = after.local(one);
            publish(listener -> listener.localChanged(before.local(one), current));
        }
    }

    private Workload unattached(String id) {
        return new Workload(id, Optional.of(self), "", "", Map.of(), List.of(), Optional.empty());
    }

    private void publish(Consumer<WorkloadListener> event) {
        for (WorkloadListener listener : listeners) {
            try {
                event.accept(listener);
            } catch (RuntimeException bug) {
                LOG.log(Level.ERROR, "a listener of the workload registry failed", bug);
            }
        }
    }
}
