package weave.tools.mesh.hosts;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.policy.Node;
import weave.gossip.containers.ContainerDirectory;
import weave.gossip.containers.Entry;
import weave.gossip.ipam.Cidr;
import weave.gossip.ipam.IpamStatus;
import weave.gossip.ipam.Ipv6Mapping;
import weave.gossip.mesh.ControlLoop;
import weave.gossip.mesh.MeshRouter;
import weave.gossip.topology.ConnectionRecord;
import weave.gossip.topology.Peer;
import weave.kernel.link.Link;
import weave.tools.daemon.Revocations;
import weave.tools.support.Version;

/**
 * Announces this host's addresses and version to the mesh, and reads what the mesh knows about the
 * other hosts. Once the mesh has started, all methods run on the control loop.
 */
final class HostGossip {
    /** Has the format of the container directory, with one entry for each peer. */
    static final String CHANNEL = "weaved-hosts";

    private static final String IDENT = "host";
    private static final long MILLIS_PER_SECOND = 1_000;

    private final MeshRouter mesh;
    private final Optional<Supplier<IpamStatus>> ring;
    private final Function<Cidr, Optional<Ipv6Mapping>> ipv6;
    private final ContainerDirectory directory;
    private final Map<String, String> labels;

    /** Parsed on first use after a change; {@code null} until then. */
    private Map<PeerName, Node> announced;

    /**
     * Joins a mesh that is about to start.
     *
     * @param ipv6 maps the range in use, which may not be the configured one
     * @param changed called when an announcement has changed or a host is revoked; must not block
     */
    HostGossip(
            MeshRouter mesh,
            ControlLoop loop,
            Optional<Supplier<IpamStatus>> ring,
            Function<Cidr, Optional<Ipv6Mapping>> ipv6,
            Runnable changed) {
        this.mesh = mesh;
        this.ring = ring;
        this.ipv6 = ipv6;
        labels = AnnouncedVersion.labels(Version.current(), mesh.peers().self().uid());
        directory =
                new ContainerDirectory(
                        mesh.name(),
                        loop,
                        peer -> mesh.peers().find(peer).isPresent(),
                        () -> System.currentTimeMillis() / MILLIS_PER_SECOND);
        directory.join(mesh, CHANNEL);
        Revocations.follow(mesh.membership(), changed);
        directory.onChange(() -> {
            announced = null;
            changed.run();
        });
    }

    /** The addresses that peers have for their connections to this host. */
    Set<AddressPrefix> ownAddresses() {
        Set<String> hosts =
                mesh.peers().all().stream()
                        .flatMap(peer -> peer.connection(mesh.name()).stream())
                        .map(HostGossip::host)
                        .collect(Collectors.toSet());
        return Set.copyOf(parse(List.copyOf(hosts)));
    }

    private static String host(ConnectionRecord connection) {
        String address = connection.address();
        return address.substring(0, Math.max(0, address.lastIndexOf(':')))
                .replace("[", "")
                .replace("]", "");
    }

    Entry entry(Node node, LocalHost host) {
        long mac = host.bridge().map(Link::mac).orElse(0L);
        return new Entry(
                IDENT,
                "",
                node.name(),
                labels,
                node.addresses().stream().map(AddressPrefix::toString).toList(),
                host.bridgeAddresses().stream()
                        .map(one -> new Cidr(one.address(), one.prefixLength()))
                        .map(cidr -> new Entry.Binding(mac, cidr))
                        .toList());
    }

    /** Call it before the mesh starts. */
    void askPeers() {
        directory.askPeers(mesh);
    }

    void announce(Entry entry) {
        directory.announce(entry);
        directory.beginAnswering();
    }

    Set<PeerName> revokedAmong(Set<PeerName> peers) {
        return peers.stream().filter(mesh.membership()::isRevoked).collect(Collectors.toSet());
    }

    HostTable.Peers peers() {
        return new HostTable.Peers(
                announced(), silent(), ring.map(Supplier::get).map(this::ranges).orElse(Map.of()));
    }

    /** The other hosts; those that announce nothing lack bridge addresses. */
    List<Node> others() {
        return Stream.concat(announced().values().stream(), silent().values().stream()).toList();
    }

