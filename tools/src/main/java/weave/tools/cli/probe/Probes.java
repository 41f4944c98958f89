package weave.tools.cli.probe;

import io.netty.handler.codec.dns.DnsRecordType;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import weave.gossip.dns.server.UpstreamServers;
import weave.gossip.ipam.Cidr;
import weave.kernel.link.Links;
import weave.kernel.link.Neighbours;
import weave.kernel.link.Route;
import weave.kernel.link.Routes;
import weave.linux.LinuxException;
import weave.tools.cli.check.CheckLine;
import weave.tools.cli.client.NameClient;
import weave.tools.cli.client.ProbeClient;
import weave.tools.cli.client.ReportClient;
import weave.tools.cli.client.WeaveClient;
import weave.tools.host.ProcSettings;
import weave.tools.observe.probe.Destination;
import weave.tools.observe.probe.EchoServer;
import weave.tools.observe.probe.PathProbe;
import weave.tools.observe.probe.Payload;
import weave.tools.observe.probe.ProbeFlow;
import weave.tools.observe.probe.Protocol;
import weave.tools.observe.probe.Verdict;
import weave.tools.support.dns.DnsQuery;
import weave.tools.support.http.BareHttp.Reply;
import weave.tools.support.http.HttpAddress;

/**
 * Tests paths with real traffic, and reports one line for each path and IP family as soon as it is
 * known. The methods throw {@link ProbeException} or {@link LinuxException} if nothing can be
 * tested, and {@link IOException} if the daemon does not answer.
 */
public final class Probes {
    private static final String SUBJECT = "probe";
    private static final int HOSTS_MAX = 8;
    private static final int MTU_MAX = 65_535;
    private static final int DISCARD_PORT = 9;
    private static final int QUERY_ID = 0x5744;
    private static final int ROUTER_TIMEOUT_MILLIS = 500;
    private static final int IPV4_UDP_HEADERS = 28;
    private static final int IPV6_UDP_HEADERS = 48;

    private static final String TEMPORARY_DENIED =
            "the source is the probe's temporary container, so this says nothing about others:"
                    + " check them with weave policy explain, or probe from a local container that"
                    + " the policy admits";

    /** RFC 6666: it follows the default route, whose gateway is link-local, and reaches nobody. */
    private static final InetAddress IPV6_DISCARD = InetAddress.ofLiteral("100::1");

    private final WeaveClient daemon;
    private final NameClient names;
    private final ProbeClient probes;
    private final Ends ends;
    private final Consumer<CheckLine> out;

    /**
     * A request to send.
     *
     * @param port 0 for ICMP
     */
    public record Service(Protocol protocol, int port) {
        private static final Service PING = new Service(Protocol.ICMP, 0);
        private static final Service DATAGRAM = new Service(Protocol.UDP, EchoServer.PORT);
        private static final List<Service> ALL =
                List.of(new Service(Protocol.TCP, EchoServer.PORT), DATAGRAM, PING);
    }

    public Probes(HttpAddress address, Consumer<CheckLine> out) throws IOException {
        this.daemon = new WeaveClient(address);
        this.names = new NameClient(address);
        this.probes = new ProbeClient(address);
        this.ends = new Ends(daemon, probes);
        this.out = out;
    }

    /** From a temporary container to a local one, to other hosts, to DNS and to the gateway. */
    public void all() throws IOException {
        try (End source = ends.temporary()) {
            try (End local = ends.temporary()) {
                toContainer("a local container", source, local, Service.ALL);
            }
            toOtherHosts(source);
            List<Cidr> exposed = ends.exposed();
            for (InetAddress own : source.addresses()) {
                Optional<InetAddress> gateway = Ends.gateway(exposed, own);
                if (gateway.isPresent()) {
                    toDns(source, own, gateway.get());
                    toGateway(source, own, gateway.get());
                } else {
                    notTested(
                            "DNS and the gateway",
                            "they need weave expose, for "
                                    + (Cidr.ofOne(own).isIpv4() ? "IPv4" : "IPv6"));
                }
            }
        }
    }

    /**
     * Between two arguments of {@code weave trace}.
     *
     * @param service empty for TCP, UDP and ICMP
     * @return whether all of it passes
     */
    public boolean between(String from, String to, Optional<Service> service) throws IOException {
        try (End source = ends.find(from, true);
                End target = ends.find(to, false)) {
            if (target.addresses().stream().anyMatch(source.addresses()::contains)) {
                throw new ProbeException("both endpoints are the same container: name two");
            }
            List<Service> services = service.map(List::of).orElse(Service.ALL);
            return toContainer(target.label(), source, target, services);
        }
    }

