package weave.gossip.dns.server;

import static io.netty.handler.codec.dns.DnsRecordType.A;
import static io.netty.handler.codec.dns.DnsRecordType.AAAA;
import static io.netty.handler.codec.dns.DnsRecordType.PTR;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.handler.codec.dns.DnsRecordType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import weave.gossip.dns.Names;
import weave.gossip.dns.Nameserver;
import weave.gossip.dns.RecordType;
import weave.gossip.dns.server.ClientView.Access;
import weave.gossip.ipam.Cidr;

/** Responses that depend on the client, by UDP and TCP. */
class ClientViewTest {
    private static final List<String> ALL = List.of("10.33.1.1", "10.33.1.2", "10.33.2.1");
    private static final ClientView PENDING =
            new ClientView(Access.RECURSIVE, _ -> false, false, true);

    private final Nameserver names = Names.alone(1);
    private volatile ClientView view = ClientView.UNRESTRICTED;
    private FakeUpstream upstream;
    private DnsServer server;

    @BeforeEach
    void serve() throws IOException {
        ALL.forEach(address -> Names.add(names, "db.weave.local", RecordType.A, address));
        Names.add(names, "db.weave.local", RecordType.AAAA, "fd02::1");
        Names.add(names, "one.weave.local", RecordType.A, "10.33.2.9");
        Names.add(names, "sql.weave.local", RecordType.CNAME, "db.weave.local.");
        Names.add(names, "out.weave.local", RecordType.CNAME, "example.com.");
        upstream = new FakeUpstream(query -> FakeUpstream.refusal(query, AnswerWriter.NAME_ERROR));
        server =
                DnsServer.listenWithViews(
                        new InetSocketAddress("127.0.0.1", 0),
                        names.domain(),
                        names.index(),
                        UpstreamServers.of(List.of(upstream.address())),
                        Duration.ofSeconds(1),
                        _ -> view);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        upstream.close();
    }

    private static ClientView in(Access access, String... networks) {
        List<Cidr> own = Stream.of(networks).map(Cidr::parse).toList();
        return new ClientView(
                access,
                address -> own.stream().anyMatch(Cidr.ofOne(address)::isWithin),
                own.stream().map(Cidr::isIpv4).distinct().count() == 2,
                false);
    }

    private static List<String> data(byte[] response) throws Exception {
        return Message.of(response).lines().stream()
                .map(line -> line.substring(line.lastIndexOf(' ') + 1))
                .sorted()
                .toList();
    }

    private List<String> resolve(String name, DnsRecordType type) throws Exception {
        byte[] query = Message.query(7, name, type);
        List<String> byUdp = data(Client.byUdp(server.address(), query));
        assertEquals(byUdp, data(Client.byTcp(server.address(), query)));
        return byUdp;
    }

    @Test
    void shouldOmitOtherNetworksWhenTheNameIsInTheClientsOwn() throws Exception {
        view = in(Access.RECURSIVE, "10.33.1.0/24");
        assertEquals(List.of("10.33.1.1", "10.33.1.2"), resolve("db.", A));
        view = in(Access.RECURSIVE, "10.33.2.0/24", "10.33.7.0/24");
        assertEquals(List.of("10.33.2.1"), resolve("db.weave.local.", A));
        assertEquals(List.of("10.33.2.1", "db.weave.local."), resolve("sql.weave.local.", A));
    }

    @Test
    void shouldReturnAllRecordsWhenNoneIsInTheClientsNetworks() throws Exception {
        view = in(Access.RECURSIVE, "10.33.7.0/24");
        assertEquals(ALL, resolve("db.", A));
        assertEquals(List.of("10.33.2.9"), resolve("one.", A));
    }

    @Test
    void shouldOmitTheOtherFamilyOnlyWhenTheClientHasNetworksOfBoth() throws Exception {
        view = in(Access.RECURSIVE, "10.33.1.0/24");
        assertEquals(List.of("fd02::1"), resolve("db.", AAAA));
        view = in(Access.RECURSIVE, "10.33.1.0/24", "fd01::/64");
        assertEquals(List.of(), resolve("db.", AAAA));
        view = in(Access.RECURSIVE, "10.33.7.0/24", "fd02::/64");
        assertEquals(List.of(), resolve("db.", A));
    }

    @Test
    void shouldSendNothingUpstreamWhenTheClientHasLocalAccess() throws Exception {
        ClientView local = in(Access.LOCAL, "10.33.2.0/24");
        try (DnsServer.Listener listener =
                server.addListener(InetAddress.getLoopbackAddress(), Supplier::get, _ -> local)) {
            for (byte[] query :
                    List.of(
                            Message.query(7, "secret.example.com.", A),
                            Message.query(7, "1.2.0.192.in-addr.arpa.", PTR),
                            Message.query(7, "1.0.ip6.arpa.", PTR))) {
                byte[] byUdp = Client.byUdp(listener.udpAddress(), query);
                assertEquals(AnswerWriter.REFUSED, Message.of(byUdp).code());
                byte[] byTcp = Client.byTcp(listener.tcpAddress(), query);
                assertEquals(AnswerWriter.REFUSED, Message.of(byTcp).code());
            }
            byte[] alias = Client.byUdp(listener.udpAddress(), Message.query(7, "out.", A));
            assertEquals(List.of("example.com."), data(alias));
            byte[] db = Client.byTcp(listener.tcpAddress(), Message.query(7, "db.", A));
            assertEquals(List.of("10.33.2.1"), data(db));
        }
        assertEquals(0, upstream.asked());
    }

    @Test
    void shouldDelayOnlyAmbiguousResponsesWhenTheClientIsPending() throws Exception {
        view = PENDING;
        try (Socket socket = new Socket("127.0.0.1", server.address().getPort())) {
            socket.setSoTimeout(Client.TIMEOUT_MILLIS);
            Client.send(socket, Message.query(1, "db.", A));
            Client.send(socket, Message.query(2, "one.", A));
            assertEquals(2, Message.of(Client.receive(socket)).id());
            assertEquals(1, Message.of(Client.receive(socket)).id());
        }
    }

    @Test
    void shouldUseTheClientsNetworksWhenItIsIdentifiedDuringTheDelay() throws Exception {
        view =
                new ClientView(
                        Access.RECURSIVE,
                        _ -> {
                            view = in(Access.RECURSIVE, "10.33.2.0/24");
                            return false;
                        },
                        false,
                        true);
        assertEquals(List.of("10.33.2.1"), resolve("db.", A));
    }

    @Test
    void shouldAnswerEveryQueryWhenTheClientIsNeverIdentified() throws Exception {
        view = PENDING;
        int moreThanMayWait = 100;
        try (Socket socket = new Socket("127.0.0.1", server.address().getPort())) {
            socket.setSoTimeout(Client.TIMEOUT_MILLIS);
            for (int id = 0; id < moreThanMayWait; id++) {
                Client.send(socket, Message.query(id, "db.", A));
            }
            for (int id = 0; id < moreThanMayWait; id++) {
                assertEquals(ALL, data(Client.receive(socket)));
            }
        }
        assertEquals(moreThanMayWait, server.counters().local());
    }
}
