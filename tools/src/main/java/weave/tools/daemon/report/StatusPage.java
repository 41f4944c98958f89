package weave.tools.daemon.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import weave.core.bulk.FlowMover;
import weave.core.conductor.MtuLimit;
import weave.core.conductor.SleeveOverlay;
import weave.core.fastdp.DirectStatus;

/**
 * The report as pages for people and for the scripts of people: Weave Net's own texts, to the
 * blank, and one of the dataplane.
 */
public final class StatusPage {
    private static final List<String> CONNECTION_STATES =
            List.of("established", "pending", "retrying", "failed", "connecting");
    private static final List<String> LINK_STATES = List.of("established", "pending");

    private static final Pattern CARRYING = Pattern.compile("^\\w+ is [^;]*; ");
    private static final Pattern UNAVAILABLE = Pattern.compile("\\w+ is dead: ");

    private StatusPage() {}

    /** All of it in one screen. */
    public static String overview(Report report) {
        Report.Router router = report.router();
        FindingLines findings = new FindingLines(report.findings());
        return """
                Version: %s (%s)

                Service: router
               Protocol: %s
                   Name: %s(%s)
             Encryption: %s
          PeerDiscovery: %s
                Targets: %d
            Connections: %s
                  Peers: %s
         TrustedSubnets: %s
        """
                        .formatted(
                                report.version(),
                                versionCheck(report.versionCheck()),
                                protocol(router),
                                router.name(),
                                router.nickName(),
                                state(router.encryption()),
                                state(router.peerDiscovery()),
                                size(router.targets()),
                                connectionCounts(router),
                                peerCounts(router),
                                list(router.trustedSubnets()))
                + peerTroubles(router, findings)
                + report.sections().stream()
                        .map(section -> section.overview(findings))
                        .collect(Collectors.joining())
                + troubles(report.troubles(), findings)
                + findings.rest();
    }

    /** A line for each peer that does not come by itself; the original has none. */
    private static String peerTroubles(Report.Router router, FindingLines findings) {
        StringBuilder lines = new StringBuilder();
        for (Report.PeerTrouble trouble : orEmpty(router.troubles())) {
            lines.append(line("        Trouble: %s: %s%n", trouble.peer(), trouble.trouble()));
            lines.append(findings.below(trouble));
        }
        return lines.toString();
    }

    /** A section for each service that does not serve; the original knows none. */
    private static String troubles(List<ServiceReport> troubles, FindingLines findings) {
        StringBuilder sections = new StringBuilder();
        for (ServiceReport service : troubles) {
            sections.append(
                    line("%n        Service: %s%n", service.name())
                            + line("        Trouble: %s%n", service.trouble()));
            sections.append(findings.below(service.name(), service.trouble()));
        }
        return sections.toString();
    }

    /** A line for each connection and for each target that has none. */
    public static String connections(Report report) {
        StringBuilder page = new StringBuilder();
        for (Report.Connection connection : orEmpty(report.router().connections())) {
            page.append(
                    line(
                            "%s %-21s %-11s %s%n",
                            arrow(connection.outbound()),
                            connection.address(),
                            connection.state(),
                            details(connection)));
        }
        report.sections().forEach(section -> page.append(section.connections()));
        return page.toString();
    }

    /** What there is to say of a connection after its state. */
    public static String details(Report.Connection connection) {
        return connection.info() + " " + attributes(connection.attrs());
    }

    /** Whether {@link #details} names something that an operator could fix. */
    public static boolean showsTrouble(Report.Connection connection) {
        return connection.attrs() != null && !trouble(connection.attrs()).isEmpty();
    }

    /** A paragraph for each peer. */
    public static String peers(Report report) {
        StringBuilder page = new StringBuilder();
        for (Report.Peer peer : orEmpty(report.router().peers())) {
            page.append(line("%s(%s)%n", peer.name(), peer.nickName()));
            for (Report.PeerConnection link : orEmpty(peer.connections())) {
                page.append(
                        line(
                                "   %s %-21s %-37s %s%n",
                                arrow(link.outbound()),
                                link.address(),
                                link.name() + "(" + link.nickName() + ")",
                                linkState(link)));
            }
        }
        return page.toString();
    }

    /** The targets as they were given, one a line, with what keeps them away. */
    public static String targets(Report report) {
        StringBuilder page = new StringBuilder();
        for (String target : orEmpty(report.router().targets())) {
            page.append(target);
            orEmpty(report.router().troubles()).stream()
                    .filter(trouble -> trouble.peer().equals(target))
                    .findFirst()
                    .ifPresent(trouble -> page.append("  ").append(trouble.trouble()));
            page.append('\n');
        }
        return page.toString();
    }

    /** How the dataplane uses the machine, a line each. */
    public static String dataplane(Report report) {
        StringBuilder page = new StringBuilder();
        for (Object overlay : report.router().overlayDiagnostics().values()) {
            if (overlay instanceof Map<?, ?> settings) {
                settings.forEach(
                        (name, value) -> page.append(line("%14s: %s%n", name, setting(value))));
            }
        }
        return page.toString();
    }

