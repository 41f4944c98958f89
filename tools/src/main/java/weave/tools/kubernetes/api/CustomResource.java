package weave.tools.kubernetes.api;

import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * Tracks whether a custom resource is installed, and in which versions it is served. It watches the
 * CustomResourceDefinition. While that watch fails, as under a ClusterRole without the permission,
 * each of its retries queries API discovery, which every account may read. Thread-safe.
 */
public final class CustomResource implements AutoCloseable {
    private static final String DEFINITIONS =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";

    /** Every ClusterRole of a daemon that enforces policies permits this. */
    private static final String PERMITTED = "/apis/networking.k8s.io/v1/networkpolicies?limit=1";

    /** The field selector leaves one. */
    private static final int DEFINITIONS_MAX = 10;

    private final ApiClient api;
    private final String group;
    private final String plural;
    private final BooleanSupplier isInUse;
    private final Runnable changed;
    private final Task refresher;
    private final ObjectCache<Status, Status> cache;
    private final ObjectWatch<Status> watch;
    private volatile Optional<Status> status = Optional.empty();
    private volatile Optional<String> trouble = Optional.empty();

    /** Whether the previous refresh found the resource missing although it is in use. */
    private boolean wasMissing;

    /** Whether the resource exists, and its served versions. */
    public record Status(boolean isInstalled, Set<String> versions) {
        static final Status ABSENT = new Status(false, Set.of());
    }

    /**
     * @param isInUse whether the caller has objects of the resource, so that its removal needs
     *     confirmation
     * @param changed called when {@link #status} or {@link #trouble} may have changed; must not
     *     block
     */
    public CustomResource(
            ApiClient api,
            String group,
            String plural,
            ObjectWatch.Timeouts timeouts,
            BooleanSupplier isInUse,
            Runnable changed) {
        this.api = api;
        this.group = group;
        this.plural = plural;
        this.isInUse = isInUse;
        this.changed = changed;
        refresher =
                new Task(plural + " definition", this::refresh)
                        .backoff(timeouts.backoffMin(), timeouts.backoffMax())
                        .quiet();
        cache =
                new ObjectCache<>(
                        _ -> true,
                        all -> all.findFirst().orElse(Status.ABSENT),
                        refresher::trigger);
        cache.onTroubleChanged(refresher::trigger);
        ObjectWatch.Kind<Status> kind =
                new ObjectWatch.Kind<>(
                        "customresourcedefinitions",
                        DEFINITIONS,
                        ObjectWatch.Kind.BY_NAME + plural + "." + group + "&",
                        0,
                        DEFINITIONS_MAX,
                        CustomResource::readDefinition);
        watch = new ObjectWatch<>(api, kind, timeouts, cache).quiet();
    }

    public void start(Scheduler scheduler) {
        scheduler.add(refresher);
        watch.start();
    }

    /** The last known status; empty before the first. */
    public Optional<Status> status() {
        return status;
    }

    /** Why the status is unknown or may be stale, in one line. */
    public Optional<String> trouble() {
        return trouble;
    }

    /** Whether the CustomResourceDefinition itself can be read. */
    public boolean isWatched() {
        return watch.trouble().isEmpty();
    }

    private void refresh() throws IOException {
        try {
            determine().ifPresent(found -> status = Optional.of(found));
            trouble = Optional.empty();
        } catch (IOException failure) {
            wasMissing = false;
            trouble = Optional.of(ApiClient.oneLine(String.valueOf(failure.getMessage())));
            throw failure;
        } finally {
            changed.run();
        }
    }

