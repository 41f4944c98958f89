package weave.tools.tune;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.agrona.concurrent.UnsafeBuffer;
import weave.core.frame.Checksum;
import weave.linux.LinuxException;
import weave.linux.call.Pollfd;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.UdpConstants;

/**
 * Sends unfragmented packets that any host confirms without a program of ours. Lengths are those of
 * whole IP packets.
 *
 * @param interfaceIndex by which they leave; 0 for the kernel's choice
 */
record DatagramProbe(InetAddress peer, int interfaceIndex) {
    /** Traceroute's first port, on which nothing listens. */
    private static final int CLOSED_PORT = 33434;

    /** Of ICMP echo, and of UDP. */
    private static final int HEADER_LENGTH = 8;

    private static final int CHECKSUM_OFFSET = 2;
    private static final int TOKEN_END = HEADER_LENGTH + Long.BYTES;
    private static final int IPV4_HEADER_LENGTH_MAX = 60;
    private static final byte ECHO_REQUEST = 8;
    private static final byte ECHO_REPLY = 0;
    private static final byte ECHO_REQUEST_IPV6 = (byte) 128;
    private static final byte ECHO_REPLY_IPV6 = (byte) 129;

    /** The MTU of the route as the kernel knows it; 0 if there is no route. */
    int routeMtu() {
        try (ProbeSocket socket = new ProbeSocket(peer, SocketConstants.SOCK_DGRAM, 0)) {
            connect(socket, CLOSED_PORT);
            return socket.routeMtu();
        } catch (LinuxException _) {
            return 0;
        }
    }

    /** Whether a ping is answered. It needs root, or {@code net.ipv4.ping_group_range}. */
    boolean isEchoed(int length, Duration timeout) {
        for (int type : List.of(SocketConstants.SOCK_DGRAM, SocketConstants.SOCK_RAW)) {
            int protocol =
                    peer instanceof Inet6Address
                            ? SocketConstants.IPPROTO_ICMPV6
                            : SocketConstants.IPPROTO_ICMP;
            try (ProbeSocket socket = new ProbeSocket(peer, type, protocol)) {
                return isEchoed(socket, type == SocketConstants.SOCK_RAW, length, timeout);
            } catch (LinuxException e) {
                if (!e.operation().equals("socket")) {
                    break;
                }
            }
        }
        return false;
    }

    private boolean isEchoed(ProbeSocket socket, boolean isRaw, int length, Duration timeout) {
        connect(socket, 0);
        byte[] request = new byte[length - socket.ipHeaderLength()];
        ThreadLocalRandom.current().nextBytes(request);
        Arrays.fill(request, 0, Integer.BYTES, (byte) 0);
        request[0] = socket.isIpv6() ? ECHO_REQUEST_IPV6 : ECHO_REQUEST;
        // The kernel replaces it, except on a raw IPv4 socket.
        int checksum =
                Checksum.complement(Checksum.sum(new UnsafeBuffer(request), 0, request.length));
        ByteBuffer.wrap(request).putShort(CHECKSUM_OFFSET, (short) checksum);
        socket.send(request);
        long deadline = System.nanoTime() + timeout.toNanos();
        // A raw socket receives all ICMP of the peer, and for IPv4 with the IP header.
        while (socket.await(Pollfd.POLLIN, deadline)) {
            byte[] reply = socket.receive(IPV4_HEADER_LENGTH_MAX + TOKEN_END);
            int at = isRaw && !socket.isIpv6() ? (reply[0] & 0xF) * Integer.BYTES : 0;
            if (reply[at] == (socket.isIpv6() ? ECHO_REPLY_IPV6 : ECHO_REPLY)
                    && ByteBuffer.wrap(reply).getLong(at + HEADER_LENGTH)
                            == ByteBuffer.wrap(request).getLong(HEADER_LENGTH)) {
                return true;
            }
            if (System.nanoTime() - deadline > timeout.toNanos()) {
                break;
            }
        }
        return false;
    }

    /**
     * Whether the peer reports that UDP has arrived at a closed port, as it does only for a right
     * checksum. It needs no privilege, but Linux sends just six such reports, then one a second.
     *
     * @param packets more than one are handed to the driver as one GSO packet
     */
    boolean isRejected(int length, int packets, Duration timeout) {
        try (ProbeSocket socket = new ProbeSocket(peer, SocketConstants.SOCK_DGRAM, 0)) {
            socket.setIp(SocketConstants.IP_RECVERR, Ipv6Constants.IPV6_RECVERR, 1);
            connect(socket, CLOSED_PORT);
            int payload = length - socket.ipHeaderLength() - HEADER_LENGTH;
            if (packets > 1) {
                socket.set(UdpConstants.SOL_UDP, UdpConstants.UDP_SEGMENT, payload);
            }
            byte[] data = new byte[payload * packets];
            ThreadLocalRandom.current().nextBytes(data);
            socket.send(data);
            return socket.await(0, System.nanoTime() + timeout.toNanos())
                    && socket.isRejectedByPeer();
        } catch (LinuxException _) {
            return false;
        }
    }

    private void connect(ProbeSocket socket, int port) {
        socket.forbidFragments();
        // The index is in network order.
        socket.setIp(
                SocketConstants.IP_UNICAST_IF,
                Ipv6Constants.IPV6_UNICAST_IF,
                Integer.reverseBytes(interfaceIndex));
        socket.connect(port);
    }
}
