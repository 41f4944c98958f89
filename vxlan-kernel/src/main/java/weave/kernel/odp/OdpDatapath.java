package weave.kernel.odp;

import static weave.linux.netlink.NetlinkConstants.NETLINK_GENERIC;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import weave.core.control.ForwardingSnapshot;
import weave.core.engine.Doorbell;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.KernelDatapathStatus;
import weave.core.fastdp.UpcallPort;
import weave.core.overlay.OverlayTraffic;
import weave.core.udp.UdpAddress;
import weave.kernel.netlink.MalformedMessageException;
import weave.kernel.netlink.NetlinkListener;
import weave.kernel.netlink.NetlinkMessage;
import weave.kernel.odp.OdpNeighbours.Neighbour;
import weave.linux.LinuxException;

/**
 * The fast datapath by Open vSwitch's kernel datapath. Frames from containers that match no flow
 * come to a thread of its own, which learns from them, decides by {@link FlowCompiler} and makes
 * flows. Frames from neighbours that match none go to user space through {@link #upcalls}, and that
 * thread is told of them.
 *
 * <pre>
 *   containers ── bridge ── vethwe-bridge ── vethwe-datapath ┐
 *                                                 datapath ──┼── vxlan-6784 ── neighbours
 *   user space ── TAP ───────────────────────────────────────┘
 * </pre>
 *
 * <p>Without a bridge, every container is on a port of its own, and so is the host:
 *
 * <pre>
 *   containers ── vethwepl1234 ┐
 *   containers ── vethwepl5678 ┤
 *         host ── weave ───────┼── vxlan-6784 ── neighbours
 *   user space ── TAP ─────────┘
 * </pre>
 *
 * <p>The first frame of a flow goes to user space although the flow is made at once: user space
 * learns from it, too.
 */
public final class OdpDatapath implements KernelDatapath {
    private static final Logger LOG = System.getLogger("weaved.odp");

    /**
     * How long a neighbour's flows go on after its connection has ended, because it may only be
     * starting anew.
     */
    private static final long LEAVE_NANOS = TimeUnit.SECONDS.toNanos(GRACE_SECONDS);

    /** How long flows of an earlier run go on before we must know what they should be. */
    private static final long ADOPTION_NANOS = TimeUnit.SECONDS.toNanos(GRACE_SECONDS);

    private static final long SWEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** How long to wait until a port that the kernel refused is tried again. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Openvswitch kernel;
    private final OdpDevices devices;
    private final NetlinkListener misses;
    private final NetlinkListener changes;
    private final Sightings sightings = new Sightings();
    private final Doorbell doorbell = new Doorbell();
    private final OdpUpcallPort upcalls;
    private final OdpPorts ports = new OdpPorts();
    private final OdpNeighbours neighbours = new OdpNeighbours();
    private final Homes homes = new Homes();
    private final FlowCompiler compiler;
    private final FlowTraffic traffic;
    private final FlowTable table;
    private final Adoption adoption;
    private final OdpThread thread;
    private final long startedNanos = System.nanoTime();

    private boolean hasPassword;
    private ScheduledExecutorService told;
    private long sweptNanos = startedNanos;
    private long refreshedNanos = startedNanos;

    /** Whether all ports are there. */
    private boolean isWhole = true;

    private long missed;
    private long malformed;

    /**
     * Opens the datapath in the network namespace that the calling thread is in. What is there is
     * taken over, what is missing is made.
     *
     * @throws LinuxException if the kernel has no Open vSwitch, or refuses
     */
    public OdpDatapath(OdpSettings settings) {
        if (settings.dscp().inheritsEncrypted()) {
            LOG.log(Level.WARNING, "--dscp=inherit: Open vSwitch flows send DSCP 0");
        }
        compiler = new FlowCompiler(ports, neighbours, homes, settings.dscp());
        kernel = Openvswitch.open();
        misses = new NetlinkListener(NETLINK_GENERIC);
        changes = new NetlinkListener(NETLINK_GENERIC);
        upcalls = new OdpUpcallPort(kernel.packets().id(), settings.mtuMax(), sightings, doorbell);
        hasPassword = settings.hasPassword();
        publishSenders();
        try {
            Datapath datapath = OdpDevices.openDatapath(kernel, settings);
            devices =
                    new OdpDevices(
                            kernel, datapath, settings, ports, misses.port(), upcalls.port());
            traffic = new FlowTraffic(kernel, datapath);
            table = new FlowTable(kernel, datapath, compiler, neighbours, traffic);
            kernel.groups().forEach(changes::join);
            devices.open();
            adoption = new Adoption(homes);
            adoption.adopt(kernel, datapath, ports, table, startedNanos);
            compiler.setSettling(table.isAdopting());
        } catch (LinuxException refused) {
            closeSockets();
            throw refused;
        }
        thread = new OdpThread(this, List.of(misses.fd(), changes.fd()), doorbell, sightings);
    }

    /** Whether the kernel has Open vSwitch. */
    public static boolean isSupported() {
        try {
            Openvswitch.open().close();
            return true;
        } catch (LinuxException absent) {
            return false;
        }
    }

