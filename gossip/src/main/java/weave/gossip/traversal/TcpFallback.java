package weave.gossip.traversal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import weave.core.peer.PeerName;
import weave.gossip.mesh.Cancellable;
import weave.gossip.mesh.Connector;
import weave.gossip.mesh.LiveConnection;

/**
 * Keeps a tunnel to each neighbour that frames cannot reach over UDP, directly or through other
 * peers. Routes count hops, so they would prefer any other tunnel to a faster relay. The dialler of
 * a mesh connection opens and closes its tunnel, for its own need or the acceptor's.
 */
final class TcpFallback {
    /** Time for the first heartbeats, which are sent twice a second. */
    private static final long FIRST_HEARTBEATS_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long NEED_REPEAT_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long RETRY_FIRST_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int DOUBLINGS_MAX = 6;

    /** The state of one mesh connection. */
    private static final class Link {
        final LiveConnection connection;

        /** {@code null} without one. */
        Tunnel tunnel;

        boolean isNeededThere;
        boolean hasReportedNeed;
        long reportedNanos;
        long retryNanos;
        int failures;

        Link(LiveConnection connection, long nowNanos) {
            this.connection = connection;
            this.retryNanos = nowNanos;
        }

        boolean hasLostUdp() {
            return (tunnel != null && tunnel.isOpen())
                    || (connection.hasCarriedUdp() && !connection.carriesUdp());
        }
    }

    private final TraversalParts parts;
    private final TunnelledLinks tunnelled;
    private final Map<PeerName, Link> links = new HashMap<>();
    private Cancellable timer = () -> {};

    TcpFallback(TraversalParts parts, TunnelledLinks tunnelled) {
        this.parts = parts;
        this.tunnelled = tunnelled;
    }

    /** Opens and closes tunnels. It repeats itself while any connection lacks UDP. */
    void evaluate() {
        timer.cancel();
        followConnections();
        boolean lacksUdp = links.values().stream().anyMatch(link -> lacksUdp(link.connection));
        Set<PeerName> reached = lacksUdp ? tunnelled.reachedByUdp() : Set.of();
        boolean isUnsettled = false;
        for (Link link : links.values()) {
            LiveConnection connection = link.connection;
            boolean isNeeded = lacksUdp(connection) && !reached.contains(connection.remoteName());
            forgetEndedTunnel(link);
            if (connection.outbound()) {
                control(link, isNeeded || link.isNeededThere);
            } else {
                report(link, isNeeded);
            }
            isUnsettled |= !connection.carriesUdp() || link.tunnel != null || link.isNeededThere;
        }
        announce();
        if (isUnsettled || tunnelled.isAnnouncing()) {
            timer = parts.loop().schedule(RECHECK_NANOS, this::evaluate);
        }
    }

    void receive(PeerName source, Message message) {
        followConnections();
        Link link = links.get(source);
        if (link == null) {
            return;
        }
        boolean isDialler = link.connection.outbound();
        long uid = link.connection.uid();
        switch (message) {
            case Message.TunnelNeed need when isDialler && need.connectionUid() == uid -> {
                link.isNeededThere = need.isNeeded();
                evaluate();
            }
            case Message.TunnelOffer offer when !isDialler && offer.connectionUid() == uid -> {
                replaceTunnel(link, offer.secret(), offer.ttl()).answer(offer.port());
                evaluate();
            }
            default -> {
                if (link.tunnel != null) {
                    link.tunnel.receive(message);
                }
            }
        }
    }

    private void followConnections() {
        Connector connector = parts.connector();
        for (Link link : List.copyOf(links.values())) {
            PeerName peer = link.connection.remoteName();
            if (connector.connectionTo(peer).filter(link.connection::equals).isEmpty()) {
                links.remove(peer);
                closeTunnel(link);
            }
        }
        for (LiveConnection connection : connector.connections()) {
            if (connection.isWeaved()) {
                links.computeIfAbsent(
                        connection.remoteName(),
                        _ -> new Link(connection, parts.loop().nanoTime()));
            }
        }
    }

    private static boolean lacksUdp(LiveConnection connection) {
        return !connection.carriesUdp()
                && (connection.hasCarriedUdp() || connection.ageNanos() > FIRST_HEARTBEATS_NANOS);
    }

    private void forgetEndedTunnel(Link link) {
        if (link.tunnel != null && link.tunnel.isOver()) {
            link.failures = link.tunnel.hasOpened() ? 0 : link.failures + 1;
            long pause = RETRY_FIRST_NANOS << Math.min(link.failures, DOUBLINGS_MAX);
            link.retryNanos = parts.loop().nanoTime() + pause;
            link.tunnel = null;
        }
    }

    private void control(Link link, boolean isNeeded) {
        long now = parts.loop().nanoTime();
        if (!isNeeded) {
            closeTunnel(link);
            link.failures = 0;
            link.retryNanos = now;
        } else if (link.tunnel == null && now - link.retryNanos >= 0) {
            Secret secret = Secret.generate(parts.random());
            replaceTunnel(link, secret, HolePunch.ttl(link.failures)).offer();
        }
    }

    /** Repeats the report, because unicasts are dropped while there is no route. */
    private void report(Link link, boolean isNeeded) {
        long now = parts.loop().nanoTime();
        boolean isDue =
                (isNeeded || link.tunnel != null) && now - link.reportedNanos > NEED_REPEAT_NANOS;
        if (isNeeded != link.hasReportedNeed || isDue) {
            link.hasReportedNeed = isNeeded;
            link.reportedNanos = now;
            LiveConnection connection = link.connection;
            parts.send(connection.remoteName(), new Message.TunnelNeed(connection.uid(), isNeeded));
        }
    }

    private Tunnel replaceTunnel(Link link, Secret secret, int ttl) {
        closeTunnel(link);
        link.tunnel = new Tunnel(parts, link.connection, secret, ttl, this::announce);
        return link.tunnel;
    }

    private static void closeTunnel(Link link) {
        if (link.tunnel != null) {
            link.tunnel.close();
            link.tunnel = null;
        }
    }

    private void announce() {
        tunnelled.announce(
                links.values().stream()
                        .filter(Link::hasLostUdp)
                        .map(link -> link.connection.remoteName())
                        .collect(Collectors.toUnmodifiableSet()));
    }
}
