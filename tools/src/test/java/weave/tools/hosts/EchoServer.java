package weave.tools.hosts;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;

/** Echoes TCP and UDP in a container. */
final class EchoServer implements AutoCloseable {
    static final int PORT = 7000;

    private final ServerSocket tcp;
    private final DatagramSocket udp;

    EchoServer(Container container) throws Exception {
        tcp = container.call(() -> new ServerSocket(PORT));
        udp = container.call(() -> new DatagramSocket(PORT));
        Thread.ofVirtual().start(this::accept);
        Thread.ofVirtual().start(this::echoDatagrams);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = tcp.accept();
                Thread.ofVirtual().start(() -> echo(client));
            }
        } catch (IOException _) {
            // The server was closed.
        }
    }

    private static void echo(Socket client) {
        try (client) {
            client.getInputStream().transferTo(client.getOutputStream());
        } catch (IOException _) {
            // Clients end with a reset.
        }
    }

    private void echoDatagrams() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[2048], 2048);
                udp.receive(packet);
                udp.send(packet);
            }
        } catch (IOException _) {
            // The server was closed.
        }
    }

    @Override
    public void close() throws IOException {
        udp.close();
        tcp.close();
    }
}
