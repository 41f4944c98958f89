package weave.tools.policy.source;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.tools.mesh.hosts.HostService;
import weave.tools.support.task.Scheduler;

/** Supplies the mesh's hosts to network policy. */
public record NodeSource(HostService hosts, HostBehaviour behaviour) implements PolicySource {
    @Override
    public void begin(Scheduler scheduler, Runnable changed) {
        hosts.onChange(changed);
        behaviour.takeover().onRecorded(changed);
        // The hosts may have changed since the first policies were applied.
        changed.run();
    }

    @Override
    public boolean isReady() {
        return !hosts.nodes().isEmpty();
    }

    @Override
    public Snapshot snapshot() {
        List<Node> nodes =
                behaviour.isInCluster()
                        ? hosts.nodes()
                        : hosts.nodes().stream().map(NodeSource::withHostnameLabel).toList();
        return new Snapshot(List.of(), Map.of(), List.of(), List.of(), nodes);
    }

    /** The same host with the label that it has outside Kubernetes. */
    public static Node withHostnameLabel(Node node) {
        return new Node(
                node.name(),
                node.addresses(),
                node.bridgeAddresses(),
                node.bridgeMac(),
                node.interfaceAddresses(),
                node.isLocal(),
                Optional.of(Map.of("kubernetes.io/hostname", node.name())));
    }

    @Override
    public Optional<HostBehaviour> hostBehaviour() {
        return Optional.of(behaviour);
    }

    @Override
    public Set<AddressPrefix> finalAtBridge() {
        return hosts.finalAtBridge();
    }

    @Override
    public List<String> hostsWithoutAudit() {
        return hosts.withoutAudit();
    }
}
