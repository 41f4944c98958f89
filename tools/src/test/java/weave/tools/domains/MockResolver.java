package weave.tools.domains;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import weave.testkit.NetworkNamespace;

/** A DNS server on UDP and TCP port 53 of one address in a namespace, with the test's names. */
public final class MockResolver implements AutoCloseable {
    /** The range of the changing addresses; {@link MockSites} can serve it. */
    public static final String CHANGING_RANGE = "198.19.0.0/16";

    private final Map<String, Records> names = new ConcurrentHashMap<>();
    private final Map<String, String> aliases = new ConcurrentHashMap<>();
    private final DatagramSocket udp;
    private final Acceptor tcp;

    private record Records(int ttl, Supplier<List<InetAddress>> addresses) {}

    public MockResolver(NetworkNamespace namespace, String address) throws Exception {
        InetAddress own = InetAddress.ofLiteral(address);
        udp =
                namespace.call(
                        () -> new DatagramSocket(new InetSocketAddress(own, DnsMessages.PORT)));
        tcp =
                new Acceptor(
                        namespace.call(() -> new ServerSocket(DnsMessages.PORT, 0, own)),
                        socket -> {
                            while (true) {
                                DnsMessages.write(socket, respond(DnsMessages.read(socket)));
                            }
                        });
        Thread.ofPlatform().daemon().start(this::serveUdp);
    }

    /** Sets the addresses of a name, of both families. UDP answers are never truncated. */
    public MockResolver set(String name, int ttl, String... addresses) {
        List<InetAddress> all = Stream.of(addresses).map(InetAddress::ofLiteral).toList();
        names.put(name, new Records(ttl, () -> all));
        return this;
    }

    /** Makes a name a CNAME for another, which may be one too. */
    public MockResolver alias(String name, String target) {
        aliases.put(name, target);
        return this;
    }

    /** Gives a name another address of {@link #CHANGING_RANGE} every second. */
    public MockResolver changeEverySecond(String name) {
        long began = System.nanoTime();
        return change(name, 0, () -> (System.nanoTime() - began) / 1_000_000_000);
    }

    /** Gives a name another address for every query, and none of {@link #changeEverySecond}. */
    public MockResolver changeEveryQuery(String name) {
        return change(name, 128, new AtomicLong()::getAndIncrement);
    }

    private MockResolver change(String name, int third, LongSupplier counter) {
        Supplier<List<InetAddress>> next =
                () -> {
                    long step = counter.getAsLong();
                    String text =
                            "198.19.%d.%d".formatted(third + step / 250 % 128, step % 250 + 1);
                    return List.of(InetAddress.ofLiteral(text));
                };
        names.put(name, new Records(1, next));
        return this;
    }

    private byte[] respond(byte[] query) {
        List<String> chain =
                Stream.iterate(DnsMessages.name(query), Objects::nonNull, aliases::get).toList();
        Records records = names.getOrDefault(chain.getLast(), new Records(0, List::of));
        List<InetAddress> addresses =
                records.addresses.get().stream()
                        .filter(one -> DnsMessages.typeOf(one) == DnsMessages.type(query))
                        .toList();
        return DnsMessages.answer(query, chain.subList(1, chain.size()), addresses, records.ttl);
    }

    private void serveUdp() {
        while (!udp.isClosed()) {
            DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
            try {
                udp.receive(packet);
                packet.setData(respond(Arrays.copyOf(packet.getData(), packet.getLength())));
                udp.send(packet);
            } catch (IOException _) {
                // The socket was closed, or the client is unreachable.
            }
        }
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
    }
}
