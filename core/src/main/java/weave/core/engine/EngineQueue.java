package weave.core.engine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;
import weave.core.control.ForwardingTable;
import weave.core.fastdp.VxlanIntake;
import weave.core.fastdp.VxlanSocket;
import weave.core.forward.ArpTables;
import weave.core.forward.MacTables;
import weave.core.frame.PageKind;
import weave.core.overlay.FrameOpener;
import weave.core.overlay.FrameSealer;
import weave.core.overlay.SharedOpener;
import weave.core.overlay.SharedSealer;
import weave.core.port.FramePort;
import weave.core.tuning.Tuning;
import weave.core.udp.DatagramReceiver;
import weave.core.udp.DatagramSender;
import weave.core.udp.DatagramSource;
import weave.core.udp.DatagramTarget;
import weave.core.udp.Endpoint;
import weave.core.udp.LaneSocket;
import weave.core.udp.UdpAddress;
import weave.core.udp.Uplink;
import weave.linux.call.CallState;
import weave.linux.call.Polling;

/**
 * A pair of agents with a queue of the local port, outer sockets, memory and connections of their
 * own. Whoever makes it decides which threads run them.
 */
public final class EngineQueue implements AutoCloseable {
    /** The length of the sender's block if datagrams lie in the uplink's memory instead. */
    private static final int NO_BLOCK = 0;

    private final SpecialRing specials = new SpecialRing();
    private final Connections<SleeveConnection> connections;
    private final Connections<FastPath> fastPaths;
    private final FramePort port;
    private final VxlanIntake vxlan;
    private final Endpoint endpoint;

    /** {@code null} if datagrams go through the sockets only. */
    private final Uplink uplink;

    private final int number;
    private final QueueDoorbells doorbells;
    private final MacTables macs;
    private final DataplaneCounters counters;
    private final DatagramTarget sender;

    /** {@code null} where datagrams are sealed one by one. */
    private final PendingSeals seals;

    /** {@code null} where datagrams are opened one by one. */
    private final ExpectedBoxes boxes;

    private final DatagramReceiver mainReceiver;
    private final List<DatagramSource> sources;
    private final TcpTunnelWriter tunnelWriter;
    private final TcpTunnels tunnels;
    private final EgressAgent egress;
    private final IngressAgent ingress;

    /**
     * @param number the queue's own, from 0
     * @param vxlan how frames in VXLAN come to this queue, {@code null} if none do
     * @param localMtu the MTU of the containers behind {@code port}, in bytes
     * @param uplink {@code null} to send and receive by {@code endpoint} alone
     * @param fastPathsOfAll the connections of the fast datapath, for each queue those that belong
     *     to it
     * @param doorbells of all queues
     */
    EngineQueue(
            int number,
            FramePort port,
            VxlanIntake vxlan,
            IntSupplier localMtu,
            Tuning tuning,
            Endpoint endpoint,
            Uplink uplink,
            ForwardingTable routes,
            List<Connections<SleeveConnection>> connectionsOfAll,
            List<Connections<FastPath>> fastPathsOfAll,
            MacTables macs,
            ArpTables arps,
            HandOverRings rings,
            Helpers helpers,
            QueueDoorbells doorbells,
            EventRing events,
            Doorbell conductorDoorbell,
            DataplaneCounters counters) {
        this.number = number;
        this.doorbells = doorbells;
        this.port = port;
        this.vxlan = vxlan;
        this.endpoint = endpoint;
        this.uplink = uplink;
        connections = connectionsOfAll.get(number);
        fastPaths = fastPathsOfAll.get(number);
        this.macs = macs;
        this.counters = counters;
        CallState egressState = new CallState();
        CallState ingressState = new CallState();
        DatagramSender kernel =
                new DatagramSender(
                        endpoint,
                        egressState,
                        new RefusedDatagrams(egressState, events, conductorDoorbell, counters),
                        uplink == null ? Limits.SEND_BLOCK_LENGTH : NO_BLOCK,
                        Limits.SEND_DATAGRAMS_MAX,
                        tuning.hugePages());
        sender = uplink == null ? kernel : uplink.target(kernel);
        mainReceiver = receiver(tuning, ingressState, endpoint.mainFd());
        sources = sources(tuning, ingressState);
        boolean isHelped = helpers.count() > 0;
        // An uplink reads datagrams when they are submitted, for their checksums.
        seals =
                isHelped && uplink == null
                        ? new PendingSeals(helpers.crewOf(egressState), sender.buffer())
                        : null;
        boxes = isHelped ? new ExpectedBoxes(helpers.crewOf(ingressState)) : null;
        tunnelWriter = new TcpTunnelWriter(egressState, sender, seals);
        TcpTunnelReader tunnelReader = new TcpTunnelReader(ingressState, events, conductorDoorbell);
        tunnels = new TcpTunnels(tunnelWriter, tunnelReader, egressDoorbell(), ingressDoorbell());
        AgentParts parts =
                new AgentParts(
                        port,
                        vxlan,
                        localMtu,
                        tuning,
                        allSources(rings, tunnelReader, tuning.receiveBatch()),
                        sender,
                        tunnelWriter,
                        kernel.neighbours(),
                        routes,
                        connections,
                        connectionsOfAll,
                        fastPaths,
                        fastPathsOfAll,
                        macs,
                        arps,
                        rings.to(number),
                        new HandOver(
                                number, rings.fromEgress(number), doorbells.egress(), egressState),
                        new HandOver(
                                number,
                                rings.fromIngress(number),
                                doorbells.egress(),
                                ingressState),
                        rings.datagramsTo(number).isEmpty()
                                ? null
                                : new HandOver(
                                        number,
                                        rings.datagramsFrom(number),
                                        doorbells.ingress(),
                                        ingressState),
                        seals,
                        boxes,
                        specials,
                        events,
                        conductorDoorbell,
                        counters,
                        egressState,
                        ingressState);
        egress = new EgressAgent(parts);
        ingress = new IngressAgent(parts);
    }

