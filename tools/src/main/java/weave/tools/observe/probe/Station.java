package weave.tools.observe.probe;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import weave.kernel.link.Link;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.tools.host.firewall.Iptables;
import weave.tools.observe.probe.FlowCapture.Sighting;

/** A namespace of this machine that a flow passes, and what is seen of the flow there. */
final class Station implements AutoCloseable {
    private final Namespace namespace;
    private final ProbeFlow flow;
    private final FlowCapture capture;
    private final List<Sighting> sightings = new ArrayList<>();
    private final List<Inspector> inspectors = new ArrayList<>();

    Station(Namespace namespace, ProbeFlow flow) {
        this.namespace = namespace;
        this.flow = flow;
        capture = new FlowCapture(namespace, flow);
    }

    List<Sighting> sightings() {
        sightings.addAll(capture.drain());
        return sightings;
    }

    Set<PacketKind> kinds() {
        return Observation.kinds(sightings());
    }

    boolean isListening() {
        return namespace.call(() -> ListeningSockets.accept(flow));
    }

    /** Whether netfilter may reject packets here. */
    boolean hasRules() {
        return namespace.call(() ->
                NftTrace.hasIpRules()
                        || !Iptables.legacyTables().isEmpty()
                        || !Iptables.legacyTablesOfIpv6().isEmpty());
    }

    /** See {@link NftTrace#missesRules}. */
    boolean hasUntraceableRules() {
        return NftTrace.missesRules(new NamespaceCommands(namespace));
    }

    List<Link> links() {
        return namespace.call(() -> {
            try (Links links = new Links()) {
                return links.all();
            }
        });
    }

    /**
     * Starts to watch the rules. That takes time and briefly adds some, so it is done late.
     *
     * @param underlay the host to which this one sends the flow
     */
    void inspect(Optional<InetAddress> underlay) {
        NamespaceCommands commands = new NamespaceCommands(namespace);
        Optional<Inspector> trace = NftTrace.start(commands, flow, underlay);
        trace.ifPresent(inspectors::add);
        inspectors.add(new RuleCounters(commands, flow.isIpv6(), trace.isEmpty()));
        inspectors.add(new TcDrops(namespace));
    }

    void forgetSightings() {
        sightings().clear();
    }

    /** See {@link Inspector#culprit}; a certain one comes before a suspect. */
    Optional<String> culprit(int lost, Set<Integer> links) {
        List<String> all =
                inspectors.stream().flatMap(one -> one.culprit(lost, links).stream()).toList();
        return all.stream()
                .filter(one -> !one.startsWith(Inspector.SUSPECT))
                .findFirst()
                .or(() -> all.stream().findFirst());
    }

    /** See {@link Inspector#underlayCulprit}. */
    Optional<String> underlayCulprit() {
        return inspectors.stream().flatMap(one -> one.underlayCulprit().stream()).findFirst();
    }

    @Override
    public void close() {
        inspectors.forEach(Inspector::close);
        capture.close();
    }
}
