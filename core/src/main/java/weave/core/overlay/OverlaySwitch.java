package weave.core.overlay;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the overlays of one mesh connection side by side. Those that both ends have all run, from
 * the confirmation to the end of the connection. The first that works, in our order of preference,
 * carries the frames that we send; the other end chooses for those that it sends. See
 * docs/protocol/topology.md.
 *
 * <p>A control message of an overlay travels as a mesh protocol message. The index is the position
 * of the overlay among the common ones:
 *
 * <pre>
 *   peer announces Overlays:   | 7 (1) | index (1) | tag (1) | data |
 *   otherwise, sleeve only:   | tag 1, 2 or 3 (1) | data |
 * </pre>
 *
 * <p>Used on the control thread only.
 */
public final class OverlaySwitch {
    /** The protocol tag of an overlay's control message. */
    public static final int CONTROL_TAG = 7;

    /** The detail of {@link #status} that tells why the best overlay is the best. */
    public static final String CHOICE = "choice";

    /**
     * The detail of {@link #status} that tells in which direction datagrams do not pass; absent if
     * they do in both.
     */
    public static final String BLOCKED = "blocked";

    /**
     * The detail of {@link #status} that tells what holds back the preferred overlays. Absent if
     * there is none; empty if the first is dead, which no change of the network would fix.
     */
    public static final String OBSTACLE = "obstacle";

    /** In {@link #CHOICE} this stands before each overlay that would be better. */
    public static final String ANOTHER = "; ";

    /** The feature in which a peer announces its overlays, in order of preference. */
    public static final String FEATURE = "Overlays";

    private static final int LEGACY_TAG_MIN = 1;
    private static final int LEGACY_TAG_MAX = 3;
    private static final String LEGACY_OVERLAY = "sleeve";
    private static final int HEADER_LENGTH = 2;
    private static final int BYTE_MASK = 0xFF;

    /** Heartbeats begin with two a second, so by then one has passed if any can. */
    private static final long FIRST_HEARTBEATS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final OverlayRequest request;
    private final OverlaySwitchListener listener;
    private final boolean legacy;
    private final LongSupplier nanoTime;
    private final List<SwitchedOverlay> members = new ArrayList<>();

    private List<Overlay> unused = List.of();
    private SwitchedOverlay best;
    private Reachability reachability = Reachability.REACHABLE;
    private boolean established;
    private boolean stopped;
    private boolean confirmed;
    private long confirmedNanos;
    private long controlMessagesIgnored;

    private OverlaySwitch(
            OverlayRequest request,
            OverlaySwitchListener listener,
            boolean legacy,
            LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.request = request;
        this.listener = listener;
        this.legacy = legacy;
    }

    /** The value of the feature {@link #FEATURE} that announces {@code ours}. */
    public static String announcement(List<Overlay> ours) {
        return String.join(
                " ", ours.stream().filter(Overlay::isOffered).map(Overlay::name).toList());
    }

    /**
     * Prepares every overlay that both ends have.
     *
     * @param ours in our order of preference
     * @throws OverlayException if there is none in common, or none of them can serve the connection
     */
    public static OverlaySwitch prepare(
            List<Overlay> ours, OverlayRequest request, OverlaySwitchListener listener)
            throws OverlayException {
        return prepare(ours, request, listener, System::nanoTime);
    }

    static OverlaySwitch prepare(
            List<Overlay> ours,
            OverlayRequest request,
            OverlaySwitchListener listener,
            LongSupplier nanoTime)
            throws OverlayException {
        String announced = request.features().get(FEATURE);
        List<Overlay> legacyOverlays =
                ours.stream().filter(overlay -> overlay.name().equals(LEGACY_OVERLAY)).toList();
        boolean legacy = announced == null && !legacyOverlays.isEmpty();
        OverlaySwitch created = new OverlaySwitch(request, listener, legacy, nanoTime);
        for (Overlay overlay : legacy ? legacyOverlays : negotiate(ours, announced)) {
            created.add(overlay);
        }
        created.unused =
                ours.stream().filter(overlay -> !created.isPrepared(overlay.name())).toList();
        created.best = created.chooseBest();
        if (created.best == null) {
            throw new OverlayException(created.noneLeft());
        }
        return created;
    }

    /** Starts all overlays: they may send from now on. */
    public void confirm() {
        confirmed = true;
        confirmedNanos = nanoTime.getAsLong();
        if (!stopped) {
            unused.forEach(overlay -> overlay.connectedWithout(request.remotePeer()));
        }
        for (SwitchedOverlay member : members) {
            if (!stopped) {
                member.confirm();
            }
        }
    }

    /** Has the overlays that are not yet established repeat their heartbeat now. */
    public void repeatHeartbeat() {
        members.forEach(SwitchedOverlay::repeatHeartbeat);
    }

    /** Has the overlay that carries the frames test now whether they arrive. */
    public void checkDelivery() {
        best.checkDelivery();
    }

