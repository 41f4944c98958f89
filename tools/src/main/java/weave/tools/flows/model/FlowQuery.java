package weave.tools.flows.model;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.StringJoiner;

/**
 * The parameters of {@code GET /flows}. Empty text and port 0 match everything.
 *
 * @param from a container, workload, host, address or CIDR
 * @param to the same, or a service
 * @param namespace the namespace or Compose project of either end
 * @param sinceSeconds the length of the period, which ends now
 * @param isByWorkload whether the containers of a workload count as one end
 * @param expanded the workloads that are exempt from that, by {@link FlowEnd#workloadName}
 * @param follower a client's random token; repeated queries with it return only new traffic
 */
public record FlowQuery(
        String from,
        String to,
        String namespace,
        int port,
        boolean isDenied,
        int sinceSeconds,
        boolean isByWorkload,
        List<String> expanded,
        boolean hasDetails,
        boolean hasInventory,
        String follower) {
    /** How long flows are kept. */
    public static final int SINCE_SECONDS_MAX = 3600;

    /** The path and query string of the request. */
    public String target() {
        StringJoiner target = new StringJoiner("&", "/flows?", "");
        add(target, "since", Integer.toString(sinceSeconds));
        add(target, "from", from);
        add(target, "to", to);
        add(target, "namespace", namespace);
        add(target, "port", port == 0 ? "" : Integer.toString(port));
        add(target, "denied", isDenied ? "true" : "");
        add(target, "by", isByWorkload ? "workload" : "");
        expanded.forEach(workload -> add(target, "expand", workload));
        add(target, "details", hasDetails ? "true" : "");
        add(target, "inventory", hasInventory ? "true" : "");
        add(target, "follower", follower);
        return target.toString();
    }

    private static void add(StringJoiner target, String name, String value) {
        if (!value.isEmpty()) {
            target.add(name + "=" + URLEncoder.encode(value, StandardCharsets.UTF_8));
        }
    }
}
