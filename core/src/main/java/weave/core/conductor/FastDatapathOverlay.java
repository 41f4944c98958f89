package weave.core.conductor;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.agrona.concurrent.status.CountersManager;
import weave.core.bulk.BulkTable;
import weave.core.bulk.EncryptedDatapath;
import weave.core.engine.ConnectionCounters;
import weave.core.engine.Engine;
import weave.core.engine.FastPath;
import weave.core.fastdp.EspPath;
import weave.core.fastdp.FastPace;
import weave.core.fastdp.VxlanLayout;
import weave.core.overlay.Overlay;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayListener;
import weave.core.overlay.OverlayRequest;
import weave.core.peer.PeerName;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * The fast datapath as the mesh sees it: frames in VXLAN. The kernel carries them without us as far
 * as it has been told how; where an uplink goes past the kernel, our agents do. See
 * docs/protocol/fastdp.md.
 */
public final class FastDatapathOverlay implements Overlay {
    /**
     * The feature in which weaved peers announce what they know beyond Weave Net's fast datapath.
     */
    private static final String EXTENSIONS = "WeavedFastdp";

    private static final String QUICK = "quick-heartbeats";
    private static final String QUIET = "quiet-heartbeats";
    private static final String REPEATING = "repeated-heartbeats";
    private static final String RENEWING = "renewed-keys";
    private static final String IN_USER_SPACE = "user-space";
    private static final String PROBES = "path-probes";
    private static final String COUNTS = "frame-counts";
    private static final String DIRECT = "direct-routing";
    private static final String IPV6 = "ipv6";
    private static final String IPV6_ESP = "ipv6-esp";
    private static final String ESP_ONLY = "esp-only";
    private static final String NO_ESP = "no-esp";

    /** Sleeve needs a core of its own, or it takes the time from the workloads that it serves. */
    private static final int BULK_CPUS_MIN = 2;

    private static final int ETHERNET_HEADER_LENGTH = 14;

    private final CallState state = new CallState();
    private final int port;
    private final int timeScale;
    private final Engine engine;
    private final Conductor conductor;
    private final FastCarrier carrier;

    private final ConnectionIds ids;
    private final CountersManager counters;
    private final Executor control;

    /** {@code null} while nothing can be encrypted. */
    private EspTunnels tunnels;

    private EncryptedDatapath encrypted = EncryptedDatapath.ESP;
    private boolean isOffered = true;

    /**
     * @param port our control port
     * @param timeScale divides the timers of the protocol
     * @param control runs what listeners are told: the control thread
     */
    public FastDatapathOverlay(
            int port,
            int timeScale,
            Engine engine,
            Conductor conductor,
            FastCarrier carrier,
            ConnectionIds ids,
            CountersManager counters,
            Executor control) {
        this.port = port;
        this.timeScale = timeScale;
        this.engine = engine;
        this.conductor = conductor;
        this.carrier = carrier;
        this.ids = ids;
        this.counters = counters;
        this.control = control;
    }

    /** Sets what encrypts the connections with a session key. */
    public void encryptBy(EspTunnels chosen) {
        tunnels = chosen;
    }

    /** Sets what carries the frames of later connections with a session key. */
    public void use(EncryptedDatapath chosen) {
        encrypted = chosen;
    }

    /**
     * Has the carrier drop all peers and verify senders, after the connections that have been
     * stopped so far and before any later one.
     */
    public CompletableFuture<Void> verifySenders() {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        CompletableFuture<Void> done = turn.thenCompose(_ -> carrier.verifySenders());
        if (!conductor.command(state, () -> turn.complete(null))) {
            throw new IllegalStateException("the conductor no longer accepts commands");
        }
        return done;
    }

    /** Stops offering this overlay to new connections. */
    public void withdraw() {
        isOffered = false;
    }

    @Override
    public boolean isOffered() {
        return isOffered;
    }

    @Override
    public String name() {
        return "fastdp";
    }

