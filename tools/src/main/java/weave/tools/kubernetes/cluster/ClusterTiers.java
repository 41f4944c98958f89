package weave.tools.kubernetes.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import weave.gossip.store.StateStore;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.api.CustomResource;
import weave.tools.kubernetes.api.ObjectCache;
import weave.tools.kubernetes.api.ObjectWatch;
import weave.tools.kubernetes.api.TierApi;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * The cluster's ClusterNetworkPolicies, in the newest version that the API server serves. Only a
 * successful read or the removal of the CRD replaces them. If they cannot be read at the start:
 *
 * <pre>
 *   a previous daemon has saved them ───────────▶ those apply
 *   none has, and the ClusterRole predates them ─▶ none apply
 *   otherwise ──────────────────────────────────▶ not ready, so new pods have no network
 * </pre>
 */
final class ClusterTiers implements AutoCloseable {
    /** Changes within this interval are saved together. */
    private static final Duration COALESCE_INTERVAL = Duration.ofMillis(20);

    private final ApiClient api;
    private final ObjectWatch.Timeouts timeouts;
    private final Interner interner;
    private final Runnable changed;
    private final Task updater =
            new Task("cluster network policies", this::update).pause(COALESCE_INTERVAL);
    private final CustomResource resource;
    private volatile Optional<SavedTiers> saved = Optional.empty();

    /** Empty until they are known. */
    private volatile Optional<List<TieredObject>> objects = Optional.empty();

    private volatile Optional<Finding> unreadable = Optional.empty();

    // Guarded by this.
    private Optional<Reader> reader = Optional.empty();
    private boolean isClosed;

    /** The watch of one version. */
    private record Reader(
            String version,
            ObjectWatch<TieredObject> watch,
            ObjectCache<TieredObject, List<TieredObject>> cache) {}

    /**
     * @param changed called after the policies have changed; must not block
     */
    ClusterTiers(
            ApiClient api, ObjectWatch.Timeouts timeouts, Interner interner, Runnable changed) {
        this.api = api;
        this.timeouts = timeouts;
        this.interner = interner;
        this.changed = changed;
        resource =
                new CustomResource(
                        api,
                        TierApi.GROUP,
                        TierApi.PLURAL,
                        timeouts,
                        this::isInUse,
                        updater::trigger);
    }

    /** Call it before {@link #start}. */
    void saveIn(StateStore store) {
        saved = Optional.of(new SavedTiers(store));
    }

    void start(Scheduler scheduler) {
        scheduler.add(updater);
        resource.start(scheduler);
    }

    private boolean isInUse() {
        return objects.map(all -> !all.isEmpty()).orElseGet(this::hasSaved);
    }

    private boolean hasSaved() {
        return saved.filter(SavedTiers::exists).isPresent();
    }

    private void update() throws IOException {
        Optional<CustomResource.Status> status = resource.status();
        Optional<Reader> current =
                follow(
                        status.flatMap(known ->
                                TierApi.VERSIONS.stream()
                                        .filter(known.versions()::contains)
                                        .findFirst()));
        if (status.filter(known -> !known.isInstalled()).isPresent()) {
            unreadable = Optional.empty();
            if (saved.isPresent()) {
                saved.get().clear();
            }
            publish(List.of());
            return;
        }
        Optional<Finding> failure =
                status.isPresent()
                        ? current.map(ClusterTiers::failure).orElseGet(ClusterTiers::notServed)
                        : resource.trouble().filter(_ -> hasSaved()).map(ClusterTiers::failure);
        Optional<List<TieredObject>> next =
                current.map(Reader::cache)
                        .filter(ObjectCache::isSynced)
                        .map(ObjectCache::view)
                        .or(() -> objects)
                        .or(() -> failure.flatMap(_ -> withoutServer(current)));
        if (next.isPresent()) {
            // Saved first, so that the next daemon's fallback is never older than the kernel's.
            if (saved.isPresent() && !(next.equals(objects) && hasSaved())) {
                saved.get().save(next.get());
            }
            publish(next.get());
        }
        unreadable = failure;
    }

    private Optional<List<TieredObject>> withoutServer(Optional<Reader> current) {
        if (hasSaved()) {
            return saved.flatMap(tiers -> tiers.load(interner));
        }
        boolean isOldRole =
                !resource.isWatched()
                        && current.filter(one -> one.watch().isForbidden()).isPresent();
        return isOldRole ? Optional.of(List.of()) : Optional.empty();
    }

    private void publish(List<TieredObject> all) {
        if (!objects.equals(Optional.of(all))) {
            objects = Optional.of(all);
            changed.run();
        }
    }

    private synchronized Optional<Reader> follow(Optional<String> version) {
        if (!isClosed && !reader.map(Reader::version).equals(version)) {
            reader.ifPresent(old -> old.watch().close());
            reader = version.map(this::startReader);
        }
        return reader;
    }

    private Reader startReader(String version) {
        Comparator<TieredObject> byName = Comparator.comparing(one -> one.policy().name());
        ObjectCache<TieredObject, List<TieredObject>> cache =
                new ObjectCache<>(_ -> true, all -> all.sorted(byName).toList(), updater::trigger);
        cache.onTroubleChanged(updater::trigger);
        ObjectWatch<TieredObject> watch =
                new ObjectWatch<>(api, TieredObject.kind(version, interner), timeouts, cache);
        watch.start();
        return new Reader(version, watch, cache);
    }

    private static Optional<Finding> failure(Reader reader) {
        ObjectWatch<TieredObject> watch = reader.watch();
        return watch.trouble()
                .filter(_ -> watch.isFailing())
                .map(cause ->
                        watch.isForbidden()
                                ? finding(
                                        cause,
                                        "apply this version's manifest or chart, whose ClusterRole"
                                                + " may list and watch them")
                                : failure(cause));
    }

    private static Finding failure(String cause) {
        return finding(cause, "check the API server, and the CRD's conversion webhook if any");
    }

    private static Optional<Finding> notServed() {
        return Optional.of(
                finding(
                        "the CRD serves neither " + String.join(" nor ", TierApi.VERSIONS),
                        "serve one of these versions, or upgrade weaved"));
    }

    private static Finding finding(String cause, String remedy) {
        return Finding.fail(
                Reasons.CLUSTER_POLICIES_UNREADABLE,
                TierApi.PLURAL,
                "cannot read ClusterNetworkPolicies: " + cause,
                remedy);
    }

    boolean isReady() {
        return objects.isPresent();
    }

    Stream<TieredObject> all() {
        return objects.orElse(List.of()).stream();
    }

    List<Finding> findings() {
        return unreadable.stream().toList();
    }

    /** Why the policies are unknown or stale, or which of them could not be parsed. */
    Optional<String> trouble() {
        return unreadable
                .map(Finding::message)
                .or(() -> resource.trouble().filter(_ -> !isReady()))
                .or(() ->
                        ClusterPolicy.summary(
                                all().filter(one -> !one.meta().isAudited())
                                        .map(TieredObject::parseError),
                                "that part fails closed until corrected"));
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        resource.close();
        updater.cancel();
        reader.ifPresent(last -> last.watch().close());
    }
}
