package weave.tools.workload.registry;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.host.monitor.HostState;
import weave.tools.workload.registry.Workload.Interface;
import weave.tools.workload.registry.Workload.Source;

/** A registry whose remote workloads a test sets. */
public final class FakeGossip implements RemoteHosts {
    private final WorkloadRegistry registry =
            new WorkloadRegistry(HostState.KERNEL, new PeerName(1), "weave", Optional.empty());
    private final Map<String, Workload> announced = new HashMap<>();
    private boolean hasAnswered;
    private boolean isUnattended;
    private boolean isAlone;
    private boolean isRevoked;
    private final List<Runnable> revocationListeners = new ArrayList<>();

    public WorkloadRegistry registry() {
        return registry;
    }

    public void announce(
            String id, String namespace, String name, Map<String, String> labels, String... ips) {
        announceFrom(new PeerName(2), id, namespace, name, labels, ips);
    }

    public void announceFrom(
            PeerName peer,
            String id,
            String namespace,
            String name,
            Map<String, String> labels,
            String... ips) {
        List<Cidr> addresses = Stream.of(ips).map(InetAddress::ofLiteral).map(Cidr::ofOne).toList();
        List<Interface> interfaces = List.of(new Interface(Source.GOSSIP, 0, 0, addresses));
        Optional<PeerName> host = Optional.of(peer);
        announced.put(
                id, new Workload(id, host, namespace, name, labels, interfaces, Optional.empty()));
        publish();
    }

    public void withdraw(String id) {
        announced.remove(id);
        publish();
    }

    public void answer() {
        hasAnswered = true;
        publish();
    }

    public void setUnattended(boolean unattended) {
        isUnattended = unattended;
    }

    public void setAlone(boolean alone) {
        isAlone = alone;
    }

    @Override
    public boolean hasAnswered(PeerName peer) {
        return hasAnswered;
    }

    @Override
    public boolean isUnattended(PeerName peer) {
        return isUnattended;
    }

    public void revoke() {
        isRevoked = true;
        revocationListeners.forEach(Runnable::run);
    }

    @Override
    public boolean isRevoked(PeerName peer) {
        return isRevoked;
    }

    @Override
    public void onRevocation(Runnable listener) {
        revocationListeners.add(listener);
    }

    @Override
    public boolean isAlone() {
        return isAlone;
    }

    @Override
    public boolean haveAllReported() {
        return hasAnswered;
    }

    private void publish() {
        List<Workload> now = List.copyOf(announced.values());
        registry.setGossiped(() -> now);
    }
}
