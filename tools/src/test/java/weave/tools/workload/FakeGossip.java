package weave.tools.workload;

import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.gossip.ipam.Cidr;
import weave.tools.workload.Workload.Interface;
import weave.tools.workload.Workload.Source;

/** A registry whose remote workloads a test sets. */
public final class FakeGossip {
    private final WorkloadRegistry registry =
            new WorkloadRegistry(new PeerName(1), "weave", Optional.empty());
    private final Map<String, Workload> announced = new HashMap<>();

    public WorkloadRegistry registry() {
        return registry;
    }

    public void announce(
            String id, String namespace, String name, Map<String, String> labels, String... ips) {
        List<Cidr> addresses = Stream.of(ips).map(InetAddress::ofLiteral).map(Cidr::ofOne).toList();
        List<Interface> interfaces = List.of(new Interface(Source.GOSSIP, 0, 0, addresses));
        Optional<PeerName> host = Optional.of(new PeerName(2));
        announced.put(
                id, new Workload(id, host, namespace, name, labels, interfaces, Optional.empty()));
        publish();
    }

    public void withdraw(String id) {
        announced.remove(id);
        publish();
    }

    private void publish() {
        List<Workload> now = List.copyOf(announced.values());
        registry.setGossiped(() -> now);
    }
}