    private Optional<Status> determine() throws IOException {
        boolean isWatched = isWatched();
        if (!isWatched && !watch.isFailing()) {
            return Optional.empty();
        }
        boolean needsConfirmation = isInUse.getAsBoolean();
        if (isWatched && (cache.view().isInstalled() || !needsConfirmation)) {
            wasMissing = false;
            return Optional.of(cache.view());
        }
        try (ApiSession session = api.session()) {
            if (!needsConfirmation) {
                wasMissing = false;
                if (status.isEmpty()) {
                    // A starting server forbids everything, which says nothing about the role.
                    session.get(PERMITTED, in -> column(in, "items", "kind"));
                }
                return ApiClient.emptyOn(ApiException.FORBIDDEN, () -> discover(session))
                        .or(() -> status)
                        .or(() -> Optional.of(Status.ABSENT));
            }
            Status found = discover(session);
            if (found.isInstalled()) {
                wasMissing = false;
                if (isWatched) {
                    // Discovery or the watch is lagging.
                    refresher.retryLater();
                }
                return Optional.of(found);
            }
            return confirmRemoval(session);
        }
    }

    /**
     * A server that is starting returns 404 for custom resources, and discovery can briefly lack a
     * group whose versions change. So a ready server must miss the resource in two refreshes.
     */
    private Optional<Status> confirmRemoval(ApiSession session) throws IOException {
        session.get("/readyz", _ -> null);
        Status found = discover(session);
        boolean isFirstMiss = !found.isInstalled() && !wasMissing;
        wasMissing = !found.isInstalled();
        refresher.retryLater();
        return isFirstMiss ? Optional.empty() : Optional.of(found);
    }

    /** A version that the group lists but that returns 404 is changing, which is an error. */
    private Status discover(ApiSession session) throws IOException {
        String path = "/apis/" + group;
        List<String> ofGroup =
                ApiClient.emptyOn(
                                ApiException.NOT_FOUND,
                                () -> session.get(path, in -> column(in, "versions", "version")))
                        .orElse(List.of());
        Set<String> served = new HashSet<>();
        for (String version : ofGroup) {
            if (session.get(path + "/" + version, in -> column(in, "resources", "name"))
                    .contains(plural)) {
                served.add(version);
            }
        }
        return new Status(!served.isEmpty(), Set.copyOf(served));
    }

    /** One field of each element of a document's array. */
    private static List<String> column(JsonParser in, String array, String field)
            throws IOException {
        List<String> values = new ArrayList<>();
        JsonFields.ValueReader element = () -> JsonFields.text(in, field).ifPresent(values::add);
        in.nextToken();
        JsonFields.inField(in, array, () -> JsonFields.forEachElement(in, element));
        return values;
    }

    /** A definition counts once it is established: until then it can have no objects. */
    private static ObjectWatch.Item<Status> readDefinition(JsonParser in) throws IOException {
        List<Map<String, String>> metadata = new ArrayList<>(List.of(Map.of()));
        Set<String> served = new HashSet<>();
        Set<Map<String, String>> conditions = new HashSet<>();
        JsonFields.ValueReader version =
                () -> {
                    Map<String, String> fields = JsonFields.texts(in, "name", "served");
                    if (Boolean.parseBoolean(fields.get("served"))) {
                        served.add(fields.getOrDefault("name", ""));
                    }
                };
        JsonFields.ValueReader condition =
                () -> conditions.add(JsonFields.texts(in, "type", "status"));
        JsonFields.forEachField(
                in,
                field -> {
                    switch (field) {
                        case "metadata" ->
                                metadata.add(JsonFields.texts(in, "name", "resourceVersion"));
                        case "spec" -> forEachIn(in, "versions", version);
                        case "status" -> forEachIn(in, "conditions", condition);
                        default -> {
                            // Not needed.
                        }
                    }
                });
        boolean isEstablished =
                conditions.contains(Map.of("type", "Established", "status", "True"));
        return new ObjectWatch.Item<>(
                "",
                metadata.getLast().getOrDefault("name", ""),
                metadata.getLast().getOrDefault("resourceVersion", ""),
                Optional.of(isEstablished ? new Status(true, Set.copyOf(served)) : Status.ABSENT));
    }

    private static void forEachIn(JsonParser in, String array, JsonFields.ValueReader element)
            throws IOException {
        JsonFields.inField(in, array, () -> JsonFields.forEachElement(in, element));
    }

    @Override
    public void close() {
        watch.close();
        refresher.cancel();
    }
}
