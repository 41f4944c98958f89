package weave.tools.datapath.uplink;

import io.netty.util.NetUtil;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import weave.core.dataplane.Dataplane;
import weave.core.overlay.Overlay;
import weave.core.tuning.Tuning;
import weave.core.udp.NextHopTable;
import weave.core.udp.NextHops;
import weave.gossip.mesh.ControlLoop;
import weave.kernel.uplink.UplinkFollower;
import weave.linux.LinuxException;
import weave.tools.support.HostException;
import weave.tools.support.Plural;
import weave.xdp.port.Arrival;
import weave.xdp.port.Departure;
import weave.xdp.port.UplinkSample;
import weave.xdp.port.UplinkShare;
import weave.xdp.port.XdpNic;
import weave.xdp.port.XdpUplink;

/**
 * The interface by which the overlay's datagrams go past the kernel, and what keeps it in step with
 * what the kernel knows of addresses, routes and neighbours. Whatever is not known, or while the
 * interface is down or gone, goes by the kernel's sockets. The control thread's, from {@link
 * #follow} on.
 *
 * <pre>
 *   UplinkFollower ── next hops ─────────────────────────▶ NextHopTable ──▶ egress
 *        ▲         └─ addresses ──▶ control ──▶ XdpUplink ──▶ the XDP program
 *        └──── destinations ── control: the connections
 *                              control: every second, has it changed? reopen, or fail over
 *                                       does it lose traffic? step down
 * </pre>
 */
