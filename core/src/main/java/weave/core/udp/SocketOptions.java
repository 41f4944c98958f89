package weave.core.udp;

import weave.core.tuning.Tuning;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Sockets;
import weave.linux.socket.Ipv6Constants;
import weave.linux.socket.SocketConstants;
import weave.linux.socket.UdpConstants;

/**
 * The options that the outer sockets were asked for beyond the necessary, and what the kernel has
 * made of them. Errnos are positive, 0 if nothing was refused.
 */
public final class SocketOptions {
    private static final int LEVEL = SocketConstants.SOL_SOCKET;

    private final CallState state;
    private final SocketFamily family;
    private final Tuning tuning;
    private int receiveBufferLength;
    private int sendBufferLength;
    private int segmentErrno;
    private int joinErrno;
    private int busyPollErrno;

    SocketOptions(CallState state, SocketFamily family, Tuning tuning) {
        this.state = state;
        this.family = family;
        this.tuning = tuning;
    }

    SocketFamily family() {
        return family;
    }

    /**
     * Sets all options. Every socket of the group gets the same: when the kernel decides whether to
     * join what comes from a network card, it has no datagram yet by which to select a socket, and
     * looks at any of them.
     */
    void applyTo(int fd) {
        applyUnjoined(fd);
        if (tuning.offloads()) {
            int level = SocketConstants.IPPROTO_UDP;
            joinErrno = refusal(set(fd, level, UdpConstants.UDP_GRO, 1));
            // 0 is the default, so this only asks whether the kernel knows the option.
            segmentErrno = refusal(set(fd, level, UdpConstants.UDP_SEGMENT, 0));
        }
    }

    /** Sets up a socket that is never read, so that it queues next to nothing. For any thread. */
    void applyToSender(CallState caller, int fd) {
        int length = tuning.socketBufferLength();
        if (Sockets.setsockoptInt(caller, fd, LEVEL, SocketConstants.SO_SNDBUFFORCE, length) < 0) {
            required(
                    Sockets.setsockoptInt(caller, fd, LEVEL, SocketConstants.SO_SNDBUF, length),
                    "SO_SNDBUF");
        }
        required(
                Sockets.setsockoptInt(caller, fd, LEVEL, SocketConstants.SO_RCVBUF, 0),
                "SO_RCVBUF");
    }

    /**
     * Switches a socket of {@link #applyToSender} to receiving, or back. For any thread. It also
     * receives if the kernel refuses an option.
     */
    void setReceiving(CallState caller, int fd, boolean receives) {
        int length = receives ? tuning.socketBufferLength() : 0;
        if (Sockets.setsockoptInt(caller, fd, LEVEL, SocketConstants.SO_RCVBUFFORCE, length) < 0) {
            Sockets.setsockoptInt(caller, fd, LEVEL, SocketConstants.SO_RCVBUF, length);
        }
        family.set(caller, fd, SocketConstants.IP_RECVTOS, Ipv6Constants.IPV6_RECVTCLASS, 1);
        int joins = receives && tuning.offloads() ? 1 : 0;
        Sockets.setsockoptInt(caller, fd, SocketConstants.IPPROTO_UDP, UdpConstants.UDP_GRO, joins);
    }

    /** Sets all options but those that join and cut datagrams. */
    void applyUnjoined(int fd) {
        required(
                family.set(state, fd, SocketConstants.IP_RECVTOS, Ipv6Constants.IPV6_RECVTCLASS, 1),
                "IP_RECVTOS");
        buffers(fd);
        receiveBufferLength = bufferLength(fd, SocketConstants.SO_RCVBUF);
        sendBufferLength = bufferLength(fd, SocketConstants.SO_SNDBUF);
        if (tuning.busyPollMicros() > 0) {
            int result = set(fd, LEVEL, SocketConstants.SO_BUSY_POLL, tuning.busyPollMicros());
            if (result == 0) {
                result = set(fd, LEVEL, SocketConstants.SO_PREFER_BUSY_POLL, 1);
            }
            busyPollErrno = refusal(result);
        }
    }

    /**
     * Sets the size of the socket's buffers. Without CAP_NET_ADMIN the kernel's limits apply, and
     * what they allow will do.
     */
    private void buffers(int fd) {
        int length = tuning.socketBufferLength();
        if (set(fd, LEVEL, SocketConstants.SO_RCVBUFFORCE, length) < 0) {
            required(set(fd, LEVEL, SocketConstants.SO_RCVBUF, length), "SO_RCVBUF");
        }
        if (set(fd, LEVEL, SocketConstants.SO_SNDBUFFORCE, length) < 0) {
            required(set(fd, LEVEL, SocketConstants.SO_SNDBUF, length), "SO_SNDBUF");
        }
    }

    /**
     * The size of a buffer in the terms in which it was asked for: the kernel reports twice as
     * much, for what it adds itself.
     */
    private int bufferLength(int fd, int option) {
        return required(Sockets.getsockoptInt(state, fd, LEVEL, option), "getsockopt") / 2;
    }

    private int set(int fd, int level, int option, int value) {
        return Sockets.setsockoptInt(state, fd, level, option, value);
    }

    private static int required(int result, String option) {
        return LinuxException.check("setsockopt(" + option + ")", result);
    }

    private static int refusal(int result) {
        return result < 0 ? -result : 0;
    }

    /** Bytes of arrived datagrams that the kernel keeps for each queue. */
    public int receiveBufferLength() {
        return receiveBufferLength;
    }

    /** Bytes of datagrams to be sent that the kernel keeps. */
    public int sendBufferLength() {
        return sendBufferLength;
    }

    /**
     * The errno with which the kernel refuses to cut messages ({@code UDP_SEGMENT}); 0 if it does
     * not refuse or was not asked.
     */
    public int segmentErrno() {
        return segmentErrno;
    }

    /**
     * The errno with which the kernel refuses to join datagrams ({@code UDP_GRO}); 0 if it does not
     * refuse or was not asked.
     */
    public int joinErrno() {
        return joinErrno;
    }

    /**
     * The errno with which the kernel refuses to look into the network card; 0 if it does not
     * refuse or was not asked.
     */
    public int busyPollErrno() {
        return busyPollErrno;
    }

    /** Whether the kernel may be asked to cut messages. */
    boolean segments() {
        return tuning.offloads() && segmentErrno == 0;
    }
}
