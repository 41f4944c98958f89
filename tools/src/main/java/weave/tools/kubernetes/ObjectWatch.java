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
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Follows all objects of one kind. They are listed once and then watched from that version on;
 * again listed only if the server no longer knows the version, which is its answer 410. While the
 * server is away the last list counts.
 *
 * <pre>
 *   list ─▶ watch ─▶ ended, broken, silent ─▶ watch on, from the last version heard
 *    ▲        └───── 410 ──┐
 *    └─────────────────────┘
 * </pre>
 */
final class ObjectWatch<T> implements AutoCloseable {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** From the server's memory, which is as good as its disk for us, and cheaper for it. */
    private static final String WHOLE = "resourceVersion=0";

    private final ApiClient api;
    private final Kind<T> kind;
    private final Times times;
    private final Keeper<T> keeper;
    private final Thread thread;

    /** Where to watch on from; {@code null} if all has to be listed. */
    private String version;

    private int failures;
    private volatile String trouble = "the API server has not answered yet";

    /**
     * What is followed.
     *
     * @param plural what messages call it
     * @param selection which of them, as parameters that end with {@code &}; empty for all
     * @param pageLength how many are asked for at once: a server that lists big objects as a whole
     *     needs as much memory as all of them. 0 for all
     * @param most that are believed
     */
    record Kind<T>(
            String plural,
            String path,
            String selection,
            int pageLength,
            int most,
            Parser<T> parser) {
        /** For objects that are not small. */
        static final int PAGE_USUAL = 500;
    }

    /** Reads an object; the parser stands where it begins. */
    @FunctionalInterface
    interface Parser<T> {
        Item<T> read(JsonParser in) throws IOException;
    }

    /**
     * What was read of an object.
     *
     * @param namespace empty for those that are in none
     * @param name empty if it has none, and is none
     * @param object empty if it is gone, or as good as gone
     */
    record Item<T>(String namespace, String name, String version, Optional<T> object) {}

    /** Keeps what is heard. Only the watch's own thread changes it. */
    interface Keeper<T> {
        /** All that there are. */
        void replace(List<Item<T>> all);

        /** One that has come, changed or gone, or of which nothing has changed that matters. */
        void change(Item<T> item);

        int size();
    }

    /**
     * How patient a watch is.
     *
     * @param watch how long it lasts before the server ends it
     * @param silence after which the connection counts as dead; bookmarks come every minute
     * @param pauseMin before another attempt, and doubled with each up to {@code pauseMax}
     */
    record Times(Duration watch, Duration silence, Duration pauseMin, Duration pauseMax) {
        static final Times USUAL =
                new Times(
                        Duration.ofMinutes(8),
                        Duration.ofMinutes(3),
                        Duration.ofSeconds(1),
                        Duration.ofSeconds(30));
    }

