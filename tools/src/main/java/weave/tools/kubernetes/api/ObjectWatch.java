package weave.tools.kubernetes.api;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import weave.tools.support.task.Threads;

/**
 * Lists all objects of one kind, then watches them from that resource version. While the server is
 * unreachable, the last known objects stay in use.
 *
 * <pre>
 *   list ─▶ watch ─▶ ended, broken, idle ─▶ watch again, from the last version received
 *    ▲        │                               │
 *    └────────┴── error event, 410 ───────────┴── the server was down, or its version is older
 * </pre>
 *
 * <p>An etcd restore causes no error: the server accepts a version of the lost history. Hence the
 * list after an outage, and the comparison of versions after a watch that ended in any unusual way.
 */
public final class ObjectWatch<T> implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** Limits the effect of a wrong {@code Retry-After} header. */
    private static final Duration RETRY_AFTER_MAX = Duration.ofMinutes(2);

    private static final String NO_RESPONSE_YET = "the API server has not responded yet";

    private final ApiClient api;
    private final Kind<T> kind;
    private final Timeouts timeouts;
    private final Store<T> store;
    private final Thread thread;
    private final ObjectLister<T> lister;

    /** The last resource version received; empty before the first list. */
    private String version = "";

    private Next next = Next.LIST;

    /** Whether the server has accepted the watch of the current step. */
    private boolean isEstablished;

    private int failures;
    private volatile String trouble = NO_RESPONSE_YET;
    private volatile boolean isForbidden;
    private boolean isQuiet;

    /** How the next step begins. */
    private enum Next {
        LIST,
        COMPARE_VERSIONS,
        WATCH
    }

    /**
     * A kind of object to watch.
     *
     * @param plural its name in messages
     * @param query selector parameters, ending with {@code &}; empty for all objects
     * @param pageSize objects per list request, or 0 for no paging; the server's cache may ignore
     *     it
     * @param countMax the most objects that are accepted
     */
    public record Kind<T>(
            String plural,
            String path,
            String query,
            int pageSize,
            int countMax,
            Parser<T> parser) {
        /** For large objects. */
        public static final int DEFAULT_PAGE_SIZE = 500;

        /** Begins the query that selects one object. */
        static final String BY_NAME = "fieldSelector=metadata.name%3D";

        /** All objects at a path, listed in pages. */
        public static <T> Kind<T> paged(
                String plural, String path, int countMax, Parser<T> parser) {
            return new Kind<>(plural, path, "", DEFAULT_PAGE_SIZE, countMax, parser);
        }

        void checkCount(int count) throws IOException {
            if (count > countMax) {
                throw new IOException("the API server lists more than " + countMax + " " + plural);
            }
        }
    }

    /** Parses the object at the current token. */
    @FunctionalInterface
    public interface Parser<T> {
        Item<T> read(JsonParser in) throws IOException;
    }

    /**
     * A parsed object.
     *
     * @param namespace empty for cluster-scoped objects
     * @param name empty if it has no name; such an item is ignored
     * @param object empty if it is deleted, or is to be treated as deleted
     */
    public record Item<T>(String namespace, String name, String version, Optional<T> object) {}

    /** Stores the watched objects. Only the watch's thread modifies it. */
    public interface Store<T> {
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
     * @param idle the time without data after which the watch is renewed, in case its connection is
     *     dead; most servers send a bookmark every minute
     * @param backoffMin the delay before a retry; doubles with each failure up to {@code
     *     backoffMax}
     */
    public record Timeouts(
            Duration watch, Duration idle, Duration backoffMin, Duration backoffMax) {
        public static final Timeouts DEFAULT =
                new Timeouts(
                        Duration.ofMinutes(8),
                        Duration.ofMinutes(3),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(30));
    }

    public ObjectWatch(ApiClient api, Kind<T> kind, Timeouts timeouts, Store<T> store) {
        this.api = api;
        this.kind = kind;
        this.timeouts = timeouts;
        this.store = store;
        this.lister = new ObjectLister<>(kind);
        this.thread = Threads.unstarted("weaved-" + kind.plural(), this::run);
    }

    /** Logs only for debugging, because failures are expected. Call it before {@link #start}. */
    ObjectWatch<T> quiet() {
        isQuiet = true;
        return this;
    }

    public void start() {
        thread.start();
    }

    /** Why the objects may be stale, in one line; empty if they are current. */
    public Optional<String> trouble() {
        return Optional.ofNullable(trouble);
    }

    /** Whether the trouble is a failure, as opposed to a first response that is outstanding. */
    public boolean isFailing() {
        String current = trouble;
        return current != null && !current.equals(NO_RESPONSE_YET);
    }

    /** Whether the trouble is a missing permission. */
    public boolean isForbidden() {
        return isFailing() && isForbidden;
    }

    private void log(Level level, String message) {
        LOG.log(isQuiet ? Level.DEBUG : level, message);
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
        isEstablished = false;
        try (ApiSession session = api.session()) {
            if (next == Next.COMPARE_VERSIONS && lister.isServerBehind(session, version)) {
                log(
                        Level.WARNING,
                        kind.plural()
                                + ": the API server's resource version went backwards, as after an"
                                + " etcd restore; listing again");
                next = Next.LIST;
            }
            if (next == Next.LIST) {
                list(session);
            }
            watch(session);
        } catch (ApiException refused) {
            refused(refused);
        } catch (IOException | RuntimeException failure) {
            failed(failure, !isEstablished);
            backOff(Duration.ZERO);
        }
    }

    private void refused(ApiException refused) throws InterruptedException {
        boolean isThrottled = refused.status() == ApiException.TOO_MANY_REQUESTS;
        if (refused.isVersionUnavailable() && next != Next.LIST) {
            next = Next.LIST;
            failures++;
        } else {
            if (isEstablished && !isThrottled) {
                next = Next.LIST;
            }
            failed(refused, refused.isServerError());
        }
        backOff(refused.retryAfter().orElse(Duration.ZERO));
    }

    private void recovered() {
        if (trouble != null) {
            trouble = null;
            store.troubleChanged();
            log(Level.INFO, "the API server answers: " + store.size() + " " + kind.plural());
        }
    }

    /**
     * The first failure is not reported: watches break whenever an API server is replaced.
     *
     * @param isOutage whether the server was unable to respond
     */
    private void failed(Exception failure, boolean isOutage) throws InterruptedException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
        }
        failures++;
        if (failures > 1 && isOutage) {
            next = Next.LIST;
        }
        if (failures > 1 || version.isEmpty()) {
            String message = ApiClient.oneLine(String.valueOf(failure.getMessage()));
            if (!message.equals(trouble)) {
                log(Level.WARNING, kind.plural() + ": " + message + "; using cached data");
            }
            isForbidden =
                    failure instanceof ApiException refused
                            && refused.status() == ApiException.FORBIDDEN;
            trouble = message;
            store.troubleChanged();
        }
    }

    private void backOff(Duration retryAfter) throws InterruptedException {
        long doubled = timeouts.backoffMin().toMillis() << Math.min(failures - 1, 10);
        long delay = Math.min(doubled, timeouts.backoffMax().toMillis());
        Thread.sleep(
                Math.max(
                        Math.min(retryAfter.toMillis(), RETRY_AFTER_MAX.toMillis()),
                        ThreadLocalRandom.current().nextLong(delay / 2, delay + 1)));
    }

    private void list(ApiSession session) throws IOException {
        boolean isFirst = version.isEmpty();
        ObjectLister.Listing<T> listing = lister.list(session, version);
        store.replace(listing.items());
        version = listing.version();
        next = Next.WATCH;
        // Later trouble ends only with a working watch, or it would flap while only lists work.
        if (isFirst) {
            failures = 0;
            recovered();
        }
    }

    private void watch(ApiSession session) throws IOException {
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
        next = Next.COMPARE_VERSIONS;
        long startNanos = System.nanoTime();
        boolean hadEvents;
        try {
            Duration total = timeouts.watch().plus(timeouts.idle());
            hadEvents = session.watch(path, timeouts.idle(), total, this::events);
        } catch (IOException failure) {
            // A quiet watch that timed out, or that a load balancer closed, has worked.
            if (isEstablished
                    && !(failure instanceof ApiException)
                    && hasLasted(startNanos, timeouts.backoffMin())) {
                failures = 0;
            }
            throw failure;
        }
        if (!hadEvents && !hasLasted(startNanos, timeouts.backoffMin())) {
            throw new IOException("the API server closes every watch immediately");
        }
        failures = 0;
        if (hadEvents && hasLasted(startNanos, Duration.ofSeconds(timeoutSeconds))) {
            next = Next.WATCH;
        }
    }

    private static boolean hasLasted(long startNanos, Duration time) {
        return System.nanoTime() - startNanos >= time.toNanos();
    }

    /** Applies events until the watch ends, and returns whether there were any. */
    private boolean events(JsonParser in) throws IOException {
        boolean hasEvents = false;
        isEstablished = true;
        recovered();
        while (in.nextToken() != null) {
            event(in);
            hasEvents = true;
            failures = 0;
        }
        return hasEvents;
    }

    /** An event is {@code {"type": …, "object": …}}; the type comes first. */
    private void event(JsonParser in) throws IOException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            throw new IOException(
                    "invalid watch event from the API server: expected a JSON object");
        }
        String[] type = {""};
        List<Item<T>> read = new ArrayList<>(1);
        JsonFields.forEachField(
                in,
                field -> {
                    if (field.equals("type")) {
                        type[0] = in.getValueAsString("");
                    } else if (field.equals("object") && type[0].equals("ERROR")) {
                        throw ApiException.ofEvent(in);
                    } else if (field.equals("object")) {
                        read.add(kind.parser().read(in));
                    }
                });
        if (read.isEmpty()) {
            throw new IOException("invalid watch event from the API server: it has no object");
        }
        apply(type[0], read.getFirst());
    }

    private void apply(String type, Item<T> item) throws IOException {
        // A bookmark only advances the resource version.
        if (!item.name().isEmpty() && !type.equals("BOOKMARK")) {
            boolean isGone = type.equals("DELETED") || item.object().isEmpty();
            if (!isGone) {
                kind.checkCount(store.size());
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
