package weave.tools.ipam;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import weave.tools.daemon.report.Report;

/**
 * Address management as text: Weave Net's own, to the blank. What only we know follows it, when
 * there is something to tell.
 */
public final class IpamPage {
    private static final String DISABLED =
            "address allocation is off: weaved runs with an empty --ipalloc-range\n";

    private IpamPage() {}

    /** The section of the overview. */
    public static String overview(IpamReport ipam) {
        return """

                Service: ipam
                 Status: %s
                  Range: %s
          DefaultSubnet: %s
        """
                        .formatted(state(ipam), ipam.range(), ipam.defaultSubnet())
                + (ipam.ipv6() == null ? "" : ipv6(ipam.ipv6()))
                + (ipam.conflicts().isEmpty()
                        ? ""
                        : "      Conflicts: %d (see weave ipam check)\n"
                                .formatted(ipam.conflicts().size()));
    }

    private static String ipv6(IpamReport.Ipv6 ipv6) {
        return "     IPv6Prefix: %s (%s, %s)\n      IPv6Range: %s\n"
                .formatted(
                        ipv6.prefix(),
                        ipv6.only() ? "IPv6-only" : "dual-stack",
                        ipv6.masquerade() ? "masqueraded" : "routed",
                        ipv6.range());
    }

    /** A line for each peer that owns addresses, ours first; then what is wrong. */
    public static String ranges(Report report) {
        IpamReport ipam = report.section(IpamReport.class).orElse(null);
        if (ipam == null) {
            return DISABLED;
        }
        Map<String, Share> shares = shares(ipam);
        String self = report.router().name();
        StringBuilder page = new StringBuilder();
        if (shares.containsKey(self)) {
            page.append(line(shares.remove(self), ipam, "(" + ipam.activeIps() + " active)"));
        }
        for (Share share : shares.values()) {
            page.append(line(share, ipam, share.isKnown() ? "" : "- unreachable!"));
        }
        return page + troubles(ipam);
    }

    /** What is wrong and what waits, a line each; empty if all is well. */
    private static String troubles(IpamReport ipam) {
        List<String> lines = new ArrayList<>();
        for (IpamReport.Conflict conflict : ipam.conflicts()) {
            String held =
                    conflict.ranges().isEmpty()
                            ? ""
                            : "; held back here: " + String.join(", ", conflict.ranges());
            lines.add("conflict: " + conflict.peer() + " " + conflict.reason() + held);
        }
        for (IpamReport.Waiting waiting : ipam.waiting()) {
            lines.add(
                    "waiting: "
                            + waiting.ident()
                            + " ("
                            + waiting.cidr()
                            + ") for "
                            + waiting.reason());
        }
        if (ipam.trouble() != null) {
            lines.add("disk: " + ipam.trouble());
        }
        return lines.isEmpty() ? "" : String.join("\n", lines) + "\n";
    }

    private record Share(String name, String nickname, boolean isKnown, long size) {
        Share plus(Share other) {
            return new Share(name, nickname, isKnown, size + other.size);
        }
    }

    private static Map<String, Share> shares(IpamReport ipam) {
        Map<String, Share> shares = new TreeMap<>();
        for (IpamReport.Entry entry : entries(ipam)) {
            shares.merge(
                    entry.peer(),
                    new Share(entry.peer(), entry.nickname(), entry.isKnownPeer(), entry.size()),
                    Share::plus);
        }
        return shares;
    }

    private static String line(Share share, IpamReport ipam, String info) {
        return String.format(
                Locale.ROOT,
                "%-37s %8d IPs (%04.1f%% of total) %s%n",
                share.name() + "(" + share.nickname() + ")",
                share.size(),
                100.0 * share.size() / ipam.rangeNumIps(),
                info);
    }

    /** How far it is, in a few words. */
    public static String state(IpamReport ipam) {
        return switch (IpamState.of(ipam)) {
            case IDLE -> "idle";
            case ELECTING ->
                    "awaiting consensus (quorum: %d, known: %d)"
                            .formatted(ipam.paxos().quorum(), ipam.paxos().knownNodes());
            case PRIMING -> "priming";
            case OWNERS_UNREACHABLE ->
                    "all IP ranges owned by unreachable peers - use 'rmpeer' if they are dead";
            case SHORT_OF_ADDRESSES -> "waiting for IP(s) to become available";
            case READY -> "ready";
        };
    }

    private static List<IpamReport.Entry> entries(IpamReport ipam) {
        return ipam.entries() == null ? List.of() : ipam.entries();
    }
}
