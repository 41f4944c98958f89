package weave.tools.cluster;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.util.NetUtil;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import weave.testkit.Await;
import weave.testkit.NetworkNamespace;
import weave.testkit.Unchecked;

/**
 * A pod, a node or the outside, as a client and a server. The sockets are the test's own, opened in
 * the endpoint's network namespace. A server responds with its name and the client's address as it
 * sees it, such as {@code web 10.32.0.7}.
 */
final class Endpoint implements AutoCloseable {
    static final int TCP_PORT = 80;
    static final int UDP_PORT = 53;
    static final Duration SOON = Duration.ofSeconds(120);

    /** The result of a request that got no response. */
    static final String NO_RESPONSE = "no response";

    private static final int TIMEOUT_MILLIS = 2_000;

    /** For a request that is repeated anyway: a response takes milliseconds. */
    static final int SHORT_TIMEOUT_MILLIS = 500;

    private static final int DATAGRAM_MAX = 65_535;

    private final String name;
    private final Supplier<String> address;
    private final NetworkNamespace namespace;
    private final List<Closeable> servers = new ArrayList<>();

    Endpoint(String name, Supplier<String> address, NetworkNamespace namespace) {
        this.name = name;
        this.address = address;
        this.namespace = namespace;
    }

    String name() {
        return name;
    }

    /** In the family that its workspace uses. */
    String address() {
        return address.get();
    }

    NetworkNamespace namespace() {
        return namespace;
    }

    void serve() {
        ServerSocket tcp = inside(() -> new ServerSocket(TCP_PORT));
        DatagramSocket udp = inside(() -> new DatagramSocket(UDP_PORT));
        servers.addAll(List.of(tcp, udp));
        Thread.ofPlatform().daemon().start(() -> serveTcp(tcp));
        Thread.ofPlatform().daemon().start(() -> serveUdp(udp));
    }

    private void serveTcp(ServerSocket server) {
        while (!server.isClosed()) {
            try (Socket client = server.accept()) {
                client.getOutputStream().write(response(client.getInetAddress()));
            } catch (IOException _) {
                // The client gave up, or the server was closed.
            }
        }
    }

    private void serveUdp(DatagramSocket server) {
        while (!server.isClosed()) {
            try {
                DatagramPacket request = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
                server.receive(request);
                byte[] response = response(request.getAddress());
                server.send(
                        new DatagramPacket(response, response.length, request.getSocketAddress()));
            } catch (IOException _) {
                // The pod's interface is gone, or the server was closed.
            }
        }
    }

    private byte[] response(InetAddress client) {
        return (name + " " + NetUtil.toAddressString(client)).getBytes(US_ASCII);
    }

    /** Makes one TCP connection; returns the response or {@link #NO_RESPONSE}. */
    String tcp(String host, int port) {
        return tcp(host, port, TIMEOUT_MILLIS);
    }

    String tcp(String host, int port, int timeoutMillis) {
        return inside(() -> {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(host, port), timeoutMillis);
                socket.setSoTimeout(timeoutMillis);
                return new String(socket.getInputStream().readAllBytes(), US_ASCII);
            } catch (IOException _) {
                return NO_RESPONSE;
            }
        });
    }

    void assertNoResponse(String host, int port) {
        assertEquals(NO_RESPONSE, tcp(host, port), name + " to " + host);
    }

    /** Sends one datagram from a new socket. */
    String udp(String host, int length) {
        try (DatagramSocket socket = udpSocket(host)) {
            return exchange(socket, length);
        }
    }

    /** Opens a socket that accepts responses only from the address that it sends to. */
    DatagramSocket udpSocket(String host) {
        return inside(() -> {
            DatagramSocket socket = new DatagramSocket();
            socket.connect(new InetSocketAddress(host, UDP_PORT));
            socket.setSoTimeout(TIMEOUT_MILLIS);
            return socket;
        });
    }

    static String exchange(DatagramSocket socket, int length) {
        try {
            socket.send(new DatagramPacket(new byte[length], length));
            DatagramPacket response = new DatagramPacket(new byte[DATAGRAM_MAX], DATAGRAM_MAX);
            socket.receive(response);
            return new String(response.getData(), 0, response.getLength(), US_ASCII);
        } catch (IOException _) {
            return NO_RESPONSE;
        }
    }

    /** Repeats a request until its response matches the regular expression. */
    void await(String what, String expected, Callable<String> request) {
        AtomicReference<String> last = new AtomicReference<>();
        Await.until(
                () -> name + " to " + what + ": want " + expected + ", got " + last.get(),
                SOON,
                () -> {
                    last.set(Unchecked.call(request));
                    return last.get().matches(expected);
                });
    }

    void awaitTcp(String host, int port, String expected) {
        // A stall must not pass for a policy that is in force.
        int timeout = expected.equals(NO_RESPONSE) ? TIMEOUT_MILLIS : SHORT_TIMEOUT_MILLIS;
        await(host + ":" + port, expected, () -> tcp(host, port, timeout));
    }

    void awaitUdp(String host, int length, String expected) {
        await(host + " by UDP", expected, () -> udp(host, length));
    }

    private <T> T inside(Callable<T> work) {
        return namespace.callOrFail(work);
    }

    @Override
    public void close() throws IOException {
        for (Closeable server : servers) {
            server.close();
        }
        namespace.close();
    }
}
