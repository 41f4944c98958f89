package weave.kernel.vxlan;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import weave.core.fastdp.DirectChannel;
import weave.core.fastdp.DirectStatus;
import weave.core.fastdp.FastControl;
import weave.core.peer.PeerName;
import weave.kernel.vxlan.maps.NeighbourLink;
import weave.kernel.vxlan.maps.RoutingMaps;
import weave.kernel.vxlan.program.RoutedProbe;

/**
 * Direct routing on one connection: exchanges offers with the neighbour, and keeps the route in the
 * kernel. Each side accepts an address before the other may use it, so no packet is lost when it
 * moves between VXLAN and the direct route. Used by one thread, except {@link #status}.
 */
final class RouteSession {
    private static final Logger LOG = System.getLogger("weaved.fastdp");

    /** Well within the time for which a written route gets responses. */
    private static final long REWRITE_NANOS = TimeUnit.SECONDS.toNanos(2);

    static final DirectStatus NEGOTIATING =
            DirectStatus.pending("waiting for the peer's addresses");

    private final long peer;
    private final DirectChannel channel;
    private final RoutingMaps maps;
    private final BindingTable bindings;

    /** The last offers; {@code null} before the first. */
    private RouteOffer sent;

    private RouteOffer received;

    private RouteOffer acknowledged = RouteOffer.NONE;
    private boolean isInstalled;

    /** {@code null} while the route is not maintained. */
    private RoutingMaps.RouteEntry route;

    private long writtenNanos = System.nanoTime();

    /** {@code null} while the route cannot be probed. */
    private RouteHealth health;

    private volatile DirectStatus status = NEGOTIATING;

    RouteSession(long peer, DirectChannel channel, RoutingMaps maps, BindingTable bindings) {
        this.peer = peer;
        this.channel = channel;
        this.maps = maps;
        this.bindings = bindings;
    }

    /**
     * Processes messages and changed conditions.
     *
     * @param local this host's addresses, which the kernel has already
     */
    void update(NeighbourLink link, int shortId, RouteOffer local, long nowNanos) {
        if (channel.isClosed()) {
            suspend(DirectStatus.OFF, nowNanos);
        } else if (!channel.isPeerEnabled()) {
            suspend(DirectStatus.unavailable("the peer has not enabled it"), nowNanos);
        } else {
            exchange(
                    link.isUsable()
                            ? new RouteOffer(local.version(), link.mac(), local.macs())
                            : RouteOffer.NONE);
            obstacle(link)
                    .ifPresentOrElse(
                            why -> suspend(why, nowNanos), () -> maintain(link, shortId, nowNanos));
        }
    }

    private void exchange(RouteOffer offer) {
        if (!offer.equals(sent)) {
            channel.send(FastControl.DIRECT_OFFER, offer.encode());
            sent = offer;
        }
        channel.poll(FastControl.DIRECT_ACK)
                .ifPresent(ack -> acknowledged = RouteOffer.decode(ack));
        channel.poll(FastControl.DIRECT_OFFER)
                .ifPresent(payload -> {
                    received = RouteOffer.decode(payload);
                    isInstalled = false;
                });
    }

    private Optional<DirectStatus> obstacle(NeighbourLink link) {
        if (!link.isUsable()) {
            return link.obstacle();
        }
        if (received == null) {
            return Optional.of(NEGOTIATING);
        }
        return received.hostMac() == 0
                ? Optional.of(DirectStatus.unavailable("the peer cannot use it; see its status"))
                : Optional.empty();
    }

    private void maintain(NeighbourLink link, int shortId, long nowNanos) {
        RoutingMaps.RouteEntry receiving =
                new RoutingMaps.RouteEntry(shortId, link, received.hostMac(), 0);
        if (route == null || !route.withVersion(0).equals(receiving)) {
            stopSending(nowNanos);
            write(receiving, nowNanos);
            isInstalled = false;
        }
        if (!isInstalled) {
            bindings.putRemote(peer, received, shortId);
            channel.send(FastControl.DIRECT_ACK, received.acknowledgement().encode());
            isInstalled = true;
        }
        // The replies' lease would otherwise start only once the requests have fallen back.
        channel.poll(FastControl.DIRECT_PROBE_LOST).ifPresent(_ -> maps.revokeLease(shortId));
        if (sent.macs().isEmpty() || received.macs().isEmpty()) {
            health = null;
            report(DirectStatus.pending("one of the hosts has no container"));
        } else if (acknowledged.hostMac() != link.mac()) {
            health = null;
            report(NEGOTIATING);
        } else if (health == null) {
            health = new RouteHealth(ThreadLocalRandom.current().nextInt());
        }
        apply(nowNanos);
    }

    /** Runs one round of probing; the sender gets the link's index and a frame. */
    void probe(int mtu, BiConsumer<Integer, byte[]> sender, long nowNanos) {
        // A probe from an address that the neighbour does not know yet would reach its IP stack.
        if (health != null && acknowledged.version() == sent.version()) {
            Optional<RoutedProbe> next =
                    health.round(
                            maps.lease(route.shortId()),
                            sent.macs().navigableKeySet(),
                            received.macs().navigableKeySet(),
                            nowNanos);
            apply(nowNanos);
            if (health.isFailing()) {
                channel.send(FastControl.DIRECT_PROBE_LOST, new byte[0]);
            }
            next.ifPresent(probe -> sender.accept(route.link().index(), probe.encode(route, mtu)));
        }
    }

    private void apply(long nowNanos) {
        int version = health != null && health.isProven() ? acknowledged.version() : 0;
        if (version != route.version() || nowNanos - writtenNanos > REWRITE_NANOS) {
            write(route.withVersion(version), nowNanos);
        }
        if (health != null) {
            report(health.status());
        }
    }

    /** Stops sending. Packets are accepted until the route expires, as some may be in flight. */
    void suspend(DirectStatus why, long nowNanos) {
        stopSending(nowNanos);
        route = null;
        report(why);
    }

    private void stopSending(long nowNanos) {
        health = null;
        if (route != null && route.version() != 0) {
            write(route.withVersion(0), nowNanos);
        }
    }

    private void write(RoutingMaps.RouteEntry next, long nowNanos) {
        maps.write(next, nowNanos);
        route = next;
        writtenNanos = nowNanos;
    }

    private void report(DirectStatus next) {
        if (next.state() != status.state() && (isVerdict(next) || isVerdict(status))) {
            LOG.log(Level.INFO, "direct routing to " + PeerName.format(peer) + " is " + next);
        }
        status = next;
    }

    private static boolean isVerdict(DirectStatus status) {
        return status.equals(DirectStatus.ACTIVE) || status.state() == DirectStatus.State.BLOCKED;
    }

    boolean isUrgent() {
        return health != null && health.isUrgent();
    }

    /** Whether the connection has ended and its route has expired. */
    boolean isExpired(long nowNanos) {
        return channel.isClosed() && nowNanos - writtenNanos > RoutingMaps.ACCEPT_NANOS;
    }

    DirectStatus status() {
        return status;
    }
}
