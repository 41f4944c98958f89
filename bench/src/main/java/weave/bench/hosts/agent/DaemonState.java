package weave.bench.hosts.agent;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A daemon's configuration, from its report.
 *
 * @param name its peer name
 * @param datapath vxlan, odp, xdp or sleeve
 * @param range of IPAM; empty without
 * @param bigTcpPending whether it has yet to decide on BIG TCP; an older agent omits it
 * @param settings lines of {@code weave status dataplane}
 */
public record DaemonState(
        String name,
        String version,
        String datapath,
        boolean password,
        int port,
        int mtu,
        String range,
        Boolean bigTcpPending,
        Map<String, String> settings) {
    public DaemonState {
        bigTcpPending = Boolean.TRUE.equals(bigTcpPending);
    }

    static DaemonState of(JsonNode report, int mtu) {
        JsonNode router = report.path("Router");
        JsonNode overlays = router.path("OverlayDiagnostics");
        Map<String, String> settings = new LinkedHashMap<>();
        for (JsonNode overlay : overlays) {
            overlay.properties().stream()
                    .filter(line -> line.getValue().isTextual())
                    .forEach(line -> settings.put(line.getKey(), line.getValue().asText()));
        }
        return new DaemonState(
                router.path("Name").asText(),
                report.path("Version").asText(),
                overlays.path("xdp").has("Mode")
                        ? "xdp"
                        : overlays.path("fastdp").path("Datapath").asText("sleeve"),
                router.path("Encryption").asBoolean(),
                router.path("Port").asInt(),
                mtu,
                report.path("IPAM").path("Range").asText(),
                report.path("BigTCP").path("Pending").asBoolean(),
                settings);
    }

    public boolean runsInUserSpace() {
        return datapath.equals("sleeve") || datapath.equals("xdp");
    }

    public String setting(String line) {
        return settings.getOrDefault(line, "");
    }

    /** The number with which a setting begins. */
    public long number(String line, long otherwise) {
        String digits = setting(line).replaceFirst("\\D.*", "");
        return digits.matches("[0-9]{1,18}") ? Long.parseLong(digits) : otherwise;
    }
}