    @Override
    public Map<String, String> features() {
        List<String> extensions = new ArrayList<>();
        extensions.add(QUICK);
        extensions.add(QUIET);
        extensions.add(REPEATING);
        if (tunnels != null && tunnels.isWorking()) {
            extensions.add(RENEWING);
        }
        if (encrypted.mode() == EncryptedDatapath.Mode.SLEEVE) {
            extensions.add(NO_ESP);
        } else if (tunnels != null
                && (encrypted.mode() == EncryptedDatapath.Mode.ESP || lacksCpus())) {
            extensions.add(ESP_ONLY);
        }
        if (carrier.isUserSpace()) {
            extensions.add(IN_USER_SPACE);
        }
        if (carrier.hasProbes()) {
            extensions.add(PROBES);
        }
        if (carrier.hasCounts()) {
            extensions.add(COUNTS);
        }
        if (carrier.hasDirectRouting()) {
            extensions.add(DIRECT);
        }
        if (carrier.carriesIpv6()) {
            extensions.add(IPV6);
        }
        if (encryptsIpv6()) {
            extensions.add(IPV6_ESP);
        }
        return Map.of(EXTENSIONS, String.join(" ", extensions));
    }

    @Override
    public OverlayConnection prepare(OverlayRequest request, OverlayListener listener)
            throws OverlayException {
        UnderlayCheck.require(name(), engine.family(), request);
        checkIpv6(request);
        checkEncryption(request);
        checkUserSpace(request);
        FastPath path = path(request);
        ControlMessenger messenger = new ControlMessenger(control, listener);
        ConductedFastPath conducted =
                new ConductedFastPath(
                        path, request, pace(request), timeScale, engine, carrier, messenger);
        if (request.sessionKey() != null) {
            conducted.encryptBy(tunnel(request, path, messenger, conducted));
            carrier.bulkTable()
                    .filter(_ -> encrypted.mode() == EncryptedDatapath.Mode.AUTO)
                    .ifPresent(table -> splitBulk(request, conducted, table));
        }
        boolean probes = carrier.hasProbes() && request.offers(EXTENSIONS, PROBES);
        if (probes) {
            CallState ringer = new CallState();
            conducted.probeWith(areLost ->
                    conductor.command(
                            ringer, () -> conducted.probesLost(areLost, System.nanoTime())));
        }
        if (carrier.hasCounts() && request.offers(EXTENSIONS, COUNTS)) {
            // Encrypted frames are on the plain kernel path already.
            PathLadder ladder = new PathLadder(probes && request.sessionKey() == null, timeScale);
            conducted.compareCounts(ladder, () -> conductor.hasSleeve(path.remotePeer()));
        }
        if (carrier.hasDirectRouting()) {
            conducted.routeDirectly(request.offers(EXTENSIONS, DIRECT));
        }
        ConnectionCommands commands = new ConnectionCommands(conductor, state, messenger);
        return new FastOverlayConnection(commands, conducted, carrier);
    }

    private void splitBulk(OverlayRequest request, ConductedFastPath conducted, BulkTable table) {
        Optional<String> refusal = Optional.empty();
        if (lacksCpus()) {
            refusal = Optional.of("weaved may use only one CPU");
        } else if (request.offers(EXTENSIONS, ESP_ONLY)) {
            refusal = Optional.of("the peer has --encrypted-datapath=esp or only one CPU");
        }
        conducted.path().obey(table);
        conducted.moveBulkBy(
                new BulkSplit(conducted, conductor, engine.routes(), table, encrypted, refusal)
                        .mover());
    }

    /** The JVM takes the CPU affinity and the cgroup's quota into account. */
    private static boolean lacksCpus() {
        return Runtime.getRuntime().availableProcessors() < BULK_CPUS_MIN;
    }

    @Override
    public void expect(PeerName peer, boolean isBack) {
        carrier.expect(peer.value(), isBack);
    }

    /** The conductor tells the carrier, so that this follows the end of the last connection. */
    @Override
    public void connectedWithout(PeerName peer) {
        var _ = conductor.command(state, () -> carrier.drop(peer.value()));
    }

    private FastPath path(OverlayRequest request) {
        long remotePeer = request.remotePeer().value();
        FastPath path =
                new FastPath(
                        ids.next(),
                        remotePeer,
                        UdpAddress.of(request.local()),
                        frameLengthMax(),
                        request.sessionKey() != null,
                        new ConnectionCounters(counters, remotePeer, "VXLAN "));
        path.publishRemoteAddress(remoteAddress(request));
        if (SleeveOverlay.propagatesEcn(request)) {
            path.enableEcn();
        }
        return path;
    }

