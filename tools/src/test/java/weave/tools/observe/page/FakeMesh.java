package weave.tools.observe.page;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.OverlayTraffic;
import weave.core.overlay.PathFault;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.gossip.dns.NameEntry;
import weave.gossip.dns.RecordData;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.links.Link;
import weave.gossip.links.LinkExchange;
import weave.gossip.links.OwnLinks;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.Introduction;
import weave.gossip.topology.PeerRecord;
import weave.gossip.topology.Peers;
import weave.gossip.topology.TopologyException;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.mesh.diagnosis.AbsentHosts;
import weave.tools.mesh.diagnosis.FindingList;
import weave.tools.mesh.diagnosis.OverlayMtu;
import weave.tools.workload.registry.Workload;

/** A mesh as the daemon of its first host knows it, in which tests have things happen. */
final class FakeMesh {
    static final Cidr RANGE = Cidr.parse("10.32.0.0/12");
    private static final long START = 1_800_000_000_000L;

    final List<Workload> workloads = new ArrayList<>();
    final List<Cidr> exposed = new ArrayList<>();
    final List<NameEntry> names = new ArrayList<>();
    final List<FindingReport> services = new ArrayList<>();
    final Map<Integer, String> overlays = new HashMap<>();

    /** The reason for each connection that uses sleeve. */
    String why = "sleeve is established; fastdp is on hold: no heartbeat for 10.0 s";

    final Map<Integer, String> nickNames = new HashMap<>();
    final List<MeshStatus.Connection> targets = new ArrayList<>();

    /** What others tell of their links. */
    final Map<PeerName, LinkExchange.Heard> heard = new HashMap<>();

    /** The hosts whose connections use IPv6. */
    final Set<Integer> ipv6Only = new HashSet<>();

    boolean discovery = true;
    long bytes;

    private final OwnLinks looks = new OwnLinks();
    private final Set<Integer> there = new TreeSet<>();
    private final Set<Integer> owners = new TreeSet<>();
    private final Set<List<Integer>> cut = new HashSet<>();
    private final Set<List<Integer>> pending = new HashSet<>();
    private final Map<Integer, Long> versions = new HashMap<>();
    private final Map<Integer, List<ConnectionRecord>> told = new HashMap<>();
    private final Peers peers =
            new Peers(new Introduction(name(9999), "", 1, 0, true), new Random(1));
    private long now = START;
    private final AbsentHosts absent =
            new AbsentHosts(
                    this::isThere, _ -> false, () -> addresses().entries(), () -> now * 1_000_000);

    FakeMesh(int hosts) {
        for (int host = 1; host <= hosts; host++) {
            there.add(host);
            owners.add(host);
        }
    }

    static PeerName name(int host) {
        return new PeerName(0x02_00_00_00_00_00L + host);
    }

    FakeMesh later(int seconds) {
        now += seconds * 1_000L;
        return this;
    }

    void lose(Integer... hosts) {
        there.removeAll(Arrays.asList(hosts));
        workloads.removeIf(one -> !one.host().map(this::isThere).orElse(true));
        absent.lost(
                Arrays.stream(hosts)
                        .map(host ->
                                new PeerRecord(
                                        name(host), nickName(host), host, 1, 0, false, List.of()))
                        .toList());
    }

    private boolean isThere(PeerName peer) {
        return there.contains((int) (peer.value() - name(0).value()));
    }

    /** Host {@code n} is at 10.0.0.{@code n + 1}. */
    private static Optional<PeerName> peerAt(String address) {
        return Optional.of(address)
                .filter(text -> text.startsWith("10.0.0."))
                .map(text -> name(Integer.parseInt(text.split("[.:]")[3]) - 1));
    }

    void add(int host) {
        there.add(host);
    }

    /** Has others take over a host's addresses. */
    void inherit(int host) {
        owners.remove(host);
    }

    /** One host does not tell of its connection to another any more. */
    void cut(int from, int to) {
        cut.add(List.of(from, to));
    }

    void mend() {
        cut.clear();
        pending.clear();
    }

    void hold(int from, int to) {
        pending.add(List.of(from, to));
    }

    DaemonSnapshot known() {
        try {
            update();
        } catch (TopologyException e) {
            throw new AssertionError(e);
        }
        List<DaemonSnapshot.Host> hosts =
                there.stream()
                        .map(host -> peers.find(name(host)).orElseThrow())
                        .map(host ->
                                new DaemonSnapshot.Host(
                                        host.name(), host.nickName(), host.connections()))
                        .toList();
        MeshStatus own = own();
        Map<PeerName, LinkExchange.Heard> links = new HashMap<>(heard);
        List<Link> ownLinks = looks.look(own.connections(), false, now * 1_000_000);
        links.put(name(1), new LinkExchange.Heard(true, ownLinks, 0));
        List<Workload> running = List.copyOf(workloads);
        return new DaemonSnapshot(
                now,
                true,
                hosts,
                own,
                links,
                FindingList.of(
                        true,
                        services,
                        own,
                        new OverlayMtu(1376, false),
                        absent.list(),
                        Set.of(),
                        FakeMesh::peerAt),
                Optional.of(addresses()),
                new DaemonSnapshot.Inventory(() -> running, exposed, names));
    }

