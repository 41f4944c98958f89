package weave.core.conductor;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.agrona.concurrent.status.CountersManager;
import weave.core.engine.ConnectionCounters;
import weave.core.engine.Engine;
import weave.core.engine.EngineQueue;
import weave.core.engine.SleeveConnection;
import weave.core.engine.SleeveSenders;
import weave.core.overlay.FrameCipher;
import weave.core.overlay.FrameCipherFactory;
import weave.core.overlay.Overlay;
import weave.core.overlay.OverlayConnection;
import weave.core.overlay.OverlayException;
import weave.core.overlay.OverlayListener;
import weave.core.overlay.OverlayRequest;
import weave.core.overlay.OverlaySwitch;
import weave.core.peer.PeerName;
import weave.core.policy.AddressPrefix;
import weave.core.tuning.Tuning;
import weave.core.udp.UdpAddress;
import weave.linux.call.CallState;

/**
 * Sleeve as the mesh sees it: frames in UDP datagrams, on the port of the mesh. The work is done by
 * the conductor and the agents. See docs/protocol/sleeve.md.
 */
public final class SleeveOverlay implements Overlay {
    /** The key of the lanes in use in a connection's details. */
    public static final String LANES_DETAIL = "lanes";

    /** The feature in which weaved peers announce what they leave to each other's kernels. */
    private static final String OFFLOADS = "WeavedOffloads";

    private static final String PARTIAL_CHECKSUM = "partial-checksum";

    /** The feature in which weaved peers announce their extensions of sleeve's protocol. */
    private static final String EXTENSIONS = "WeavedSleeve";

    private static final String ECHO = "echo";
    private static final String ECN = "ecn";
    private static final String COUNTS = "datagram-counts";
    private static final String FAILOVER = "lane-failover";
    private static final String PATH_LIMITS = "path-limits";

    /** The feature that has the most lanes that a peer allows. */
    private static final String LANES = "WeavedLanes";

    private final CallState state = new CallState();
    private final LaneLimits laneLimits = new LaneLimits();
    private final PeerName self;
    private final int timeScale;
    private final boolean offloads;
    private final int lanes;
    private final Engine engine;
    private final Conductor conductor;
    private final ConnectionIds ids;
    private final CountersManager counters;
    private final Executor control;
    private FrameCipherFactory ciphers;

    /** {@code null} without encryption. */
    private SleeveSenders trustedSubnets;

    /**
     * @param timeScale divides every timer of the protocol
     * @param control runs what listeners are told: the control thread
     */
    public SleeveOverlay(
            PeerName self,
            int timeScale,
            Tuning tuning,
            Engine engine,
            Conductor conductor,
            ConnectionIds ids,
            CountersManager counters,
            FrameCipherFactory ciphers,
            Executor control) {
        this.self = self;
        this.timeScale = timeScale;
        offloads = tuning.offloads();
        lanes = tuning.lanes();
        this.engine = engine;
        this.conductor = conductor;
        this.ids = ids;
        this.counters = counters;
        this.ciphers = ciphers;
        this.control = control;
    }

    /** Replaces the ciphers for later connections. */
    public void encryptBy(FrameCipherFactory chosen) {
        ciphers = chosen;
    }

    /**
     * For a host that encrypts: later unencrypted connections accept frames only from their peer's
     * address.
     */
    public void verifySenders(List<AddressPrefix> trusted) {
        trustedSubnets = new SleeveSenders(trusted);
    }

    @Override
    public String name() {
        return "sleeve";
    }

    @Override
    public Map<String, String> features() {
        Map<String, String> features = new HashMap<>(ciphers.features());
        features.put(EXTENSIONS, String.join(" ", ECHO, ECN, COUNTS, FAILOVER, PATH_LIMITS));
        features.put(NeighbourMtu.FEATURE, Integer.toString(engine.localMtu()));
        if (lanes > 1) {
            features.put(LANES, Integer.toString(lanes));
        }
        if (offloads) {
            features.put(OFFLOADS, PARTIAL_CHECKSUM);
        }
        return features;
    }

