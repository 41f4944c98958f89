package weave.gossip.mesh;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import weave.core.overlay.OverlayStatus;
import weave.core.peer.PeerName;

/**
 * The state of the mesh at one moment, for status pages.
 *
 * @param uid our incarnation, unsigned
 * @param peers every known peer with the connections it tells of, ourselves first
 * @param unicastRoutes the routes over established and symmetric links, which frames take
 * @param unicastRoutesAll the routes over all links, which gossip takes
 * @param connections our connections, then the targets that are not connected
 * @param terminationCount how many connections have ended since the start
 * @param targets the peers we were told to connect to, as given
 * @param trustedSubnets the networks in which frames go in clear, as CIDRs
 * @param troubles what keeps peers away and does not mend itself
 */
public record MeshStatus(
        PeerName name,
        String nickName,
        int port,
        long uid,
        int protocolMin,
        int protocolMax,
        boolean encryption,
        boolean discovery,
        int connectionLimit,
        List<Peer> peers,
        List<UnicastRoute> unicastRoutes,
        List<UnicastRoute> unicastRoutesAll,
        List<BroadcastRoute> broadcastRoutes,
        List<BroadcastRoute> broadcastRoutesAll,
        List<Connection> connections,
        long terminationCount,
        List<String> targets,
        List<String> trustedSubnets,
        List<Trouble> troubles) {
    /** A {@link Trouble} with this at the beginning may be due to a password. */
    public static final String PASSWORD_QUESTION = "different password? ";

    /** Takes its place on a member without a password. */
    public static final String MEMBER_QUESTION = "not a member? ";

    /** In the info of a waiting target, this precedes the time of its next attempt. */
    static final String RETRY = ", retry: ";

    private static final Pattern RETRY_TIME = Pattern.compile(Pattern.quote(RETRY) + "\\d.*");

    public MeshStatus {
        peers = List.copyOf(peers);
        unicastRoutes = List.copyOf(unicastRoutes);
        unicastRoutesAll = List.copyOf(unicastRoutesAll);
        broadcastRoutes = List.copyOf(broadcastRoutes);
        broadcastRoutesAll = List.copyOf(broadcastRoutesAll);
        connections = List.copyOf(connections);
        targets = List.copyOf(targets);
        trustedSubnets = List.copyOf(trustedSubnets);
        troubles = List.copyOf(troubles);
    }

    /**
     * Why a peer is not connected.
     *
     * @param peer as it was given; its IP address if it called us
     * @param address of the target, {@code host:port}; the IP address of one that called us
     * @param outbound whether it is a target of ours
     * @param text for an operator, one line
     */
    public record Trouble(String peer, String address, boolean outbound, String text) {
        /** Whether the two hosts may have different passwords. */
        public boolean suspectsPassword() {
            return text.startsWith(PASSWORD_QUESTION);
        }

        /** The question with which the text begins; empty if there is none. */
        public String question() {
            if (text.startsWith(MEMBER_QUESTION)) {
                return MEMBER_QUESTION;
            }
            return suspectsPassword() ? PASSWORD_QUESTION : "";
        }
    }

    /**
     * A known peer.
     *
     * @param uid unsigned; 0 for a peer that is known by name only
     * @param shortId 0 to 4095; 0 also when there is none
     * @param version unsigned
     */
    public record Peer(
            PeerName name,
            String nickName,
            long uid,
            int shortId,
            boolean hasShortId,
            long version,
            List<PeerConnection> connections) {
        public Peer {
            connections = List.copyOf(connections);
        }
    }

    /** A connection, as told by the peer that has it. */
    public record PeerConnection(
            PeerName name,
            String nickName,
            String address,
            boolean outbound,
            boolean established) {}

    /**
     * The neighbour {@code via} to which messages for {@code destination} go; {@link PeerName#NONE}
     * for ourselves.
     */
    public record UnicastRoute(PeerName destination, PeerName via) {}

    /**
     * The neighbours {@code via}, perhaps none, to which a flood of {@code source} is passed on.
     */
    public record BroadcastRoute(PeerName source, List<PeerName> via) {
        public BroadcastRoute {
            via = List.copyOf(via);
        }
    }

    /** How far a connection has come. */
    public enum State {
        ESTABLISHED,
        PENDING,
        CONNECTING,
        RETRYING,
        FAILED;

        /** The state as status pages show it, such as {@code established}. */
        public String text() {
            return name().toLowerCase(java.util.Locale.ROOT);
        }
    }

    /**
     * One of our connections or targets.
     *
     * @param address {@code ip:port}
     * @param info the overlay and the peer, or why the connection failed and when it is tried again
     * @param attributes what the overlay tells: {@code encrypted} (Boolean), {@code mtu} (Integer),
     *     {@code name} (String), {@code path} (String) for a {@link PathKind} other than the
     *     ordinary one, {@code why} (String) if a better overlay does not work, and with it {@code
     *     trouble} (String), the part that an operator could fix; each only if known; empty for a
     *     target
     * @param remote the peer's name; {@link PeerName#NONE} when not known
     * @param isWeaved whether the neighbour has announced features that only weaved has
     * @param roundTripMicros the smoothed round-trip time of the TCP connection; 0 if unknown
     * @param overlay further facts of a live connection; {@code null} for a target
     */
    public record Connection(
            String address,
            boolean outbound,
            State state,
            String info,
            Map<String, Object> attributes,
            PeerName remote,
            boolean isWeaved,
            long roundTripMicros,
            OverlayStatus overlay) {
        public Connection {
            attributes = Collections.unmodifiableMap(new LinkedHashMap<>(attributes));
        }

        /** The {@link #info} of a target without the time of its next attempt, which changes. */
        public String error() {
            return RETRY_TIME.matcher(info).replaceFirst("");
        }
    }
}
