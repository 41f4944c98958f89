package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A fake API server's storage for the kinds that network policy needs. A watch receives every
 * change since its resource version. Other requests are delegated.
 */
public final class FakePolicyObjects implements FakeApiServer.Handler {
    private static final JsonMapper JSON = new JsonMapper();
    private static final Pattern VERSION = Pattern.compile("[?&]resourceVersion=([0-9]+)");
    private static final Pattern POD = Pattern.compile("/api/v1/namespaces/([^/]+)/pods/([^/?]+)");
    private static final long BOOKMARK_MILLIS = 500;

    private final FakeApiServer.Handler others;
    private final Map<Kind, Map<String, ObjectNode>> objects = new EnumMap<>(Kind.class);
    private final Map<Kind, List<Event>> events = new EnumMap<>(Kind.class);
    private long version = 1;

    /** The supported kinds. */
    public enum Kind {
        PODS("/api/v1/pods"),
        NAMESPACES("/api/v1/namespaces"),
        POLICIES("/apis/networking.k8s.io/v1/networkpolicies"),
        SERVICES("/api/v1/services"),
        SLICES("/apis/discovery.k8s.io/v1/endpointslices");

        private final String path;

        Kind(String path) {
            this.path = path;
        }

        private static Optional<Kind> at(String path) {
            return List.of(values()).stream().filter(one -> one.path.equals(path)).findFirst();
        }
    }

    private record Event(long version, String text) {}

    /**
     * @param others handles all other requests
     */
    public FakePolicyObjects(FakeApiServer.Handler others) {
        this.others = others;
        for (Kind kind : Kind.values()) {
            objects.put(kind, new TreeMap<>());
            events.put(kind, new ArrayList<>());
        }
    }

    /** Adds or replaces an object. */
    public synchronized void put(Kind kind, JsonNode object) {
        ObjectNode own = object.deepCopy();
        ObjectNode before = objects.get(kind).get(key(own));
        if (before != null && withoutVersion(before).equals(own)) {
            return;
        }
        own.withObject("/metadata").put("resourceVersion", Long.toString(++version));
        objects.get(kind).put(key(own), own);
        tell(kind, before == null ? "ADDED" : "MODIFIED", own);
    }

    private static ObjectNode withoutVersion(ObjectNode object) {
        ObjectNode own = object.deepCopy();
        own.withObject("/metadata").remove("resourceVersion");
        return own;
    }

    /** Replaces all objects of a kind with these, in this order. */
    public synchronized void replace(Kind kind, List<? extends JsonNode> all) {
        List<String> wanted = all.stream().map(FakePolicyObjects::key).toList();
        for (String key : List.copyOf(objects.get(kind).keySet())) {
            if (!wanted.contains(key)) {
                ObjectNode gone = objects.get(kind).remove(key);
                gone.withObject("/metadata").put("resourceVersion", Long.toString(++version));
                tell(kind, "DELETED", gone);
            }
        }
        all.forEach(one -> put(kind, one));
    }

    private static String key(JsonNode object) {
        return object.at("/metadata/namespace").asText()
                + "/"
                + object.at("/metadata/name").asText();
    }

    private void tell(Kind kind, String type, ObjectNode object) {
        events.get(kind).add(new Event(version, event(type, object)));
        notifyAll();
    }

    private static String event(String type, JsonNode object) {
        return "{\"type\":\"" + type + "\",\"object\":" + object + "}\n";
    }

    @Override
    public void handle(FakeApiServer.Request request, FakeApiServer.Response answer)
            throws IOException {
        Optional<Kind> kind = Kind.at(request.place());
        Matcher pod = POD.matcher(request.place());
        if (kind.isPresent() && request.isWatch()) {
            watch(kind.get(), request.path(), answer);
        } else if (kind.isPresent()) {
            answer.whole(200, list(kind.get()));
        } else if (pod.matches()) {
            Optional<String> found = pod(pod.group(1) + "/" + pod.group(2));
            answer.whole(found.isPresent() ? 200 : 404, found.orElse("{\"kind\":\"Status\"}"));
        } else {
            others.handle(request, answer);
        }
    }

    private synchronized Optional<String> pod(String key) {
        return Optional.ofNullable(objects.get(Kind.PODS).get(key)).map(ObjectNode::toString);
    }

    private synchronized String list(Kind kind) {
        ObjectNode list = JSON.createObjectNode();
        list.putObject("metadata").put("resourceVersion", Long.toString(version));
        list.putArray("items").addAll(objects.get(kind).values());
        return list.toString();
    }

    private void watch(Kind kind, String path, FakeApiServer.Response answer) throws IOException {
        Matcher since = VERSION.matcher(path);
        long heard = since.find() ? Long.parseLong(since.group(1)) : 0;
        answer.begin();
        while (true) {
            List<Event> news = after(kind, heard);
            heard = news.getLast().version();
            answer.chunk(news.stream().map(Event::text).collect(Collectors.joining()));
        }
    }

    /** The changes after a version, or a bookmark if none arrives for a while. */
    private synchronized List<Event> after(Kind kind, long heard) throws IOException {
        List<Event> all = events.get(kind);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(BOOKMARK_MILLIS);
        long left = end - System.nanoTime();
        while ((all.isEmpty() || all.getLast().version() <= heard) && left > 0) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            left = end - System.nanoTime();
        }
        List<Event> news = all.stream().filter(one -> one.version() > heard).toList();
        return news.isEmpty() ? List.of(bookmark()) : news;
    }

    private Event bookmark() {
        ObjectNode object = JSON.createObjectNode();
        object.putObject("metadata").put("resourceVersion", Long.toString(version));
        return new Event(version, event("BOOKMARK", object));
    }
}
