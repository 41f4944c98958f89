package weave.core.udp;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet4Address;
import java.net.InetAddress;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.SocketConstants;

/** The IP versions that an outer socket carries, and the system calls that differ between them. */
public enum SocketFamily {
    IPV4,
    IPV6,

    /** An IPv6 socket on the wildcard address, which carries IPv4 too. */
    DUAL;

    /**
     * The family of sockets that are bound to an address.
     *
     * @param host {@code null} or a wildcard for all families that the kernel has
     */
    public static SocketFamily of(InetAddress host) {
        if (host != null && !host.isAnyLocalAddress()) {
            return host instanceof Inet4Address ? IPV4 : IPV6;
        }
        CallState state = new CallState();
        int probe = DUAL.trySocket(state);
        if (probe < 0) {
            return IPV4;
        }
        Files.close(state, probe);
        return DUAL;
    }

    public boolean hasIpv4() {
        return this != IPV6;
    }

    public boolean hasIpv6() {
        return this != IPV4;
    }

    /** Returns an unbound UDP socket, or a negative errno. */
    public int trySocket(CallState state) {
        int domain = hasIpv6() ? SocketConstants.AF_INET6 : SocketConstants.AF_INET;
        return Sockets.socket(
                state, domain, SocketConstants.SOCK_DGRAM | SocketConstants.SOCK_CLOEXEC, 0);
    }

    /** Like {@link #trySocket}, but throws {@link LinuxException}. */
    public int socket(CallState state) {
        return LinuxException.check(
                hasIpv6() ? "socket(AF_INET6, SOCK_DGRAM)" : "socket(AF_INET, SOCK_DGRAM)",
                trySocket(state));
    }

    /**
     * Binds a socket of this family.
     *
     * @param host as given to {@link #of}
     * @throws LinuxException if the kernel refuses
     */
    public void bind(CallState state, int fd, InetAddress host, int port) {
        if (this == DUAL) {
            // The default depends on net.ipv6.bindv6only.
            LinuxException.check(
                    "setsockopt(IPV6_V6ONLY)", setIpv6(state, fd, Ipv6Constants.IPV6_V6ONLY, 0));
        }
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment address = arena.allocate(Sockaddrs.SIZE, Long.BYTES);
            int length = Sockaddrs.write(address, 0, local(host, port));
            LinuxException.check(
                    "bind(UDP port " + port + ")",
                    Sockets.bind(state, fd, address.address(), length));
        }
    }

    private UdpAddress local(InetAddress host, int port) {
        if (host != null && !host.isAnyLocalAddress()) {
            return UdpAddress.of(host, port);
        }
        return hasIpv6() ? new UdpAddress(0, 0, port) : UdpAddress.ofIpv4(0, port);
    }

    /**
     * Sets whether datagrams leave whole or may be fragmented; returns 0 or a negative errno. Only
     * the link's MTU limits whole ones, because the kernel's cached path MTU may describe another
     * path than theirs.
     */
    public int setDontFragment(CallState state, int fd, boolean isSet) {
        int ipv4 = isSet ? SocketConstants.IP_PMTUDISC_PROBE : SocketConstants.IP_PMTUDISC_DONT;
        int ipv6 = isSet ? Ipv6Constants.IPV6_PMTUDISC_PROBE : Ipv6Constants.IPV6_PMTUDISC_DONT;
        int result = setIpv4(state, fd, SocketConstants.IP_MTU_DISCOVER, ipv4);
        return result < 0 ? result : setIpv6(state, fd, Ipv6Constants.IPV6_MTU_DISCOVER, ipv6);
    }

    /**
     * Sets an option that each IP version has under its own name; returns 0 or a negative errno.
     */
    public int set(CallState state, int fd, int ipv4Option, int ipv6Option, int value) {
        int result = setIpv4(state, fd, ipv4Option, value);
        return result < 0 ? result : setIpv6(state, fd, ipv6Option, value);
    }

    private int setIpv4(CallState state, int fd, int option, int value) {
        return hasIpv4()
                ? Sockets.setsockoptInt(state, fd, SocketConstants.IPPROTO_IP, option, value)
                : 0;
    }

    private int setIpv6(CallState state, int fd, int option, int value) {
        return hasIpv6()
                ? Sockets.setsockoptInt(state, fd, SocketConstants.IPPROTO_IPV6, option, value)
                : 0;
    }
}
