package weave.tools.cli.check;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import weave.core.fastdp.VxlanLayout;
import weave.gossip.mesh.PeerSyntax;
import weave.gossip.mesh.UnderlayRoutes;
import weave.kernel.link.Links;
import weave.kernel.vxlan.device.VxlanNames;

/** Ports, and whether other hosts answer. */
final class NetworkChecks {
    private static final int PORT_MAX = 65_535;
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** What comes back from a host comes about as fast as its answer over TCP has. */
    private static final Duration REFUSAL_TIME = Duration.ofSeconds(1);

    private NetworkChecks() {}

    /**
     * @param isOurs whether a daemon of ours answers on this host, which then holds the ports
     */
    static List<CheckLine> ports(int port, boolean isOurs) {
        return List.of(meshPort(port, isOurs), fastPort(port, isOurs));
    }

    private static CheckLine meshPort(int port, boolean isOurs) {
        String subject = "port " + port;
        if (isOurs) {
            return CheckLine.ok(subject, "in use by weaved");
        }
        try (ServerSocket _ = new ServerSocket(port);
                DatagramSocket _ = new DatagramSocket(port)) {
            return CheckLine.ok(subject, "free for TCP and UDP");
        } catch (IOException e) {
            return CheckLine.fail(
                    subject,
                    "taken",
                    "stop the process that listens there (ss -tulpn), or set weaved --port on every"
                            + " host");
        }
    }

    /** Of the fast datapath, without which everything works, too. */
    private static CheckLine fastPort(int meshPort, boolean isOurs) {
        int port = meshPort + VxlanLayout.PORT_OFFSET;
        String subject = "port " + port;
        if (port > PORT_MAX) {
            return CheckLine.warn(
                    subject,
                    "is out of range: no fast datapath with mesh port " + meshPort,
                    "set weaved --port below " + PORT_MAX + " on every host");
        }
        try (DatagramSocket _ = new DatagramSocket(port)) {
            return isOurs
                    ? CheckLine.ok(subject, "free for UDP: this weaved has no fast datapath")
                    : CheckLine.ok(subject, "free for UDP, for the fast datapath");
        } catch (IOException e) {
            if (isOurs || Links.isThere(VxlanNames.devices(port).getFirst())) {
                return CheckLine.ok(subject, "in use by the fast datapath");
            }
            return CheckLine.warn(
                    subject,
                    "already in use: no fast datapath, traffic will go through user space",
                    "stop the process that listens there (ss -ulpn), or set weaved --port on every"
                            + " host");
        }
    }

    /**
     * Whether something answers where a peer should be; it is not told who we are.
     *
     * @param peer {@code host[:port]}
     * @param meshPort this host's, which the daemon dials if a peer is given without a port
     */
    static CheckLine peer(String peer, int meshPort) {
        String subject = "peer";
        try {
            InetSocketAddress given =
                    PeerSyntax.unresolved(peer, meshPort)
                            .orElseThrow(IllegalArgumentException::new);
            List<InetAddress> all = List.of(InetAddress.getAllByName(given.getHostString()));
            InetAddress ip =
                    UnderlayRoutes.preferred(null, all).stream()
                            .findFirst()
                            .orElseThrow(IllegalArgumentException::new);
            InetSocketAddress address = new InetSocketAddress(ip, given.getPort());
            try (Socket socket = new Socket()) {
                socket.connect(address, (int) PATIENCE.toMillis());
            }
            return datagrams(peer, address);
        } catch (UnknownHostException e) {
            return CheckLine.fail(subject, peer + " does not resolve", "check the hostname");
        } catch (IllegalArgumentException e) {
            return CheckLine.fail(
                    subject, peer + " is not a valid host[:port]", "write host or host:port");
        } catch (IOException e) {
            return CheckLine.fail(
                    subject,
                    peer + " does not answer (" + e.getMessage() + ")",
                    "check that weaved is running there and that firewalls allow TCP and UDP");
        }
    }

    /**
     * Whether somebody says that datagrams are not wanted there. Of those that are dropped on the
     * way nobody says anything: that only connections find out.
     */
    private static CheckLine datagrams(String peer, InetSocketAddress mesh) {
        int fastPort = mesh.getPort() + VxlanLayout.PORT_OFFSET;
        if (isRefused(mesh)) {
            return CheckLine.fail(
                    "peer",
                    peer + " answers, but refuses UDP " + mesh.getPort(),
                    "allow it between the hosts in both directions");
        }
        if (fastPort <= PORT_MAX && isRefused(new InetSocketAddress(mesh.getAddress(), fastPort))) {
            return CheckLine.warn(
                    "peer",
                    peer + " answers, but refuses UDP " + fastPort + ": no fast datapath to it",
                    "allow it between the hosts in both directions, unless the fast datapath is"
                            + " disabled there");
        }
        return CheckLine.ok(
                "peer",
                peer + " answers; UDP " + mesh.getPort() + " and " + fastPort + " not refused");
    }

    /** A datagram of one byte is nothing to any daemon. */
    private static boolean isRefused(InetSocketAddress address) {
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.connect(address);
            socket.setSoTimeout((int) REFUSAL_TIME.toMillis());
            socket.send(new DatagramPacket(new byte[1], 1));
            socket.receive(new DatagramPacket(new byte[1], 1));
            return false;
        } catch (SocketTimeoutException silence) {
            return false;
        } catch (IOException refused) {
            return true;
        }
    }
}
