package weave.tools.tune;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.core.fastdp.FastMtu;
import weave.core.sleeve.SleeveLayout;
import weave.gossip.crypto.AegisFrameCiphers;
import weave.tools.tune.PathMtu.Source;

/**
 * The running daemon's configuration, from its report.
 *
 * @param datapath vxlan, odp, xdp or sleeve; empty if no daemon responds
 * @param userSpace whether any neighbour's traffic passes through the daemon's threads
 * @param settings the lines of {@code weave status dataplane} about tuning
 * @param peers the IP addresses of the neighbours
 * @param directPossible whether a neighbour could be reached by direct routing, but is not
 * @param pathMtus what the daemon has measured on the paths to the neighbours
 */
public record DaemonFacts(
        String datapath,
        boolean userSpace,
        boolean encrypted,
        int mtu,
        Map<String, String> settings,
        List<String> peers,
        boolean directPossible,
        List<PathMtu> pathMtus) {
    /** Without a daemon, advice assumes the default configuration. */
    public static final DaemonFacts ABSENT =
            new DaemonFacts("", false, false, FastMtu.DEFAULT, Map.of(), List.of(), false);

    /** A daemon that has measured no path. */
    DaemonFacts(
            String datapath,
            boolean userSpace,
            boolean encrypted,
            int mtu,
            Map<String, String> settings,
            List<String> peers,
            boolean directPossible) {
        this(datapath, userSpace, encrypted, mtu, settings, peers, directPossible, List.of());
    }

    public static DaemonFacts of(String reportJson, HostAccess host) {
        JsonNode report = IpOutput.all(reportJson);
        JsonNode router = report.path("Router");
        if (router.isMissingNode()) {
            return ABSENT;
        }
        JsonNode overlays = router.path("OverlayDiagnostics");
        String datapath =
                overlays.path("xdp").has("Mode")
                        ? "xdp"
                        : overlays.path("fastdp").path("Datapath").asText("sleeve");
        boolean isUserSpace = datapath.equals("xdp") || datapath.equals("sleeve");
        boolean isDirectPossible = false;
        List<String> peers = new ArrayList<>();
        List<PathMtu> pathMtus = new ArrayList<>();
        for (JsonNode connection : router.path("Connections")) {
            if (connection.path("State").asText().equals("established")) {
                String address = connection.path("Address").asText();
                peers.add(address.replaceFirst(":[0-9]+$", "").replaceAll("[\\[\\]]", ""));
                JsonNode attributes = connection.path("Attrs");
                isUserSpace |= attributes.path("name").asText().equals("sleeve");
                isDirectPossible |= attributes.path("direct").asText().equals("possible");
                pathMtu(peers.getLast(), attributes).ifPresent(pathMtus::add);
            }
        }
        Map<String, String> settings = new LinkedHashMap<>();
        overlays.path("sleeve")
                .properties()
                .forEach(line -> settings.put(line.getKey(), line.getValue().asText()));
        long mtu = host.number(Nic.folder(report.path("Host").path("Bridge").asText()) + "mtu");
        return new DaemonFacts(
                datapath,
                isUserSpace,
                router.path("Encryption").asBoolean(),
                mtu > 0 ? (int) mtu : FastMtu.DEFAULT,
                settings,
                List.copyOf(peers),
                isDirectPossible,
                List.copyOf(pathMtus));
    }

    /**
     * Adds the headers to a connection's limit. Sleeve probes up to the link's MTU. The fast
     * datapath probes only up to the containers' MTU, so its path may carry more.
     */
    private static Optional<PathMtu> pathMtu(String peer, JsonNode attributes) {
        int inner = attributes.path("mtu").asInt();
        if (inner <= 0 || inner >= SleeveLayout.MTU_INITIAL) {
            return Optional.empty();
        }
        boolean isIpv6 = peer.contains(":");
        boolean isEncrypted = attributes.path("encrypted").asBoolean();
        String limit = attributes.path("limit").asText();
        if (!attributes.path("name").asText().equals("sleeve")) {
            int outer = FastMtu.underlay(inner, isEncrypted, isIpv6);
            return Optional.of(new PathMtu(peer, "", outer, limit.equals("path"), Source.DAEMON));
        }
        if (limit.equals("peer")) {
            // This is the neighbour's setting, which sleeve may not have probed yet.
            return Optional.empty();
        }
        // The longest tag is that of AEGIS, for which largestMtu leaves room.
        int overhead =
                attributes.path("cipher").asText().equals(AegisFrameCiphers.NAME)
                        ? -SleeveLayout.largestMtu(0, true, isIpv6)
                        : SleeveLayout.totalOverhead(isEncrypted)
                                + SleeveLayout.udpOverhead(isIpv6)
                                - SleeveLayout.UDP_OVERHEAD;
        return Optional.of(new PathMtu(peer, "", inner + overhead, true, Source.DAEMON));
    }

    boolean runs() {
        return !datapath.isEmpty();
    }

    String setting(String name) {
        return settings.getOrDefault(name, "");
    }

    /** The number with which a setting begins. */
    long number(String name, long otherwise) {
        String digits = setting(name).replaceFirst("\\D.*", "");
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : otherwise;
    }
}
