package weave.tools.domains;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import weave.testkit.NetworkNamespace;

/**
 * A program in a container that resolves names and connects to {@link MockSites}.
 *
 * @param resolver the address of its DNS server
 */
public record DomainClient(NetworkNamespace namespace, String resolver) {
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final int RESEND_MILLIS = 1_000;
    private static final AtomicInteger IDS = new AtomicInteger();

    /**
     * @param addresses how many different ones the name had
     * @param retransmissions of SYNs, each of which means that a first packet was dropped
     */
    public record Outcome(int connections, int addresses, long retransmissions) {}

    /** The same container with another DNS server. */
    public DomainClient using(String other) {
        return new DomainClient(namespace, other);
    }

    /** Queries over UDP. */
    public List<InetAddress> resolve(String name, int type) throws Exception {
        return DnsMessages.addresses(send(DnsMessages.query(IDS.incrementAndGet(), name, type)));
    }

    /** Sends any message over UDP, and returns the response. */
    public byte[] send(byte[] message) throws Exception {
        return namespace.call(() -> exchange(message));
    }

    public List<InetAddress> resolveOverTcp(String name, int type) throws Exception {
        try (Socket socket = namespace.call(() -> open(resolver, DnsMessages.PORT))) {
            DnsMessages.write(socket, DnsMessages.query(IDS.incrementAndGet(), name, type));
            return DnsMessages.addresses(DnsMessages.read(socket));
        }
    }

    private byte[] exchange(byte[] query) throws IOException {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(InetAddress.ofLiteral(resolver), DnsMessages.PORT);
            socket.setSoTimeout(RESEND_MILLIS);
            DatagramPacket answer = new DatagramPacket(new byte[8192], 8192);
            for (int waited = RESEND_MILLIS; ; waited += RESEND_MILLIS) {
                socket.send(new DatagramPacket(query, query.length));
                try {
                    socket.receive(answer);
                    return Arrays.copyOf(answer.getData(), answer.getLength());
                } catch (SocketTimeoutException silence) {
                    if (waited >= TIMEOUT_MILLIS) {
                        throw silence;
                    }
                }
            }
        }
    }

    /** Connects, retransmitting the SYN if needed. */
    public Socket connect(String address) throws Exception {
        return namespace.call(() -> open(address, MockSites.PORT));
    }

    private static Socket open(String address, int port) throws IOException {
        Socket socket = new Socket();
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.connect(new InetSocketAddress(InetAddress.ofLiteral(address), port), TIMEOUT_MILLIS);
        return socket;
    }

    /** Fails unless a connection to each address needs only one SYN. */
    public void assertAllowedAtOnce(List<InetAddress> addresses) throws Exception {
        assertFalse(addresses.isEmpty(), "the answer has no address");
        long more =
                namespace.call(() -> {
                    long before = synRetransmissions();
                    for (InetAddress address : addresses) {
                        open(address.getHostAddress(), MockSites.PORT).close();
                    }
                    return synRetransmissions() - before;
                });
        assertEquals(0, more, "retransmitted SYNs");
    }

    /**
     * Whether a SYN has no response by the time that a later connection is established.
     *
     * @param control an allowed address that is at least as far away
     */
    public boolean isBlocked(String address, String control) throws Exception {
        return namespace.call(() -> {
            try (SocketChannel channel = SocketChannel.open()) {
                channel.configureBlocking(false);
                channel.connect(new InetSocketAddress(address, MockSites.PORT));
                try (Socket later = open(control, MockSites.PORT)) {
                    assertEchoes(later);
                }
                return !channel.finishConnect();
            }
        });
    }

    /** Fails unless a connection to {@link MockSites} still carries data. */
    public static void assertEchoes(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertEquals(7, socket.getInputStream().read());
    }

    /**
     * Resolves a name and connects to its first IPv4 address, again and again.
     *
     * @param continues is given the number of connections so far
     */
    public Outcome resolveAndConnect(String name, IntPredicate continues) throws Exception {
        return namespace.call(() -> {
            long before = synRetransmissions();
            Set<InetAddress> seen = new HashSet<>();
            int count = 0;
            for (; continues.test(count); count++) {
                byte[] query = DnsMessages.query(IDS.incrementAndGet(), name, DnsMessages.A);
                InetAddress address = DnsMessages.addresses(exchange(query)).getFirst();
                seen.add(address);
                open(address.getHostAddress(), MockSites.PORT).close();
            }
            return new Outcome(count, seen.size(), synRetransmissions() - before);
        });
    }

    /** The counter of the calling thread's namespace. */
    private static long synRetransmissions() throws IOException {
        List<String> lines = Files.readAllLines(Path.of("/proc/thread-self/net/netstat"));
        int column = List.of(lines.get(0).split(" ", -1)).indexOf("TCPSynRetrans");
        return Long.parseLong(lines.get(1).split(" ", -1)[column]);
    }
}
