package weave.tools.equivalence;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import weave.testkit.NetworkNamespace;

/**
 * A TCP and UDP server that verifies each request, and responds with its name and the client's
 * address as it sees it.
 *
 * <pre>
 *   request    | session (8) | response length (4) | length (4) | pattern |
 *   response   | text in modified UTF-8 | length (4) | pattern |
 * </pre>
 */
public final class Server implements AutoCloseable {
    static final int DATAGRAM_MAX = 65_535;
    static final int PUSHED = 7;

    private static final int BACKLOG = 4096;

    private final String name;
    private final ServerSocket listener;
    private final DatagramSocket datagrams;
    private final Map<Long, Socket> sessions = new ConcurrentHashMap<>();
    private final Set<Socket> accepted = ConcurrentHashMap.newKeySet();

    public Server(String name, NetworkNamespace namespace, int port) throws Exception {
        this(name, namespace, port, null);
    }

    /**
     * @param address the source of its datagrams, on a host with several; {@code null} for all
     */
    Server(String name, NetworkNamespace namespace, int port, InetAddress address)
            throws Exception {
        this.name = name;
        listener = namespace.call(() -> new ServerSocket(port, BACKLOG, address));
        datagrams = namespace.call(() -> new DatagramSocket(port, address));
        Thread.ofVirtual().start(this::accept);
        Thread.ofPlatform().daemon().start(this::serveDatagrams);
    }

    /** Writes a length and as many bytes, which depend on it. */
    static void writePattern(DataOutputStream out, int length) throws IOException {
        out.writeInt(length);
        out.write(pattern(length));
    }

    /** Reads what {@link #writePattern} has written, and describes it. */
    static String readPattern(DataInputStream in) throws IOException {
        int length = in.readInt();
        boolean isIntact = Arrays.equals(pattern(length), in.readNBytes(length));
        return length + (isIntact ? " bytes" : " corrupt bytes");
    }

    private static byte[] pattern(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return bytes;
    }

    /** Sends a byte on an idle TCP session; false if this server does not have it. */
    boolean push(long session) throws IOException {
        Socket socket = sessions.get(session);
        if (socket != null) {
            socket.getOutputStream().write(PUSHED);
        }
        return socket != null;
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                accepted.add(client);
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void serve(Socket client) {
        long session = 0;
        try (client) {
            DataInputStream in = new DataInputStream(client.getInputStream());
            while (true) {
                session = in.readLong();
                sessions.put(session, client);
                client.getOutputStream().write(respond(in, client.getInetAddress()));
            }
        } catch (IOException _) {
            sessions.remove(session);
            accepted.remove(client);
        }
    }

    private void serveDatagrams() {
        byte[] buffer = new byte[DATAGRAM_MAX];
        while (!datagrams.isClosed()) {
            try {
                DatagramPacket packet = new DatagramPacket(buffer, buffer.length);
                datagrams.receive(packet);
                var in =
                        new DataInputStream(
                                new ByteArrayInputStream(buffer, 0, packet.getLength()));
                in.skipNBytes(Long.BYTES);
                packet.setData(respond(in, packet.getAddress()));
                datagrams.send(packet);
            } catch (IOException _) {
                // Closed, or an ICMP error has come; the client repeats its request.
            }
        }
    }

    private byte[] respond(DataInputStream request, InetAddress client) throws IOException {
        int length = request.readInt();
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(response);
        out.writeUTF(name + " got " + readPattern(request) + " from " + client.getHostAddress());
        writePattern(out, length);
        return response.toByteArray();
    }

    @Override
    public void close() throws IOException {
        datagrams.close();
        listener.close();
        for (Socket socket : accepted) {
            socket.close();
        }
    }
}
