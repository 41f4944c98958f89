package weave.tools.mesh.hosts;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.Report;
import weave.tools.daemon.report.ReportSection;

/**
 * The software versions in the mesh.
 *
 * @param peers all peers of the topology, this host first
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record VersionReport(List<PeerVersion> peers) implements ReportSection {
    private static final String UNKNOWN = "unknown";

    /**
     * One peer's software.
     *
     * @param version {@code null} if the peer has not announced it
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record PeerVersion(
            String name,
            String nickName,
            @JsonInclude(JsonInclude.Include.NON_NULL) String version) {
        private String text() {
            return Objects.requireNonNullElse(version, UNKNOWN);
        }
    }

    @Override
    public String key() {
        return "Versions";
    }

    /** Only while known versions differ, as in a rolling upgrade. */
    @Override
    public String overview(FindingLines findings) {
        Map<String, Integer> counts = new TreeMap<>();
        peers.forEach(peer -> counts.merge(peer.text(), 1, Integer::sum));
        if (counts.keySet().stream().filter(version -> !version.equals(UNKNOWN)).count() < 2) {
            return "";
        }
        return counts.entrySet().stream()
                .map(count -> count.getValue() + " with " + count.getKey())
                .collect(
                        Collectors.joining(
                                ", ", "\n        Service: versions\n          Hosts: ", "\n"));
    }

    /** The page {@code weave status versions}: a line for each peer. */
    public static String page(Report report) {
        return report.section(VersionReport.class).stream()
                .flatMap(section -> section.peers.stream())
                .map(peer ->
                        String.format(
                                Locale.ROOT,
                                "%-37s %s%n",
                                peer.name + "(" + peer.nickName + ")",
                                peer.text()))
                .collect(Collectors.joining());
    }
}