public final class HostUplink implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.uplink");
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** What was refused is tried again after so many looks. */
    private static final int LOOKS_UNTIL_RETRY = 10;

    private final InetAddress host;
    private final UplinkSettings settings;
    private final int queuesWanted;
    private final NextHopTable nextHops = new NextHopTable();
    private final UplinkHealth health;
    private final UplinkOpener opener;
    private final XdpUplink uplink;
    private final LossDetector detector = new LossDetector();

    /** As it was when the sockets were opened. */
    private UplinkDevice device;

    /** As it was at the last look. */
    private UplinkDevice latest;

    /** {@code null} once every mode has lost traffic. */
    private UplinkMode mode;

    /** The mode of the open sockets; {@code null} while there are none. */
    private UplinkMode openedMode;

    private Consumer<Runnable> whileStill;
    private Function<String, Optional<UplinkDevice>> finder;
    private ControlLoop control;
    private UplinkFollower follower;
    private Set<InetAddress> destinations = Set.of();
    private boolean hasAddress;

    private int looksUntilRetry;

    private HostUplink(
            UplinkDevice device,
            UplinkSettings settings,
            InetAddress host,
            int port,
            boolean withVxlan,
            Tuning tuning) {
        this.device = device;
        this.settings = settings;
        this.host = host == null || host.isAnyLocalAddress() ? null : host;
        latest = device;
        health = new UplinkHealth(device.name());
        queuesWanted = tuning.queues();
        opener = new UplinkOpener(settings, port, withVxlan, tuning);
        UplinkOpener.Opened opened = opener.open(device, nextHops);
        uplink = opened.uplink();
        mode = opened.mode();
        openedMode = mode;
    }

    /**
     * Attaches the program and opens a socket for each queue; nothing goes that way before {@link
     * #follow}.
     *
     * @param host the address that the daemon is bound to; {@code null} or a wildcard for all
     * @param port sleeve's
     * @param withVxlan whether VXLAN is received, too, at the port above
     * @throws HostException if it cannot be had
     */
    public static HostUplink open(
            UplinkDevice device,
            UplinkSettings settings,
            InetAddress host,
            int port,
            boolean withVxlan,
            Tuning tuning) {
        HostUplink uplink = new HostUplink(device, settings, host, port, withVxlan, tuning);
        LOG.log(
                Level.INFO,
                "Uplink: "
                        + device.name()
                        + " by AF_XDP, "
                        + uplink.mode.text()
                        + ", queues: "
                        + device.queues());
        if (uplink.shares().size() < tuning.queues()) {
            LOG.log(
                    Level.WARNING,
                    "Uplink: the dataplane has %s instead of %d, limited by the queues of %s"
                            .formatted(
                                    Plural.count(uplink.shares().size(), "queue"),
                                    tuning.queues(),
                                    device.name()));
        }
        uplink.opener
                .refusals()
                .forEach((mode, why) ->
                        LOG.log(Level.INFO, "Uplink: no " + mode.word() + ": " + why));
        return uplink;
    }

    /** For the queues of the dataplane: as many as were wanted, unless the interface has fewer. */
    public List<UplinkShare> shares() {
        return uplink.shares();
    }

    /**
     * Begins to keep it in step.
     *
     * @param overlay whose connections' hosts are looked for
     * @param users whose agents use it
     * @return to be used instead of {@code overlay}
     */
    public Overlay follow(Overlay overlay, Dataplane users, ControlLoop loop) {
        return follow(overlay, users::whileStill, UplinkDevice::look, loop);
    }

    /**
     * @param still runs what is done while nobody uses it
     * @param devices finds interfaces by their names
     */
    Overlay follow(
            Overlay overlay,
            Consumer<Runnable> still,
            Function<String, Optional<UplinkDevice>> devices,
            ControlLoop loop) {
        whileStill = still;
        finder = devices;
        control = loop;
        control.execute(() -> {
            startFollower();
            control.schedule(LOOK_NANOS, this::look);
        });
        return new Destinations(overlay, this::destinations);
    }

    private void startFollower() {
        follower = new UplinkFollower(device.link().index(), host, new Changes());
        follower.destinations(destinations);
        if (device.stack().bond() != 0) {
            Set<Integer> links = new HashSet<>(Set.of(device.stack().bond()));
            device.stack().nics().forEach(nic -> links.add(nic.link().index()));
            follower.watch(links);
        }
        follower.start();
    }

    private void destinations(Set<InetAddress> wanted) {
        destinations = wanted;
        if (follower != null) {
            follower.destinations(wanted);
        }
    }

    /** What the follower tells. */
    private final class Changes implements UplinkFollower.Listener {
        @Override
        public void nextHopsChanged(NextHops hops) {
            nextHops.publishRelease(hops);
        }

        @Override
        public void addressesChanged(Set<InetAddress> addresses) {
            Set<InetAddress> ours =
                    addresses.stream()
                            .filter(address -> host == null || host.equals(address))
                            .collect(Collectors.toUnmodifiableSet());
            control.execute(() -> changed(ours));
        }

        @Override
        public void watchedLinkChanged() {
            control.execute(HostUplink.this::bondChanged);
        }
    }

    private void changed(Set<InetAddress> addresses) {
        String all =
                addresses.stream()
                        .map(NetUtil::toAddressString)
                        .sorted()
                        .collect(Collectors.joining(", "));
        LOG.log(
                Level.INFO,
                "Uplink: addresses of "
                        + device.name()
                        + ": "
                        + (all.isEmpty() ? "none that weaved listens on" : all));
        uplink.addresses(addresses);
        hasAddress = !addresses.isEmpty();
    }

    /** Follows the interface and checks for losses. */
    private void look() {
        try {
            Optional<UplinkDevice> now = finder.apply(device.name());
            latest = now.orElse(latest);
            if (now.isEmpty()) {
                detector.interrupt();
                health.unused(device.name() + " is down or gone");
            } else if (mode == null || !latest.obstacle(settings).isEmpty()) {
                detach();
                health.unused(
                        mode == null
                                ? "every AF_XDP mode lost traffic"
                                : latest.obstacle(settings));
            } else if (isAsOpened(latest)) {
                health.inUse();
                failOver();
                boolean isBarePort = latest.link().masterIndex() != 0 && !hasAddress;
                health.inspect(latest.stack().nics(), uplink.queuesUnserved(), isBarePort);
                checkForLoss();
            } else if (--looksUntilRetry <= 0) {
                reopen();
            }
        } catch (HostException | LinuxException | IllegalStateException refused) {
            looksUntilRetry = LOOKS_UNTIL_RETRY;
            health.unused(refused.getMessage());
        } finally {
            control.schedule(LOOK_NANOS, this::look);
        }
    }

    private boolean isAsOpened(UplinkDevice now) {
        return now.isServedAs(device) && uplink.isAttached() && openedMode == mode;
    }

    /** A fail-over does not wait for the next look, which also reports errors. */
    private void bondChanged() {
        try {
            latest = finder.apply(device.name()).orElse(latest);
            if (isAsOpened(latest)) {
                failOver();
            }
        } catch (HostException | LinuxException | IllegalStateException refused) {
            LOG.log(Level.DEBUG, "Uplink: cannot monitor the bond: " + refused.getMessage());
        }
    }

    private void failOver() {
        List<Integer> active = latest.active();
        if (!active.equals(uplink.active())) {
            whileStill.accept(() -> uplink.activate(active));
            LOG.log(Level.INFO, "Uplink: " + device.name() + " now uses " + nics());
        }
    }

    private void checkForLoss() {
        uplink.wakeIfPending();
        UplinkSample sample = uplink.sample();
        if (mode == UplinkMode.GENERIC) {
            // The kernel's sockets get the same buffers, so that these packets are no better there.
            sample = new UplinkSample(sample.redirected(), 0, sample.received(), sample.sockets());
        }
        Optional<String> cause = detector.check(sample);
        if (settings.isModeForced()) {
            health.checked(mode, cause);
        } else {
            cause.ifPresent(this::stepDown);
        }
    }

    private void stepDown(String cause) {
        opener.refusals().put(mode, "it lost traffic: " + cause);
        health.steppedDown(mode, cause);
        mode = mode.lower().orElse(null);
        if (mode == null) {
            detach();
        } else {
            reopen();
        }
    }

    private void detach() {
        if (openedMode != null) {
            whileStill.accept(uplink::detach);
            openedMode = null;
            stopFollower();
        }
    }

    /** It reports no next hop when it ends, so that everything leaves by the kernel's sockets. */
    private void stopFollower() {
        if (follower != null) {
            follower.close();
            follower = null;
        }
    }

    private void reopen() {
        stopFollower();
        try {
            whileStill.accept(this::replaceSockets);
            health.reopened(mode, device.queues());
        } finally {
            if (uplink.isAttached()) {
                startFollower();
            }
        }
    }

    private void replaceSockets() {
        detector.reset();
        if (openedMode != null && openedMode.program != mode.program) {
            uplink.detach();
        }
        openedMode = null;
        UplinkOpener.Opened opened =
                opener.reopen(uplink, () -> finder.apply(device.name()).orElse(latest), mode);
        device = opened.device();
        latest = device;
        mode = opened.mode();
        openedMode = mode;
    }

    /** Why it does less than it should, in one line. On the control thread. */
    public Optional<String> trouble() {
        return health.trouble();
    }

    /** Why it loses traffic, which it does only in a forced mode. On the control thread. */
    public Optional<String> loss() {
        return Optional.of(health.loss()).filter(why -> !why.isEmpty());
    }

    /** The NICs below the interface; empty if it is one itself. */
    private String nics() {
        return device.nics().stream()
                .filter(nic -> nic.index() != device.link().index())
                .map(nic ->
                        nic.name()
                                + (uplink.active().contains(nic.index())
                                        ? " (active)"
                                        : " (standby)"))
                .collect(Collectors.joining(", "));
    }

    /** On the control thread. */
    public UplinkStatus status() {
        Map<Arrival, Long> arrivals = new EnumMap<>(Arrival.class);
        for (Arrival arrival : Arrival.values()) {
            arrivals.put(arrival, uplink.count(arrival));
        }
        Map<Departure, Long> departures = new EnumMap<>(Departure.class);
        for (Departure departure : Departure.values()) {
            departures.put(departure, uplink.count(departure));
        }
        List<Long> received = new ArrayList<>();
        for (int queue = 0; queue < uplink.queues(); queue++) {
            received.add(uplink.received(queue));
        }
        List<Long> sent = new ArrayList<>();
        for (UplinkShare share : uplink.shares()) {
            sent.add(share.target().count(Departure.FRAME));
        }
        return new UplinkStatus(
                device.name(),
                health.state(),
                Optional.ofNullable(mode),
                nics(),
                health.loss(),
                health.stepDowns(),
                uplink.drops(),
                uplink.isZeroCopy(),
                new EnumMap<>(opener.refusals()),
                device.nics().stream().mapToInt(XdpNic::queues).sum(),
                queuesWanted,
                received,
                sent,
                uplink.outcomes(),
                arrivals,
                departures,
                uplink.framesLent());
    }

    /** When the control thread and the dataplane have ended. */
    @Override
    public void close() {
        stopFollower();
        uplink.close();
        LOG.log(
                Level.INFO,
                "Uplink: closed, frames with the kernel: "
                        + uplink.framesLent()
                        + ", missing: "
                        + uplink.framesMissing());
    }
}
