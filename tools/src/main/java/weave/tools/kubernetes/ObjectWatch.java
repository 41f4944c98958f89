package weave.tools.kubernetes;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Lists all objects of one kind, then watches them from that resource version. It lists again only
 * when the server no longer has the version (status 410). While the server is unreachable, the last
 * known objects stay in use.
 *
 * <pre>
 *   list ─▶ watch ─▶ ended, broken, idle ─▶ watch again, from the last version received
 *    ▲        └───── 410 ──┐
 *    └─────────────────────┘
 * </pre>
 */
final class ObjectWatch<T> implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** Reads from the server's cache, which is recent enough here and cheaper than etcd. */
    private static final String FROM_CACHE = "resourceVersion=0";

    private static final String NO_RESPONSE_YET = "the API server has not responded yet";

    private final ApiClient api;
    private final Kind<T> kind;
    private final Timeouts timeouts;
    private final Store<T> store;
    private final Thread thread;

    /** The resource version to resume from; {@code null} if a list is needed. */
    private String version;

    private int failures;
    private volatile String trouble = NO_RESPONSE_YET;

    /**
     * A kind of object to watch.
     *
     * @param plural its name in messages
     * @param query selector parameters, ending with {@code &}; empty for all objects
     * @param pageSize objects per list request, or 0 for no paging; for an unpaged list the server
     *     needs memory for all objects at once
     * @param countMax the most objects that are accepted
     */
    record Kind<T>(
            String plural,
            String path,
            String query,
            int pageSize,
            int countMax,
            Parser<T> parser) {
        /** For large objects. */
        static final int DEFAULT_PAGE_SIZE = 500;

        /** All objects at a path, listed in pages. */
        static <T> Kind<T> paged(String plural, String path, int countMax, Parser<T> parser) {
            return new Kind<>(plural, path, "", DEFAULT_PAGE_SIZE, countMax, parser);
        }
    }

    /** Parses the object at the current token. */
    @FunctionalInterface
    interface Parser<T> {
        Item<T> read(JsonParser in) throws IOException;
    }

    /**
     * A parsed object.
     *
     * @param namespace empty for cluster-scoped objects
     * @param name empty if it has no name; such an item is ignored
     * @param object empty if it is deleted, or is to be treated as deleted
     */
    record Item<T>(String namespace, String name, String version, Optional<T> object) {}

    /** Stores the watched objects. Only the watch's thread modifies it. */
    interface Store<T> {
        /** Replaces the content with a complete list. */
        void replace(List<Item<T>> all);

        /** Applies an addition, modification or deletion, which may change no relevant field. */
        void update(Item<T> item);

        int size();

        /** Called when {@link ObjectWatch#trouble} has changed. */
        default void troubleChanged() {}
    }

    /**
     * The timeouts of a watch.
     *
     * @param watch the longest duration before the server ends it
     * @param idle the time without data after which the connection counts as dead; bookmarks arrive
     *     every minute
     * @param backoffMin the delay before a retry; doubles with each failure up to {@code
     *     backoffMax}
     */
    record Timeouts(Duration watch, Duration idle, Duration backoffMin, Duration backoffMax) {
        static final Timeouts DEFAULT =
                new Timeouts(
                        Duration.ofMinutes(8),
                        Duration.ofMinutes(3),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(30));
    }

    ObjectWatch(ApiClient api, Kind<T> kind, Timeouts timeouts, Store<T> store) {
        this.api = api;
        this.kind = kind;
        this.timeouts = timeouts;
        this.store = store;
        this.thread = Thread.ofVirtual().name("weaved-" + kind.plural()).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Why the objects may be stale, in one line; empty if they are current. */
    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** Whether the trouble is a failure, as opposed to a first response that is outstanding. */
    boolean isFailing() {
        String current = trouble;
        return current != null && !current.equals(NO_RESPONSE_YET);
    }

    private void run() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                step();
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void step() throws InterruptedException {
        try {
            if (version == null) {
                list();
            }
            watch();
        } catch (ApiException refused) {
            if (refused.status() == ApiException.GONE && version != null) {
                version = null;
                failures++;
                backOff();
            } else {
                failed(refused);
            }
        } catch (IOException | RuntimeException failure) {
            failed(failure);
        }
    }

    private void recovered() {
        if (trouble != null) {
            trouble = null;
            store.troubleChanged();
            LOG.log(Level.INFO, "the API server answers: " + store.size() + " " + kind.plural());
        }
    }

    /** The first failure is not reported: watches break whenever an API server is replaced. */
    private void failed(Exception failure) throws InterruptedException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
        }
        if (++failures > 1 || version == null) {
            String message = ApiClient.oneLine(String.valueOf(failure.getMessage()));
            if (!message.equals(trouble)) {
                LOG.log(Level.WARNING, kind.plural() + ": " + message + "; using cached data");
            }
            trouble = message;
            store.troubleChanged();
        }
        backOff();
    }

    private void backOff() throws InterruptedException {
        long doubled = timeouts.backoffMin().toMillis() << Math.min(failures - 1, 10);
        long delay = Math.min(doubled, timeouts.backoffMax().toMillis());
        Thread.sleep(ThreadLocalRandom.current().nextLong(delay / 2, delay + 1));
    }

    private void list() throws IOException {
        List<Item<T>> listed = new ArrayList<>();
        String listedVersion =
                kind.pageSize() == 0 ? page(FROM_CACHE, listed).version() : pages(listed);
        if (listedVersion.isEmpty()) {
            throw new IOException(
                    "the API server's list of " + kind.plural() + " has no resourceVersion");
        }
        version = listedVersion;
        store.replace(listed);
        recovered();
    }

    /** All pages belong to one resource version, which the server expires after a few minutes. */
    private String pages(List<Item<T>> listed) throws IOException {
        String limit = "limit=" + kind.pageSize();
        Page page = page(limit, listed);
        try {
            while (!page.continueToken().isEmpty()) {
                String next = URLEncoder.encode(page.continueToken(), StandardCharsets.US_ASCII);
                page = page(limit + "&continue=" + next, listed);
            }
        } catch (ApiException refused) {
            if (refused.status() != ApiException.GONE) {
                throw refused;
            }
            listed.clear();
            page = page(FROM_CACHE, listed);
        }
        return page.version();
    }

    /**
     * One page of a list.
     *
     * @param continueToken requests the next page; empty on the last one
     */
    private record Page(String version, String continueToken) {}

    private Page page(String paging, List<Item<T>> listed) throws IOException {
        return api.get(kind.path() + "?" + kind.query() + paging, in -> readPage(in, listed));
    }

    private Page readPage(JsonParser in, List<Item<T>> listed) throws IOException {
        Map<String, String> metadata = new HashMap<>();
        in.nextToken();
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("metadata")) {
                        metadata.putAll(JsonFields.texts(in, "resourceVersion", "continue"));
                    } else if (field.equals("items")) {
                        JsonFields.forEachElement(in, () -> add(listed, in));
                    }
                });
        return new Page(
                metadata.getOrDefault("resourceVersion", ""),
                metadata.getOrDefault("continue", ""));
    }

    private void add(List<Item<T>> listed, JsonParser in) throws IOException {
        Item<T> item = kind.parser().read(in);
        if (!item.name().isEmpty() && item.object().isPresent()) {
            limit(listed.size() + 1);
            listed.add(item);
        }
    }

    private void limit(int count) throws IOException {
        if (count > kind.countMax()) {
            throw new IOException(
                    "the API server lists more than " + kind.countMax() + " " + kind.plural());
        }
    }

    private void watch() throws IOException {
        long seconds = timeouts.watch().toSeconds();
        long timeoutSeconds = ThreadLocalRandom.current().nextLong(seconds / 2, seconds + 1);
        String path =
                kind.path()
                        + "?"
                        + kind.query()
                        + "watch=1&allowWatchBookmarks=true&timeoutSeconds="
                        + timeoutSeconds
                        + "&resourceVersion="
                        + version;
        long startNanos = System.nanoTime();
        boolean hadEvents =
                api.watch(
                        path,
                        timeouts.idle(),
                        timeouts.watch().plus(timeouts.idle()),
                        in -> {
                            recovered();
                            boolean hasEvents = false;
                            while (in.nextToken() != null) {
                                event(in);
                                hasEvents = true;
                                failures = 0;
                            }
                            return hasEvents;
                        });
        if (!hadEvents && System.nanoTime() - startNanos < timeouts.backoffMin().toNanos()) {
            throw new IOException("the API server closes every watch immediately");
        }
    }

    /** An event is {@code {"type": …, "object": …}}; the type comes first. */
    private void event(JsonParser in) throws IOException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            throw new IOException(
                    "invalid watch event from the API server: expected a JSON object");
        }
        String[] type = {""};
        int[] code = {0};
        List<Item<T>> read = new ArrayList<>(1);
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("type")) {
                        type[0] = in.getValueAsString("");
                    } else if (field.equals("object") && type[0].equals("ERROR")) {
                        JsonFields.inField(in, "code", () -> code[0] = in.getValueAsInt());
                    } else if (field.equals("object")) {
                        read.add(kind.parser().read(in));
                    }
                });
        if (type[0].equals("ERROR") || read.isEmpty()) {
            throw new ApiException(code[0], "watch terminated");
        }
        apply(type[0], read.getFirst());
    }

    private void apply(String type, Item<T> item) throws IOException {
        // A bookmark only advances the resource version.
        if (!item.name().isEmpty() && !type.equals("BOOKMARK")) {
            boolean isGone = type.equals("DELETED") || item.object().isEmpty();
            if (!isGone) {
                limit(store.size());
            }
            store.update(
                    isGone
                            ? new Item<>(
                                    item.namespace(), item.name(), item.version(), Optional.empty())
                            : item);
        }
        if (!item.version().isEmpty()) {
            version = item.version();
        }
    }

    /** Stops the watch. A store update in progress may finish; no further one is made. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