    /** Of counters, those that have counted. */
    private static String setting(Object value) {
        if (value instanceof List<?> texts) {
            return texts.isEmpty()
                    ? "none"
                    : texts.stream().map(String::valueOf).collect(Collectors.joining(", "));
        }
        if (!(value instanceof Map<?, ?> counters)) {
            return String.valueOf(value);
        }
        String counted =
                counters.entrySet().stream()
                        .filter(counter -> !counter.getValue().equals(0L))
                        .map(counter -> counter.getKey() + " " + counter.getValue())
                        .collect(Collectors.joining(", "));
        return counted.isEmpty() ? "none" : counted;
    }

    private static String versionCheck(Report.VersionCheck check) {
        if (!check.enabled()) {
            return "version check update disabled";
        }
        return check.newVersion().isEmpty()
                ? "up to date; next check at " + check.nextCheckAt()
                : "version " + check.newVersion() + " available - please upgrade!";
    }

    private static String protocol(Report.Router router) {
        int min = router.protocolMinVersion();
        int max = router.protocolMaxVersion();
        return router.protocol() + " " + (min == max ? min : min + ".." + max);
    }

    private static String connectionCounts(Report.Router router) {
        List<Report.Connection> connections = orEmpty(router.connections());
        String counts =
                counts(
                        connections.stream().map(Report.Connection::state).toList(),
                        CONNECTION_STATES);
        return connections.size() + (counts.isEmpty() ? "" : " (" + counts + ")");
    }

    private static String peerCounts(Report.Router router) {
        List<Report.Peer> peers = orEmpty(router.peers());
        List<String> links = new ArrayList<>();
        for (Report.Peer peer : peers) {
            orEmpty(peer.connections()).forEach(link -> links.add(linkState(link)));
        }
        String counts = counts(links, LINK_STATES);
        return peers.size() + (counts.isEmpty() ? "" : " (with " + counts + " connections)");
    }

    private static String counts(List<String> states, List<String> order) {
        Map<String, Integer> counts = new LinkedHashMap<>();
        states.forEach(state -> counts.merge(state, 1, Integer::sum));
        List<String> texts = new ArrayList<>();
        for (String state : order) {
            if (counts.containsKey(state)) {
                texts.add(counts.get(state) + " " + state);
            }
        }
        return String.join(", ", texts);
    }

    /** The original's, with nothing between them: that is how its users parse them. */
    private static String attributes(Map<String, Object> attributes) {
        StringBuilder text = new StringBuilder();
        for (String name : List.of("encrypted", "mtu")) {
            if (attributes != null && attributes.containsKey(name)) {
                text.append(name).append('=').append(attributes.get(name));
            }
        }
        if (attributes != null
                && attributes.get(MtuLimit.DETAIL) instanceof String limit
                && !limit.equals(MtuLimit.HOST.toString())) {
            text.append(" " + MtuLimit.DETAIL + "=" + limit);
        }
        for (String name : List.of("path", SleeveOverlay.LANES_DETAIL)) {
            if (attributes != null && attributes.containsKey(name)) {
                text.append(text.isEmpty() ? "" : " ").append(name + "=" + attributes.get(name));
            }
        }
        String trouble = attributes == null ? "" : trouble(attributes);
        if (!trouble.isEmpty()) {
            text.append(" (").append(trouble).append(')');
        }
        if (attributes != null && attributes.get(FlowMover.DETAIL) instanceof String bulk) {
            text.append(" (bulk: ").append(bulk).append(')');
        }
        // Only the states that keep an enabled route from being used have a reason.
        if (attributes != null
                && attributes.get(DirectStatus.NAME) instanceof String direct
                && direct.contains(":")) {
            text.append(" (direct routing is ").append(direct).append(')');
        }
        return text.toString();
    }

    /** What an operator could fix; empty if nothing. */
    private static String trouble(Map<String, Object> attributes) {
        if (attributes.get("trouble") instanceof String trouble) {
            return trouble;
        }
        // The report of an older daemon has only this text, whose wording can no longer change.
        String why = attributes.getOrDefault("why", "").toString();
        String other = CARRYING.matcher(why).replaceFirst("");
        return UNAVAILABLE.matcher(other).lookingAt() ? "" : other;
    }

    private static String linkState(Report.PeerConnection link) {
        return link.established() ? "established" : "pending";
    }

    private static String arrow(boolean outbound) {
        return outbound ? "->" : "<-";
    }

    private static String state(boolean enabled) {
        return enabled ? "enabled" : "disabled";
    }

    private static String list(List<String> texts) {
        return size(texts) == 0 ? "none" : String.join(", ", texts);
    }

    private static String line(String format, Object... values) {
        return String.format(Locale.ROOT, format, values);
    }

    private static int size(List<?> list) {
        return orEmpty(list).size();
    }

    private static <T> List<T> orEmpty(List<T> list) {
        return list == null ? List.of() : list;
    }
}
