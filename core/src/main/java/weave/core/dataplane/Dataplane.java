package weave.core.dataplane;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.YieldingIdleStrategy;
import weave.core.conductor.Conductor;
import weave.core.conductor.ConnectionIds;
import weave.core.conductor.EspTunnels;
import weave.core.conductor.FastCarrier;
import weave.core.conductor.FastDatapath;
import weave.core.conductor.FastDatapathOverlay;
import weave.core.conductor.FixedMtus;
import weave.core.conductor.SleeveOverlay;
import weave.core.conductor.UserSpaceCarrier;
import weave.core.control.ForwardingTable;
import weave.core.engine.DataplaneCounter;
import weave.core.engine.Doorbell;
import weave.core.engine.Engine;
import weave.core.engine.EngineQueue;
import weave.core.engine.Helpers;
import weave.core.engine.Limits;
import weave.core.engine.PollIdleStrategy;
import weave.core.fastdp.EspKernel;
import weave.core.fastdp.KernelDatapath;
import weave.core.fastdp.VxlanIntake;
import weave.core.fastdp.VxlanSocket;
import weave.core.overlay.EspKeys;
import weave.core.overlay.FrameCipherFactory;
import weave.core.port.FramePort;
import weave.core.tuning.ThreadingMode;
import weave.core.udp.Endpoint;
import weave.core.udp.UdpAddress;
import weave.core.udp.Uplink;
import weave.linux.Errno;

/**
 * The running dataplane: the local port, the outer sockets, the agents between them and the
 * conductor. The control thread makes and closes it; the work is done on threads of its own.
 */
