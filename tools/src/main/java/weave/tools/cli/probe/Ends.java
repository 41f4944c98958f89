package weave.tools.cli.probe;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import weave.gossip.ipam.Cidr;
import weave.gossip.mesh.AddressText;
import weave.kernel.link.Addresses;
import weave.kernel.link.Link;
import weave.kernel.link.LinkAddress;
import weave.kernel.link.Links;
import weave.kernel.link.Namespace;
import weave.kernel.link.Routes;
import weave.tools.cli.client.ProbeClient;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.observe.probe.Destination;
import weave.tools.observe.probe.EchoServer;
import weave.tools.observe.probe.Observation;
import weave.tools.observe.probe.ProbeAgent;
import weave.tools.observe.probe.ProbeFlow;
import weave.tools.observe.probe.Protocol;
import weave.tools.observe.probe.TemporaryAddress;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.Response;
import weave.tools.workload.namespace.AttachedNamespace;

/** Finds the ends of paths, and creates temporary containers. */
final class Ends {
    private static final int OPEN_REPEATS = 15;

    private final WeaveClient daemon;
    private final ProbeClient probes;
    private final String bridge;
    private final String self;

    /** Without a ring, allocating an address would create one, which cannot be undone. */
    private final boolean hasRing;

    Ends(WeaveClient daemon, ProbeClient probes) throws IOException {
        this.daemon = daemon;
        this.probes = probes;
        ReportClient report = new ReportClient(daemon);
        bridge =
                report.bridge()
                        .orElseThrow(() -> new ProbeException("the daemon is not ready yet"));
        self = report.name();
        hasRing =
                report.ipam()
                        .filter(ipam -> ipam.entries() != null && !ipam.entries().isEmpty())
                        .isPresent();
        if (!Links.isThere(bridge)) {
            throw new ProbeException(
                    "there is no bridge " + bridge + ": run it on the daemon's host");
        }
    }

    String bridge() {
        return bridge;
    }

    String self() {
        return self;
    }

    /** The host's own addresses on the bridge. */
    List<Cidr> exposed() {
        try (Links links = new Links();
                Addresses addresses = new Addresses()) {
            return links.byName(bridge).map(addresses::of).orElse(List.of()).stream()
                    .filter(one -> !one.address().isLinkLocalAddress())
                    .map(one -> new Cidr(one.address(), one.prefixLength()))
                    .toList();
        }
    }

    /**
     * A temporary container on this host, with a default route if the host is exposed in its
     * subnet. Only this process holds its namespace, so it also vanishes if that is killed.
     */
    End temporary() throws IOException {
        Namespace namespace = Namespace.create();
        String path = namespace.path().toString();
        List<String> wanted = hasRing ? List.of() : List.of(TemporaryAddress.linkLocal());
        Reply reply = daemon.attach(path, wanted, List.of("no-dns"), List.of(), List.of());
        if (!reply.isSuccess()) {
            namespace.close();
            throw new ProbeException("cannot attach a temporary container: " + reply.body());
        }
        List<InetAddress> addresses = addresses(reply.body());
        List<Cidr> gateways = exposed();
        namespace.call(() -> addDefaultRoutes(addresses, gateways));
        EchoServer server = new EchoServer(namespace);
        Runnable release =
                () -> {
                    try (namespace;
                            server) {
                        daemon.detach(path, List.of());
                    } catch (IOException _) {
                        // The daemon releases the addresses of a port that has vanished.
                    }
                };
        return new End(
                "a temporary container",
                addresses,
                new Destination.Local(namespace),
                true,
                release);
    }

    /** The first of the host's addresses whose subnet has this address. */
    static Optional<InetAddress> gateway(List<Cidr> exposed, InetAddress address) {
        return exposed.stream()
                .filter(one -> Cidr.ofOne(address).isWithin(one))
                .map(Cidr::address)
                .findFirst();
    }

    private static Void addDefaultRoutes(List<InetAddress> own, List<Cidr> exposed)
            throws IOException {
        try (Links links = new Links();
                Addresses addresses = new Addresses();
                Routes routes = new Routes()) {
            for (LinkAddress one : addresses.all()) {
                Optional<InetAddress> gateway = gateway(exposed, one.address());
                if (own.contains(one.address()) && gateway.isPresent()) {
                    Link link = links.byIndex(one.linkIndex()).orElseThrow();
                    byte[] any = new byte[one.address().getAddress().length];
                    routes.addVia(link, InetAddress.getByAddress(any), 0, gateway.get());
                }
            }
        }
        return null;
    }