    /** Where datagrams come from. The uplink is asked first, because most come from there. */
    private List<DatagramSource> sources(Tuning tuning, CallState state) {
        List<DatagramSource> all = new ArrayList<>();
        if (uplink != null) {
            all.add(uplink.source());
        }
        all.add(mainReceiver);
        if (vxlan instanceof VxlanSocket && hasVxlanFd()) {
            all.add(receiver(tuning, state, vxlan.fd()));
        }
        return List.copyOf(all);
    }

    private static DatagramReceiver receiver(Tuning tuning, CallState state, int fd) {
        return new DatagramReceiver(
                state, fd, tuning.receiveBatch(), Limits.FRAME_SLOT_LENGTH, tuning.hugePages());
    }

    private List<DatagramSource> allSources(
            HandOverRings rings, TcpTunnelReader tunnelReader, int batch) {
        List<DatagramSource> all = new ArrayList<>(sources);
        List<HandOverRing> fromOthers = rings.datagramsTo(number);
        for (int i = 0; i < fromOthers.size(); i++) {
            all.add(new HandedOverDatagrams(fromOthers.get(i), i < number ? i : i + 1, batch));
        }
        all.add(tunnelReader);
        return all;
    }

    public Agent egress() {
        return egress;
    }

    public Agent ingress() {
        return ingress;
    }

    /** What egress polls while it sleeps. */
    public int captureFd() {
        return port.fd();
    }

    /** What ingress polls while it sleeps. */
    public int[] receiveFds() {
        int[] ofUplink = uplink == null ? new int[0] : uplink.fds();
        int count = 2 + ofUplink.length;
        int[] fds = Arrays.copyOf(ofUplink, hasVxlanFd() ? count + 1 : count);
        fds[count - 2] = endpoint.mainFd();
        fds[count - 1] = tunnels.fd();
        if (hasVxlanFd()) {
            fds[count] = vxlan.fd();
        }
        return fds;
    }

    /**
     * Has ingress read a lane's socket, for datagrams from one address. Called by the conductor.
     * Ingress sleeps on a fixed set of descriptors, so the socket joins the tunnels' epoll.
     */
    public void startReceiving(CallState caller, LaneSocket socket, UdpAddress from) {
        mainReceiver.borrowed().add(socket, from);
        Polling.epoll_ctl(
                caller, tunnels.fd(), Polling.EPOLL_CTL_ADD, socket.fd(), Polling.EPOLLIN);
    }

    /** Undoes {@link #startReceiving}. */
    public void stopReceiving(CallState caller, LaneSocket socket) {
        Polling.epoll_ctl(caller, tunnels.fd(), Polling.EPOLL_CTL_DEL, socket.fd(), 0);
        mainReceiver.borrowed().remove(socket);
    }

    /**
     * Whether this queue polls for VXLAN: there is one descriptor for all queues, and the first
     * queue has it.
     */
    private boolean hasVxlanFd() {
        return vxlan != null && number == 0;
    }

    /** How many milliseconds egress may sleep now. Called on egress's thread. */
    public int egressSleepMillisMax() {
        return sender.isUnsent() || tunnelWriter.isUnsent()
                ? Limits.SLEEP_MILLIS_UNSENT
                : Limits.SLEEP_MILLIS_MAX;
    }

    public Doorbell egressDoorbell() {
        return doorbells.egress()[number];
    }

    /** What wakes ingress; where one thread runs both agents, it is egress's doorbell. */
    public Doorbell ingressDoorbell() {
        return doorbells.ingress()[number];
    }

    public SpecialRing specials() {
        return specials;
    }

    Connections<SleeveConnection> connections() {
        return connections;
    }

    Connections<FastPath> fastPaths() {
        return fastPaths;
    }

    public MacTables macs() {
        return macs;
    }

    DataplaneCounters counters() {
        return counters;
    }

    /** The smallest pages that any frames of this queue lie in. */
    public PageKind pages() {
        PageKind pages = port.memory().pages().smaller(sender.memory().pages());
        for (DatagramSource source : sources) {
            pages = pages.smaller(source.memory().pages());
        }
        return pages;
    }

    /** The sealer of a connection of this queue, helped by others if it can be. */
    public FrameSealer sealer(FrameSealer sealer) {
        return seals != null && sealer instanceof SharedSealer some
                ? seals.puttingOff(some)
                : sealer;
    }

    /** The opener of a connection of this queue, helped by others if it can be. */
    public FrameOpener opener(FrameOpener opener) {
        return boxes != null && opener instanceof SharedOpener some
                ? boxes.expecting(some)
                : opener;
    }

    /** Where this queue's connections submit their datagrams. Used by egress only. */
    public DatagramTarget sender() {
        return sender;
    }

    public TcpTunnels tunnels() {
        return tunnels;
    }

    /** Frees everything, after every thread that ran an agent of any queue has ended. */
    @Override
    public void close() {
        egress.close();
        ingress.close();
        sender.close();
        sources.forEach(DatagramSource::close);
        tunnels.close();
        doorbells.close(number);
    }
}