    private void toOtherHosts(End source) throws IOException {
        List<Map.Entry<String, String>> others =
                new ReportClient(daemon)
                        .nickNames().entrySet().stream()
                                .filter(peer -> !peer.getKey().equals(ends.self()))
                                .toList();
        for (Map.Entry<String, String> peer : others.stream().limit(HOSTS_MAX).toList()) {
            String label =
                    peer.getKey() + "(" + peer.getValue().replaceAll("\\p{Cntrl}", "?") + ")";
            try (End remote = ends.temporaryOn(peer.getKey(), label)) {
                toContainer("a container on " + label, source, remote, Service.ALL);
            } catch (ProbeException e) {
                out.accept(
                        CheckLine.warn(
                                SUBJECT,
                                e.getMessage(),
                                "test one of its containers with weave trace --probe"));
            }
        }
        if (others.size() > HOSTS_MAX) {
            notTested(others.size() - HOSTS_MAX + " more hosts", "use weave trace --probe");
        }
    }

    /** Once for each IP family that both ends have. */
    private boolean toContainer(String label, End source, End target, List<Service> services) {
        List<Boolean> results = new ArrayList<>();
        for (boolean isIpv4 : new boolean[] {true, false}) {
            Optional<InetAddress> to = ofFamily(target.addresses(), isIpv4).stream().findFirst();
            List<InetAddress> own = ofFamily(source.addresses(), isIpv4);
            if (to.isPresent() && !own.isEmpty()) {
                InetAddress from = sourceFor(source, own, to.get());
                int length = mtu(source, to.get()) - (isIpv4 ? IPV4_UDP_HEADERS : IPV6_UDP_HEADERS);
                Function<Service, Payload> payloads = service -> payload(target, service, length);
                results.add(
                        test(label, source, from, to.get(), target.place(), services, payloads));
            }
        }
        if (results.isEmpty()) {
            throw new ProbeException(source.label() + " and " + label + " share no IP family");
        }
        return !results.contains(false);
    }

    /** The default datagram to a container is full-size: TCP would adapt to a smaller MTU. */
    private static Payload payload(End target, Service service, int datagramLength) {
        boolean isContainer =
                target.place() instanceof Destination.Local
                        || target.place() instanceof Destination.Remote;
        if (!isContainer || service.port() != EchoServer.PORT) {
            return Payload.NONE;
        }
        if (service.protocol() == Protocol.UDP) {
            return Payload.zeros(Math.max(1, datagramLength), target.hasEchoServer());
        }
        return target.hasEchoServer() ? Payload.TRANSFER : Payload.NONE;
    }

    /** Of the link by which a container reaches an address; 0 without a route. */
    private static int mtu(End source, InetAddress to) {
        return source.namespace()
                .call(() -> {
                    try (Routes routes = new Routes();
                            Links links = new Links()) {
                        return routes.to(to).flatMap(route -> links.byIndex(route.linkIndex()));
                    }
                })
                .map(link -> Math.min(link.mtu(), MTU_MAX))
                .orElse(0);
    }

    private static List<InetAddress> ofFamily(List<InetAddress> addresses, boolean isIpv4) {
        return addresses.stream().filter(one -> Cidr.ofOne(one).isIpv4() == isIpv4).toList();
    }

    /** The address that the container's kernel would choose, if it is one of these. */
    private static InetAddress sourceFor(End source, List<InetAddress> own, InetAddress to) {
        return source.namespace()
                .call(() -> {
                    try (Routes routes = new Routes()) {
                        return routes.to(to).map(Route::source);
                    }
                })
                .filter(own::contains)
                .orElse(own.getFirst());
    }

    private void toDns(End source, InetAddress from, InetAddress gateway) throws IOException {
        Reply reply = names.dnsAddressAndPort();
        Optional<InetSocketAddress> server =
                reply.isSuccess() ? UpstreamServers.parse(reply.body().strip()) : Optional.empty();
        if (server.isEmpty() || isFree(gateway, server.get().getPort())) {
            notTested("DNS", "the daemon does not serve it on " + Cidr.text(gateway));
            return;
        }
        String name = "probe." + names.domain().body().strip();
        byte[] query = DnsQuery.encode(QUERY_ID, name, DnsRecordType.A);
        int port = server.get().getPort();
        test(
                "DNS",
                source,
                from,
                gateway,
                new Destination.Host(),
                List.of(new Service(Protocol.UDP, port), new Service(Protocol.TCP, port)),
                service ->
                        service.protocol() == Protocol.UDP
                                ? new Payload(ByteBuffer.wrap(query), true)
                                : Payload.NONE);
    }