    /**
     * Removes the datapath of that name from the network namespace that the calling thread is in,
     * with its ports and flows. Links that were put on it stay.
     *
     * @return whether there was one
     */
    public static boolean remove(String name) {
        try (Openvswitch kernel = Openvswitch.open()) {
            Optional<Datapath> datapath = kernel.datapath(name);
            datapath.ifPresent(kernel::delete);
            return datapath.isPresent();
        }
    }

    /**
     * Removes the ports to neighbours from the datapath of that name, if there is one. Then nothing
     * more leaves the host, but containers stay connected to each other.
     */
    public static void removeTunnels(String name) {
        try (Openvswitch kernel = Openvswitch.open()) {
            kernel.datapath(name).stream()
                    .flatMap(datapath -> kernel.vports(datapath).stream())
                    .filter(Vport::isVxlan)
                    .forEach(kernel::delete);
        }
    }

    /**
     * Makes a container's link a port of the datapath, unless it is one. May be called on any
     * thread.
     *
     * @throws LinuxException if the kernel refuses
     */
    public synchronized void addContainer(String link) {
        devices.addLocal(link);
        review();
    }

    @Override
    public String name() {
        return "odp";
    }

    @Override
    public void start(ScheduledExecutorService own) {
        // Calls of the interface come on that thread; for what the kernel tells there is one here.
        told = own;
        thread.start();
        told.schedule(this::end, ADOPTION_NANOS, TimeUnit.NANOSECONDS);
    }

    /**
     * Ends what is due. It runs on the fast datapath's thread, so that it happens in time even if
     * our own thread is held up.
     */
    private synchronized void end() {
        tick(System.nanoTime());
    }

    @Override
    public UpcallPort upcalls() {
        return upcalls;
    }

    @Override
    public synchronized void neighbour(
            long peer, InetAddress remote, InetAddress local, int udpPort, boolean encrypted) {
        int ip = UdpAddress.ipOf((Inet4Address) remote);
        int localIp = UdpAddress.ipOf((Inet4Address) local);
        neighbours.put(peer, ip, localIp, udpPort, encrypted ? EspKernel.MARK : 0);
        publishSenders();
        isWhole &= attempt(() -> devices.requireTunnel(udpPort));
        review();
    }

    @Override
    public synchronized void carry(long peer, boolean carries) {
        neighbours.carry(peer, carries);
        review();
    }

    @Override
    public synchronized void limit(long peer, int mtu) {
        neighbours.limit(peer, mtu);
        review();
    }

    @Override
    public synchronized void forget(long peer) {
        neighbours.leave(peer, System.nanoTime() + LEAVE_NANOS);
        told.schedule(this::end, LEAVE_NANOS, TimeUnit.NANOSECONDS);
        thread.wake();
    }

    @Override
    public synchronized void drop(long peer) {
        neighbours.hurry(peer, System.nanoTime());
        end();
        if (table.stopAdopting(peer)) {
            review();
        }
    }

    @Override
    public synchronized void dropUnnamed() {
        table.endAdoption();
        compiler.setSettling(false);
        review();
    }

    @Override
    public synchronized Set<InetAddress> addresses() {
        return neighbours.addresses();
    }

    @Override
    public synchronized void verifySenders() {
        hasPassword = true;
        neighbours.clear();
        publishSenders();
        dropUnnamed();
    }

    @Override
    public synchronized void routes(ForwardingSnapshot snapshot) {
        compiler.setSnapshot(snapshot);
        adoption.resolve(snapshot, System.nanoTime());
        review();
    }

    @Override
    public synchronized void learned(long mac, long peer) {
        if (homes.seeRemote(mac, peer, System.nanoTime()) == Homes.Change.MOVED) {
            review();
        }
    }

    @Override
    public OverlayTraffic traffic(long peer) {
        int ip;
        synchronized (this) {
            Neighbour neighbour = neighbours.of(peer);
            ip = neighbour == null ? 0 : neighbour.ip();
        }
        return traffic.of(ip, System.nanoTime());
    }

    @Override
    public synchronized KernelDatapathStatus status() {
        List<String> details = new ArrayList<>();
        details.add(
                "%d flows, %d MACs, %d frames from containers without a flow"
                        .formatted(table.size(), homes.size(), missed));
        details.addAll(neighbours.describe());
        return new KernelDatapathStatus(name(), ports.names(), table.size(), details, troubles());
    }

    private List<String> troubles() {
        List<String> troubles = new ArrayList<>();
        if (upcalls.lost() + misses.lost() > 0) {
            troubles.add(
                    "%d times user space was too slow for frames without a flow"
                            .formatted(upcalls.lost() + misses.lost()));
        }
        if (upcalls.malformed() + malformed > 0) {
            troubles.add(
                    "%d kernel messages could not be parsed"
                            .formatted(upcalls.malformed() + malformed));
        }
        if (table.refused() > 0) {
            troubles.add(
                    "the kernel rejected %d requests, most recently: %s"
                            .formatted(table.refused(), table.lastRefusal()));
        }
        if (!thread.trouble().isEmpty()) {
            troubles.add("stalled: " + thread.trouble());
        }
        return troubles;
    }