    @Override
    public OverlayConnection prepare(OverlayRequest request, OverlayListener listener)
            throws OverlayException {
        UnderlayCheck.require(name(), engine.family(), request);
        FrameCipher cipher =
                request.sessionKey() == null
                        ? null
                        : ciphers.create(self, request, engine.crewThreads());
        EngineQueue queue = engine.queueOf(request.remotePeer().value());
        SleeveConnection sleeve = connection(request, cipher, queue);
        if (propagatesEcn(request)) {
            sleeve.enableEcn();
        }
        if (cipher == null && trustedSubnets != null) {
            sleeve.acceptOnly(senders(request));
        }
        ControlMessenger messenger = new ControlMessenger(control, listener);
        ConductedConnection conducted =
                new ConductedConnection(sleeve, request, cipher, timeScale, queue, messenger);
        ConnectionCommands commands = new ConnectionCommands(conductor, state, messenger);
        // Without the list of overlays, the tags of the count messages would be those of gossip.
        if (request.offers(EXTENSIONS, ECHO) && request.offers(OverlaySwitch.FEATURE, name())) {
            conducted.watchDelivery();
            if (request.offers(EXTENSIONS, COUNTS)) {
                conducted.measureLoss();
            }
            int count = laneCount(request);
            boolean hasFailover = request.offers(EXTENSIONS, FAILOVER);
            laneCiphers(request, count)
                    .map(own ->
                            new LaneFactory(
                                    sleeve,
                                    count,
                                    hasFailover,
                                    own,
                                    engine,
                                    ids,
                                    messenger,
                                    commands))
                    .ifPresent(factory -> conducted.useLanes(factory, laneLimits));
        }
        return new SleeveOverlayConnection(commands, conducted, cipher);
    }

    private int laneCount(OverlayRequest request) {
        String offered = request.features().getOrDefault(LANES, "");
        return offered.matches("[0-9]{1,4}") ? Math.min(Integer.parseInt(offered), lanes) : 1;
    }

    /** Empty if the connection keeps one lane. */
    private Optional<Supplier<List<FrameCipher>>> laneCiphers(OverlayRequest request, int count) {
        if (count <= 1) {
            return Optional.empty();
        }
        return request.sessionKey() == null
                ? Optional.of(List::of)
                : ciphers.prepareLanes(self, request, engine.crewThreads(), count - 1);
    }

    /**
     * Weave Net sends fragmentable datagrams from the address that its routes choose, and no
     * heartbeat from there. Outside the trusted subnets it is unencrypted only during a transition,
     * in which any host may connect.
     */
    private SleeveSenders senders(OverlayRequest request) {
        if (request.features().keySet().stream().anyMatch(name -> name.startsWith("Weaved"))) {
            return SleeveSenders.HEARTBEATS;
        }
        return trustedSubnets.covers(UdpAddress.of(request.remote()))
                ? trustedSubnets
                : SleeveSenders.ANY;
    }

    private SleeveConnection connection(
            OverlayRequest request, FrameCipher cipher, EngineQueue queue) {
        long remotePeer = request.remotePeer().value();
        return new SleeveConnection(
                ids.next(),
                self.value(),
                remotePeer,
                UdpAddress.of(request.local()),
                queue.sender(),
                cipher == null ? null : queue.sealer(cipher.sealer()),
                cipher == null ? null : queue.opener(cipher.opener()),
                leavesChecksums(request),
                new ConnectionCounters(counters, remotePeer, ""));
    }

    /**
     * Whether both ends know the mark for TCP checksums that were left out. Weave Net ignores the
     * feature.
     */
    private boolean leavesChecksums(OverlayRequest request) {
        return offloads && request.offers(OFFLOADS, PARTIAL_CHECKSUM);
    }

    /** Whether the neighbour gives each path its own limit, on both overlays. */
    public static boolean hasPathLimits(OverlayRequest request) {
        return request.offers(EXTENSIONS, PATH_LIMITS)
                && request.offers(OverlaySwitch.FEATURE, "sleeve");
    }

    /** Whether the neighbour decapsulates by RFC 6040 in user space, both sleeve and VXLAN. */
    static boolean propagatesEcn(OverlayRequest request) {
        return request.offers(EXTENSIONS, ECN);
    }
}