public final class Dataplane implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.dataplane");

    /**
     * How often an agent looks for work again before it sleeps, which is cheaper than being woken.
     */
    private static final int SPINS = 8;

    /** How long to wait until the agents stand still; a duty cycle takes a millisecond at most. */
    private static final int STILL_SECONDS_MAX = 5;

    private final DataplaneConfig config;
    private final Deque<AutoCloseable> toClose = new ConcurrentLinkedDeque<>();
    private List<Endpoint> endpoints;
    private CountersFile countersFile;
    private Engine engine;
    private Conductor conductor;
    private final ConnectionIds connectionIds = new ConnectionIds();
    private FastDatapath fastDatapath;
    private TuningOutcome tuned;

    /** The threads of egress and ingress. */
    private List<AgentThread> agentThreads = List.of();

    private AgentThread conducting;

    private Dataplane(DataplaneConfig config) {
        this.config = config;
    }

    /**
     * Opens the outer sockets and starts the threads. The ports stay the caller's to close, after
     * this is closed.
     *
     * @param ports the queues of the local port, as many as the tuning says
     * @param uplinks for each queue a way past the outer sockets; they stay the caller's to close,
     *     as the ports do. Empty for none
     * @param kernel carries what frames it can, closed with the dataplane; {@code null} for none,
     *     and if user space takes VXLAN
     * @throws weave.linux.LinuxException if the kernel refuses, for example because the UDP port is
     *     in use
     */
    public static Dataplane start(
            DataplaneConfig config,
            List<? extends FramePort> ports,
            List<? extends Uplink> uplinks,
            ForwardingTable routes,
            KernelDatapath kernel) {
        Dataplane dataplane = new Dataplane(config.settled(ports.size(), !uplinks.isEmpty()));
        return dataplane.closedOnFailure(() -> {
            dataplane.open(ports, uplinks, routes, kernel, true);
            dataplane.startThreads();
        });
    }

    /**
     * Like {@link #start}, but neither takes the UDP port nor reads a frame before {@link #begin}.
     * Another process can forward meanwhile.
     */
    public static Dataplane prepare(
            DataplaneConfig config,
            List<? extends FramePort> ports,
            List<? extends Uplink> uplinks,
            ForwardingTable routes,
            KernelDatapath kernel) {
        Dataplane dataplane = new Dataplane(config.settled(ports.size(), !uplinks.isEmpty()));
        return dataplane.closedOnFailure(
                () -> dataplane.open(ports, uplinks, routes, kernel, false));
    }

    /**
     * Starts a dataplane that was {@linkplain #prepare prepared}.
     *
     * @throws weave.linux.LinuxException if the UDP port is in use
     */
    public synchronized void begin() {
        Endpoint.bindAll(endpoints, config.host());
        startThreads();
    }

    private Dataplane closedOnFailure(Runnable opening) {
        try {
            opening.run();
            return this;
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /** Whether the outer sockets support an IPv6 underlay. */
    public boolean carriesIpv6() {
        return engine.family().hasIpv6();
    }

    private void open(
            List<? extends FramePort> ports,
            List<? extends Uplink> uplinks,
            ForwardingTable routes,
            KernelDatapath kernel,
            boolean binds) {
        if (kernel != null) {
            fastDatapath = keep(new FastDatapath(kernel, routes));
        }
        InetAddress ip = config.host();
        int mark = kernel == null ? Endpoint.NO_MARK : EspKernel.MARK;
        endpoints =
                binds
                        ? Endpoint.open(ip, config.port(), config.tuning(), mark)
                        : Endpoint.unbound(ip, config.port(), config.tuning(), mark);
        endpoints.forEach(this::keep);
        countersFile = keep(CountersFile.create(config.countersFile()));
        long self = config.self().value();
        engine =
                keep(
                        new Engine(
                                self,
                                ports,
                                vxlan(kernel, ip),
                                config.localMtu(),
                                config.tuning(),
                                endpoints,
                                uplinks,
                                routes,
                                countersFile.manager()));
        tuned =
                new TuningOutcome(
                        config.tuning(),
                        endpoints.getFirst().options(),
                        engine.pages(),
                        ports.getFirst().takesUdpSuperFrames());
        tuned.shortfalls().forEach(line -> LOG.log(Level.WARNING, line));
        conductor = new Conductor(engine);
        conductor.onNotCut(Dataplane::logNotCut);
        conductor.tell(fastDatapath);
    }

    /**
     * How VXLAN comes to user space; {@code null} if it does not. Whoever else would receive it at
     * our port is gone by now.
     */
    private VxlanIntake vxlan(KernelDatapath kernel, InetAddress ip) {
        if (kernel != null) {
            return kernel.upcalls();
        }
        return config.takesVxlan()
                ? keep(VxlanSocket.open(ip, config.vxlanPort(), config.tuning()))
                : null;
    }

    private static void logNotCut(UdpAddress destination, int errno) {
        LOG.log(
                Level.WARNING,
                "UDP segmentation offload failed for "
                        + destination
                        + " (UDP_SEGMENT), sending datagrams individually: "
                        + Errno.describe(errno)
                        + "; retrying every minute");
    }

    private void startThreads() {
        List<AgentThread> threads = new ArrayList<>();
        List<EngineQueue> queues = engine.queues();
        for (int i = 0; i < queues.size(); i++) {
            threads.addAll(threads(queues.get(i), i));
        }
        startHelpers();
        PollIdleStrategy conductorIdle =
                keep(new PollIdleStrategy(engine.conductorDoorbell(), 0, conductor::sleepMillis));
        threads.forEach(this::keep);
        threads.forEach(thread -> thread.start(Thread.NORM_PRIORITY));
        agentThreads = threads;
        conducting =
                new AgentThread(
                        "weave-conductor",
                        List.of(),
                        engine.conductorDoorbell(),
                        conductorIdle,
                        conductor);
        // The highest priority, because heartbeats must not wait for frames.
        keep(conducting).start(Thread.MAX_PRIORITY);
    }

    /** Helpers sleep while nobody shares out work, however the agents themselves wait. */
    private void startHelpers() {
        Helpers helpers = engine.helpers();
        for (int i = 0; i < helpers.count(); i++) {
            Doorbell doorbell = helpers.doorbell(i);
            IdleStrategy idle =
                    keep(new PollIdleStrategy(doorbell, SPINS, () -> Limits.SLEEP_MILLIS_MAX));
            String name = "weave-helper-" + (i + 1);
            keep(new AgentThread(name, List.of(), doorbell, idle, helpers.agent(i)))
                    .start(Thread.NORM_PRIORITY);
        }
    }

    /** Makes the threads of one queue. */
    private List<AgentThread> threads(EngineQueue queue, int number) {
        String suffix = engine.queues().size() == 1 ? "" : "-" + number;
        String shared = "weave-dataplane" + suffix;
        String forEgress = "weave-egress" + suffix;
        String forIngress = "weave-ingress" + suffix;
        Doorbell egress = queue.egressDoorbell();
        Doorbell ingress = queue.ingressDoorbell();
        int tap = queue.captureFd();
        int[] received = queue.receiveFds();
        IntSupplier egressSleep = queue::egressSleepMillisMax;
        IntSupplier ingressSleep = () -> Limits.SLEEP_MILLIS_MAX;
        int first = 2 * number;
        return switch (config.tuning().threads()) {
            case SHARED -> {
                IdleStrategy idle = idle(egress, egressSleep, withTap(received, tap));
                yield List.of(
                        agentThread(shared, number, egress, idle, queue.ingress(), queue.egress()));
            }
            case DEDICATED -> {
                IdleStrategy idleEgress = idle(egress, egressSleep, tap);
                IdleStrategy idleIngress = idle(ingress, ingressSleep, received);
                yield List.of(
                        agentThread(forEgress, first, egress, idleEgress, queue.egress()),
                        agentThread(forIngress, first + 1, ingress, idleIngress, queue.ingress()));
            }
            case ADAPTIVE -> {
                LoadSplit split = new LoadSplit(queue.egress(), queue.ingress(), egress, ingress);
                PollIdleStrategy idleShared =
                        new PollIdleStrategy(
                                egress, SPINS, egressSleep, split::isTogether, received, tap);
                PollIdleStrategy idleApart =
                        new PollIdleStrategy(
                                ingress, SPINS, ingressSleep, split::isApart, received);
                yield List.of(
                        agentThread(shared, first, egress, keep(idleShared), split.shared()),
                        agentThread(
                                forIngress, first + 1, ingress, keep(idleApart), split.apart()));
            }
        };
    }

    private static int[] withTap(int[] received, int tap) {
        int[] all = Arrays.copyOf(received, received.length + 1);
        all[received.length] = tap;
        return all;
    }

    private boolean isShared() {
        return config.tuning().threads() == ThreadingMode.SHARED;
    }

    /** Makes thread {@code number} of those that run egress and ingress. */
    private AgentThread agentThread(
            String name, int number, Doorbell doorbell, IdleStrategy idle, Agent... agents) {
        int threads = isShared() ? engine.queues().size() : 2 * engine.queues().size();
        List<Integer> cpus = config.tuning().cpusOf(number, threads);
        tuned.addThread(name, cpus);
        return new AgentThread(name, cpus, doorbell, idle, agents);
    }

    private IdleStrategy idle(Doorbell doorbell, IntSupplier sleepMillisMax, int... fds) {
        return switch (config.tuning().idle()) {
            case SPIN -> BusySpinIdleStrategy.INSTANCE;
            case YIELD -> YieldingIdleStrategy.INSTANCE;
            case BLOCK -> keep(new PollIdleStrategy(doorbell, SPINS, sleepMillisMax, fds));
        };
    }

    /**
     * The overlay that carries frames in UDP datagrams of our own.
     *
     * @param control runs what the overlay tells the mesh; the control thread
     */
    public SleeveOverlay sleeve(FrameCipherFactory ciphers, Executor control) {
        return new SleeveOverlay(
                config.self(),
                config.timeScale(),
                config.tuning(),
                engine,
                conductor,
                connectionIds,
                countersFile.manager(),
                ciphers,
                control);
    }

    /**
     * The overlay whose frames the kernel carries; only if there is a kernel datapath.
     *
     * @param control runs what the overlay tells the mesh; the control thread
     */
    public FastDatapathOverlay kernelVxlan(Executor control) {
        return overlay(fastDatapath, control);
    }

    /**
     * The encryption for {@link #kernelVxlan}.
     *
     * @param esp closed with the dataplane
     * @param renewal how old a key may get
     */
    public EspTunnels tunnels(EspKernel esp, EspKeys keys, Duration renewal) {
        return keep(new EspTunnels(esp, keys, config.self(), renewal, fastDatapath));
    }

    /**
     * The overlay whose frames go in VXLAN but through user space, in clear; only if the
     * configuration says so.
     *
     * @param control runs what the overlay tells the mesh; the control thread
     */
    public FastDatapathOverlay vxlan(Executor control) {
        return overlay(new UserSpaceCarrier(config.vxlanPort()), control);
    }

    private FastDatapathOverlay overlay(FastCarrier carrier, Executor control) {
        return new FastDatapathOverlay(
                config.port(),
                config.timeScale(),
                engine,
                conductor,
                carrier,
                connectionIds,
                countersFile.manager(),
                control);
    }

    /** See {@link Conductor#changeMtu}. */
    public void changeMtu(int bytes) {
        conductor.changeMtu(bytes);
    }

    public FixedMtus fixedMtus() {
        return conductor.fixedMtus();
    }

    /** The kernel datapath; only if there is one. */
    public FastDatapath fastDatapath() {
        return fastDatapath;
    }

    /**
     * Sets who is told the errno when the local port is gone for good, because somebody deleted the
     * interface. That happens on a thread of the dataplane.
     */
    public void onPortLost(IntConsumer listener) {
        conductor.onPortLost(listener);
    }

    /**
     * Sets who is told the errno when the device for a kernel datapath's upcalls is gone. That
     * happens on a thread of the dataplane.
     */
    public void onUpcallsLost(IntConsumer listener) {
        conductor.onUpcallsLost(listener);
    }

    /**
     * Runs a change of something that the agents use. They stand still meanwhile and see the change
     * afterwards. Only for what cannot be done otherwise: frames wait, and are lost when queues are
     * full.
     */
    public synchronized void whileStill(Runnable change) {
        CountDownLatch done = new CountDownLatch(1);
        try {
            for (AgentThread thread : agentThreads) {
                if (!thread.standStill(done).await(STILL_SECONDS_MAX, TimeUnit.SECONDS)) {
                    throw new IllegalStateException(
                            "timed out waiting for a dataplane thread to pause");
                }
            }
            change.run();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            done.countDown();
        }
    }

    /**
     * Whether every thread begins another duty cycle within that time, be it busy or asleep. May be
     * called on any thread.
     */
    public synchronized boolean isTurning(Duration patience) throws InterruptedException {
        List<AgentThread> all = new ArrayList<>(agentThreads);
        all.add(conducting);
        return AgentThread.areTurning(all, patience);
    }

    /** The state of the dataplane at this moment. May be called on any thread. */
    public DataplaneStatus status() {
        return DataplaneStatus.of(engine, tuned.settings());
    }

    /** The value of a counter, added up over all queues. May be called on any thread. */
    public long read(DataplaneCounter counter) {
        return engine.read(counter);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        toClose.push(resource);
        return resource;
    }

    /** Stops the threads, then closes the sockets; containers on one bridge go on talking. */
    @Override
    public void close() {
        while (!toClose.isEmpty()) {
            try {
                toClose.pop().close();
            } catch (Exception e) {
                LOG.log(Level.WARNING, "error while closing the dataplane", e);
            }
        }
    }
}
