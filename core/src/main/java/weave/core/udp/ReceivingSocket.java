package weave.core.udp;

import java.net.InetAddress;
import weave.core.tuning.Tuning;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Files;

/**
 * A socket whose datagrams are received one by one. The kernel must not join them, since readers
 * may write over the bytes that lie before a datagram.
 */
public final class ReceivingSocket implements AutoCloseable {
    private final int fd;
    private final int port;

    private ReceivingSocket(int fd, int port) {
        this.fd = fd;
        this.port = port;
    }

    /**
     * @param ip the local address; see {@link SocketFamily#of}
     * @param port 1 to 65535
     * @throws LinuxException if the kernel refuses, for example because the port is in use
     */
    public static ReceivingSocket open(InetAddress ip, int port, Tuning tuning) {
        CallState state = new CallState();
        SocketFamily family = SocketFamily.of(ip);
        int fd = family.socket(state);
        try {
            PortRelease.bind(state, family, fd, ip, port);
            new SocketOptions(state, family, tuning).applyUnjoined(fd);
        } catch (RuntimeException refused) {
            Files.close(state, fd);
            throw refused;
        }
        return new ReceivingSocket(fd, port);
    }

    public int fd() {
        return fd;
    }

    public int port() {
        return port;
    }

    @Override
    public void close() {
        Files.close(new CallState(), fd);
    }
}
