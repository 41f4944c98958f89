package weave.tools.observe.trace;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import weave.core.overlay.OverlayStatus;
import weave.core.overlay.OverlaySwitch;
import weave.core.peer.PeerName;
import weave.gossip.mesh.LiveConnection;
import weave.gossip.mesh.MeshStatus;
import weave.gossip.topology.Routes;

/** The way of frames between two peers, told to people. */
public final class Trace {
    /** Begins the response for two known ends without a route. */
    public static final String NO_ROUTE = "no way from ";

    private static final double MICROS_PER_MILLI = 1000;

    private final MeshStatus mesh;
    private final Map<PeerName, String> nickNames = new HashMap<>();

    public Trace(MeshStatus mesh) {
        this.mesh = mesh;
        mesh.peers().forEach(peer -> nickNames.put(peer.name(), peer.nickName()));
    }

    /** The way, as {@code 02:…(two) > 02:…(three)}, without where it begins. */
    public String way(List<PeerName> path) {
        return String.join(" > ", path.stream().skip(1).map(this::label).toList());
    }

    /** A peer's name with its nickname. */
    public String label(PeerName peer) {
        String nickName = nickNames.getOrDefault(peer, "").replaceAll("\\p{Cntrl}", "?");
        return nickName.isEmpty() ? peer.toString() : peer + "(" + nickName + ")";
    }

    /** Our connection to a neighbour that carries frames, or is to; {@code null} if none. */
    public MeshStatus.Connection connectionTo(PeerName neighbour) {
        for (MeshStatus.Connection connection : mesh.connections()) {
            if (connection.remote().equals(neighbour) && connection.overlay() != null) {
                return connection;
            }
        }
        return null;
    }

    /**
     * A line for each hop of the way and one for why it is this one.
     *
     * @param path as {@link Routes#path} gives it, not empty
     */
    public String render(List<PeerName> path) {
        return render(path, _ -> Optional.empty());
    }

    /**
     * The same, with the reason why a relayed path that begins or ends here is not direct.
     *
     * @param whyRelayed takes the peer at the other end
     */
    public String render(List<PeerName> path, Function<PeerName, Optional<String>> whyRelayed) {
        return text(path, links(path), whyNotDirect(path, whyRelayed));
    }

    private String text(List<PeerName> path, List<List<String>> links, Optional<String> notDirect) {
        PeerName from = path.getFirst();
        if (path.size() == 1) {
            return label(from) + ": both are here, frames do not leave the host's bridge\n";
        }
        StringBuilder text = new StringBuilder();
        for (int hop = 1; hop < path.size(); hop++) {
            text.append(
                    String.format(
                            Locale.ROOT,
                            "%2d  %s -> %s  %s%n",
                            hop,
                            label(path.get(hop - 1)),
                            label(path.get(hop)),
                            String.join(", ", links.get(hop - 1))));
        }
        text.append("    ").append(reason(path)).append('\n');
        notDirect.ifPresent(why -> text.append("    not direct: ").append(why).append('\n'));
        return text.toString();
    }

    /** The hops as data, with the text of {@link #render}. */
    String json(List<PeerName> path, Function<PeerName, Optional<String>> whyRelayed) {
        List<List<String>> links = links(path);
        Optional<String> notDirect = whyNotDirect(path, whyRelayed);
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ArrayNode hops = body.putArray("hops");
        for (int hop = 1; hop < path.size(); hop++) {
            ObjectNode ends = hops.addObject();
            ends.put("from", path.get(hop - 1).toString()).put("to", path.get(hop).toString());
            links.get(hop - 1).forEach(ends.putArray("facts")::add);
        }
        notDirect.ifPresent(why -> body.put("notDirect", why));
        return body.put("text", text(path, links, notDirect)).toString();
    }

    private List<List<String>> links(List<PeerName> path) {
        return IntStream.range(1, path.size())
                .mapToObj(hop -> link(path.get(hop - 1), path.get(hop)))
                .toList();
    }

    private Optional<String> whyNotDirect(
            List<PeerName> path, Function<PeerName, Optional<String>> whyRelayed) {
        boolean startsHere = path.getFirst().equals(mesh.name());
        if (path.size() <= 2 || !startsHere && !path.getLast().equals(mesh.name())) {
            return Optional.empty();
        }
        PeerName other = startsHere ? path.getLast() : path.getFirst();
        return whyRelayed
                .apply(other)
                .or(() -> Optional.ofNullable(connectionTo(other)).flatMap(Trace::whyBlocked));
    }

    private static Optional<String> whyBlocked(MeshStatus.Connection connection) {
        return Optional.ofNullable(connection.overlay().details().get(OverlaySwitch.BLOCKED));
    }

    private static String reason(List<PeerName> path) {
        int hops = path.size() - 1;
        return hops == 1
                ? "direct: the two have a connection that both call established"
                : "relayed: the two have no connection that both call established; this is a"
                        + " shortest way over such, "
                        + hops
                        + " hops; each hop decides by its own routes";
    }

    /** What is known of a hop: of our own connections more than gossip tells. */
    private List<String> link(PeerName here, PeerName next) {
        PeerName self = mesh.name();
        PeerName neighbour = here.equals(self) ? next : here;
        boolean isOurs = here.equals(self) || next.equals(self);
        MeshStatus.Connection connection = isOurs ? connectionTo(neighbour) : null;
        return connection == null
                ? List.of("established (the overlay is known to the two only)")
                : facts(connection);
    }

    /** {@code sleeve, encrypted, mtu 1410, established, rtt 0.312 ms}. */
    static String describe(MeshStatus.Connection connection) {
        return String.join(", ", facts(connection));
    }

    private static List<String> facts(MeshStatus.Connection connection) {
        OverlayStatus overlay = connection.overlay();
        List<String> facts = new ArrayList<>(List.of(overlay.overlay()));
        if (overlay.encrypted()) {
            facts.add("encrypted");
        }
        if (overlay.mtu() > 0) {
            facts.add("mtu " + overlay.mtu());
        }
        facts.add(connection.state().text());
        if (connection.roundTripMicros() > 0) {
            double millis = connection.roundTripMicros() / MICROS_PER_MILLI;
            facts.add(String.format(Locale.ROOT, "rtt %.3f ms", millis));
        }
        if (connection.attributes().get("path") instanceof String path) {
            facts.add("path " + path);
        }
        if (overlay.overlay().equals(LiveConnection.TUNNEL)) {
            whyBlocked(connection)
                    .ifPresent(why -> facts.add(facts.removeLast() + " (" + why + ")"));
        }
        return facts;
    }
}