    ObjectWatch(ApiClient api, Kind<T> kind, Times times, Keeper<T> keeper) {
        this.api = api;
        this.kind = kind;
        this.times = times;
        this.keeper = keeper;
        this.thread = Thread.ofVirtual().name("weaved-" + kind.plural()).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Why what is known may be old, in one line; empty if it is not. */
    Optional<String> trouble() {
        return Optional.ofNullable(trouble);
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
                pause();
            } else {
                failed(refused);
            }
        } catch (IOException | RuntimeException failure) {
            failed(failure);
        }
    }

    private void answered() {
        if (trouble != null) {
            trouble = null;
            LOG.log(Level.INFO, "the API server answers: " + keeper.size() + " " + kind.plural());
        }
    }

    /** The first failure is no news: watches break whenever an API server is replaced. */
    private void failed(Exception failure) throws InterruptedException {
        if (Thread.currentThread().isInterrupted()) {
            throw new InterruptedException();
        }
        if (++failures > 1 || version == null) {
            String why = ApiClient.oneLine(String.valueOf(failure.getMessage()));
            if (!why.equals(trouble)) {
                LOG.log(Level.WARNING, kind.plural() + ": " + why + "; going on with those known");
            }
            trouble = why;
        }
        pause();
    }

    private void pause() throws InterruptedException {
        long most = times.pauseMin().toMillis() << Math.min(failures - 1, 10);
        long pause = Math.min(most, times.pauseMax().toMillis());
        Thread.sleep(ThreadLocalRandom.current().nextLong(pause / 2, pause + 1));
    }

    private void list() throws IOException {
        List<Item<T>> listed = new ArrayList<>();
        String listedVersion =
                kind.pageLength() == 0 ? page(WHOLE, listed).version() : pages(listed);
        if (listedVersion.isEmpty()) {
            throw new IOException("the API server's list of " + kind.plural() + " has no version");
        }
        version = listedVersion;
        keeper.replace(listed);
        answered();
    }

    /** All pages show one version, which the server forgets after some minutes. */
    private String pages(List<Item<T>> listed) throws IOException {
        String limit = "limit=" + kind.pageLength();
        Page page = page(limit, listed);
        try {
            while (!page.next().isEmpty()) {
                String next = URLEncoder.encode(page.next(), StandardCharsets.US_ASCII);
                page = page(limit + "&continue=" + next, listed);
            }
        } catch (ApiException refused) {
            if (refused.status() != ApiException.GONE) {
                throw refused;
            }
            listed.clear();
            page = page(WHOLE, listed);
        }
        return page.version();
    }

    /**
     * A part of a list.
     *
     * @param next what the server calls the following one; empty if there is none
     */
    private record Page(String version, String next) {}

    private Page page(String which, List<Item<T>> listed) throws IOException {
        String[] found = {"", ""};
        api.get(
                kind.path() + "?" + kind.selection() + which,
                in -> {
                    in.nextToken();
                    Fields.of(
                            in,
                            field -> {
                                switch (field) {
                                    case "metadata" -> pageMetadata(in, found);
                                    case "items" -> Fields.each(in, () -> add(listed, in));
                                    default -> {
                                        // What kind of list it is.
                                    }
                                }
                            });
                    return null;
                });
        return new Page(found[0], found[1]);
    }

    private static void pageMetadata(JsonParser in, String[] found) throws IOException {
        Fields.of(
                in,
                field -> {
                    switch (field) {
                        case "resourceVersion" -> found[0] = in.getValueAsString("");
                        case "continue" -> found[1] = in.getValueAsString("");
                        default -> {
                            // How many remain.
                        }
                    }
                });
    }

    private void add(List<Item<T>> listed, JsonParser in) throws IOException {
        Item<T> item = kind.parser().read(in);
        if (!item.name().isEmpty() && item.object().isPresent()) {
            limit(listed.size() + 1);
            listed.add(item);
        }
    }

    private void limit(int count) throws IOException {
        if (count > kind.most()) {
            throw new IOException(
                    "the API server lists more than " + kind.most() + " " + kind.plural());
        }
    }

    private void watch() throws IOException {
        long seconds = times.watch().toSeconds();
        long some = ThreadLocalRandom.current().nextLong(seconds / 2, seconds + 1);
        String path =
                kind.path()
                        + "?"
                        + kind.selection()
                        + "watch=1&allowWatchBookmarks=true&timeoutSeconds="
                        + some
                        + "&resourceVersion="
                        + version;
        long began = System.nanoTime();
        boolean isAlive =
                api.follow(
                        path,
                        times.silence(),
                        times.watch().plus(times.silence()),
                        in -> {
                            answered();
                            boolean hasEvents = false;
                            while (in.nextToken() != null) {
                                event(in);
                                hasEvents = true;
                                failures = 0;
                            }
                            return hasEvents;
                        });
        if (!isAlive && System.nanoTime() - began < times.pauseMin().toNanos()) {
            throw new IOException("the API server ends every watch at once");
        }
    }

    /** An event is {@code {"type": …, "object": …}}; the type comes first. */
    private void event(JsonParser in) throws IOException {
        if (in.currentToken() != JsonToken.START_OBJECT) {
            throw new IOException("the API server's events are none");
        }
        String[] type = {""};
        int[] code = {0};
        List<Item<T>> read = new ArrayList<>(1);
        Fields.of(
                in,
                field -> {
                    if (field.equals("type")) {
                        type[0] = in.getValueAsString("");
                    } else if (field.equals("object") && type[0].equals("ERROR")) {
                        Fields.of(
                                in,
                                each -> {
                                    if (each.equals("code")) {
                                        code[0] = in.getValueAsInt();
                                    }
                                });
                    } else if (field.equals("object")) {
                        read.add(kind.parser().read(in));
                    }
                });
        if (type[0].equals("ERROR") || read.isEmpty()) {
            throw new ApiException(code[0], "the watch ends");
        }
        apply(type[0], read.getFirst());
    }

    private void apply(String type, Item<T> item) throws IOException {
        // A bookmark only brings a newer version.
        if (!item.name().isEmpty() && !type.equals("BOOKMARK")) {
            boolean isGone = type.equals("DELETED") || item.object().isEmpty();
            if (!isGone) {
                limit(keeper.size());
            }
            keeper.change(
                    isGone
                            ? new Item<>(
                                    item.namespace(), item.name(), item.version(), Optional.empty())
                            : item);
        }
        if (!item.version().isEmpty()) {
            version = item.version();
        }
    }

    /** Ends the watch; the keeper hears nothing more, or only what it is hearing now. */
    @Override
    public void close() {
        thread.interrupt();
    }
}
