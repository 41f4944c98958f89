package weave.tools.kubernetes.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.ApiException;
import weave.tools.kubernetes.api.ObjectWarning;

/** Publishes this node's condition and events, which {@code kubectl describe node} shows. */
public final class NodeReporter {
    private static final String MERGE = "application/strategic-merge-patch+json";
    private static final String JSON = "application/json";

    /** Weave Net's component name; scripts select events by it. */
    private static final String COMPONENT = "weave-net";

    private static final JsonNodeFactory OBJECTS = JsonNodeFactory.instance;

    private final ApiClient api;
    private final Clock clock;

    public NodeReporter(ApiClient api, Clock clock) {
        this.api = api;
        this.clock = clock;
    }

    /**
     * Reports that the node's network is available, as Weave Net does. On cloud providers this
     * removes the taint that keeps pods off the node.
     *
     * @throws IOException if the request fails
     */
    public void reportNetworkAvailable(String node) throws IOException {
        String now = now();
        ObjectNode condition =
                OBJECTS.objectNode()
                        .put("type", "NetworkUnavailable")
                        .put("status", "False")
                        .put("reason", "WeaveIsUp")
                        .put("message", "weaved serves pods")
                        .put("lastHeartbeatTime", now)
                        .put("lastTransitionTime", now);
        ObjectNode patch = OBJECTS.objectNode();
        patch.putObject("status").putArray("conditions").add(condition);
        api.send("PATCH", "/api/v1/nodes/" + node + "/status", MERGE, patch.toString(), _ -> null);
    }

    /**
     * Creates a warning event for the node. The server keeps events for an hour and rejects an
     * identical one during that time.
     *
     * @param reason a code such as {@code PoliciesNotEnforced}
     * @throws IOException if the request fails
     */
    public void warn(String node, String reason, String message) throws IOException {
        post(name(node, reason + message), node, reason, message);
    }

    /**
     * Creates an event for a problem that many nodes may see. Its name is the same on all of them,
     * so the server keeps the first node's event and rejects the others.
     *
     * @param subject distinguishes problems with the same reason; identical on every node
     * @throws IOException if the request fails
     */
    public void warnOnceInCluster(String node, String reason, String subject, String message)
            throws IOException {
        post(name(reason.toLowerCase(Locale.ROOT), subject), node, reason, message);
    }

    /**
     * Creates an event for {@code kubectl describe} of another object. The server keeps the first
     * node's.
     *
     * @throws IOException if the request fails
     */
    public void warn(String node, ObjectWarning warning, String message) throws IOException {
        post(
                name(warning.reason().toLowerCase(Locale.ROOT), warning.identity()),
                node,
                warning.target(),
                warning.reason(),
                message);
    }

    private void post(String name, String node, String reason, String message) throws IOException {
        post(name, node, new ObjectWarning.Target("v1", "Node", "", node, node), reason, message);
    }

    private void post(
            String name, String node, ObjectWarning.Target target, String reason, String message)
            throws IOException {
        String namespace = target.namespace().isEmpty() ? "default" : target.namespace();
        String path = "/api/v1/namespaces/" + namespace + "/events";
        String now = now();
        ObjectNode event = OBJECTS.objectNode();
        event.put("apiVersion", "v1").put("kind", "Event");
        event.putObject("metadata").put("name", name).put("namespace", namespace);
        ObjectNode object =
                event.putObject("involvedObject")
                        .put("apiVersion", target.apiVersion())
                        .put("kind", target.kind())
                        .put("name", target.name())
                        .put("uid", target.uid());
        if (!target.namespace().isEmpty()) {
            object.put("namespace", namespace);
        }
        event.put("type", "Warning").put("reason", reason).put("message", message);
        event.put("firstTimestamp", now).put("lastTimestamp", now).put("count", 1);
        event.putObject("source").put("component", COMPONENT).put("host", node);
        ApiClient.emptyOn(
                ApiException.CONFLICT,
                () -> api.send("POST", path, JSON, event.toString(), _ -> null));
    }

    private static String name(String prefix, String identity) {
        return prefix + ".weave." + Integer.toHexString(identity.hashCode());
    }

    private String now() {
        return Instant.now(clock).truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
