package weave.tools.hosts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static weave.tools.domains.DnsMessages.A;
import static weave.tools.domains.DnsMessages.AAAA;
import static weave.tools.hosts.DomainLab.assertBlocked;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Privileged;
import weave.tools.domains.DnsMessages;
import weave.tools.domains.DomainClient;
import weave.tools.domains.MockSites;

/** Rules with domain names on one host, whose containers use its DNS server. */
@Privileged
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DomainPolicyIT {
    private static final int HOUR = 3600;

    /** A trusted server for which the test answers by hand. */
    private static final String MANUAL = "203.0.113.55";

    private static final String TO_NODE =
            """
            ---
            apiVersion: policy.networking.k8s.io/v1alpha2
            kind: ClusterNetworkPolicy
            metadata: {name: node}
            spec:
              tier: Admin
              priority: 1
              subject: {namespaces: {}}
              egress:
              - action: Accept
                to: [{nodes: {matchLabels: {kubernetes.io/hostname: one}}}]
                protocols: [{udp: {destinationPort: {number: 6000}}}]
            """;

    @RegisterExtension final Lab lab = new Lab();

    private DomainLab site;

    @BeforeAll
    void start() throws Exception {
        site = new DomainLab(lab, lab.host("one"));
        site.start(
                DomainLab.allowing("exact.test", "*.wild.test", "own.weave.local") + TO_NODE,
                "--policy-resolvers=weave," + MANUAL);
    }

    @AfterAll
    void stop() throws IOException {
        site.close();
    }

    private static List<InetAddress> addresses(String one) {
        return List.of(InetAddress.ofLiteral(one));
    }

    private static String subject(DomainClient client) {
        return "default/" + client.namespace().name();
    }

    @Test
    void shouldAllowTheFirstPacketWhenTheAddressKeepsChanging() throws Exception {
        site.upstream.changeEveryQuery("new.wild.test");

        assertEquals(
                new DomainClient.Outcome(50, 50, 0),
                site.client().resolveAndConnect("new.wild.test", count -> count < 50));
    }

    @Test
    void shouldAllowOnlyMatchingNamesWhenAContainerResolvesSeveral() throws Exception {
        DomainClient client = site.client();
        int last = 10;
        for (String name : List.of("exact.test", "a.wild.test", "a.b.wild.test", "UP.Wild.test")) {
            String address = "203.0.113." + last++;
            site.upstream.set(name.toLowerCase(Locale.ROOT), HOUR, address);
            assertBlocked(client, address);
            client.assertAllowedAtOnce(client.resolve(name, A));
        }
        for (String name : List.of("wild.test", "a.exact.test", "awild.test", "exact.test.x")) {
            String address = "203.0.113." + last++;
            site.upstream.set(name, HOUR, address);
            assertEquals(addresses(address), client.resolve(name, A));
            assertBlocked(client, address);
        }
    }

    @Test
    void shouldAllowIpv6AddressesWhenTheQueryUsesEitherFamily() throws Exception {
        site.upstream.set("six.wild.test", HOUR, "2001:db8:5::6");
        site.upstream.set("seven.wild.test", HOUR, "2001:db8:5::7");
        DomainClient client = site.client();
        DomainClient overIpv6 = client.using("fd48::" + DomainLab.GATEWAY);

        // This also completes neighbour discovery, which could delay a SYN.
        List<InetAddress> resolved = overIpv6.resolve("six.wild.test", AAAA);
        client.connect(resolved.getFirst().getHostAddress()).close();
        assertBlocked(client, "2001:db8:5::7");
        client.assertAllowedAtOnce(client.resolve("seven.wild.test", AAAA));
    }

    @Test
    void shouldAllowEveryAddressWhenALongAnswerComesOverTcp() throws Exception {
        String[] all =
                IntStream.range(1, 201).mapToObj(n -> "198.19.0." + n).toArray(String[]::new);
        site.upstream.set("many.wild.test", HOUR, all);
        DomainClient client = site.client();

        List<InetAddress> resolved = client.resolveOverTcp("many.wild.test", A);

        assertEquals(all.length, resolved.size());
        client.assertAllowedAtOnce(resolved);
    }

    @Test
    void shouldAllowNothingWhenTheAnswerWentToAnotherContainer() throws Exception {
        site.upstream.set("theirs.wild.test", HOUR, "203.0.113.30");
        DomainClient client = site.client();
        DomainClient other = site.client();

        other.assertAllowedAtOnce(other.resolve("theirs.wild.test", A));

        assertBlocked(client, "203.0.113.30");
    }

    @Test
    void shouldAllowNothingAndReportItWhenTheServerIsNotTrusted() throws Exception {
        site.untrusted.set("exact.test", HOUR, "203.0.113.31");
        DomainClient client = site.client().using(DomainLab.UNTRUSTED);

        assertEquals(addresses("203.0.113.31"), client.resolve("exact.test", A));
        assertEquals(addresses("203.0.113.31"), client.resolveOverTcp("exact.test", A));

        assertBlocked(client, "203.0.113.31");
        site.awaitFinding(subject(client), "ResolverUntrusted");
        assertTrue(site.findings(subject(client)).contains(DomainLab.UNTRUSTED));
        assertTrue(site.host.metric("weave_policy_dns_untrusted_queries_total") > 0);
        site.host.weave("detach", client.namespace().name()).orFail();
        site.awaitNoFinding(subject(client));
    }

    @Test
    void shouldAllowNothingWhenANeighbourAnswersWithTheResolversAddress() throws Exception {
        Container asker = lab.attached(site.host);
        DomainClient client = site.routed(asker);
        NetworkNamespace neighbour = site.client().namespace();
        neighbour.ip("route add local " + MANUAL + " dev lo");
        // Without this, only the neighbour's ARP request would be dropped.
        String mac = asker.namespace().run("cat", "/sys/class/net/ethwe/address").orFail().strip();
        neighbour.ip("neigh add " + asker.ip() + " lladdr " + mac + " dev ethwe");
        InetSocketAddress server = new InetSocketAddress(MANUAL, DnsMessages.PORT);
        InetSocketAddress own = new InetSocketAddress(asker.ip(), 5300);
        byte[] query = DnsMessages.query(7, "exact.test", A);
        try (DatagramSocket socket = asker.call(() -> new DatagramSocket(own));
                DatagramSocket real = site.outside.call(() -> new DatagramSocket(server));
                DatagramSocket forger = neighbour.call(() -> new DatagramSocket(server))) {
            socket.send(new DatagramPacket(query, query.length, server));
            DatagramPacket asked = receive(real);
            byte[] forged = DnsMessages.answer(query, addresses("203.0.113.32"), HOUR);
            forger.send(new DatagramPacket(forged, forged.length, own));
            asked.setData(DnsMessages.answer(query, addresses("203.0.113.33"), HOUR));
            real.send(asked);

            assertEquals(
                    addresses("203.0.113.33"), DnsMessages.addresses(receive(socket).getData()));
        }
        client.assertAllowedAtOnce(addresses("203.0.113.33"));
        assertBlocked(client, "203.0.113.32");
    }

    private static DatagramPacket receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[512], 512);
        socket.setSoTimeout((int) Host.SOON.toMillis());
        socket.receive(packet);
        return packet;
    }

    @Test
    void shouldAllowNothingWhenTheQueryItselfCarriesRecords() throws Exception {
        site.host.weave("dns-add", "203.0.113.34", "-h", "own.weave.local").orFail();
        site.upstream.set("far.wild.test", HOUR, "203.0.113.34");
        DomainClient client = site.client();
        for (String name : List.of("own.weave.local", "far.wild.test")) {
            byte[] query = DnsMessages.query(8, name, A);
            byte[] loaded = DnsMessages.answer(query, addresses("203.0.113.35"), HOUR);
            ByteBuffer.wrap(loaded).putShort(2, (short) 0x0100);

            assertEquals(addresses("203.0.113.34"), DnsMessages.addresses(client.send(loaded)));
            assertBlocked(client, "203.0.113.35");
        }
    }

    @Test
    void shouldAllowNothingWhenAnAnswerHasAddressesOfTheNetworkItself() throws Exception {
        Container server = lab.attached(site.host);
        server.namespace().ip("addr add 10.33.0.9/12 dev ethwe");
        List<String> inner =
                List.of(
                        server.ip(),
                        "10.33.0.9",
                        DomainLab.GATEWAY,
                        "198.51.100.1",
                        DomainLab.LINK_LOCAL);
        site.upstream.set("inner.wild.test", HOUR, inner.toArray(String[]::new));
        DomainClient client = site.client();
        try (MockSites _ = new MockSites(server.namespace());
                MockSites _ = new MockSites(site.host.namespace())) {
            assertEquals(inner.size(), client.resolve("inner.wild.test", A).size());

            for (String address : inner) {
                new DomainClient(site.host.namespace(), "").connect(address).close();
                assertBlocked(client, address);
            }
        }
    }

    @Test
    void shouldSelectAHostByItsNicknameWhenThereIsNoCluster() throws Exception {
        InetSocketAddress at = new InetSocketAddress(DomainLab.GATEWAY, 6000);
        try (DatagramSocket server = site.host.namespace().call(() -> new DatagramSocket(at));
                DatagramSocket client = site.client().namespace().call(DatagramSocket::new)) {
            String explain = "/policy/explain?port=udp/6000&to=one&from=";
            String from = lab.attached(site.host).ip();
            Await.until(
                    "the host's address is known",
                    Host.SOON,
                    () -> site.host.get(explain + from).contains(": passes"));
            client.send(new DatagramPacket(new byte[3], 3, at));

            assertEquals(3, receive(server).getLength());
        }
    }

    @Test
    void shouldReportAContainerWhenItsDefaultRouteIsNotOnTheOverlay() throws Exception {
        DomainClient ordinary = site.client();
        DomainClient client = site.client();
        NetworkNamespace.join(site.host.namespace(), "side", client.namespace(), "eth0");
        client.namespace().ip("route replace default dev eth0");

        site.awaitFinding(subject(client), "its IPv4 default route is on eth0");

        assertEquals("", site.findings(subject(ordinary)));
        site.host.namespace().ip("link del side");
        site.awaitNoFinding(subject(client));
    }
}
