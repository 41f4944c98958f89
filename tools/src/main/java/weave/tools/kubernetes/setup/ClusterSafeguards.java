package weave.tools.kubernetes.setup;

import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import weave.kernel.link.Links;
import weave.tools.daemon.config.NodeConfig;
import weave.tools.daemon.findings.Finding;
import weave.tools.daemon.findings.Reasons;
import weave.tools.kubernetes.api.ApiClient;
import weave.tools.kubernetes.setup.ClusterSafeguardsCache.Entry;
import weave.tools.support.task.Scheduler;
import weave.tools.support.task.Task;

/**
 * {@code --cluster-safeguards}: finds the flags that the cluster's installation began with.
 *
 * <pre>
 *   the API server responds       its record; without a ConfigMap, this node's proposal:
 *                                   all safeguards, or none if a network has run here before
 *   it does not, a copy exists    the copy
 *   neither                       all safeguards, until the record can be read
 * </pre>
 */
public final class ClusterSafeguards {
    private static final Logger LOG = System.getLogger("weaved.kubernetes");

    /** How long the start waits for an API server that drops packets. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(5);

    /** The start-up timeout on a node that has a cached copy. */
    private static final Duration RESTART_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration RETRY = Duration.ofSeconds(5);

    /** The state files of weaved and of Weave Net's pods, after {@code --db-prefix}. */
    private static final List<String> STATE_FILES = List.of("state.db", "-netdata.db");

    private final InstallationRecord record;
    private final ClusterSafeguardsCache cache;
    private volatile Entry entry;
    private volatile String failure = "no response from the API server";

    /**
     * @param isUsedNode whether Weave Net or an earlier release has run on this node
     */
    ClusterSafeguards(InstallationRecord record, String databasePrefix, boolean isUsedNode) {
        this.record = record;
        this.cache = new ClusterSafeguardsCache(databasePrefix);
        Optional<Entry> copy = cache.read();
        this.entry = copy.orElse(new Entry(false, isUsedNode ? "" : Safeguards.ALL));
        if (copy.isEmpty()) {
            // Saved now: at the next start, this run's bridge and state would look like an upgrade.
            cache.write(entry);
        }
    }

    /**
     * @return empty without the flag
     */
    public static Optional<ClusterSafeguards> of(
            ApiClient api, KubernetesSettings cluster, NodeConfig config) {
        return Optional.of(cluster)
                .filter(KubernetesSettings::hasSafeguards)
                .map(_ ->
                        new ClusterSafeguards(
                                new InstallationRecord(api),
                                config.databasePrefix(),
                                isUsed(config)));
    }

    private static boolean isUsed(NodeConfig config) {
        return Links.isThere(config.bridge())
                || STATE_FILES.stream()
                        .anyMatch(file -> Files.exists(Path.of(config.databasePrefix() + file)));
    }

    /**
     * The flags to start with.
     *
     * @param outdated completes if they are provisional and the record turns out to differ
     */
    public record Choice(List<String> flags, CompletableFuture<Void> outdated) {}

    /** Consults the API server, for a few seconds at most. */
    public Choice choose(Scheduler scheduler) {
        CompletableFuture<Entry> recorded = new CompletableFuture<>();
        Task reader = new Task("safeguards", () -> recorded.complete(readRecord()));
        scheduler.start(reader.backoff(RETRY, RETRY).untilSuccess().quiet());
        reader.awaitFirstRun(entry.isRecorded() ? RESTART_TIMEOUT : START_TIMEOUT);
        Entry known = entry;
        CompletableFuture<Void> outdated = new CompletableFuture<>();
        if (!known.isRecorded()) {
            LOG.log(Level.WARNING, provisional().message());
            List<String> all = Safeguards.provisional(known.safeguards());
            var _ =
                    recorded.thenAccept(actual -> {
                        if (!Safeguards.flags(actual.safeguards()).equals(all)) {
                            outdated.complete(null);
                        }
                    });
            return new Choice(all, outdated);
        }
        reader.cancel();
        List<String> flags = Safeguards.flags(known.safeguards());
        LOG.log(Level.INFO, "Safeguards of this cluster: " + (flags.isEmpty() ? "none" : flags));
        for (String name : Safeguards.unknown(known.safeguards())) {
            LOG.log(Level.WARNING, InstallationRecord.ANNOTATION + ": ignoring unknown " + name);
        }
        return new Choice(flags, outdated);
    }

    private Entry readRecord() throws IOException {
        refresh();
        if (!entry.isRecorded()) {
            throw new IOException(failure);
        }
        return entry;
    }

    /** Reads the record, creates or restores it if necessary, and updates the node's copy. */
    public void refresh() {
        Entry known = entry;
        try {
            String safeguards =
                    known.isRecorded()
                            ? record.readOrRestore(known.safeguards())
                            : record.readOrCreate(known.safeguards());
            Entry recorded = new Entry(true, safeguards.strip());
            cache.write(recorded);
            entry = recorded;
        } catch (IOException | RuntimeException e) {
            failure = String.valueOf(e.getMessage());
        }
    }

    /** Does not block. */
    public List<Finding> findings() {
        return entry.isRecorded() ? List.of() : List.of(provisional());
    }

    private Finding provisional() {
        return Finding.warn(
                Reasons.SAFEGUARDS_PROVISIONAL,
                "kube-system/weave-net",
                "all safeguards of a new installation apply until the ConfigMap weave-net can be"
                        + " read: "
                        + failure,
                "check the API server, and the Role weave-net of weave.yaml");
    }
}