    /** The address to which sleeve sends, once it is known. */
    public Optional<InetSocketAddress> udpAddress() {
        return members.stream().flatMap(member -> member.udpAddress().stream()).findFirst();
    }

    /** Opens a {@linkplain OverlayConnection#tunnel tunnel} for the first overlay that has them. */
    public FrameTunnel tunnel(int socket, Consumer<String> onEnd) throws OverlayException {
        for (SwitchedOverlay member : members) {
            Optional<FrameTunnel> tunnel =
                    stopped ? Optional.empty() : member.tunnel(socket, onEnd);
            if (tunnel.isPresent()) {
                return tunnel.get();
            }
        }
        throw new OverlayException("no overlay of this connection can use TCP");
    }

    /** Whether a protocol message with this tag is for {@link #control}. */
    public static boolean isControl(int protocolTag) {
        return protocolTag == CONTROL_TAG || isLegacyControl(protocolTag);
    }

    /**
     * A protocol message from the peer. What makes no sense is counted and ignored.
     *
     * @param protocolTag one for which {@link #isControl} holds
     * @param payload untrusted, may be empty; handed over
     */
    public void control(int protocolTag, byte[] payload) {
        boolean wrapped = protocolTag == CONTROL_TAG;
        if (wrapped == legacy || wrapped && payload.length < HEADER_LENGTH) {
            controlMessagesIgnored++;
            return;
        }
        int index = wrapped ? payload[0] & BYTE_MASK : 0;
        if (stopped || index >= members.size() || !members.get(index).isAlive()) {
            controlMessagesIgnored++;
            return;
        }
        int tag = wrapped ? payload[1] & BYTE_MASK : protocolTag;
        byte[] data =
                wrapped ? Arrays.copyOfRange(payload, HEADER_LENGTH, payload.length) : payload;
        members.get(index).control(tag, data);
    }

    /** Ends all overlays. No listener call follows. Idempotent. */
    public void stop() {
        stopped = true;
        for (SwitchedOverlay member : members) {
            member.stop();
        }
    }

    /** The name of the overlay that carries the frames now. */
    public String best() {
        return best.name();
    }

    /** The names of the common overlays; their positions are the index in control messages. */
    public List<String> common() {
        return members.stream().map(SwitchedOverlay::name).toList();
    }

    /** Whether the peer has ever confirmed that our frames arrive, over any overlay. */
    public boolean isEstablished() {
        return established;
    }

    /**
     * The status of the best overlay. Its details also tell why it is the best and how the others
     * are.
     */
    public OverlayStatus status() {
        Map<String, String> details = new LinkedHashMap<>();
        details.put(CHOICE, reason());
        if (best.index() > 0) {
            details.put(OBSTACLE, members.getFirst().isAlive() ? conditions(preferred()) : "");
        }
        OverlayStatus status = best.status();
        details.putAll(status.details());
        Map<String, OverlayTraffic> traffic = new LinkedHashMap<>(status.traffic());
        for (SwitchedOverlay member : members) {
            if (member != best) {
                details.put(member.name(), member.condition());
                traffic.putAll(member.status().traffic());
            }
        }
        PathFault fault = fault();
        String blocked = blocked(fault);
        if (!blocked.isEmpty()) {
            details.put(BLOCKED, blocked);
        }
        if (controlMessagesIgnored > 0) {
            details.put("control messages ignored", Long.toString(controlMessagesIgnored));
        }
        return new OverlayStatus(
                status.overlay(),
                best.isEstablished(),
                status.mtu(),
                status.encrypted(),
                traffic,
                details,
                fault,
                status.lossPerMille());
    }

    /** The overlays that both ends have, in our order. */
    static List<Overlay> negotiate(List<Overlay> ours, String announced) throws OverlayException {
        Set<String> theirs = announced == null ? Set.of() : Set.copyOf(names(announced));
        List<Overlay> common =
                ours.stream()
                        .filter(Overlay::isOffered)
                        .filter(overlay -> theirs.contains(overlay.name()))
                        .toList();
        if (common.isEmpty()) {
            throw new OverlayException("no overlays in common with peer");
        }
        return common;
    }

    /** The announced names. Two spaces in a row are a nameless overlay, which nobody has. */
    private static List<String> names(String announced) {
        return Arrays.stream(announced.split(" ")).distinct().toList();
    }

    private static boolean isLegacyControl(int protocolTag) {
        return protocolTag >= LEGACY_TAG_MIN && protocolTag <= LEGACY_TAG_MAX;
    }

    private boolean isPrepared(String name) {
        return members.stream().anyMatch(member -> member.name().equals(name) && member.isAlive());
    }

    private void add(Overlay overlay) {
        SwitchedOverlay member = new SwitchedOverlay(this, overlay.name(), members.size());
        members.add(member);
        member.prepare(overlay, request);
    }

