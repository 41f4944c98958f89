package weave.core.udp;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import weave.core.tuning.Tuning;
import weave.linux.LinuxException;
import weave.linux.call.CallState;
import weave.linux.call.Files;
import weave.linux.call.Sockets;
import weave.linux.socket.SocketConstants;

/**
 * The outer sockets of one queue, all on one port. There are several because IPv4 has no way to say
 * for one message whether it may be fragmented, and a firewall mark belongs to a whole socket, too.
 *
 * <p>The main socket receives the datagrams of the queue's neighbours, as {@link PeerQueues} tells
 * the kernel, and sends what the kernel may fragment. Another one sends with DF, and a third, if
 * there is a mark, with DF and the mark. The spare sockets send for {@link NeighbourSockets}.
 */
public final class Endpoint implements AutoCloseable {
    /** Says that there is no mark: packets are marked only by the packet filter. */
    public static final int NO_MARK = 0;

    /** How many destinations of one queue can have a socket of their own at a time. */
    static final int SPARE_SOCKETS = 16;

    private final int mainFd;
    private final int dontFragmentFd;
    private final int markedFd;
    private final int[] spareFds;
    private final int mark;
    private final InetAddress ip;
    private final int port;
    private final SocketOptions options;

    private Endpoint(
            int mainFd,
            int dontFragmentFd,
            int markedFd,
            int[] spareFds,
            int mark,
            InetAddress ip,
            int port,
            SocketOptions options) {
        this.mainFd = mainFd;
        this.dontFragmentFd = dontFragmentFd;
        this.markedFd = markedFd;
        this.spareFds = spareFds;
        this.mark = mark;
        this.ip = ip;
        this.port = port;
        this.options = options;
    }

    /** Opens the sockets of all queues, without a mark. */
    public static List<Endpoint> open(InetAddress ip, int port, Tuning tuning) {
        return open(ip, port, tuning, NO_MARK);
    }

    /**
     * Opens the sockets of all queues, as one reuseport group. The main sockets come first in it,
     * in the order of their queues, because {@link PeerQueues} selects by that order.
     *
     * @param ip the local address; see {@link SocketFamily#of}
     * @param port 1 to 65535
     * @param mark the mark for {@link SendPath#MARKED}; {@link #NO_MARK} if there is none
     * @throws LinuxException if the kernel refuses, for example because the port is in use
     */
    public static List<Endpoint> open(InetAddress ip, int port, Tuning tuning, int mark) {
        List<Endpoint> endpoints = unbound(ip, port, tuning, mark);
        try {
            bindAll(endpoints, ip);
            return endpoints;
        } catch (RuntimeException e) {
            endpoints.forEach(Endpoint::close);
            throw e;
        }
    }

    /**
     * Creates the sockets of {@link #open} while another process may still have the port. They must
     * not be used before {@link #bindAll}.
     */
    public static List<Endpoint> unbound(InetAddress ip, int port, Tuning tuning, int mark) {
        CallState state = new CallState();
        int queues = tuning.queues();
        List<Integer> opened = new ArrayList<>();
        int[][] spares = new int[queues][SPARE_SOCKETS];
        SocketFamily family = SocketFamily.of(ip);
        SocketOptions options = new SocketOptions(state, family, tuning);
        try {
            for (int i = 0; i < queues; i++) {
                member(state, family, false, opened);
            }
            for (int i = 0; i < queues; i++) {
                member(state, family, true, opened);
            }
            for (int i = 0; i < queues && mark != NO_MARK; i++) {
                int fd = member(state, family, true, opened);
                option(state, fd, SocketConstants.SOL_SOCKET, SocketConstants.SO_MARK, mark);
            }
            for (int[] ofQueue : spares) {
                Arrays.setAll(ofQueue, _ -> member(state, family, true, opened));
            }
            // Sockets that never receive need the options, too: to decide whether to join what
            // comes from a network card, the kernel looks at any socket of the group, without
            // asking the program.
            opened.forEach(options::applyTo);
        } catch (RuntimeException e) {
            opened.forEach(fd -> Files.close(state, fd));
            throw e;
        }
        List<Endpoint> endpoints = new ArrayList<>();
        for (int i = 0; i < queues; i++) {
            int dontFragment = opened.get(queues + i);
            int marked = mark == NO_MARK ? dontFragment : opened.get(2 * queues + i);
            endpoints.add(
                    new Endpoint(
                            opened.get(i),
                            dontFragment,
                            marked,
                            spares[i],
                            mark,
                            ip,
                            port,
                            options));
        }
        return endpoints;
    }

