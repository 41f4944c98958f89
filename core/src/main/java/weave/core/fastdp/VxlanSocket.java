package weave.core.fastdp;

import java.net.InetAddress;
import weave.core.tuning.Tuning;
import weave.core.udp.ReceivingSocket;

/**
 * The socket at which user space receives VXLAN where no kernel carries frames. An uplink takes
 * most of it before; the rest, or all of it without an uplink, comes here. VXLAN is sent through
 * the same sockets as sleeve's datagrams.
 */
public final class VxlanSocket implements VxlanIntake, AutoCloseable {
    private final ReceivingSocket socket;

    private VxlanSocket(ReceivingSocket socket) {
        this.socket = socket;
    }

    /**
     * @param ip the local address; see {@link weave.core.udp.SocketFamily#of}
     * @param port where VXLAN is received, 1 to 65535
     * @throws weave.linux.LinuxException if the kernel refuses, for example because the port is in
     *     use
     */
    public static VxlanSocket open(InetAddress ip, int port, Tuning tuning) {
        return new VxlanSocket(ReceivingSocket.open(ip, port, tuning));
    }

    @Override
    public int fd() {
        return socket.fd();
    }

    /** The port at which VXLAN comes, through this socket or an uplink. */
    public int port() {
        return socket.port();
    }

    @Override
    public void close() {
        socket.close();
    }
}
