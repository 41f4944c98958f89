package weave.tools.mesh.traversal;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import weave.tools.daemon.report.FindingLines;
import weave.tools.daemon.report.ReportSection;

/**
 * The report's section on NAT; absent on a host that has none and relays to no peer.
 *
 * @param publicAddresses under which neighbours beyond a NAT see this host
 */
@JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
public record TraversalReport(
        List<String> publicAddresses, List<String> advertisedAddresses, List<Relayed> relayed)
        implements ReportSection {
    /**
     * A peer to which NAT traversal has found no direct path.
     *
     * @param via the first hop of frames for it, as {@code name(nickname)}; empty without a route
     */
    @JsonNaming(PropertyNamingStrategies.UpperCamelCaseStrategy.class)
    public record Relayed(String name, String nickName, String via, String why) {}

    @Override
    public String key() {
        return "NAT";
    }

    @Override
    public String overview(FindingLines findings) {
        return "\n        Service: nat\n"
                + line("PublicAddress", publicAddresses)
                + line("Advertised", advertisedAddresses)
                + line("Relayed", relayed.stream().map(Relayed::nickName).toList());
    }

    @Override
    public String connections() {
        return relayed.stream().map(TraversalReport::line).collect(Collectors.joining());
    }

    private static String line(Relayed peer) {
        boolean hasRoute = !peer.via.isEmpty();
        return String.format(
                Locale.ROOT,
                "-> %-21s %-11s %s%s (%s)%n",
                peer.name,
                hasRoute ? "relayed" : "unreachable",
                peer.nickName,
                hasRoute ? " via " + peer.via : "",
                peer.why);
    }

    private static String line(String label, List<String> values) {
        return values.isEmpty()
                ? ""
                : String.format(Locale.ROOT, "%15s: %s%n", label, String.join(", ", values));
    }
}