    /**
     * Binds the sockets of {@link #unbound}.
     *
     * @throws LinuxException if the kernel refuses, for example because the port is in use
     */
    public static void bindAll(List<Endpoint> endpoints, InetAddress ip) {
        CallState state = new CallState();
        int port = endpoints.getFirst().port;
        SocketFamily family = endpoints.getFirst().family();
        refusePortInUse(state, family, ip, port);
        for (int i = 0; i < endpoints.size(); i++) {
            PortRelease.bind(state, family, endpoints.get(i).mainFd, ip, port);
            if (i == 0) {
                PeerQueues.attach(state, endpoints.get(i).mainFd, endpoints.size());
            }
        }
        for (Endpoint endpoint : endpoints) {
            family.bind(state, endpoint.dontFragmentFd, ip, port);
            if (endpoint.markedFd != endpoint.dontFragmentFd) {
                family.bind(state, endpoint.markedFd, ip, port);
            }
            for (int fd : endpoint.spareFds) {
                family.bind(state, fd, ip, port);
            }
        }
    }

    /**
     * Opens a socket on a free port, for {@link LaneSockets}.
     *
     * @throws LinuxException if the kernel refuses
     */
    LaneSocket openLane(CallState state) {
        int fd = family().socket(state);
        try {
            LinuxException.check(
                    "setsockopt(MTU_DISCOVER)", family().setDontFragment(state, fd, true));
            options.applyToSender(state, fd);
            family().bind(state, fd, ip, 0);
            return new LaneSocket(fd, DatagramReceiver.portOf(state, fd));
        } catch (LinuxException refused) {
            Files.close(state, fd);
            throw refused;
        }
    }

    private static int member(
            CallState state, SocketFamily family, boolean dontFragment, List<Integer> opened) {
        int fd = family.socket(state);
        opened.add(fd);
        option(state, fd, SocketConstants.SOL_SOCKET, SocketConstants.SO_REUSEPORT, 1);
        LinuxException.check(
                "setsockopt(MTU_DISCOVER)", family.setDontFragment(state, fd, dontFragment));
        return fd;
    }

    /**
     * Fails if the port is in use; SO_REUSEPORT would let a second daemon share it without a word.
     */
    private static void refusePortInUse(
            CallState state, SocketFamily family, InetAddress ip, int port) {
        int probe = family.socket(state);
        try {
            PortRelease.bind(state, family, probe, ip, port);
        } finally {
            Files.close(state, probe);
        }
    }

    private static void option(CallState state, int fd, int level, int option, int value) {
        LinuxException.check(
                "setsockopt(" + level + ", " + option + ")",
                Sockets.setsockoptInt(state, fd, level, option, value));
    }

    /** The socket that receives the queue's datagrams and sends what the kernel may fragment. */
    public int mainFd() {
        return mainFd;
    }

    /** The socket that sends with DF set. It refuses with EMSGSIZE what exceeds the link's MTU. */
    public int dontFragmentFd() {
        return dontFragmentFd;
    }

    /**
     * The socket that sends with DF and the mark; the same as {@link #dontFragmentFd} if there is
     * no mark.
     */
    public int markedFd() {
        return markedFd;
    }

    /** Further sockets, which send with DF and without the mark until their user changes that. */
    int[] spareFds() {
        return spareFds.clone();
    }

    /** The mark of {@link SendPath#MARKED}, or {@link #NO_MARK}. */
    int mark() {
        return mark;
    }

    public SocketFamily family() {
        return options.family();
    }

    public int port() {
        return port;
    }

    /** The options of the sockets, which are the same for all queues. */
    public SocketOptions options() {
        return options;
    }

    @Override
    public void close() {
        CallState state = new CallState();
        for (int fd : spareFds) {
            Files.close(state, fd);
        }
        if (markedFd != dontFragmentFd) {
            Files.close(state, markedFd);
        }
        Files.close(state, dontFragmentFd);
        Files.close(state, mainFd);
    }
}