    private int frameLengthMax() {
        return engine.localMtu() + ETHERNET_HEADER_LENGTH;
    }

    /** Both ends must carry IPv6, or one would wait for heartbeats that never come. */
    private void checkIpv6(OverlayRequest request) throws OverlayException {
        if (!remoteAddress(request).isIpv6()) {
            return;
        }
        boolean isEncrypted = request.sessionKey() != null;
        String needed = isEncrypted ? "encryption over IPv6" : "an IPv6 underlay";
        if (!(isEncrypted ? encryptsIpv6() : carrier.carriesIpv6())) {
            throw new OverlayException(
                    "the "
                            + carrier.name()
                            + " datapath does not support "
                            + needed
                            + " on this host");
        }
        if (!request.offers(EXTENSIONS, isEncrypted ? IPV6_ESP : IPV6)) {
            throw new OverlayException("the peer's fast datapath does not support " + needed);
        }
    }

    private boolean encryptsIpv6() {
        return carrier.carriesIpv6() && tunnels != null && tunnels.kernel().carriesIpv6();
    }

    private void checkEncryption(OverlayRequest request) throws OverlayException {
        if (request.sessionKey() != null) {
            if (encrypted.mode() == EncryptedDatapath.Mode.SLEEVE
                    || request.offers(EXTENSIONS, NO_ESP)) {
                String whose = request.offers(EXTENSIONS, NO_ESP) ? "the peer" : "this host";
                throw new OverlayException(whose + " has --encrypted-datapath=sleeve");
            }
            if (tunnels == null) {
                throw new OverlayException("fastdp encryption is not available");
            }
            tunnels.check();
        }
    }

    private void checkUserSpace(OverlayRequest request) throws OverlayException {
        if (carrier.isUserSpace() && request.offers(EXTENSIONS, IN_USER_SPACE)) {
            throw new OverlayException(
                    "both peers forward in user space, where sleeve is more efficient");
        }
        int udpPort = remoteAddress(request).port();
        if (!carrier.receivesAt(udpPort)) {
            throw new OverlayException("the peer sends VXLAN to port " + udpPort);
        }
    }

    private EspTunnel tunnel(
            OverlayRequest request,
            FastPath path,
            ControlMessenger messenger,
            ConductedFastPath conducted) {
        UdpAddress remote = path.remoteAddress();
        EspPath between =
                new EspPath(
                        path.localAddress().inet(),
                        remote.inet(),
                        remote.port(),
                        request.connectionUid());
        CallState ringer = new CallState();
        return new EspTunnel(
                tunnels,
                between,
                request,
                request.offers(EXTENSIONS, RENEWING),
                messenger,
                new EspTunnel.Owner() {
                    @Override
                    public void ready() {
                        conductor.command(ringer, () -> conducted.encrypted(System.nanoTime()));
                    }

                    @Override
                    public void failed(String reason) {
                        // Frames that the kernel still carries for the previous connection must not
                        // go on in clear: sleeve takes over.
                        carrier.carry(path.remotePeer(), false);
                        messenger.failed(reason);
                    }
                });
    }

    /**
     * Where the neighbour receives VXLAN: at a port that follows from its control port. We know
     * that port only if we dialled; otherwise we assume that it is the same as ours.
     */
    private UdpAddress remoteAddress(OverlayRequest request) {
        InetSocketAddress remote = request.remote();
        int controlPort = request.outbound() ? remote.getPort() : port;
        return UdpAddress.of(remote.getAddress(), (controlPort + VxlanLayout.PORT_OFFSET) & 0xFFFF);
    }

    private static FastPace pace(OverlayRequest request) {
        if (!request.offers(EXTENSIONS, QUICK)) {
            return FastPace.SLOW;
        }
        if (!request.offers(EXTENSIONS, QUIET)) {
            return FastPace.QUICK;
        }
        return request.offers(EXTENSIONS, REPEATING) ? FastPace.REPEATING : FastPace.QUIET;
    }
}
