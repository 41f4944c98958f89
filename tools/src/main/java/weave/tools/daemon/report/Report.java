package weave.tools.daemon.report;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.math.BigInteger;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import weave.tools.daemon.findings.FindingReport;
import weave.tools.dns.DnsReport;
import weave.tools.docker.plugin.PluginReport;
import weave.tools.docker.proxy.ProxyReport;
import weave.tools.ipam.IpamReport;
import weave.tools.kubernetes.ClusterReport;
import weave.tools.policy.PolicyReport;
import weave.tools.workload.HostReport;

/**
 * The state of the daemon at one moment, named and ordered as Weave Net's report has it. An empty
 * list that the original never allocated is {@code null}, here as there: scripts compare with it.
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record Report(
        boolean ready,
        String version,
        VersionCheck versionCheck,
        Router router,
        @JsonProperty("IPAM") @JsonInclude(JsonInclude.Include.NON_NULL) IpamReport ipam,
        @JsonProperty("DNS") @JsonInclude(JsonInclude.Include.NON_NULL) DnsReport dns,
        @JsonInclude(JsonInclude.Include.NON_NULL) ProxyReport proxy,
        @JsonInclude(JsonInclude.Include.NON_NULL) PluginReport plugin,
        @JsonInclude(JsonInclude.Include.NON_NULL) HostReport host,
        @JsonInclude(JsonInclude.Include.NON_NULL) ClusterReport kubernetes,
        @JsonInclude(JsonInclude.Include.NON_NULL) PolicyReport policy,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<ServiceReport> troubles,
        @JsonInclude(JsonInclude.Include.NON_EMPTY) List<FindingReport> findings) {

    /** What services add, one after the other. */
    private static final class Parts {
        private IpamReport ipam;
        private DnsReport dns;
        private ProxyReport proxy;
        private PluginReport plugin;
        private HostReport host;
        private ClusterReport kubernetes;
        private PolicyReport policy;
        private List<ServiceReport> troubles;
        private List<FindingReport> findings;
    }

    private Report with(Consumer<Parts> change) {
        Parts parts = new Parts();
        parts.ipam = ipam;
        parts.dns = dns;
        parts.proxy = proxy;
        parts.plugin = plugin;
        parts.host = host;
        parts.kubernetes = kubernetes;
        parts.policy = policy;
        parts.troubles = troubles;
        parts.findings = findings;
        change.accept(parts);
        return new Report(
                ready,
                version,
                versionCheck,
                router,
                parts.ipam,
                parts.dns,
                parts.proxy,
                parts.plugin,
                parts.host,
                parts.kubernetes,
                parts.policy,
                parts.troubles,
                parts.findings);
    }

    /** This report, with address management; {@code null} where it is switched off. */
    public Report withIpam(IpamReport addresses) {
        return with(parts -> parts.ipam = addresses);
    }

    /** This report, with names; {@code null} where they are switched off. */
    public Report withDns(DnsReport names) {
        return with(parts -> parts.dns = names);
    }

    /** This report, with the proxy in front of Docker; {@code null} where there is none. */
    public Report withProxy(ProxyReport listening) {
        return with(parts -> parts.proxy = listening);
    }

    /** This report, with Docker's networks; {@code null} where they do not lead here. */
    public Report withPlugin(PluginReport drivers) {
        return with(parts -> parts.plugin = drivers);
    }

    /** This report, with what is on the host; {@code null} where it is left alone. */
    public Report withHost(HostReport local) {
        return with(parts -> parts.host = local);
    }

    /** This report, with a cluster of Kubernetes; {@code null} where none is served. */
    public Report withKubernetes(ClusterReport cluster) {
        return with(parts -> parts.kubernetes = cluster);
    }

    /** This report, with network policy; {@code null} where none is enforced. */
    public Report withPolicy(PolicyReport enforced) {
        return with(parts -> parts.policy = enforced);
    }

    /** This report, with the services that do not serve; an empty list leaves the field out. */
    public Report withTroubles(List<ServiceReport> services) {
        return with(parts -> parts.troubles = services);
    }

    /** This report, with the list of findings; an empty list leaves the field out. */
    public Report withFindings(List<FindingReport> list) {
        return with(parts -> parts.findings = list);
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
