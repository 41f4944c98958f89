package weave.tools.daemon.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import weave.tools.daemon.findings.FindingReport;

/**
 * The state of the daemon at one moment, named and ordered as Weave Net's report has it. An empty
 * list that the original never allocated is {@code null}, here as there: scripts compare with it.
 */
public record Report(
        boolean ready,
        String version,
        VersionCheck versionCheck,
        Router router,
        List<ReportSection> sections,
        List<ServiceReport> troubles,
        List<FindingReport> findings) {
    /** The order of the released status layout. Other sections follow as they are added. */
    private static final List<String> ORDER =
            List.of("IPAM", "DNS", "Proxy", "Plugin", "Host", "Kubernetes", "Policy");

    /** This report with a section, which replaces any that has the same key. */
    public Report with(ReportSection section) {
        List<ReportSection> all = new ArrayList<>(sections);
        all.removeIf(other -> other.key().equals(section.key()));
        all.add(section);
        all.sort(Comparator.comparingInt(Report::rank));
        return new Report(ready, version, versionCheck, router, all, troubles, findings);
    }

    private static int rank(ReportSection section) {
        return ORDER.contains(section.key()) ? ORDER.indexOf(section.key()) : ORDER.size();
    }

    /** Empty if the feature is off. */
    public <S extends ReportSection> Optional<S> section(Class<S> type) {
        return sections.stream().filter(type::isInstance).map(type::cast).findFirst();
    }

    /** This report with the services that are in trouble. */
    public Report withTroubles(List<ServiceReport> services) {
        return new Report(ready, version, versionCheck, router, sections, services, findings);
    }

    /** This report with the list of findings. */
    public Report withFindings(List<FindingReport> list) {
        return new Report(ready, version, versionCheck, router, sections, troubles, list);
    }

    /** The JSON object. Empty lists of troubles and findings are left out. */
    @JsonValue
    Map<String, Object> fields() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("Ready", ready);
        fields.put("Version", version);
        fields.put("VersionCheck", versionCheck);
        fields.put("Router", router);
        sections.forEach(section -> fields.put(section.key(), section));
        if (!troubles.isEmpty()) {
            fields.put("Troubles", troubles);
        }
        if (!findings.isEmpty()) {
            fields.put("Findings", findings);
        }
        return fields;
    }

    /** Whether newer versions are looked for. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record VersionCheck(
            boolean enabled, boolean success, String newVersion, String nextCheckAt) {
        /** Nobody is asked. */
        public static final VersionCheck DISABLED =
                new VersionCheck(false, false, "", "0001-01-01T00:00:00Z");
    }

    /**
     * The mesh and the datapath.
     *
     * @param overlayDiagnostics per overlay, or {@code null} where it has none to give
     * @param interfaceName the local port and how it is served
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Router(
            String protocol,
            int protocolMinVersion,
            int protocolMaxVersion,
            boolean encryption,
            boolean peerDiscovery,
            String name,
            String nickName,
            int port,
            List<Peer> peers,
            List<UnicastRoute> unicastRoutes,
            List<BroadcastRoute> broadcastRoutes,
            List<Connection> connections,
            long terminationCount,
            List<String> targets,
            Map<String, Object> overlayDiagnostics,
            List<String> trustedSubnets,
            @JsonProperty("Interface") String interfaceName,
            Map<String, Long> captureStats,
            @JsonProperty("MACs") List<Mac> macs,
            @JsonInclude(JsonInclude.Include.NON_EMPTY) List<PeerTrouble> troubles) {}

    /**
     * Why a peer is not connected, where that does not mend itself; the original knows none.
     *
     * @param peer as it was given, or the IP address of one that called
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record PeerTrouble(String peer, String trouble) {}

    /** A peer of the topology. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Peer(
            String name,
            String nickName,
            @JsonProperty("UID") BigInteger uid,
            @JsonProperty("ShortID") int shortId,
            BigInteger version,
            List<PeerConnection> connections) {}

    /** A connection as a peer's record describes it. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record PeerConnection(
            String name, String nickName, String address, boolean outbound, boolean established) {}

    /** The neighbour that frames for a peer go to; all zeros where there is none. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record UnicastRoute(String dest, String via) {}

    /** The neighbours that a frame flooded by {@code source} is passed on to. */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record BroadcastRoute(String source, List<String> via) {}

    /**
     * One of our own connections, or a target without one.
     *
     * @param attrs sorted by name; {@code null} for a target
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Connection(
            String address,
            boolean outbound,
            String state,
            String info,
            Map<String, Object> attrs) {}

    /**
     * Where a MAC address was last seen.
     *
     * @param container whose it is, where a container runtime told; the original knows none
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Mac(
            String mac,
            String name,
            String nickName,
            Instant lastSeen,
            @JsonInclude(JsonInclude.Include.NON_NULL) String container) {}
}