    /** A temporary container on another host. */
    End temporaryOn(String peer, String label) throws IOException {
        String token = UUID.randomUUID().toString();
        Runnable release =
                () -> {
                    try {
                        probes.ask(peer, "close " + token);
                    } catch (IOException _) {
                        // Its lease ends by itself.
                    }
                };
        String request = (hasRing ? "open " : "open-link-local ") + token;
        Reply reply = probes.ask(peer, request);
        for (int i = 0; i < OPEN_REPEATS && reply.body().strip().equals(ProbeAgent.PENDING); i++) {
            reply = probes.ask(peer, request);
        }
        List<InetAddress> addresses = reply.isSuccess() ? addresses(reply.body()) : List.of();
        if (addresses.isEmpty()) {
            release.run();
            throw new ProbeException(
                    "cannot attach a temporary container on " + label + ": " + reply.body());
        }
        return new End(
                "a temporary container on " + label, addresses, remote(peer, label), true, release);
    }

    private Destination remote(String peer, String label) throws IOException {
        Optional<InetAddress> underlay =
                new ReportClient(daemon)
                        .connections().stream()
                                .filter(one -> one.attrs() != null && one.info().contains(peer))
                                .map(one -> AddressText.parse(one.address()))
                                .filter(Objects::nonNull)
                                .map(InetSocketAddress::getAddress)
                                .findFirst();
        return new Destination.Remote(peer, label, underlay, flow -> observe(peer, flow));
    }

    private Optional<Observation> observe(String peer, ProbeFlow flow) {
        try {
            return Optional.of(probes.ask(peer, "watch " + flow.encode()))
                    .filter(Reply::isSuccess)
                    .map(reply -> Observation.decode(reply.body()));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    /**
     * An argument of {@code weave trace}. A peer stands for a temporary container on it.
     *
     * @param isSource then it must be a container on this host, or this host
     */
    End find(String place, boolean isSource) throws IOException {
        Reply reply = probes.locate(place);
        InetAddress literal = AddressText.literal(place);
        if (reply.status() == Response.NOT_FOUND && literal != null && !isSource) {
            return End.of(
                    place, List.of(literal), new Destination.Outside(Set.of(Protocol.values())));
        }
        if (!reply.isSuccess()) {
            throw new ProbeException(reply.body());
        }
        Map<String, String> found =
                reply.body()
                        .lines()
                        .map(line -> line.split(": ", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        String peer = found.get("peer");
        String host = found.get("label");
        boolean isHere = peer.equals(self);
        if (isSource && !isHere) {
            throw new ProbeException("--probe sends from this host: run it on " + host);
        }
        if (found.get("kind").equals("peer")) {
            return isHere ? temporary() : temporaryOn(peer, host);
        }
        List<InetAddress> addresses = addresses(found.get("addresses"));
        if (isHere) {
            return local(place, addresses.isEmpty() ? attached(place) : addresses, isSource);
        }
        if (addresses.isEmpty()) {
            throw new ProbeException("the address of " + place + " is unknown: specify it instead");
        }
        return End.of(place, addresses, remote(peer, host));
    }

    /** The addresses of a namespace or process, which the registry does not know by that name. */
    private List<InetAddress> attached(String place) throws IOException {
        String[] words = daemon.attached(List.of(place)).body().strip().split("[ \n]", 3);
        return words.length < 3 ? List.of() : addresses(words[2].lines().findFirst().orElse(""));
    }

    private End local(String place, List<InetAddress> addresses, boolean isSource) {
        if (exposed().stream().map(Cidr::address).anyMatch(addresses::contains)) {
            if (isSource) {
                throw new ProbeException(
                        place + " is this host's own address: specify a container, or the peer");
            }
            return End.of(place, addresses, new Destination.Host());
        }
        Namespace namespace =
                addresses.stream()
                        .findFirst()
                        .flatMap(address -> AttachedNamespace.withAddress(bridge, address))
                        .orElseThrow(() ->
                                new ProbeException(
                                        "cannot find the network namespace of "
                                                + place
                                                + "; see weave ps"));
        return new End(place, addresses, new Destination.Local(namespace), false, namespace::close);
    }

    /** Words that are no address are ignored, as are prefix lengths. */
    private static List<InetAddress> addresses(String text) {
        return Arrays.stream(text.strip().split(" ", -1))
                .map(word -> AddressText.literal(word.replaceFirst("/.*", "")))
                .filter(Objects::nonNull)
                .toList();
    }
}
