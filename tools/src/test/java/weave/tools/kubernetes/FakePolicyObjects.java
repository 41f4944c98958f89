package weave.tools.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A fake API server's storage for the kinds that network policy needs. Lists are paged, and a watch
 * receives every change since its resource version. Other requests are delegated.
 */
public final class FakePolicyObjects implements FakeApiServer.Handler {
    private static final Pattern VERSION = Pattern.compile("[?&]resourceVersion=([0-9]+)");
    private static final Pattern POD = Pattern.compile("/api/v1/namespaces/([^/]+)/pods/([^/?]+)");
    private static final Pattern LIMIT = Pattern.compile("[?&]limit=([0-9]+)");

    /** A token has an offset and a listing's number, after a character that must be escaped. */
    private static final Pattern CONTINUE = Pattern.compile("[?&]continue=%3D([0-9]+)-([0-9]+)");

    private static final long BOOKMARK_MILLIS = 500;

    private final FakeApiServer.Handler others;
    private final Map<Kind, Map<String, ObjectNode>> objects = new EnumMap<>(Kind.class);
    private final Map<Kind, List<Event>> events = new EnumMap<>(Kind.class);
    private final List<Listing> listings = new CopyOnWriteArrayList<>();
    private long version = 1;

    /** The supported kinds. */
    public enum Kind {
        PODS("/api/v1/pods"),
        NAMESPACES("/api/v1/namespaces"),
        POLICIES("/apis/networking.k8s.io/v1/networkpolicies"),
        DEFINITIONS("/apis/apiextensions.k8s.io/v1/customresourcedefinitions"),
        ALPHA_TIERS("/apis/policy.networking.k8s.io/v1alpha2/clusternetworkpolicies"),
        BETA_TIERS("/apis/policy.networking.k8s.io/v1beta1/clusternetworkpolicies"),
        SERVICES("/api/v1/services"),
        SLICES("/apis/discovery.k8s.io/v1/endpointslices");

        private final String path;

        Kind(String path) {
            this.path = path;
        }

        public String path() {
            return path;
        }

        private static Optional<Kind> at(String path) {
            return List.of(values()).stream().filter(one -> one.path.equals(path)).findFirst();
        }
    }

    private record Event(long version, String text) {}

    /** The objects at the time of a list's first page. */
    private record Listing(long version, List<ObjectNode> objects) {}

    /** Storage for a cluster without nodes. */
    public FakePolicyObjects() {
        this(new FakeCluster());
    }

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

    /** Adds or replaces captured objects. */
    public FakePolicyObjects with(Kind kind, ApiObjectFixture... more) {
        for (ApiObjectFixture one : more) {
            put(kind, one.json());
        }
        return this;
    }

    /** Deletes the object that has this one's namespace and name. */
    public void remove(Kind kind, ApiObjectFixture object) {
        remove(kind, key(object.json()));
    }

    private synchronized void remove(Kind kind, String key) {
        ObjectNode gone = objects.get(kind).remove(key).deepCopy();
        gone.withObject("/metadata").put("resourceVersion", Long.toString(++version));
        tell(kind, "DELETED", gone);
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
                remove(kind, key);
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
            list(kind.get(), request.path(), answer);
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

    /** Returns the number of a new listing. */
    private synchronized int beginListing(Kind kind) {
        listings.add(new Listing(version, List.copyOf(objects.get(kind).values())));
        return listings.size() - 1;
    }

    private void list(Kind kind, String path, FakeApiServer.Response answer) throws IOException {
        Matcher token = CONTINUE.matcher(path);
        boolean isContinued = token.find();
        int from = isContinued ? Integer.parseInt(token.group(1)) : 0;
        int number = isContinued ? Integer.parseInt(token.group(2)) : beginListing(kind);
        Listing listing = listings.get(number);
        int size = listing.objects().size();
        Matcher limit = LIMIT.matcher(path);
        int to = limit.find() ? Math.min(size, from + Integer.parseInt(limit.group(1))) : size;
        answer.begin()
                .chunk("{\"kind\":\"List\",\"apiVersion\":\"v1\",\"metadata\":")
                .chunk("{\"resourceVersion\":\"" + listing.version() + "\"")
                .chunk(to < size ? ",\"continue\":\"=" + to + "-" + number + "\"}" : "}")
                .chunk(",\"items\":[");
        for (int i = from; i < to; i++) {
            answer.chunk((i == from ? "" : ",") + listing.objects().get(i));
        }
        answer.chunk("]}\n").end();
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

    /** A real server's bookmark is an empty object of the kind; this is a pod's. */
    private Event bookmark() {
        String text =
                """
                {"type":"BOOKMARK","object":{"kind":"Pod","apiVersion":"v1","metadata":\
                {"resourceVersion":"%d"},"spec":{"containers":null},"status":{}}}
                """
                        .formatted(version);
        return new Event(version, text);
    }
}
