package weave.tools.kubernetes;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A fake API server with pods, namespaces and policies that supports paged lists. */
final class PolicyApiFixture implements FakeApiServer.Handler {
    static final String PODS = "/api/v1/pods";
    static final String NAMESPACES = "/api/v1/namespaces";
    static final String POLICIES = "/apis/networking.k8s.io/v1/networkpolicies";

    static final String SERVICES = "/api/v1/services";
    static final String SLICES = "/apis/discovery.k8s.io/v1/endpointslices";

    private static final Pattern PAGE = Pattern.compile(".*[?&]limit=([0-9]+)(&continue=%3D(.*))?");
    private static final String NEWER =
            """
            {"type":"BOOKMARK","object":{"kind":"Pod","apiVersion":"v1","metadata":\
            {"resourceVersion":"950"},"spec":{"containers":null},"status":{}}}
            """;

    private final Map<String, List<ApiObjectFixture>> lists = new ConcurrentHashMap<>();
    private final Map<String, BlockingQueue<String>> events = new ConcurrentHashMap<>();

    PolicyApiFixture() {
        for (String kind : List.of(PODS, NAMESPACES, POLICIES, SERVICES, SLICES)) {
            lists.put(kind, new CopyOnWriteArrayList<>());
            events.put(kind, new LinkedBlockingQueue<>());
        }
    }

    PolicyApiFixture with(String kind, ApiObjectFixture... more) {
        lists.get(kind).addAll(List.of(more));
        return this;
    }

    /** Sends an event to the watches. */
    void sendEvent(String kind, String type, ApiObjectFixture object) {
        events.get(kind).add("{\"type\":\"" + type + "\",\"object\":" + object + "}\n");
    }

    @Override
    public void handle(FakeApiServer.Request request, FakeApiServer.Response answer)
            throws IOException {
        List<ApiObjectFixture> all = lists.get(request.place());
        Matcher page = PAGE.matcher(request.path());
        if (all == null) {
            answer.whole(404, "{\"kind\":\"Status\",\"code\":404,\"message\":\"not found\"}");
        } else if (request.isWatch()) {
            answer.begin();
            while (true) {
                answer.chunk(next(events.get(request.place())));
            }
        } else if (page.matches()) {
            int from = page.group(3) == null ? 0 : Integer.parseInt(page.group(3));
            int to = Math.min(all.size(), from + Integer.parseInt(page.group(1)));
            list(answer, all.subList(from, to), to < all.size() ? "=" + to : "");
        } else {
            list(answer, all, "");
        }
    }

    private static void list(
            FakeApiServer.Response answer, List<ApiObjectFixture> objects, String next)
            throws IOException {
        answer.begin()
                .chunk(
                        "{\"kind\":\"List\",\"apiVersion\":\"v1\","
                                + "\"metadata\":{\"resourceVersion\":\"9\"");
        answer.chunk(next.isEmpty() ? "}" : ",\"continue\":\"" + next + "\"}")
                .chunk(",\"items\":[");
        for (int i = 0; i < objects.size(); i++) {
            answer.chunk((i == 0 ? "" : ",") + objects.get(i));
        }
        answer.chunk("]}\n").end();
    }

    private static String next(BlockingQueue<String> queue) throws IOException {
        try {
            String event = queue.poll(1, TimeUnit.SECONDS);
            return event == null ? NEWER : event;
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