    /**
     * The first overlay that is established, else the first that may yet become so; {@code null} if
     * none is left.
     */
    private SwitchedOverlay chooseBest() {
        SwitchedOverlay first = null;
        for (SwitchedOverlay member : members) {
            if (!member.isUsable()) {
                continue;
            }
            if (member.isEstablished()) {
                return member;
            }
            if (first == null) {
                first = member;
            }
        }
        return first;
    }

    /** Chooses the best overlay again, because the state of one has changed. */
    void reconsider() {
        SwitchedOverlay chosen = chooseBest();
        if (chosen == null) {
            stopped = true;
            listener.failed(noneLeft());
            return;
        }
        boolean changed = chosen != best;
        best = chosen;
        for (SwitchedOverlay member : members) {
            member.carry(member == best);
        }
        if (changed) {
            listener.switched(best.name(), reason());
        }
        // The only overlay that ever worked may be on hold.
        boolean isLost = established && !best.isEstablished();
        Reachability reached = isLost ? Reachability.UNREACHABLE : best.reachability();
        if (reachability != reached) {
            reachability = reached;
            listener.reachability(reachability);
        }
    }

    /** An overlay is established. With the first one, the connection as a whole is. */
    void memberEstablished() {
        reconsider();
        if (!established && !stopped) {
            established = true;
            listener.established();
            if (!stopped && !best.isEstablished()) {
                reconsider();
            }
        }
    }

    void send(SwitchedOverlay member, int tag, byte[] payload) {
        if (legacy) {
            assert isLegacyControl(tag) : "unknown legacy control message: " + tag;
            listener.sendProtocolMessage(tag, payload.clone());
            return;
        }
        byte[] wrapped = new byte[HEADER_LENGTH + payload.length];
        wrapped[0] = (byte) member.index();
        wrapped[1] = (byte) tag;
        System.arraycopy(payload, 0, wrapped, HEADER_LENGTH, payload.length);
        listener.sendProtocolMessage(CONTROL_TAG, wrapped);
    }

    /** The longest packet that the path carries, as far as any overlay has found out. */
    int underlayMtu() {
        return members.stream()
                .mapToInt(SwitchedOverlay::underlayMtu)
                .filter(mtu -> mtu > 0)
                .min()
                .orElse(Integer.MAX_VALUE);
    }

    /** Whether the connection has ended. Overlays are not heard any more then. */
    boolean isStopped() {
        return stopped;
    }

    /** Why the best overlay is the best: its own condition, and what keeps back those before it. */
    private String reason() {
        return conditions(Stream.concat(Stream.of(best), preferred()));
    }

    /** The overlays that would be better than the best. */
    private Stream<SwitchedOverlay> preferred() {
        return members.stream().limit(best.index());
    }

    private static String conditions(Stream<SwitchedOverlay> overlays) {
        return overlays.map(member -> member.name() + " is " + member.condition())
                .collect(Collectors.joining(ANOTHER));
    }

    /**
     * What is wrong with the path: datagrams pass in one direction only or in none, or a preferred
     * overlay does not get through. What we send arrives if the peer has confirmed it.
     */
    private PathFault fault() {
        if (reachability != Reachability.REACHABLE) {
            return PathFault.of(PathFault.Kind.INTERRUPTED);
        }
        boolean hears = members.stream().anyMatch(SwitchedOverlay::hasHeard);
        boolean isEarly =
                !confirmed || nanoTime.getAsLong() - confirmedNanos < FIRST_HEARTBEATS_NANOS;
        if (isEarly || hears && established) {
            return preferred()
                    .map(preferred -> preferred.fault(isEarly))
                    .filter(fault -> !fault.equals(PathFault.NONE))
                    .findFirst()
                    .orElse(PathFault.NONE);
        }
        if (hears) {
            return PathFault.of(PathFault.Kind.BLOCKED_OUTBOUND);
        }
        return PathFault.of(
                established ? PathFault.Kind.BLOCKED_INBOUND : PathFault.Kind.BLOCKED_BOTH_WAYS);
    }

    /** The text of {@link #BLOCKED}; empty if datagrams pass. */
    private static String blocked(PathFault fault) {
        return switch (fault.kind()) {
            case BLOCKED_OUTBOUND ->
                    "the peer receives no datagrams from this host: is inbound UDP blocked on that"
                            + " host?";
            case BLOCKED_INBOUND ->
                    "no datagrams received from the peer: is inbound UDP blocked on this host?";
            case BLOCKED_BOTH_WAYS ->
                    "no datagrams received in either direction: is UDP blocked between the hosts?";
            case INTERRUPTED -> "the peer no longer confirms datagrams from this host";
            case NONE, PREFERRED_OVERLAY_SILENT, MTU_TOO_SMALL -> "";
        };
    }

    private String noneLeft() {
        if (legacy) {
            return members.getFirst().reason();
        }
        return "no working forwarders to %s(%s): %s"
                .formatted(request.remotePeer(), request.nickName(), conditions(members.stream()));
    }
}
