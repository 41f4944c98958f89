package weave.tools.workload.registry;

import io.netty.util.NetUtil;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.topology.Peer;
import weave.tools.daemon.Revocations;
import weave.tools.daemon.Service;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/**
 * Connects the registry to the mesh: announces the local workloads, and reports those of the peers.
 * Pods have a channel of their own, because a peer that predates it would use an announced pod,
 * which has no labels, in network policies in place of the API server's record.
 */
public final class DirectoryService implements Service, WorkloadListener {
    private static final long MILLIS_PER_SECOND = 1_000;

    /** Copying the directory takes time, so a larger one is copied less often. */
    private static final long DELAY_PER_ENTRY_NANOS = 2_000;

    private final PeerName self;
    private final ControlLoop loop;
    private final WorkloadRegistry registry;
    private final ContainerDirectory containers;
    private final ContainerDirectory pods;

    /** Where each local workload is announced, by its id. */
    private final Map<String, ContainerDirectory> announced = new HashMap<>();

    /** The peers that had answered, and those that had entries, at the last copy. */
    private Set<PeerName> answered = Set.of();

    private Set<PeerName> listed = Set.of();
    private long entryCount;
    private boolean isCopyScheduled;
    private volatile boolean isClosed;

    DirectoryService(
            PeerName self,
            ControlLoop loop,
            WorkloadRegistry registry,
            ContainerDirectory containers,
            ContainerDirectory pods) {
        this.self = self;
        this.loop = loop;
        this.registry = registry;
        this.containers = containers;
        this.pods = pods;
    }

    /** Joins a mesh that is about to start. */
    public static DirectoryService join(
            MeshRouter mesh, ControlLoop loop, WorkloadRegistry registry) {
        PeerName self = mesh.name();
        ContainerDirectory containers = directory(self, loop, mesh);
        ContainerDirectory pods = directory(self, loop, mesh);
        containers.join(mesh);
        pods.join(mesh, ContainerDirectory.PODS_CHANNEL);
        return new DirectoryService(self, loop, registry, containers, pods).listening();
    }

    private static ContainerDirectory directory(PeerName self, ControlLoop loop, MeshRouter mesh) {
        return new ContainerDirectory(
                self,
                loop,
                peer -> mesh.peers().find(peer).isPresent(),
                () -> System.currentTimeMillis() / MILLIS_PER_SECOND);
    }

    /** Asks the peers for their workloads. Call it before the mesh starts. */
    public RemoteHosts askPeers(MeshRouter mesh) {
        containers.askPeers(mesh);
        pods.askPeers(mesh);
        return new RemoteHosts() {
            @Override
            public boolean hasAnswered(PeerName peer) {
                return answered.contains(peer);
            }

            @Override
            public boolean isUnattended(PeerName peer) {
                return mesh.unattended().mayBeUnattended(peer);
            }

            @Override
            public boolean isRevoked(PeerName peer) {
                return mesh.membership().isRevoked(peer);
            }

            @Override
            public void onRevocation(Runnable listener) {
                Revocations.follow(mesh.membership(), listener);
            }

            @Override
            public boolean isAlone() {
                return mesh.peers().count() == 1;
            }

            @Override
            public boolean haveAllReported() {
                return !isAlone()
                        && mesh.peers().all().stream().map(Peer::name).allMatch(this::hasReported);
            }

            // A neighbour sends all that it knows when it connects.
            private boolean hasReported(PeerName peer) {
                return peer.equals(self)
                        || answered.contains(peer)
                        || listed.contains(peer)
                        || mesh.isNeighbour(peer);
            }
        };
    }

    /** All services have begun, so the registry has this host's workloads. */
    @Override
    public void awaitReady() {
        loop.execute(() -> {
            containers.beginAnswering();
            pods.beginAnswering();
        });
    }

    DirectoryService listening() {
        containers.onChange(this::scheduleCopy);
        pods.onChange(this::scheduleCopy);
        registry.addListener(this);
        return this;
    }

    @Override
    public String name() {
        return "directory";
    }

    @Override
    public void localChanged(Optional<Workload> before, Optional<Workload> after) {
        if (isClosed) {
            return;
        }
        String id = after.or(() -> before).orElseThrow().id();
        loop.execute(() -> announce(id));
    }

    private void announce(String id) {
        Optional<Workload> now =
                registry.snapshot().local(id).filter(one -> !one.addresses().isEmpty());
        ContainerDirectory current = now.map(one -> one.isPod() ? pods : containers).orElse(null);
        ContainerDirectory earlier = announced.remove(id);
        if (earlier != null && !earlier.equals(current)) {
            earlier.withdraw(id);
        }
        if (current != null) {
            announced.put(id, current);
            current.announce(entry(now.orElseThrow()));
        }
    }

    private static Entry entry(Workload workload) {
        List<Entry.Binding> bindings = new ArrayList<>();
        for (Interface own : workload.interfaces()) {
            own.addresses().forEach(cidr -> bindings.add(new Entry.Binding(own.mac(), cidr)));
        }
        return new Entry(
                workload.id(),
                workload.namespace(),
                workload.name(),
                workload.labels(),
                workload.addresses().stream()
                        .map(cidr -> NetUtil.toAddressString(cidr.address()))
                        .toList(),
                bindings);
    }

    private void scheduleCopy() {
        if (!isCopyScheduled) {
            isCopyScheduled = true;
            loop.schedule(entryCount * DELAY_PER_ENTRY_NANOS, this::copy);
        }
    }

    private void copy() {
        isCopyScheduled = false;
        List<Map.Entry<PeerName, List<Entry>>> hosts = new ArrayList<>();
        hosts.addAll(containers.byHost().entrySet());
        hosts.addAll(pods.byHost().entrySet());
        hosts.removeIf(host -> host.getKey().equals(self));
        entryCount = hosts.stream().mapToLong(host -> host.getValue().size()).sum();
        listed = hosts.stream().map(Map.Entry::getKey).collect(Collectors.toSet());
        answered = new HashSet<>(containers.answered());
        answered.retainAll(pods.answered());
        registry.setGossiped(() ->
                hosts.stream()
                        .flatMap(host ->
                                host.getValue().stream().map(one -> workload(host.getKey(), one)))
                        .toList());
    }

    /** Older peers announce addresses without MACs and prefix lengths. */
    private static Workload workload(PeerName host, Entry entry) {
        Map<Long, List<Cidr>> byMac = new LinkedHashMap<>();
        for (String text : entry.addresses()) {
            Cidr address = Cidr.ofOne(NetUtil.createInetAddressFromIpAddressString(text));
            Entry.Binding binding =
                    entry.bindings().stream()
                            .filter(one -> one.address().address().equals(address.address()))
                            .findFirst()
                            .orElse(new Entry.Binding(0, address));
            byMac.computeIfAbsent(binding.mac(), _ -> new ArrayList<>()).add(binding.address());
        }
        List<Interface> interfaces = new ArrayList<>();
        byMac.forEach((mac, cidrs) -> interfaces.add(new Interface(Source.GOSSIP, 0, mac, cidrs)));
        return new Workload(
                entry.ident(),
                Optional.of(host),
                entry.namespace(),
                entry.name(),
                entry.labels(),
                interfaces,
                Optional.empty());
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
