package weave.tools.equivalence;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.PortUnreachableException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import weave.testkit.NetworkNamespace;

/** A client's TCP connection or UDP socket, whose results are what an application would see. */
public final class Session implements AutoCloseable {
    public static final String REFUSED = "refused";
    public static final String TIMED_OUT = "timed out";
    public static final String RESET = "reset";

    /** The size of a request or response that needs one packet. */
    public static final int SMALL = 20;

    private static final int TCP_TIMEOUT_MILLIS = 10_000;
    private static final int UDP_TIMEOUT_MILLIS = 500;

    /** Path MTU discovery loses a datagram, and hosts limit the rate of their ICMP errors. */
    private static final int UDP_ATTEMPTS = 12;

    private static final AtomicLong IDS = new AtomicLong();

    private final long id = IDS.incrementAndGet();
    private final InetSocketAddress target;
    private final Socket stream;
    private final DatagramSocket datagrams;

    /** The transport protocols. */
    public enum Transport {
        TCP,
        UDP
    }

    /**
     * Opens a socket in the calling thread's network namespace; the first call connects it.
     *
     * @param sourcePort which other sessions may have too; 0 for any
     */
    Session(Transport transport, InetSocketAddress target, int sourcePort) throws IOException {
        this.target = target;
        InetSocketAddress local = new InetSocketAddress(sourcePort);
        if (transport == Transport.TCP) {
            datagrams = null;
            stream = SocketChannel.open().socket();
            stream.setReuseAddress(true);
            if (sourcePort != 0) {
                stream.bind(local);
            }
        } else {
            stream = null;
            datagrams = DatagramChannel.open().socket();
            datagrams.setReuseAddress(sourcePort != 0);
            datagrams.bind(local);
            datagrams.connect(target);
        }
    }

    public static Session open(NetworkNamespace at, Transport transport, InetSocketAddress target) {
        return open(at, transport, target, 0);
    }

    public static Session open(
            NetworkNamespace at, Transport transport, InetSocketAddress target, int sourcePort) {
        try {
            return at.call(() -> new Session(transport, target, sourcePort));
        } catch (Exception e) {
            throw new AssertionError("cannot open a socket to " + target, e);
        }
    }

    /** Opens TCP sessions, without connecting them. */
    public static List<Session> pool(NetworkNamespace at, InetSocketAddress target, int size)
            throws Exception {
        return at.call(() -> {
            List<Session> pool = new ArrayList<>();
            while (pool.size() < size) {
                pool.add(new Session(Transport.TCP, target, 0));
            }
            return pool;
        });
    }

    /** Makes a small call on each session, and counts the results. */
    public static SortedMap<String, Integer> callAll(List<Session> sessions) {
        SortedMap<String, Integer> results = new TreeMap<>();
        sessions.forEach(session -> results.merge(session.call(), 1, Integer::sum));
        return results;
    }

    /**
     * Sends requests as a resolver does, each once and from a new socket.
     *
     * @param perSecond at most
     * @return the source port and the error of each that got no response
     */
    public static List<String> lookUp(
            NetworkNamespace at, InetSocketAddress server, int count, int perSecond)
            throws Exception {
        return at.call(() -> {
            List<String> lost = new ArrayList<>();
            long start = System.nanoTime();
            for (int i = 0; i < count; i++) {
                long due = start + TimeUnit.SECONDS.toNanos(i) / perSecond;
                LockSupport.parkNanos(due - System.nanoTime());
                try (Session lookup = new Session(Transport.UDP, server, 0)) {
                    lookup.callOnce().ifPresent(lost::add);
                }
            }
            return lost;
        });
    }

    private Optional<String> callOnce() {
        try {
            exchange(SMALL, SMALL, TCP_TIMEOUT_MILLIS);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(sourcePort() + " " + describe(e));
        }
    }

    Transport transport() {
        return stream != null ? Transport.TCP : Transport.UDP;
    }

    InetSocketAddress target() {
        return target;
    }

    public int sourcePort() {
        return stream != null ? stream.getLocalPort() : datagrams.getLocalPort();
    }

    public String call() {
        return call(SMALL, SMALL);
    }

    /** The response of a {@link Server}, or how the call has failed. */
    public String call(int request, int response) {
        String result = TIMED_OUT;
        for (int i = 0; i < (stream != null ? 1 : UDP_ATTEMPTS); i++) {
            try {
                return exchange(request, response, UDP_TIMEOUT_MILLIS);
            } catch (ConnectException | PortUnreachableException _) {
                return REFUSED;
            } catch (IOException e) {
                result = describe(e);
            }
        }
        return result;
    }

    /** Has the server speak first on a TCP session. */
    String receivePush(List<Server> servers) {
        try {
            for (Server server : servers) {
                if (server.push(id)) {
                    return stream.getInputStream().read() == Server.PUSHED ? "pushed" : "closed";
                }
            }
            return "no server has it";
        } catch (IOException e) {
            return describe(e);
        }
    }

    private static String describe(IOException failure) {
        String message = String.valueOf(failure.getMessage());
        if (failure instanceof SocketTimeoutException) {
            return TIMED_OUT;
        }
        return message.contains(RESET) ? RESET : failure.toString();
    }

    private String exchange(int request, int response, int udpTimeoutMillis) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeLong(id);
        out.writeInt(response);
        Server.writePattern(out, request);
        DataInputStream in =
                new DataInputStream(
                        stream != null
                                ? sendStream(bytes.toByteArray())
                                : sendDatagram(bytes.toByteArray(), response, udpTimeoutMillis));
        return in.readUTF() + ", sent " + Server.readPattern(in);
    }

    private InputStream sendStream(byte[] request) throws IOException {
        if (!stream.isConnected()) {
            stream.connect(target, TCP_TIMEOUT_MILLIS);
            stream.setSoTimeout(TCP_TIMEOUT_MILLIS);
        }
        stream.getOutputStream().write(request);
        return stream.getInputStream();
    }

    /** A late response to a repeated request must not count for this one. */
    private InputStream sendDatagram(byte[] request, int response, int timeoutMillis)
            throws IOException {
        byte[] buffer = new byte[response + 256];
        DatagramChannel channel = datagrams.getChannel();
        channel.configureBlocking(false);
        try {
            while (channel.read(ByteBuffer.wrap(buffer)) > 0) {
                // Discarded.
            }
        } finally {
            channel.configureBlocking(true);
        }
        datagrams.setSoTimeout(timeoutMillis);
        datagrams.send(new DatagramPacket(request, request.length));
        DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
        datagrams.receive(packet);
        return new ByteArrayInputStream(buffer, 0, packet.getLength());
    }

    @Override
    public void close() {
        try {
            if (stream != null) {
                stream.close();
            } else {
                datagrams.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