    VersionReport versions() {
        Map<PeerName, Entry> entries = entries();
        Peer self = mesh.peers().self();
        List<VersionReport.PeerVersion> all = new ArrayList<>();
        all.add(version(self, Optional.of(Version.current())));
        for (Peer peer : mesh.peers().all()) {
            if (!peer.name().equals(self.name())) {
                Optional<Entry> entry = Optional.ofNullable(entries.get(peer.name()));
                all.add(
                        version(
                                peer,
                                entry.flatMap(
                                        one -> AnnouncedVersion.read(one.labels(), peer.uid()))));
            }
        }
        return new VersionReport(all);
    }

    /** The nicknames of the peers that do not announce audit mode. */
    List<String> withoutAudit() {
        Map<PeerName, Entry> entries = entries();
        return mesh.peers().all().stream()
                .filter(peer -> !peer.name().equals(mesh.name()))
                .filter(peer ->
                        !entries.containsKey(peer.name())
                                || !AnnouncedVersion.hasAudit(
                                        entries.get(peer.name()).labels(), peer.uid()))
                .map(Peer::nickName)
                .sorted()
                .toList();
    }

    private static VersionReport.PeerVersion version(Peer peer, Optional<String> version) {
        return new VersionReport.PeerVersion(
                peer.name().toString(), peer.nickName(), version.orElse(null));
    }

    /** The other hosts' announcements. */
    private Map<PeerName, Entry> entries() {
        Map<PeerName, Entry> all = new HashMap<>();
        directory
                .byHost()
                .forEach((peer, entries) ->
                        entries.stream()
                                .filter(entry -> entry.ident().equals(IDENT))
                                .forEach(entry -> all.put(peer, entry)));
        all.remove(mesh.name());
        return all;
    }

    private Map<PeerName, Node> announced() {
        if (announced == null) {
            Map<PeerName, Node> all = new HashMap<>();
            entries().forEach((peer, entry) -> all.put(peer, node(peer, entry)));
            announced = Map.copyOf(all);
        }
        return announced;
    }

    private Map<PeerName, Node> silent() {
        Map<PeerName, Node> silent = new HashMap<>();
        for (Peer peer : mesh.peers().all()) {
            if (!peer.name().equals(mesh.name()) && !announced().containsKey(peer.name())) {
                silent.put(peer.name(), node(peer));
            }
        }
        return silent;
    }

    private static Node node(PeerName peer, Entry entry) {
        long mac = entry.bindings().isEmpty() ? peer.value() : entry.bindings().getFirst().mac();
        return new Node(
                entry.name(),
                parse(entry.addresses()),
                entry.bindings().stream()
                        .flatMap(one ->
                                AddressPrefix.of(one.address().address().getAddress()).stream())
                        .toList(),
                OptionalLong.of(mac),
                List.of(),
                false);
    }

    /** The MAC address of a peer's bridge is its name. */
    private Node node(Peer peer) {
        return new Node(
                peer.nickName(),
                parse(
                        mesh.peers().self().connection(peer.name()).stream()
                                .map(HostGossip::host)
                                .toList()),
                List.of(),
                OptionalLong.of(peer.name().value()),
                List.of(),
                false);
    }

    private static List<AddressPrefix> parse(List<String> addresses) {
        return addresses.stream()
                .flatMap(text -> AddressPrefix.parseSingle(text).stream())
                .toList();
    }

    private Map<PeerName, List<HostTable.Range>> ranges(IpamStatus status) {
        Map<PeerName, List<HostTable.Range>> ranges = new HashMap<>();
        Optional<Ipv6Mapping> mapping = ipv6.apply(status.universe());
        for (IpamStatus.Entry entry : status.entries()) {
            long token = Cidr.ofOne(Cidr.literal(entry.token())).number();
            // The network address is never allocated.
            long first = token == status.universe().start() ? token + 1 : token;
            if (first < token + entry.size()) {
                ranges.computeIfAbsent(entry.peer(), _ -> new ArrayList<>())
                        .add(new HostTable.Range(first, token + entry.size() - 1, mapping));
            }
        }
        return ranges;
    }
}
