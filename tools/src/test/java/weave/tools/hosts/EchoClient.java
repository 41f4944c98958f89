package weave.tools.hosts;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.Arrays;

/** A TCP connection and a UDP flow from one source port to an {@link EchoServer}. */
final class EchoClient implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 5_000;

    private final Socket tcp;
    private final DatagramSocket udp;
    private final String description;
    private byte round;

    EchoClient(Container from, int sourcePort, String address, int port) {
        description = "%s:%d to %s:%d".formatted(from.ip(), sourcePort, address, port);
        InetSocketAddress target = new InetSocketAddress(address, port);
        try {
            udp = from.call(() -> new DatagramSocket(sourcePort));
            tcp = from.call(() -> bound(sourcePort));
        } catch (Exception e) {
            throw new AssertionError(description, e);
        }
        try {
            udp.connect(target);
            tcp.connect(target, TIMEOUT_MILLIS);
        } catch (IOException e) {
            close();
            throw new AssertionError("cannot connect " + description, e);
        }
    }

    private static Socket bound(int port) throws IOException {
        Socket socket = new Socket();
        socket.setReuseAddress(true);
        // A reset leaves no TIME_WAIT, so the port can be used again at once.
        socket.setSoLinger(true, 0);
        socket.bind(new InetSocketAddress(port));
        return socket;
    }

    int sourcePort() {
        return udp.getLocalPort();
    }

    /** Fails unless both protocols echo. */
    void assertEchoes() {
        if (!echoesTcp(TIMEOUT_MILLIS)) {
            throw new AssertionError("no TCP echo from " + description);
        }
        if (!echoesUdp(TIMEOUT_MILLIS)) {
            throw new AssertionError("no UDP echo from " + description);
        }
    }

    /** After a timeout the connection is of no further use. */
    boolean echoesTcp(int timeoutMillis) {
        byte[] sent = payload(20_000);
        try {
            tcp.setSoTimeout(timeoutMillis);
            tcp.getOutputStream().write(sent);
            return Arrays.equals(sent, tcp.getInputStream().readNBytes(sent.length));
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException e) {
            throw new AssertionError("TCP from " + description, e);
        }
    }

    boolean echoesUdp(int timeoutMillis) {
        byte[] sent = payload(100);
        DatagramPacket reply = new DatagramPacket(new byte[sent.length], sent.length);
        try {
            udp.setSoTimeout(timeoutMillis);
            udp.send(new DatagramPacket(sent, sent.length));
            udp.receive(reply);
            return Arrays.equals(sent, reply.getData());
        } catch (SocketTimeoutException _) {
            return false;
        } catch (IOException e) {
            throw new AssertionError("UDP from " + description, e);
        }
    }

    private byte[] payload(int length) {
        byte[] bytes = new byte[length];
        Arrays.fill(bytes, ++round);
        return bytes;
    }

    @Override
    public void close() {
        udp.close();
        try {
            tcp.close();
        } catch (IOException e) {
            throw new AssertionError(description, e);
        }
    }
}