    @Override
    public void close() {
        thread.stop();
        closeSockets();
    }

    private void closeSockets() {
        upcalls.close();
        misses.close();
        changes.close();
        doorbell.close();
        kernel.close();
    }

    /** Does what there is to do. Called on the datapath's thread. */
    void work() {
        readMisses();
        readChanges();
        long nowNanos = System.nanoTime();
        synchronized (this) {
            sightings.drain(key -> sighted(key, nowNanos));
            tick(nowNanos);
        }
    }

    /** How many milliseconds there is nothing to do unless something happens. */
    synchronized int idleMillis() {
        boolean isWaiting = neighbours.isAnyLeaving() || table.isAdopting() || !isWhole;
        return (int) (isWaiting ? 1000 : TimeUnit.NANOSECONDS.toMillis(SWEEP_NANOS));
    }

    private void tick(long nowNanos) {
        boolean hasChanged = neighbours.sweep(nowNanos);
        if (hasChanged) {
            publishSenders();
        }
        if (table.isAdopting() && nowNanos - startedNanos > ADOPTION_NANOS) {
            dropUnnamed();
        }
        if (nowNanos - sweptNanos > SWEEP_NANOS) {
            sweptNanos = nowNanos;
            homes.sweep(nowNanos);
            table.expire(nowNanos);
            if (!table.isAdopting()) {
                attempt(() -> devices.removeTunnelsBut(neighbours.udpPorts()));
            }
        }
        if (nowNanos - refreshedNanos > (isWhole ? SWEEP_NANOS : RETRY_NANOS)) {
            refresh();
            hasChanged = true;
        }
        if (hasChanged) {
            review();
        }
    }

    private void readMisses() {
        while (true) {
            List<NetlinkMessage> messages = List.of();
            try {
                messages = misses.receive();
                if (messages.isEmpty()) {
                    return;
                }
                for (NetlinkMessage message : messages) {
                    MissedFrame.of(message, kernel.packets()).ifPresent(this::missed);
                }
            } catch (MalformedMessageException e) {
                malformed++;
            }
        }
    }

    private void readChanges() {
        boolean hasChanged = false;
        Set<Integer> gone = new HashSet<>();
        try {
            List<NetlinkMessage> messages = changes.receive();
            while (!messages.isEmpty()) {
                hasChanged = true;
                synchronized (this) {
                    for (NetlinkMessage message : messages) {
                        gone.add(devices.goneIn(message));
                    }
                }
                messages = changes.receive();
            }
        } catch (MalformedMessageException e) {
            hasChanged = true;
        }
        if (hasChanged) {
            synchronized (this) {
                gone.forEach(this::forgetPort);
                refresh();
                review();
            }
        }
    }

    private void refresh() {
        refreshedNanos = System.nanoTime();
        isWhole = attempt(() -> devices.refresh().forEach(this::forgetPort));
        for (int udpPort : neighbours.udpPorts()) {
            isWhole &= attempt(() -> devices.requireTunnel(udpPort));
        }
    }

    private void forgetPort(int port) {
        if (port != OdpPorts.NONE) {
            homes.forgetPort(port);
            table.removePort(port);
        }
    }

    /** Handles a frame from containers or user space that no flow took. */
    private synchronized void missed(MissedFrame frame) {
        missed++;
        long nowNanos = System.nanoTime();
        FlowKey key = frame.key();
        if (ports.isLocal(key.inPort())) {
            learn(key, nowNanos);
        }
        Treatment treatment = compiler.compile(key);
        boolean isFirst = table.make(treatment, nowNanos);
        List<FlowAction> actions =
                isFirst && treatment.isTunnelled()
                        ? List.of(new FlowAction.Output(ports.userSpace()))
                        : treatment.actions();
        if (!actions.isEmpty()) {
            attempt(() -> devices.execute(key.inPort(), frame.frame(), actions));
        }
    }

    private void learn(FlowKey key, long nowNanos) {
        boolean isPeerThere = compiler.snapshot().knows(homes.peerOf(key.source()));
        switch (homes.seeLocal(key.source(), key.inPort(), isPeerThere, nowNanos)) {
            case MOVED -> review();
            case LOOK -> table.removeFromTunnels(key.source());
            case NONE -> {}
        }
    }

    /** Notes a frame out of a tunnel that user space has got. */
    private void sighted(FlowKey key, long nowNanos) {
        long peer = compiler.sourceOf(key);
        if (peer != ForwardingSnapshot.NONE) {
            homes.sight(key.source(), peer, nowNanos);
            table.make(compiler.compile(key), nowNanos);
        }
    }

    private void publishSenders() {
        if (hasPassword) {
            upcalls.acceptOnly(neighbours.marksByIp());
        }
    }

    private void review() {
        table.review(System.nanoTime());
    }

    /** Has the kernel do something; returns whether it did. */
    private boolean attempt(Runnable work) {
        try {
            work.run();
            return true;
        } catch (LinuxException e) {
            table.refuse(e);
        } catch (MalformedMessageException e) {
            malformed++;
            LOG.log(Level.WARNING, "invalid kernel response: " + e.getMessage());
        }
        return false;
    }
}
