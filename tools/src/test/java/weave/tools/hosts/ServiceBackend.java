package weave.tools.hosts;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.ServerSocket;
import java.net.Socket;
import weave.testkit.NetworkNamespace;

/** A TCP and UDP server in a namespace that responds to each byte with its own number. */
final class ServiceBackend implements AutoCloseable {
    private final int number;
    private final ServerSocket stream;
    private final DatagramSocket datagrams;

    ServiceBackend(NetworkNamespace namespace, int port, int number) throws Exception {
        this.number = number;
        stream = namespace.call(() -> new ServerSocket(port));
        datagrams = namespace.call(() -> new DatagramSocket(port));
        Thread.ofVirtual().start(this::accept);
        Thread.ofVirtual().start(this::serveDatagrams);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = stream.accept();
                Thread.ofVirtual().start(() -> serve(client));
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    private void serve(Socket client) {
        try (client) {
            while (client.getInputStream().read() >= 0) {
                client.getOutputStream().write(number);
            }
        } catch (IOException _) {
            // Reset by the client.
        }
    }

    private void serveDatagrams() {
        try {
            while (true) {
                DatagramPacket packet = new DatagramPacket(new byte[1], 1);
                datagrams.receive(packet);
                packet.setData(new byte[] {(byte) number});
                datagrams.send(packet);
            }
        } catch (IOException _) {
            // Closed.
        }
    }

    @Override
    public void close() throws IOException {
        datagrams.close();
        stream.close();
    }
}