    /** Only those who have something new to say raise their versions. */
    private void update() throws TopologyException {
        List<PeerRecord> news = new ArrayList<>();
        for (int from : there) {
            List<ConnectionRecord> connections = new ArrayList<>();
            for (int to : there) {
                List<Integer> link = List.of(from, to);
                if (from != to && !cut.contains(link)) {
                    String address = "10.0." + to / 250 + "." + (to % 250 + 1) + ":6783";
                    if (ipv6Only.contains(from) || ipv6Only.contains(to)) {
                        address = "[fd00::" + to + "]:6783";
                    }
                    boolean isEstablished = !pending.contains(link);
                    connections.add(
                            new ConnectionRecord(name(to), address, from < to, isEstablished));
                }
            }
            if (!connections.equals(told.put(from, connections))) {
                long version = versions.merge(from, 1L, Long::sum);
                news.add(
                        new PeerRecord(
                                name(from), nickName(from), from, version, 0, false, connections));
            }
        }
        peers.applyUpdate(news);
    }

    private String nickName(int host) {
        return nickNames.getOrDefault(host, "host" + host);
    }

    private MeshStatus own() {
        List<MeshStatus.Connection> connections = new ArrayList<>();
        for (int to : there) {
            if (to != 1 && !cut.contains(List.of(1, to))) {
                connections.add(connection(to));
            }
        }
        connections.addAll(targets);
        return new MeshStatus(
                name(1),
                nickName(1),
                6783,
                1,
                1,
                2,
                false,
                discovery,
                400,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                connections,
                0,
                List.of(),
                List.of(),
                List.of());
    }

    private MeshStatus.Connection connection(int to) {
        String overlay = overlays.getOrDefault(to, "fastdp");
        Map<String, Object> attributes = new LinkedHashMap<>(Map.of("mtu", 1376, "name", overlay));
        if (overlay.equals("sleeve")) {
            attributes.put("why", why);
        }
        return new MeshStatus.Connection(
                "10.0." + to / 250 + "." + (to % 250 + 1) + ":6783",
                true,
                pending.contains(List.of(1, to))
                        ? MeshStatus.State.PENDING
                        : MeshStatus.State.ESTABLISHED,
                overlay + " " + name(to) + "(" + nickName(to) + ")",
                attributes,
                name(to),
                true,
                300 + to,
                new OverlayStatus(
                        overlay,
                        true,
                        1376,
                        false,
                        Map.of(
                                overlay,
                                new OverlayTraffic(bytes / 1000, bytes, bytes / 500, 2 * bytes)),
                        Map.of(),
                        overlay.equals("sleeve")
                                ? PathFault.of(PathFault.Kind.PREFERRED_OVERLAY_SILENT)
                                : PathFault.NONE));
    }

    private IpamStatus addresses() {
        long size = RANGE.size() / Math.max(1, owners.size());
        long first = 10L << 24 | 32 << 16;
        return new IpamStatus(
                null,
                RANGE,
                0,
                RANGE,
                owners.stream()
                        .map(host ->
                                new IpamStatus.Entry(
                                        AddressPrefix.ofIpv4((int) (first + (host - 1) * size))
                                                .toString(),
                                        size,
                                        name(host),
                                        nickName(host),
                                        true,
                                        1))
                        .toList(),
                List.of(),
                List.of(),
                List.of(),
                null);
    }

    /**
     * @param host 0 for a pod that only the API server reports
     */
    void addWorkload(int host, String id, String namespace, String name, String address) {
        List<Cidr> addresses = List.of(Cidr.parse(address + "/12"));
        workloads.add(
                new Workload(
                        id,
                        host == 0 ? Optional.empty() : Optional.of(name(host)),
                        namespace,
                        name,
                        Map.of(),
                        List.of(new Workload.Interface(Workload.Source.GOSSIP, 0, 0, addresses)),
                        Optional.empty()));
    }

    /** Gives every host so many containers, each with a name. */
    FakeMesh fill(int each) {
        for (int host : there) {
            for (int i = 0; i < each; i++) {
                String ident = "%064x".formatted(host * 1000L + i);
                String address = "10." + (32 + i) + "." + host / 250 + "." + (host % 250 + 1);
                addWorkload(host, ident, "", "web-" + host + "-" + i, address);
                names.add(
                        new NameEntry(
                                ident,
                                name(host),
                                RecordData.address(address).orElseThrow(),
                                "web-" + i + ".weave.local.",
                                0,
                                0));
            }
        }
        return this;
    }
}
