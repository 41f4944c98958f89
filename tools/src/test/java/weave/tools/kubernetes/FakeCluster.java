package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A fake API server's storage: objects by path, each with its resource version. Several servers may
 * share one. Only nodes can be watched, and there is no authorization.
 */
public final class FakeCluster implements FakeApiServer.Handler {
    private static final String NODES = "/api/v1/nodes";
    private static final JsonMapper JSON = new JsonMapper();

    private final Map<String, ObjectNode> objects = new TreeMap<>();
    private final List<BlockingQueue<String>> watchers = new CopyOnWriteArrayList<>();
    private long version = 1;

    /** Adds a node, or changes its address. */
    public synchronized void node(String name, String address) {
        ObjectNode node = JSON.createObjectNode();
        node.putObject("metadata").put("name", name);
        ObjectNode status = node.putObject("status");
        status.putArray("addresses").addObject().put("type", "InternalIP").put("address", address);
        condition(status, "Ready", "True", "2026-01-01T00:00:00Z");
        store(NODES + "/" + name, node);
    }

    /** Stores any object. */
    public synchronized void put(String path, String json) throws IOException {
        store(path, (ObjectNode) JSON.readTree(json));
    }

    /** Marks a node as not ready since the given time. */
    public synchronized void lose(String name, String since) {
        ObjectNode node = objects.get(NODES + "/" + name);
        condition((ObjectNode) node.path("status"), "Ready", "Unknown", since);
        store(NODES + "/" + name, node);
    }

    public synchronized void remove(String node) {
        tell("DELETED", objects.remove(NODES + "/" + node));
    }

    /** The object at a path, if there is one. */
    public synchronized JsonNode object(String path) {
        ObjectNode object = objects.get(path);
        return object == null ? MissingNode.getInstance() : object.deepCopy();
    }

    /** All objects under a path, such as all events. */
    public synchronized List<JsonNode> all(String path) {
        List<JsonNode> all = new ArrayList<>();
        objects.forEach((at, object) -> {
            if (at.startsWith(path)) {
                all.add(object.deepCopy());
            }
        });
        return all;
    }

    private static void condition(ObjectNode status, String type, String value, String since) {
        var conditions = status.withArray("conditions");
        for (int i = 0; i < conditions.size(); i++) {
            if (conditions.get(i).path("type").asText().equals(type)) {
                conditions.remove(i);
            }
        }
        conditions
                .addObject()
                .put("type", type)
                .put("status", value)
                .put("lastTransitionTime", since);
    }

    private void store(String path, ObjectNode object) {
        object.withObject("/metadata").put("resourceVersion", Long.toString(++version));
        boolean isNew = objects.put(path, object) == null;
        if (path.startsWith(NODES + "/")) {
            tell(isNew ? "ADDED" : "MODIFIED", object);
        }
    }

    private void tell(String type, JsonNode object) {
        String event = "{\"type\":\"" + type + "\",\"object\":" + object + "}\n";
        watchers.forEach(watcher -> watcher.add(event));
    }

    @Override
    public void handle(FakeApiServer.Request request, FakeApiServer.Response answer)
            throws IOException {
        if (request.isWatch()) {
            watch(answer);
            return;
        }
        Reply reply = reply(request);
        answer.whole(reply.status(), reply.body().toString());
    }

    private record Reply(int status, JsonNode body) {}

    private synchronized Reply reply(FakeApiServer.Request request) throws IOException {
        String path = request.place().replaceFirst("/status$", "");
        return switch (request.method()) {
            case "GET" -> path.equals(NODES) ? new Reply(200, list()) : found(path);
            case "POST" -> made(path, (ObjectNode) JSON.readTree(request.body()));
            case "PUT", "PATCH" -> changed(path, request);
            default -> new Reply(405, JSON.createObjectNode());
        };
    }

    private ObjectNode list() {
        ObjectNode list = JSON.createObjectNode();
        list.putObject("metadata").put("resourceVersion", Long.toString(version));
        list.putArray("items").addAll(all(NODES + "/"));
        return list;
    }

    private Reply found(String path) {
        return objects.containsKey(path)
                ? new Reply(200, objects.get(path))
                : new Reply(404, refusal("not found"));
    }

    private Reply made(String folder, ObjectNode object) {
        String path = folder + "/" + object.at("/metadata/name").asText();
        if (objects.containsKey(path)) {
            return new Reply(409, refusal("already exists"));
        }
        store(path, object);
        return new Reply(201, object);
    }

    /** Rejects a patch with a stale resource version. */
    private Reply changed(String path, FakeApiServer.Request request) throws IOException {
        ObjectNode before = objects.get(path);
        if (before == null) {
            return found(path);
        }
        ObjectNode change = (ObjectNode) JSON.readTree(request.body());
        String seen = change.at("/metadata/resourceVersion").asText("");
        if (!seen.isEmpty() && !seen.equals(before.at("/metadata/resourceVersion").asText())) {
            return new Reply(409, refusal("the object has been modified"));
        }
        ObjectNode after = request.method().equals("PUT") ? change : merged(before, change);
        store(path, after);
        return new Reply(200, after);
    }

    /** Appends to lists, as for conditions; a null value removes the field. */
    private static ObjectNode merged(ObjectNode before, ObjectNode change) {
        ObjectNode after = before.deepCopy();
        change.properties()
                .forEach(field -> {
                    JsonNode old = after.path(field.getKey());
                    if (field.getValue().isNull()) {
                        after.remove(field.getKey());
                    } else if (field.getValue().isObject()) {
                        ObjectNode inner =
                                old.isObject() ? (ObjectNode) old : JSON.createObjectNode();
                        after.set(field.getKey(), merged(inner, (ObjectNode) field.getValue()));
                    } else if (old.isArray() && field.getValue().isArray()) {
                        after.withArray(field.getKey()).addAll((ArrayNode) field.getValue());
                    } else {
                        after.set(field.getKey(), field.getValue());
                    }
                });
        return after;
    }

    private static ObjectNode refusal(String message) {
        return JSON.createObjectNode().put("kind", "Status").put("message", message);
    }

    private void watch(FakeApiServer.Response answer) throws IOException {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        synchronized (this) {
            // Replays all nodes, so that a client misses nothing between its list and its watch.
            objects.forEach((path, object) -> {
                if (path.startsWith(NODES + "/")) {
                    events.add("{\"type\":\"MODIFIED\",\"object\":" + object + "}\n");
                }
            });
            watchers.add(events);
        }
        try {
            answer.begin();
            while (true) {
                String event = events.poll(200, TimeUnit.MILLISECONDS);
                answer.chunk(event == null ? "\n" : event);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            watchers.remove(events);
        }
    }
}