    private static boolean isFree(InetAddress address, int port) {
        try (DatagramSocket _ = new DatagramSocket(port, address)) {
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    /** To the host's address, and through it to the host's own router. */
    private void toGateway(End source, InetAddress from, InetAddress gateway) {
        List<Service> ping = List.of(Service.PING);
        test("the gateway", source, from, gateway, new Destination.Host(), ping, _ -> Payload.NONE);
        boolean isIpv4 = Cidr.ofOne(from).isIpv4();
        String setting = isIpv4 ? "net/ipv4/ip_forward" : "net/ipv6/conf/all/forwarding";
        Optional<InetAddress> router = router(isIpv4);
        String label = "other networks";
        if (router.isEmpty()) {
            notTested(label, "the host has no default route for " + (isIpv4 ? "IPv4" : "IPv6"));
        } else if (!ProcSettings.has(setting, "1")) {
            notTested(label, setting.replace('/', '.') + " is 0");
        } else {
            List<Service> services =
                    List.of(
                            new Service(Protocol.TCP, DISCARD_PORT),
                            new Service(Protocol.UDP, DISCARD_PORT),
                            Service.PING);
            // A router that answers the host must answer its containers too.
            boolean answers = isIpv4 && answers(router.get());
            if (isIpv4 && !answers && lacksMac(router.get())) {
                String text =
                        "to %s: the host's router %s does not answer ARP"
                                .formatted(label, Cidr.text(router.get()));
                out.accept(CheckLine.warn(SUBJECT, text, "check the default route"));
                return;
            }
            Destination outside =
                    new Destination.Outside(answers ? Set.of(Protocol.ICMP) : Set.of());
            test(label, source, from, router.get(), outside, services, _ -> Payload.NONE);
        }
    }

    /** False also if the host's routing discards the request, which the probe then names. */
    private static boolean answers(InetAddress router) {
        try {
            return router.isReachable(ROUTER_TIMEOUT_MILLIS);
        } catch (IOException prohibited) {
            return false;
        }
    }

    /** Links without MAC addresses, such as tunnels, need none. */
    private static boolean lacksMac(InetAddress router) {
        try (Routes routes = new Routes();
                Links links = new Links();
                Neighbours neighbours = new Neighbours()) {
            return routes.to(router)
                    .flatMap(route -> links.byIndex(route.linkIndex()))
                    .filter(link -> link.mac() != 0 && neighbours.macOf(link, router).isEmpty())
                    .isPresent();
        } catch (LinuxException blackholeOrProhibit) {
            return false;
        }
    }

    private static Optional<InetAddress> router(boolean isIpv4) {
        try (Routes routes = new Routes()) {
            return (isIpv4 ? routes.all() : routes.allOfIpv6())
                    .stream()
                            .filter(route -> route.prefixLength() == 0 && route.gateway() != null)
                            .map(route -> isIpv4 ? route.gateway() : IPV6_DISCARD)
                            .findFirst();
        }
    }

    /** Stops at the first request that is lost. Returns whether all pass. */
    private boolean test(
            String label,
            End source,
            InetAddress from,
            InetAddress to,
            Destination place,
            List<Service> services,
            Function<Service, Payload> payloads) {
        String address = Cidr.text(to);
        String path =
                "to " + (label.equals(address) ? address : label + " (" + address + ")") + ": ";
        List<Verdict> verdicts = new ArrayList<>();
        for (Service service : services) {
            ProbeFlow flow = ProbeFlow.of(service.protocol(), from, to, service.port());
            Payload payload = payloads.apply(service);
            Verdict verdict =
                    PathProbe.run(
                            ends.bridge(), source.namespace(), flow, payload, place, this::denial);
            switch (verdict.outcome()) {
                case PASSES -> verdicts.add(verdict);
                case DENIED -> {
                    String advice = source.hasEchoServer() ? TEMPORARY_DENIED : verdict.advice();
                    out.accept(CheckLine.warn(SUBJECT, path + verdict.text(), advice));
                    return false;
                }
                case STOPS -> {
                    boolean isFull =
                            service.equals(Service.DATAGRAM) && payload.bytes().capacity() > 1;
                    String text = path + (isFull ? "full-size " : "") + verdict.text();
                    out.accept(CheckLine.fail(SUBJECT, text, verdict.advice()));
                    return false;
                }
            }
        }
        String protocols =
                services.stream()
                        .map(one -> one.protocol().name())
                        .collect(Collectors.joining(", "));
        String text = verdicts.size() == 1 ? verdicts.getFirst().text() : protocols + " pass";
        out.accept(CheckLine.ok(SUBJECT, path + text));
        return true;
    }

    private Optional<String> denial(ProbeFlow flow) {
        String port =
                flow.protocol() == Protocol.ICMP
                        ? ""
                        : flow.protocol().name().toLowerCase(Locale.ROOT) + "/" + flow.port();
        try {
            return probes.denial(Cidr.text(flow.source()), Cidr.text(flow.destination()), port)
                    .map(text -> text.strip().replaceAll("\\s*\n\\s*", "; "));
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private void notTested(String label, String reason) {
        out.accept(CheckLine.ok(SUBJECT, "to " + label + ": not tested; " + reason));
    }
}
