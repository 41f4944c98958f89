package weave.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Audits further policies during a round of {@link DifferentialIT}, and compares the reported
 * denials with the model. It then enforces them under open connections, and removes them.
 */
final class AuditRound {
    private static final JsonMapper JSON = new JsonMapper();
    private static final int OPEN_MAX = 20;
    private static final int TIMEOUT_MILLIS = 30_000;
    private static final Payload PAYLOAD = new Payload(Payload.HEADER_BYTES, Payload.HEADER_BYTES);

    private final Cluster cluster;
    private final Daemons daemons;
    private final Deployment deployment;
    private final SyncMarker marker;
    private final Set<String> outcomes = new TreeSet<>();
    private Scenario audited;
    private ConnectionModel before;
    private ConnectionModel after;

    AuditRound(Cluster cluster, Daemons daemons, Deployment deployment, SyncMarker marker) {
        this.cluster = cluster;
        this.daemons = daemons;
        this.deployment = deployment;
        this.marker = marker;
    }

    /** Applies the audited policies, without waiting for them. */
    void begin(Scenario enforced, Scenario further) {
        audited = further;
        cluster.applyOnServer(Manifests.policiesInMode(audited, "audit"));
        before = new ConnectionModel(enforced);
        after =
                new ConnectionModel(
                        enforced.withPolicies(
                                Stream.concat(
                                                enforced.policies().stream(),
                                                audited.policies().stream())
                                        .toList(),
                                new TierModel(
                                        Stream.concat(
                                                        enforced.tiers().policies().stream(),
                                                        audited.tiers().policies().stream())
                                                .toList(),
                                        enforced.tiers().nodeLabels())));
    }

    /** The flows since the previous call. */
    JsonNode newFlows() throws IOException {
        return JSON.readTree(daemons.get("node1", "/flows?follower=audit"));
    }

    /** Follows the probes. Only those between pods have flows that name both of their ends. */
    void end(String round, List<Probe> probes) throws Exception {
        List<Probe> passed =
                probes.stream()
                        .filter(probe ->
                                probe.kind() == Probe.Kind.POD
                                        && probe.client() instanceof Scenario.Pod)
                        .filter(probe -> before.predict(probe).alwaysPasses())
                        .distinct()
                        .toList();
        JsonNode report = newFlows();
        for (Probe probe : passed) {
            boolean wouldPass = after.predict(probe).alwaysPasses();
            List<JsonNode> flows = flowsOf(report, probe);
            assertEquals(
                    Set.of(wouldPass),
                    flows.stream()
                            .map(flow -> !flow.has("wouldDenyAt"))
                            .collect(Collectors.toSet()),
                    () ->
                            round
                                    + ": "
                                    + probe
                                    + " has "
                                    + flows
                                    + " under\n"
                                    + Manifests.policiesInMode(audited, "audit"));
            outcomes.add(wouldPass ? "would pass" : "would be denied");
        }
        enforce(
                passed.stream()
                        .filter(probe ->
                                probe.transport() == Scenario.Transport.TCP
                                        && after.predict(probe).alwaysPasses())
                        .limit(OPEN_MAX)
                        .toList());
        audited.policies()
                .forEach(one ->
                        cluster.kubectl(
                                "-n "
                                        + one.namespace()
                                        + " delete --wait=false networkpolicy/"
                                        + one.name()));
        audited.tiers()
                .policies()
                .forEach(one ->
                        cluster.kubectl("delete --wait=false clusternetworkpolicy/" + one.name()));
    }

    private static List<JsonNode> flowsOf(JsonNode report, Probe probe) {
        BiFunction<JsonNode, String, String> name =
                (flow, end) ->
                        report.path("ends").path(flow.path(end).asInt()).path("name").asText();
        return report.path("flows")
                .valueStream()
                .filter(flow ->
                        name.apply(flow, "source").equals(probe.client().name())
                                && name.apply(flow, "destination")
                                        .equals(probe.owner().orElseThrow().name()))
                .filter(flow ->
                        flow.path("protocol").asText().equals(probe.transport().name())
                                && flow.path("port").asInt() == probe.port())
                .filter(flow ->
                        flow.path("masqueradedAs").asInt() < 0
                                && !flow.has("deniedAt")
                                && flow.path("connections").asInt() > 0)
                .toList();
    }

    /** The connections are opened before the edit, and used after it. */
    private void enforce(List<Probe> allowedByBoth) throws Exception {
        Map<Probe, Socket> open = new LinkedHashMap<>();
        try {
            for (Probe probe : allowedByBoth) {
                open.put(
                        probe,
                        deployment
                                .networkNamespace(probe.client())
                                .call(() -> new Socket(probe.address(), probe.port())));
            }
            cluster.applyOnServer(Manifests.policiesInMode(audited, "enforce"));
            marker.awaitWithTiers();
            for (Map.Entry<Probe, Socket> one : open.entrySet()) {
                Socket socket = one.getValue();
                socket.setSoTimeout(TIMEOUT_MILLIS);
                socket.getOutputStream().write(PAYLOAD.request(-1).array());
                assertEquals(
                        Payload.HEADER_BYTES,
                        socket.getInputStream().readAllBytes().length,
                        one.getKey()::toString);
                outcomes.add("kept");
            }
        } finally {
            for (Socket socket : open.values()) {
                socket.close();
            }
        }
    }

    void assertEveryOutcomeWasCompared() {
        assertEquals(Set.of("kept", "would be denied", "would pass"), outcomes);
    }
}
